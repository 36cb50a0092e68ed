import type { Locator, Page } from '@playwright/test';
import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, logIn, test } from './fixtures';
import { button, expectStatus, expectToast, submit, task, why, workflowUrl } from './support/pages';

const HOSTILE = '<img src=x onerror=alert(1)><b>bold</b>';

const payout = (namespace: string, timeout: string) => `
document: { dsl: '1.0.3', namespace: ${namespace}, name: payout, version: '1.0.0' }
do:
  - approve:
      call: pawl.human
      with:
        title: Pay \${ .to }
        groups: [ tellers ]
        show: { payee: '\${ .to }', link: 'javascript:alert(1)', lines: [ { qty: 9007199254740993 } ] }
        form:
          type: object
          required: [ approved, code ]
          properties:
            approved: { type: boolean }
            code: { type: string, pattern: '^[A-Z]+$', description: '${HOSTILE}' }
            shares: { type: array, items: { title: Share, type: number } }
            at: { type: string, format: date-time }
            address: { required: [ city ], properties: { city: { type: string } } }
      timeout: { after: ${timeout} }
`;

async function tabTo(page: Page, target: Locator): Promise<void> {
  await expect(target).toBeVisible();
  for (let n = 0; n < 40; n++) {
    if (await target.evaluate((element) => element === document.activeElement)) return;
    await page.keyboard.press('Tab');
  }
  throw new Error(`the keyboard does not reach ${String(target)}`);
}

async function press(page: Page, target: Locator): Promise<void> {
  await tabTo(page, target);
  await page.keyboard.press('Enter');
}

async function type(page: Page, target: Locator, text: string): Promise<void> {
  await tabTo(page, target);
  await page.keyboard.press('Control+A');
  await page.keyboard.type(text);
}

async function expectFitsPhone(page: Page): Promise<void> {
  expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBe(0);
  await expectAccessible(page);
}

test('two people decide, one of them by keyboard on a phone @first', async ({
  page,
  browser,
  cluster,
}) => {
  const start = (namespace: string, workflowId: string, to: string) =>
    cluster.api('POST', `/v1/namespaces/${namespace}/workflows`, {
      definition: 'payout',
      workflowId,
      input: { to },
    });
  const tokenOf = async (name: string, permission: string) => {
    const body = { name, permissions: [permission], groups: ['tellers'] };
    return (await cluster.api<Schemas['NewCredential']>('POST', '/v1/credentials', body)).token;
  };
  const timeouts = { 'bank-a': 'P3D', 'bank-b': 'PT2H', vault: 'PT1H' };
  for (const [namespace, timeout] of Object.entries(timeouts))
    await cluster.api(
      'POST',
      `/v1/namespaces/${namespace}/definitions`,
      payout(namespace, timeout),
    );
  await start('bank-a', 'pay 1&2', HOSTILE);
  await start('bank-b', 'urgent', 'x'.repeat(200));
  await start('vault', 'pay 1&2', 'a secret');
  const [teller, deputy] = [
    await tokenOf('teller', 'bank-*/work'),
    await tokenOf('deputy', 'bank-a/work'),
  ];
  const tasks = page.getByRole('list', { name: 'Tasks' }).getByRole('link');
  const code = page.getByLabel('Code');
  const failures: string[] = [];

  await test.step('a filtered link survives the login', async () => {
    await page.context().clearCookies();
    await page.setViewportSize({ width: 360, height: 740 });
    await page.goto('/inbox?workflow=pay%201%262');
    await type(page, page.getByLabel('Token'), teller);
    page.on('response', (response) => response.ok() || failures.push(response.url()));
    await page.keyboard.press('Enter');
    await expect(tasks).toContainText([`Pay ${HOSTILE}`]);
    await expect(tasks).toHaveCount(1);
  });

  await test.step('every other page leads to all tasks, by due date', async () => {
    for (const url of ['/', '/n/shop/workflows']) {
      await page.goto(url);
      await expect(tasks).toContainText(['Pay xxx', `Pay ${HOSTILE}`]);
    }
    await expect(tasks).toHaveCount(2);
    await expect(page.getByRole('navigation', { name: 'Pages' })).toBeHidden();
    await expectFitsPhone(page);
    await press(page, tasks.last());
    await expect(page.getByRole('heading', { level: 1 })).toHaveText(`Pay ${HOSTILE}`);
    await expect(page.getByRole('main')).toContainText(`Payee${HOSTILE}`);
    await expect(page.getByRole('main')).toContainText('Qty9007199254740993');
    await expect(page.locator('main :is(img, b, a[href^=javascript])')).toHaveCount(0);
    expect(failures).toEqual([]);
  });

  const other = await browser.newPage({ baseURL: cluster.url });
  await test.step('a claim keeps the other person out', async () => {
    await logIn(other, cluster.url, deputy);
    await other.goto(page.url());
    await other.getByLabel('Code').fill('LATE');
    await other.getByRole('link', { name: 'Your tasks' }).click();
    await other.goBack();
    await press(page, button(page, 'Claim'));
    await expect(page.getByText('Claimed by you')).toBeVisible();
    await button(other, 'Reject').click();
    await expect(other.getByRole('alert')).toContainText('teller has claimed this task');
    await press(page, button(page, 'Release'));
    await expect(button(page, 'Claim')).toBeVisible();
  });

  await test.step('an error appears at its field, and Enter in a field decides nothing', async () => {
    for (const share of ['1', '2.5', '3']) {
      await press(page, button(page, 'Add to Shares'));
      await page.keyboard.type(share);
    }
    await press(page, button(page, 'Remove Share 1'));
    await type(page, code, 'lower');
    await press(page, button(page, 'Approve'));
    await expect(code).toBeFocused();
    await expect(code).toHaveAccessibleDescription(`Must match '^[A-Z]+$'. ${HOSTILE}`);
    await expect(code).toHaveValue('lower');
    await expect(page.getByRole('textbox', { name: 'Share 1' })).toHaveValue('2.5');
    await expectFitsPhone(page);
    await type(page, code, 'EARLY');
    await expect(page.getByRole('alert')).toBeHidden();
    await page.keyboard.press('Enter');
    await type(page, code, 'OK');
    await type(page, page.getByLabel('City'), 'Cork');
    await page.getByLabel('At (optional)').fill('2030-01-31T09:30');
    await press(page, button(page, 'Approve'));
    await expect(tasks).toContainText(['Pay xxx']);
    await expect(tasks).toHaveCount(1);
  });

  await test.step('the second person learns who was first', async () => {
    await button(other, 'Reject').click();
    await expect(other.getByRole('alert')).toContainText('teller decided first');
    await expect(other.getByLabel('Code')).toHaveValue('LATE');
    await other.reload();
    await expect(other.getByRole('alert')).toContainText('teller decided first');
    await other.getByRole('link', { name: 'Back to your tasks' }).click();
    await expect(other.getByText('No tasks are waiting for you')).toBeVisible();
  });

  await test.step('an operator sees the candidates, and then the decision', async () => {
    const path = '/v1/namespaces/bank-a/workflows/pay%201%262';
    expect((await cluster.api<Schemas['Workflow']>('GET', path)).output).toEqual({
      value: {
        approved: true,
        code: 'OK',
        shares: [2.5, 3],
        at: new Date('2030-01-31T09:30').toISOString(),
        address: { city: 'Cork' },
      },
      by: 'teller',
      at: expect.any(String),
    });
    await logIn(other, cluster.url, cluster.token);
    await other.goto(workflowUrl('bank-b', 'urgent'));
    await expect(why(other)).toContainText(/Waiting for a decision at approve.*Groupstellers/);
    await other.goto(workflowUrl('bank-a', 'pay 1&2'));
    await expect(other.getByRole('tabpanel')).toContainText('approve decided by teller');
    await other.getByRole('tab', { name: 'Human tasks (1)' }).click();
    await expect(other.getByRole('tabpanel')).toContainText(`Payee${HOSTILE}`);
    await expect(other.getByRole('tabpanel')).toContainText('ApprovedYes');
    await other.close();
  });
});

test('a nested form starts an expense of the demo, and its login rejects it', async ({ page }) => {
  await page.goto('/n/shop/definitions');
  await button(page, 'Start expense').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Employee').fill('a@example.com');
  await dialog.getByLabel('Purpose').fill('a fair');
  await button(dialog, 'Add to Receipts').click();
  await dialog.getByLabel('Item').fill('Stand');
  await dialog.getByLabel('Amount').fill('70');
  await dialog.getByRole('tab', { name: 'JSON' }).click();
  await expect(dialog.getByRole('textbox', { name: 'Input' })).toHaveValue(/"amount": 70/);
  await submit(page, 'Start');
  await expect(task(page, 'approve')).toContainText('ask finance');
  const run = page.url();

  await page.getByRole('link', { name: 'Open in the inbox' }).click();
  await expect(page.getByRole('heading', { name: 'Expenses of 70 for a fair' })).toBeVisible();
  await page.getByLabel('Pay on').fill('2030-01-31');
  await button(page, 'Reject').click();
  await expect(page.getByLabel('Comment (required for Reject)')).toBeFocused();
  await expect(page.getByLabel('Comment')).toHaveJSProperty('validity.valueMissing', true);
  await page.getByLabel('Comment').fill('No receipt');
  await button(page, 'Reject').click();
  await expect(page.getByRole('list', { name: 'Tasks' })).toContainText('a trade fair');
  await page.goto(`${run}&tab=human`);
  await expectStatus(page, 'Completed');
  await expect(page.getByRole('tabpanel')).toContainText(/Pay on2030-01-31.*ApprovedNo/);
});

test('a long inbox has pages, and a task needs no form', async ({ page, cluster }) => {
  await cluster.api(
    'POST',
    '/v1/namespaces/chores/definitions',
    `document: { dsl: '1.0.3', namespace: chores, name: sweep, version: '1.0.0' }
do:
  - all:
      for: { in: '[range(51)]' }
      metadata: { pawl: { concurrency: 51 } }
      do: [ sweep: { call: pawl.human, with: { title: 'Room \${ $item }', users: [ a ] } } ]
`,
  );
  const start = { definition: 'sweep', workflowId: 'rooms' };
  await cluster.api('POST', '/v1/namespaces/chores/workflows', start);
  await page.goto('/inbox?workflow=rooms');
  const tasks = page.getByRole('list', { name: 'Tasks' }).getByRole('link');
  await button(page, 'Show more').click();
  await expect(tasks).toHaveCount(51);
  await tasks.last().click();
  await expectToast(page, /^Completed: Room \d+$/, () => button(page, 'Complete').click());
  await expect(tasks).toHaveCount(50);
  await expect(button(page, 'Show more')).toBeHidden();
  await cluster.api('POST', '/v1/namespaces/chores/workflows/rooms/terminate', {});
  await expect(page.getByText('No tasks are waiting for you')).toBeVisible();
});
