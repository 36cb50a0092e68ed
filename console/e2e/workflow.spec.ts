import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, test } from './fixtures';
import {
  button,
  expectStatus,
  expectToast,
  openAction,
  repair,
  submit,
  task,
  why,
  workflowUrl,
} from './support/pages';

test('a workflow is started from a form, fails and is repaired @first', async ({
  page,
  cluster,
}) => {
  const definitions = '/v1/namespaces/shop/definitions';
  const { source } = await cluster.api<Schemas['Definition']>('GET', `${definitions}/refund`);
  const failing = source
    ?.replace('name: refund', 'name: credit')
    .replace('    pawl:\n', '    pawl:\n      defaults: standard\n');
  await cluster.api('POST', definitions, failing);
  await page.goto('/n/shop/definitions');
  await button(page, 'Start credit').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Workflow ID').fill('repair-me');
  await dialog.getByLabel('Order', { exact: true }).fill('typo-7');
  await dialog.getByLabel('Customer').fill('acme');
  await dialog.getByLabel('Account').fill('DE02');
  await dialog.getByLabel('Amount').fill('12,50');
  await expect(dialog).toContainText('Enter a number');
  await expectAccessible(page);
  await dialog.getByLabel('Amount').fill('12.50');
  await submit(page, 'Start');

  await expect(why(page)).toContainText('There is no order with this ID');
  await expect(task(page, 'findOrder')).toHaveAttribute('data-state', 'failed');

  await repair(page, 'Edit data');
  await expect(dialog.getByLabel('Input of the task')).toHaveValue(/"orderId": "typo-7"/);
  await dialog.getByLabel('Input of the task').fill('{"orderId": "order-7"');
  await expect(button(dialog, 'Save')).toBeDisabled();
  await dialog.getByLabel('Input of the task').fill('{"orderId": "order-7"}');
  await expect(dialog.getByRole('region', { name: 'Dry run' })).toContainText(
    '"typo-7" → "order-7"',
  );
  await expectAccessible(page);
  const requests = async () => {
    const { events } = await cluster.api<Schemas['History']>(
      'GET',
      '/v1/namespaces/shop/workflows/repair-me/history',
    );
    return events
      .filter(({ event }) => event === 'operator-request')
      .map(({ type, detail }) => [type, detail]);
  };
  expect(await requests()).toEqual([]);
  await dialog.getByLabel('Reason').fill('mistyped');
  await submit(page, 'Save');
  await button(why(page), 'Retry').click();
  await submit(page, 'Retry', { source: 'pages/workflow/actions/ControlDialog.tsx' });

  await expectStatus(page, 'Completed');
  await expect(task(page, 'receipt')).toHaveAttribute('data-state', 'visited');
  await expect(task(page, 'findOrder')).toHaveAttribute('data-state', 'visited');
  await expect(page.getByRole('tabpanel')).toContainText('findOrder attempt 2');
  expect(await requests()).toEqual([
    ['set', 'mistyped'],
    ['retry', undefined],
  ]);

  await page.getByRole('tab', { name: 'Children (1)' }).click();
  await page.getByRole('link', { name: 'receipt:1.0.0' }).click();
  await expect(task(page, 'send')).toHaveAttribute('data-state', 'visited');
  await page.getByRole('link', { name: 'repair-me' }).click();
  await expect(page.getByRole('heading', { name: 'repair-me' })).toBeVisible();
});

test('an approval is sent from a form, and its incident is resolved by cause @first', async ({
  page,
  cluster,
}) => {
  const refund = await cluster.api<Schemas['Definition']>(
    'GET',
    '/v1/namespaces/shop/definitions/refund',
  );
  await cluster.api(
    'POST',
    '/v1/namespaces/shop/definitions',
    refund.source?.replace('name: refund', 'name: claim').replace('PT1S', 'PT0.01S'),
  );
  const input = { orderId: 'order-8', customer: 'acme', amount: 900, account: 'closed-1' };
  await cluster.api('POST', '/v1/namespaces/shop/workflows', {
    definition: 'claim',
    workflowId: 'approve-me',
    input,
  });
  await page.goto(workflowUrl('shop', 'approve-me'));
  await expect(task(page, 'approval')).toHaveAttribute('data-state', 'current');
  await button(why(page), 'Send signal').click();
  await page.getByRole('dialog').getByLabel('Approved').selectOption('Yes');
  await submit(page, 'Send signal', { source: 'pages/workflow/actions/SignalDialog.tsx' });
  await expect(why(page)).toContainText('Incident at transfer');

  await page.getByRole('link', { name: 'Incidents' }).click();
  await button(page, 'Resolve all at claim › transfer').click();
  await page.getByRole('dialog').getByLabel('Action').selectOption('Skip');
  await submit(page, 'Skip (1)');
  await expect(page.getByRole('link', { name: 'claim › transfer' })).toBeHidden();
  await page.goBack();
  await expectStatus(page, 'Completed');
});

const saga = (version: string, second: string) => `
document: { dsl: '1.0.3', namespace: control, name: saga, version: '${version}',
  metadata: {pawl: {defaults: standard}}}
do:
  - first: { wait: P1D }
  - ${second}: { call: nobody.serves, with: { id: '\${ $workflow.input.id }', note: old } }
`;

test('skip, edit, pause, migrate and cancel keep a 64-bit integer @first', async ({
  page,
  cluster,
}) => {
  await cluster.api('POST', '/v1/namespaces/control/definitions', saga('1.0.0', 'second'));
  await cluster.api('POST', '/v1/namespaces/control/definitions', saga('1.1.0', 'renamed'));
  const start = {
    definition: 'saga',
    version: '1.0.0',
    workflowId: '..',
    input: { id: 9007199254740993n },
  };
  await cluster.api('POST', '/v1/namespaces/control/workflows', start);
  await page.goto(`${workflowUrl('control', '..')}&tab=data`);
  await button(why(page), 'Skip').click();
  await submit(page, 'Skip');
  await expect(why(page)).toContainText('No worker at second');
  const stepArguments = page.getByRole('group', { name: /^Arguments of/ });
  await expect(stepArguments).toContainText('9007199254740993');

  const dialog = await openAction(page, 'Edit data');
  await dialog.getByLabel('Input of the task').fill('{"id": 9223372036854775807}');
  await submit(page, 'Save');
  await expect(stepArguments).toContainText(/9223372036854775807,\s+"note": "old"/);

  await openAction(page, 'Pause');
  await submit(page, 'Pause');
  await expectStatus(page, 'Paused');

  await openAction(page, 'Migrate');
  await expect(dialog.locator('.dialog-foot')).toContainText('second');
  await expect(button(dialog, 'Migrate')).toBeDisabled();
  await dialog.getByLabel('second is now').selectOption({ label: 'renamed' });
  await submit(page, 'Migrate');
  await expect(task(page, 'renamed')).toHaveAttribute('data-state', 'current');

  await openAction(page, 'Cancel workflow');
  await expect(dialog.getByRole('region', { name: 'Dry run' })).toContainText('Cancelled');
  await expectStatus(page, 'Paused');
  await submit(page, 'Cancel workflow');
  await expectStatus(page, 'Cancelled');
});

test('a long history is loaded completely, and only its visible rows are rendered @first', async ({
  page,
  cluster,
}) => {
  const loop = `
document: { dsl: '1.0.3', namespace: control, name: loop, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - each: { for: { in: '[range(12000)]' }, do: [{ count: { set: { done: true } } }] }
`;
  await cluster.api('POST', '/v1/namespaces/control/definitions', loop);
  await cluster.api('POST', '/v1/namespaces/control/workflows', {
    definition: 'loop',
    workflowId: 'long',
  });
  await page.goto(`${workflowUrl('control', 'long')}&tab=history`);
  await expectStatus(page, 'Completed');
  const rows = page.getByRole('list', { name: 'History events' }).getByRole('listitem');
  await button(page, 'Newest first').click();
  await expect(rows.first()).toContainText('Workflow started');
  await page.getByLabel('Filter history events').fill('task-completed count');
  await expect(page.getByText('12,000 events')).toBeVisible();
  expect(await rows.count()).toBeLessThan(60);
});

test('markup in IDs, payloads, errors and task names stays text @first', async ({
  page,
  cluster,
}) => {
  const markup = '<img src=x onerror=alert(1)><b>&amp;';
  const id = `${markup}/%2F?#"'`;
  const error = { type: 'https://example.com/markup', status: 400, detail: `detail ${markup}` };
  await cluster.api('POST', '/v1/namespaces/markup/definitions', {
    document: {
      dsl: '1.0.3',
      namespace: 'markup',
      name: 'markup',
      version: '1.0.0',
      title: markup,
    },
    do: [
      {
        [markup]: {
          try: [{ fail: { raise: { error } } }],
          catch: { errors: { with: { status: 1 } } },
          metadata: { pawl: { onFault: 'pause' } },
        },
      },
    ],
  });
  await cluster.api('POST', '/v1/namespaces/markup/workflows', {
    definition: 'markup',
    workflowId: id,
    input: { [markup]: markup },
    attributes: { note: markup },
  });
  const main = page.getByRole('main');
  const expectText = async (text: string) => {
    await expect(main).toContainText(text);
    await expect(main.locator('img, b')).toHaveCount(0);
  };
  await page.goto('/n/markup/incidents');
  await expectText(`detail ${markup}`);
  await main.getByRole('link', { name: id }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(id);
  await expect(page.locator('[data-task]').first()).toContainText(markup);
  await expectText(`Incident at ${markup}`);
  await page.getByRole('tab', { name: 'History' }).click();
  await main
    .getByRole('button', { name: /Task faulted/ })
    .first()
    .click();
  await expectText(`"detail": "detail ${markup}"`);
  await page.getByRole('tab', { name: 'Data' }).click();
  await expectText(`"${markup}": "${markup}"`);
  await main.getByRole('link', { name: markup, exact: true }).click();
  await expectText('1 workflow');
  await expectText(`note: ${markup}`);
  await page.goto(workflowUrl('markup', id));
  await main.getByRole('link', { name: 'markup 1.0.0' }).click();
  await expect(page.getByRole('tab', { name: 'Source' })).toBeVisible();
  await expectText(markup);
});

const COUNTER = `
document: { dsl: '1.0.3', namespace: signals, name: counter, version: '1.0.0' }
do:
  - asked: { listen: { to: { one: { with: { type: ask }, correlate: {} } } },
           export: { as: '.[0]' } }
  - busy: { wait: P1D }
  - answer: { call: pawl.reply, with: { double: '\${ $context.n * 2 }' } }
  - last: { listen: { to: { one: { with: { type: ask }, correlate: {} } } } }
`;

test('a signal waits for its reply, or starts a run @first', async ({ page, cluster }) => {
  const workflow = '/v1/namespaces/signals/workflows';
  await cluster.api('POST', '/v1/namespaces/signals/definitions', COUNTER);
  await cluster.api('POST', workflow, { definition: 'counter', workflowId: 'count' });
  const dialog = page.getByRole('dialog');
  const prepare = async (at: string, delivery: string) => {
    await expect(why(page)).toContainText(`Waiting for an event at ${at}`);
    await button(why(page), 'Send signal').click();
    await expect(dialog.getByRole('textbox', { name: 'Data' })).toHaveValue('');
    await dialog.getByRole('textbox', { name: 'Data' }).fill('{"n": 21}');
    await dialog.getByLabel('Delivery').selectOption(delivery);
  };
  await page.goto(workflowUrl('signals', 'count'));
  await prepare('asked', 'reply');
  await button(dialog, 'Send signal').click();
  await expect(dialog).toContainText('Waiting for the reply');
  await cluster.api('POST', `${workflow}/count/skip`, {});
  await expect(dialog.getByRole('group', { name: 'Reply' })).toContainText('"double": 42');
  await submit(page, 'Close');

  await prepare('last', 'start');
  await cluster.api('POST', `${workflow}/count/signals`, { type: 'ask' });
  await expectStatus(page, 'Completed');
  await expectToast(page, /The signal started a new run\./, () => submit(page, 'Send signal'));
});
