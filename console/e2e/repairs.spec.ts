import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, test } from './fixtures';
import type { Cluster } from './support/cluster';
import { button, expectStatus, openAction, submit, task, why, workflowUrl } from './support/pages';

const API = '/v1/namespaces/repairs';
const LISTEN = '{ listen: { to: { one: { with: { type: decided }, correlate: {} } } } }';

const deploy = (cluster: Cluster, name: string, rest: string, version = '1.0.0') =>
  cluster.api(
    'POST',
    `${API}/definitions`,
    `document: { dsl: '1.0.3', namespace: repairs, name: ${name}, version: '${version}' }\n${rest}`,
  );

const start = (cluster: Cluster, definition: string, input = {}, workflowId = definition) =>
  cluster.api('POST', `${API}/workflows`, { definition, workflowId, input });

test('a stale approval is rejected, also before the page has noticed', async ({
  page,
  cluster,
}) => {
  await deploy(cluster, 'two', `do: [manager: ${LISTEN}, director: ${LISTEN}, rest: {wait: P1D}]`);
  await start(cluster, 'two');
  const approve = () => cluster.api('POST', `${API}/workflows/two/signals`, { type: 'decided' });
  await page.goto(workflowUrl('repairs', 'two'));
  await button(why(page), 'Send signal').click();
  const dialog = page.getByRole('dialog');
  await expect(dialog).toContainText(/Opened at\s*manager/);
  await page.route('**/signals*', async (route) => {
    await approve();
    await route.continue();
  });
  await button(dialog, 'Send signal').click();
  await expect(dialog).toContainText('The run has moved on from that task visit');
  await expect(dialog).toContainText('It is now at director.');
  await expect(button(dialog, 'Send signal')).toBeDisabled();
  await expectAccessible(page);
  expect(await cluster.api('GET', `${API}/workflows/two`)).toMatchObject({
    position: '/do/1/director',
  });
  await button(dialog, 'Close').click();

  await openAction(page, 'Pause');
  await approve();
  await expect(dialog).toContainText('It is now at rest.');
  await expect(button(dialog, 'Pause')).toBeDisabled();
  await dialog.getByLabel('Apply even if').check();
  await submit(page, 'Pause');
  await expectStatus(page, 'Paused');
});

test('the page is right after an edit, a migration, a move and a fork', async ({
  page,
  cluster,
}) => {
  const tasks = `first: {set: {address: {street: Main, zip: 1}}}, ship: {call: ship},
    safe: {try: [inner: {call: inner}], catch: {}}`;
  await deploy(cluster, 'ship', `do: [${tasks}]`);
  await start(cluster, 'ship');
  await deploy(cluster, 'ship', `do: [added: {set: {b: 1}}, ${tasks}]`, '1.1.0');
  await page.goto(workflowUrl('repairs', 'ship'));
  const dialog = await openAction(page, 'Edit data');
  await dialog.getByLabel('Input of the task').fill('{"address": {"zip": 2}}');
  await expect(dialog).toContainText(/input.address.street\s*"Main" → removed/);
  await submit(page, 'Save');

  await openAction(page, 'Migrate');
  await submit(page, 'Migrate');
  await expect(page.locator('[data-task="/do/1/first"]')).toHaveAttribute('data-state', 'visited');
  await expect(page.getByRole('tabpanel')).toContainText('Migrate');
  await expect(page.getByRole('tabpanel')).not.toContainText('abandoned');

  await openAction(page, 'Move');
  await expect(dialog.getByRole('option')).toHaveText([/Not/, /added/, /first/, /ship/, /safe/]);
  await dialog.getByLabel('Task', { exact: true }).selectOption('/do/3/safe');
  await dialog.getByLabel('Input').fill('{}');
  await submit(page, 'Move');
  await expect(page.getByRole('tabpanel')).toContainText('ship abandoned');

  const fork = { task: 'inner', workflowId: 'ship again', version: '1.0.0' };
  await cluster.api('POST', `${API}/workflows/ship/fork`, fork);
  await page.goto(workflowUrl('repairs', 'ship again'));
  await expect(task(page, 'inner')).toHaveAttribute('data-state', 'current');
  await expect(task(page, 'first')).toHaveAttribute('data-state', 'visited');
  await openAction(page, 'Pause');
  await submit(page, 'Pause');
  await expect(button(why(page), 'Resume')).toHaveCount(1);
});

test('resolving a cause leaves the incidents that were raised after the count', async ({
  page,
  cluster,
}) => {
  const fail = 'fail: {raise: {error: {type: "https://example.com/no", status: 400}}}';
  const asks = 'catch: {errors: {with: {status: 1}}}, metadata: {pawl: {onFault: pause}}';
  await deploy(cluster, 'ask', `do: [ask: {try: [${fail}], ${asks}}]`);
  await start(cluster, 'ask');
  await page.goto('/n/repairs/incidents');
  await button(page, /^Resolve all/).click();
  await expect(page.getByRole('dialog')).toContainText('This applies to 1 incident');
  await start(cluster, 'ask', {}, 'later');
  await page.getByRole('dialog').getByLabel('Action').selectOption('Skip');
  await submit(page, 'Skip (1)');
  const { causes } = await cluster.api<Schemas['IncidentCauseList']>('GET', `${API}/incidents`);
  expect(causes).toMatchObject([{ workflowId: 'later', count: 1 }]);
  await page.getByRole('link', { name: 'later' }).click();
  await button(page, 'Actions').click();
  await expect(page.getByRole('menuitem', { name: /Resume|Give up/ })).toHaveText(['Give up']);
});

test('a backfill is counted, shows its progress and is stopped', async ({ page, cluster }) => {
  const daily = `schedule: { cron: '0 6 * * *' }\ndo: [rest: { wait: P1D }]`;
  await cluster.api(
    'POST',
    `${API}/definitions`,
    `document: { dsl: '1.0.3', namespace: repairs, name: daily, version: '1.0.0',
      metadata: { pawl: { schedule: { overlap: skip } } } }\n${daily}`,
  );
  await page.goto('/n/repairs/schedules');
  await button(page, 'Backfill').click();
  const dialog = page.getByRole('dialog');
  await expect(button(dialog, 'Backfill')).toBeDisabled();
  await dialog.getByLabel('From').fill('2021-01-01T00:00');
  await dialog.getByLabel('Until').fill('2024-01-01T00:00');
  await submit(page, 'Start 1,095 workflows', { source: 'pages/namespace/Backfill.tsx' });
  const row = page.getByRole('row', { name: /daily/ });
  await expect(row).toContainText('1 of 1,095');
  await button(page, 'Stop backfill of daily').click();
  await submit(page, 'Stop backfill', { source: 'pages/namespace/Backfill.tsx' });
  await expect(row).toContainText('Active');
});

test('the panel stays with a drained leader', async ({ page, cluster }) => {
  const { leader } = await cluster.api<Schemas['Cluster']>('GET', '/v1/cluster');
  await page.goto('/n/repairs/nodes');
  await button(page, `Drain ${leader}`).click();
  await submit(page, 'Drain', { source: 'pages/cluster/NodesPage.tsx' });
  await expect(page.getByRole('row', { name: `${leader} Follower Drained` })).toBeVisible();
  await button(page, `Resume ${leader}`).click();
  await submit(page, 'Resume', { source: 'pages/cluster/NodesPage.tsx' });
});

test('a start is queued from the form, and links to the run ahead', async ({ page, cluster }) => {
  await deploy(cluster, 'turns', 'do: [rest: {wait: P1D}]');
  await start(cluster, 'turns');
  await page.goto('/n/repairs/definitions');
  await button(page, 'Start turns').click();
  await page.getByLabel('Workflow ID').fill('turns');
  await page.getByLabel('If a run has this ID').selectOption('queue');
  await submit(page, 'Start');
  await expect(why(page)).toContainText('queued behind run');
  await button(page, 'Actions').click();
  await expect(page.getByRole('menuitem')).toHaveText(['Migrate', 'Cancel workflow', 'Terminate']);
  await page.keyboard.press('Escape');
  await page.getByRole('link', { name: /^…/ }).click();
  await expect(page.getByRole('main')).toContainText('Next in queue');
});

test('a retry after the deadline asks for its renewal', async ({ page, cluster }) => {
  await deploy(cluster, 'late', 'timeout: { after: PT0.1S }\ndo: [pay: {call: late.pay}]');
  await start(cluster, 'late');
  await page.goto(workflowUrl('repairs', 'late'));
  await expect(why(page)).toContainText('took too long');

  await button(why(page), 'Retry').click();
  const dialog = page.getByRole('dialog');
  await expect(dialog).toContainText('The deadline of the workflow passed');
  await expect(button(dialog, 'Retry')).toBeDisabled();
  await dialog.getByLabel('Continue after the deadline').check();
  await submit(page, 'Retry');
});
