import type { Page } from '@playwright/test';
import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, logIn, test } from './fixtures';
import { button, pressOnce, submit, why } from './support/pages';

const EQUIPMENT = `
document:
  dsl: '1.0.3'
  namespace: supplies
  name: equipment
  version: '1.0.0'
  title: Order equipment
  summary: For anything that you need at your desk.
  metadata: { pawl: { request: { title: '\${ .item }', outcome: [ decision, comment ] } } }
input:
  schema:
    document:
      required: [ item, kind ]
      properties:
        item: { type: string, minLength: 3 }
        kind: { oneOf: [ { const: hw, title: Hardware }, { const: sw, title: Software } ] }
        amount: { type: number }
do:
  - approve:
      call: pawl.human
      with:
        title: Buy \${ .item }
        users: [ buyer ]
        except: [ '\${ $workflow.startedBy }' ]
        show: { offer: 'https://shop.example/offers/2027/a-long-path-to-the-offer.pdf' }
        form:
          required: [ approved, amount, supplier, accounts ]
          properties:
            approved: { type: boolean }
            amount: { type: number }
            supplier: { type: integer }
            accounts: { type: array, minItems: 1, items: { type: string } }
            comment: { type: string }
        defaults: { amount: '\${ .amount }' }
        choices: { supplier: [ { value: 7, label: 'Acme (\${ .kind })' } ] }
        requiredToReject: [ comment ]
  - tell:
      set:
        decision: \${ if .value.approved then "Approved" else "Rejected" end }
        comment: \${ .value.comment }
        decider: \${ .by }
`;

const link = (page: Page, name: string) => page.getByRole('link', { name });

async function expectFits(page: Page, name: string): Promise<void> {
  await page.screenshot({ path: test.info().outputPath(`${name}.png`) });
  expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBe(0);
  await expectAccessible(page);
}

test.use({ locale: 'de-DE', viewport: { width: 360, height: 740 } });

test('an employee submits requests, and a deputy rejects one', async ({ page, cluster }) => {
  const tokenOf = async (name: string, ...permissions: string[]) => {
    const body = { name, namespace: 'supplies', permissions };
    return (await cluster.api<Schemas['NewCredential']>('POST', '/v1/credentials', body)).token;
  };
  const enter = async (token: string, url = '/') => {
    await logIn(page, cluster.url, token);
    await page.goto(url);
  };
  await cluster.api('POST', '/v1/namespaces/supplies/definitions', EQUIPMENT);
  const employee = await tokenOf('employee', 'request');
  const deputy = await tokenOf('stand-in', 'work', 'request');
  const requests = page.getByRole('list', { name: 'Requests' }).getByRole('listitem');
  const item = page.getByLabel('Item');
  const fill = async (text: string) => {
    await link(page, 'New request').click();
    await link(page, 'Order equipment').click();
    await expect(item).toHaveValue('');
    await item.fill(text);
    await page.getByLabel('Kind').selectOption({ label: 'Hardware' });
  };

  await test.step('a mistake appears at its field, and a double click submits once', async () => {
    await enter(employee);
    await fill('PC');
    await page.getByLabel('Amount').fill('1250,5');
    await button(page, 'Submit').click();
    await expect(item).toHaveAttribute('aria-invalid', 'true');
    await expectFits(page, 'form');
    await item.fill('Laptop');
    await pressOnce(button(page, 'Submit'), { source: 'inbox/RequestPage.tsx' });
    await expect(requests).toHaveText([/^Laptop.*In progress/]);
  });

  await test.step('a draft is private, and a lost answer causes no duplicate', async () => {
    await fill('Monitor');
    await page.route(
      '**/supplies/requests',
      async (route) => {
        await route.fetch();
        await route.abort();
      },
      { times: 1 },
    );
    await button(page, 'Submit').click();
    await expect(page.getByRole('form')).toContainText('cannot be reached');
    await enter(deputy, page.url());
    await expect(item).toHaveValue('');
    await enter(employee, page.url());
    await button(page, 'Submit').click();
    await expect(requests).toHaveText([/^Monitor/, /^Laptop/]);
  });

  await test.step('an operator releases a task and reassigns both', async () => {
    const tasks = '/v1/namespaces/supplies/tasks';
    const open = await cluster.api<Schemas['HumanTaskList']>('GET', tasks);
    await cluster.api('POST', `${tasks}/${open.tasks[0]?.id}/claim`);
    await page.setViewportSize({ width: 1280, height: 740 });
    await enter(await tokenOf('dispatcher', 'read', 'control'), '/n/supplies/tasks');
    await page.getByLabel('Select all shown rows').check();
    await button(page, 'Release').click();
    await submit(page, 'Release', { source: 'pages/namespace/TaskDialog.tsx' });
    expect(JSON.stringify(await cluster.api('GET', tasks))).not.toContain('claimedBy');
    await page.getByLabel('User', { exact: true }).fill('buyer');
    await page.getByLabel('Select all shown rows').check();
    await page.screenshot({ path: test.info().outputPath('operator.png') });
    await button(page, 'Reassign').click();
    await page.getByLabel('To users').fill('employee');
    await button(page.getByRole('dialog'), 'Reassign').click();
    await expect(page.getByRole('dialog')).toContainText(/0 of 2 tasks.*excludes "employee"/);
    await page.setViewportSize({ width: 360, height: 740 });
    await page.screenshot({ path: test.info().outputPath('dialog.png') });
    await page.getByLabel('To users').fill('stand-in');
    await submit(page, 'Reassign');
    await page.getByLabel('User', { exact: true }).fill('stand-in');
    await expect(link(page, 'Buy Laptop')).toBeVisible();
    const content = page.getByRole('main');
    expect(await content.evaluate((main) => main.scrollWidth - main.clientWidth)).toBe(0);
    await expectAccessible(page);
    await link(page, 'Buy Laptop').click();
    await expect(why(page)).toContainText('stand-in');
    await page.getByRole('tab', { name: 'Human tasks' }).click();
    await expect(page.getByRole('region', { name: 'approve' })).toContainText(
      /stand-in.*Reassigned by dispatcher/,
    );
  });

  await test.step('the deputy rejects with only a comment', async () => {
    await enter(deputy);
    await link(page, 'Buy Laptop').click();
    await expect(page.getByLabel('Amount')).toHaveValue('1250,5');
    await expect(page.getByLabel('Supplier')).toContainText('Acme (hw)');
    await expect(link(page, 'shop.example')).toHaveAttribute('rel', 'noopener noreferrer');
    await expectFits(page, 'task');
    await button(page, 'Approve').click();
    await expect(page.getByLabel('Supplier')).toBeFocused();
    await button(page, 'Reject').click();
    await expect(page.getByLabel('Comment (required to reject)')).toBeFocused();
    await page.keyboard.type('Take one from stock');
    await button(page, 'Reject').click();
    await expect(link(page, 'Buy Monitor')).toBeVisible();
    await link(page, 'Requests').click();
    await expect(page.getByText('You have no requests')).toBeVisible();
  });

  await enter(employee);
  await expect(requests.last()).toHaveText(/Submitted.*RejectedCommentTake one from stock$/);
  await expectFits(page, 'outcome');
});
