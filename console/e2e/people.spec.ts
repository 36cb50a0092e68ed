// What requesters, approvers and analysts are told when a request does not take its usual path.
import type { Page } from '@playwright/test';
import type { Schemas } from '../src/api/client';
import type { Process } from '../src/designer/model/process';
import { render } from '../src/designer/model/text';
import { write } from '../src/designer/model/write';
import * as kit from '../test/support/kit';
import { expect, expectAccessible } from './fixtures';
import { group, openPlainTasks, result, screenshot } from './support/analyst';
import type { Cluster } from './support/cluster';
import { answer, openTask, testIn } from './support/company';
import { button, pressOnce, submit } from './support/pages';

const API = '/v1/namespaces/orders';
const ITEM = 'Höhenverstellbarer-Konferenztisch-für-Émile-mit-Kabelkanal';

const test = testIn('orders', {});
test.use({ devOptions: [[], { scope: 'worker' }] });

/** Two groups approve at once. The requester sees neither the share nor its formula. */
function purchase(name: string, origin?: string): string {
  const columns = [
    kit.field('item', 'text', { label: 'Item' }),
    kit.field('quantity', 'integer', { label: 'Quantity' }),
    kit.field('price', 'money', { label: 'Price' }),
    kit.field('amount', 'money', { label: 'Amount', formula: 'quantity * price' }),
  ];
  const fields = [
    kit.field('lines', 'list', { label: 'Lines', columns }),
    kit.field('total', 'money', { label: 'Total', formula: 'sum(lines.amount)' }),
    kit.field('share', 'money', { label: 'Share', formula: '100 / total' }),
  ];
  const approval = (id: string, title: string, more = {}) => ({
    ...kit.person(
      id,
      { subject: title, groups: [`${name}-${id}`], ...more },
      kit.answer('Approve'),
      kit.answer('Reject', kit.stop('Rejected')),
      { ...kit.answer('Send back', kit.back('both', 'lines')), needsReason: true } as never,
    ),
    title,
  });
  const manager = approval('manager', 'Manager', origin && { notify: 'mail.office' });
  const both = kit.parallel('both', [manager], [approval('finance', 'Finance')]);
  const process: Process = {
    ...kit.processOf(fields, [both], 'Ordered'),
    request: { title: 'Purchase', sees: ['lines', 'total'], mayWithdraw: 'exit' },
    detailed: true,
    origin,
  };
  const document = { dsl: '1.0.3', namespace: 'orders', name, version: '1.0.0' };
  return render(write(process, { document }));
}

const deploy = (cluster: Cluster, text: string) => cluster.api('POST', `${API}/definitions`, text);
const main = (page: Page) => page.getByRole('main');

async function fill(page: Page, name: string, item: string, quantity: string, price: string) {
  await page.goto(`/inbox?view=new&namespace=orders&form=${name}`);
  await button(page, 'Add to Lines').click();
  await page.getByRole('textbox', { name: 'Item' }).fill(item);
  await page.getByRole('textbox', { name: 'Quantity' }).fill(quantity);
  await page.getByRole('textbox', { name: 'Price' }).fill(price);
}

async function order(page: Page, name: string, item: string, price: string): Promise<string> {
  await fill(page, name, item, '3', price);
  await pressOnce(button(page, 'Submit'));
  await page.getByRole('list', { name: 'Requests' }).getByRole('link').first().click();
  await expect(main(page)).toContainText(item);
  return new URL(page.url()).searchParams.get('request') ?? '';
}

test('a total that overflows is rejected, and a stuck request says so', async ({
  cluster,
  colleague,
}) => {
  await deploy(cluster, purchase('huge'));
  const rex = await colleague('rex', 'request');
  await fill(rex, 'huge', 'Gold', '200', '9999999999999');
  await button(rex, 'Submit').click();
  await expect(group(rex, 'Amount').getByText('It would be too large.')).toBeFocused();
  await expect(group(rex, 'Total')).not.toContainText('0.00');
  await screenshot(rex, 'people-overflow');
  await expectAccessible(rex);

  await rex.getByRole('textbox', { name: 'Price' }).fill('0');
  await pressOnce(button(rex, 'Submit'));
  const requests = rex.getByRole('list', { name: 'Requests' }).getByRole('listitem');
  await expect(requests).toHaveText([/On hold.*until an administrator attends to it/]);
  await requests.getByRole('link').click();
  await expect(main(rex)).toContainText('This request is on hold');
  await screenshot(rex, 'people-stalled');
});

test('a closed task names its cause, also through the link of its notice', async ({
  browser,
  cluster,
  office,
  colleague,
}) => {
  await deploy(cluster, purchase('closing', cluster.url));
  const body = { name: 'mia', email: 'mia@example.com', groups: ['closing-manager'] };
  const { token } = await cluster.api<Schemas['NewCredential']>('POST', '/v1/credentials', {
    ...body,
    permissions: ['orders/work'],
  });
  const rita = await colleague('rita', 'request');
  const tom = await colleague('tom', 'work', 'closing-finance');
  const mia = await browser.newPage({ baseURL: cluster.url });
  const linkOfNotice = async (count: number) => {
    await expect.poll(() => office.mails).toHaveLength(count);
    const text = office.mails.at(-1)?.replaceAll('=\n', '').replaceAll('=3D', '=');
    return /http:\S+/.exec(text ?? '')?.[0] ?? 'about:blank';
  };

  await order(rita, 'closing', 'Lamp', '10');
  await mia.goto(await linkOfNotice(1));
  await mia.getByLabel('Token').fill(token);
  await button(mia, 'Log in').click();
  await expect(main(mia)).toContainText(/Manager.*In progress.*Lamp/);
  await button(rita, 'Withdraw').click();
  await submit(rita, 'Withdraw');
  await button(mia, 'Approve').click();
  await expect(mia.getByRole('alert')).toContainText('The requester has withdrawn the request');
  await expect(main(mia)).not.toContainText('In progress');
  await screenshot(mia, 'people-withdrawn');

  await order(rita, 'closing', 'Desk', '20');
  const link = await linkOfNotice(2);
  await answer(tom, 'Finance', 'Reject');
  await mia.goto(link);
  await expect(main(mia)).toContainText('tom answered another task with “Reject”');
  await mia.close();
});

test('a return and a past decision fit a phone, and are found by amount and item', async ({
  cluster,
  colleague,
}) => {
  await deploy(cluster, purchase('phone'));
  const ida = await colleague('ida', 'request');
  const max = await colleague('max', 'work', 'phone-manager');
  for (const page of [ida, max]) await page.setViewportSize({ width: 360, height: 740 });
  const expectAmountInView = async (page: Page, amount: string) => {
    const cells = page.getByRole('row').last().getByRole('cell');
    await expect(cells.last()).toHaveText(amount);
    await cells.first().scrollIntoViewIfNeeded();
    await expect(cells.last()).toBeInViewport({ ratio: 1 });
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
  };
  const expectFound = async (page: Page, words: string, count: number) => {
    const answered = page.waitForResponse(
      (response) => new URL(response.url()).searchParams.get('q') === words,
    );
    await page.getByRole('searchbox').fill(words);
    await answered;
    await expect(page.getByRole('listitem')).toHaveCount(count);
  };

  await order(ida, 'phone', ITEM, '1333');
  await openTask(max, 'Manager');
  await expectAmountInView(max, '3 999.00 EUR');
  await answer(max, 'Manager', 'Send back', 'One is enough');
  await ida.reload();
  await expect(ida.locator('.notice')).toContainText('Sent back by Manager (max): One is enough');
  await expectAmountInView(ida, '3 999.00 EUR');
  await screenshot(ida, 'people-returned', true);
  await ida.getByRole('textbox', { name: 'Quantity' }).fill('1');
  await pressOnce(button(ida, 'Submit again'));

  await max.getByRole('link', { name: 'Decisions' }).click();
  await expectFound(max, 'nothing', 0);
  await expectFound(max, 'emile 3 999.00 EUR', 1);
  await max.getByRole('listitem').getByRole('link').click();
  await expect(main(max)).toContainText('The request was changed after your decision');
  await expectAmountInView(max, '3 999.00 EUR');
  await screenshot(max, 'people-decision', true);

  await order(ida, 'phone', 'Chair', '5');
  await ida.getByRole('link', { name: 'Your requests' }).click();
  await expectFound(ida, 'HOHENVERSTELLBARER 1 333.00 EUR', 1);
  await expectFound(ida, '3 999.00', 0);
});

test('the decision of a plain task shows its data and its entries', async ({ cluster, page }) => {
  const properties = {
    approved: { type: 'boolean' },
    amount: { type: 'number', title: 'Refunded', 'x-currency': 'EUR' },
  };
  const task = { title: 'Refund', users: ['nobody'], show: { order: 'o-7' }, form: { properties } };
  const document = { dsl: '1.0.3', namespace: 'orders', name: 'refund', version: '1.0.0' };
  await deploy(cluster, render({ document, do: [{ ask: { call: 'pawl.human', with: task } }] }));
  await cluster.api('POST', `${API}/workflows`, { definition: 'refund' });

  await openTask(page, 'Refund');
  await page.getByLabel('Refunded').fill('399');
  await pressOnce(button(page, 'Approve'));
  await page.getByRole('link', { name: 'Decisions' }).click();
  await page.getByRole('link', { name: 'Refund' }).click();
  await expect(main(page)).toContainText(/Approved.*Ordero-7.*Your entriesRefunded399.00.EUR$/);
  await screenshot(page, 'people-plain');
});

test('a failed test run names the field and the block', async ({ page }) => {
  await openPlainTasks(page, 'orders', purchase('tried'));
  await button(page, 'Run test').click();
  const line = group(page, 'Input').getByRole('textbox', { name: 'Price' });
  await line.last().fill('');
  await expect(result(page)).toContainText(
    'The input does not fit its form. Lines 2, Price: This field is required.',
  );
  await screenshot(page, 'people-trial');

  for (const price of await line.all()) await price.fill('0');
  await expect(result(page)).toContainText('Share: It would divide by zero.');
  await expect(result(page)).not.toContainText(/[{}]|\/do\/|request-/);
});
