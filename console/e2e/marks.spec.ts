import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, test } from './fixtures';
import type { Cluster } from './support/cluster';
import { button, submit, task, workflowUrl } from './support/pages';

const API = '/v1/namespaces/marks';
const LISTEN = '{listen: {to: {one: {with: {type: never}, correlate: {}}}}}';

const sourceOf = (name: string, tasks: string, version = '1.0.0') =>
  `document: {dsl: 1.0.3, namespace: marks, name: ${name}, version: ${version}, metadata: {pawl: {defaults: safe}}}\ndo: [${tasks}]`;

async function start(cluster: Cluster, definition: string, tasks: string, inputs: unknown[]) {
  await cluster.api('POST', `${API}/definitions`, sourceOf(definition, tasks));
  for (const [index, input] of inputs.entries())
    await cluster.api('POST', `${API}/workflows`, {
      definition,
      workflowId: definition + index,
      input,
    });
}

const search = (q: string) => `/workflows?q=${encodeURIComponent(q)}`;
async function found(cluster: Cluster, query: string) {
  const { workflows } = await cluster.api<Schemas['WorkflowList']>('GET', API + search(query));
  return workflows.map(({ workflowId }) => workflowId).sort();
}

test('completed, open, abandoned and stopped tasks have their own marks', async ({
  page,
  cluster,
}, info) => {
  const tasks = `race: {fork: {compete: true, branches: [asking: {do: [answer: ${LISTEN}]}, reminder: {wait: PT0.01S}]}},
  both: {fork: {branches: [group: {do: [decide: ${LISTEN}]}, broken: {set: '\${ error("no") }'}]}}`;
  await start(cluster, 'race', tasks, [{}]);
  await page.goto(workflowUrl('marks', 'race0'));
  const states = {
    race: 'visited',
    reminder: 'visited',
    asking: 'abandoned',
    answer: 'abandoned',
    group: 'current',
    decide: 'current',
    broken: 'stopped',
  };
  for (const [name, state] of Object.entries(states))
    await expect(task(page, name)).toHaveAttribute('data-state', state);
  await expectAccessible(page);
  await page.screenshot({ path: info.outputPath('marks.png') });
  await page.goto('/n/marks/definition?name=race');
  await expect(task(page, 'broken')).toContainText('1 with an incident');
  await expect(task(page, 'decide')).toContainText('1 open');

  const { results } = await cluster.api<{ results: Schemas['TestResult'][] }>(
    'POST',
    '/v1/authoring/test',
    { source: sourceOf('race', tasks) },
  );
  const names = (paths: string[] = []) => paths.map((path) => path.split('/').at(-1)).sort();
  expect(names(results[0]?.unfinished)).toEqual(['answer', 'broken', 'decide']);
  expect(names(results[0]?.waiting)).toEqual(['broken', 'decide']);
});

test('a handled deadline is no failure', async ({ page, cluster }, info) => {
  const timed = (name: string, body: string) =>
    `${name}Guard: {try: [${name}: {${body}, timeout: {after: PT0.01S}}],
    catch: {errors: {with: {type: timeout}}, do: [${name}Late: {set: '\${ null }'}]}}`;
  const approval = timed('approval', 'call: pawl.human, with: {title: Sign, groups: [legal]}');
  await start(cluster, 'late', `${approval}, ${timed('answer', LISTEN.slice(1, -1))}`, [{}]);
  await page.goto(workflowUrl('marks', 'late0'));
  for (const name of ['approval', 'answer'])
    await expect(task(page, name)).toHaveAttribute('data-state', 'overdue');
  await expect(page.getByRole('tabpanel').getByText('deadline passed')).toHaveCount(2);
  await page.screenshot({ path: info.outputPath('deadline.png') });
});

test('a run that compensates is counted at the task that it undoes', async ({ page, cluster }) => {
  const book =
    'book: {call: room, with: {days: "${ .nights + 1 }"}, metadata: {pawl: {compensate: {call: unserved}}}}';
  const source = `${sourceOf('trip', `${book}, hold: ${LISTEN}`)}\nuse: {functions: {room: {set: {a: 1}}}}`;
  await cluster.api('POST', `${API}/definitions`, source);
  await cluster.api('POST', `${API}/workflows`, { definition: 'trip', workflowId: 'trip0' });
  await expect.poll(() => found(cluster, '@task = hold')).toEqual(['trip0']);
  await cluster.api('POST', `${API}/workflows/trip0/cancel`, {});
  await page.goto('/n/marks/definition?name=trip');
  await expect(task(page, 'book')).toContainText('1 compensating');
  expect(await found(cluster, '@task = book')).toEqual(['trip0']);
  await cluster.api('POST', `${API}/workflows`, { definition: 'trip', input: { nights: 'two' } });
  await expect(task(page, 'book')).toContainText('1 with an incident');
  await expect(task(page, 'book')).toContainText('1 compensating');
  await expect(task(page, 'book')).not.toContainText('open');
});

test('bulk dialogs count the errors, and act on the chosen one', async ({
  page,
  cluster,
}, info) => {
  const pay = (name: string) => `${name}: {set: '\${ error($workflow.input) }'}`;
  await start(cluster, 'pay', pay('pay'), ['declined', 'bank "down"*', 'bank "down"*', 'stolen']);
  const dialog = page.getByRole('dialog');
  await page.goto('/n/marks/incidents');
  await button(page, 'Resolve all at pay › pay').click();
  await expect(dialog.getByRole('group')).toContainText(/3 different errors.*400 · .*bank.* 2/);
  await button(dialog, 'Retry (4)').click();
  await expect(dialog).toContainText('Retried 0; 4 rejected');
  await page.keyboard.press('Escape');
  await page.goto(`/n/marks${search('definition = pay')}`);
  await button(page, 'Bulk action').click();
  await expect(dialog.getByRole('group')).toContainText(/3 different errors.*down.* 2/);
  await dialog.getByRole('radio', { name: 'declined' }).check();
  await dialog.getByLabel('Action').selectOption('terminate');
  await expectAccessible(page);
  await page.screenshot({ path: info.outputPath('errors.png') });
  await submit(page, 'Terminate 1 workflow', { source: 'pages/search/BulkDialog.tsx' });
  await expect
    .poll(() => found(cluster, 'definition = pay and status = terminated'))
    .toEqual(['pay0']);

  await cluster.api('POST', `${API}/definitions`, sourceOf('pay', pay('charge'), '2.0.0'));
  await page.goto(`/n/marks${search('definition = pay')}`);
  await button(page, 'Bulk action').click();
  await dialog.getByRole('radio', { name: /down.* 2/ }).check();
  await dialog.getByLabel('Action').selectOption('migrate');
  await dialog.getByLabel('Target version').selectOption('2.0.0');
  await dialog.getByLabel('pay is now').selectOption({ label: 'charge' });
  await submit(page, 'Migrate 2 workflows');
  await expect.poll(() => found(cluster, 'version = "2.0.0"')).toEqual(['pay1', 'pay2']);
});

test('a bulk action shows the errors of all branches', async ({ page, cluster }, info) => {
  const branch = (name: string) => `${name}: {set: '\${ error($workflow.input.${name}) }'}`;
  await start(cluster, 'split', `both: {fork: {branches: [${branch('a')}, ${branch('b')}]}}`, [
    { a: 'declined', b: 'stolen' },
    { a: 'stolen', b: 'stolen' },
    { a: 'declined', b: 'expired' },
  ]);
  await page.goto(`/n/marks${search('definition = split')}`);
  await button(page, 'Bulk action').click();
  const dialog = page.getByRole('dialog');
  await expect(dialog).toContainText('4 different errors');
  await dialog.getByRole('radio', { name: /stolen.* 2/ }).check();
  await expect(dialog.getByRole('radio', { name: /declined.*affected in 1 / })).toBeVisible();
  await dialog.getByLabel('Action').selectOption('terminate');
  await page.screenshot({ path: info.outputPath('branches.png') });
  await submit(page, 'Terminate 2 workflows');
  await expect
    .poll(() => found(cluster, 'definition = split and incident = true'))
    .toEqual(['split2']);
});
