// The console does what its user meant, and loses nothing that the user has typed.
import type { Schemas } from '../src/api/client';
import { expect, logIn, test } from './fixtures';
import { field, type } from './support/analyst';
import { button, pressOnce, submit, task, why, workflowUrl } from './support/pages';

test.use({ devOptions: [[], { scope: 'worker' }] });

const API = '/v1/namespaces/intent';
const definition = (name: string, options = '{}') => `
document: { dsl: '1.0.3', namespace: intent, name: ${name}, version: '1.0.0', metadata: { pawl: ${options} } }
do:
  - charge: { call: ${name}, metadata: { pawl: { atMostOnce: true } } }
`;

test('a double click starts one workflow, and a page acts only for the user that it names', async ({
  page,
  cluster,
}) => {
  const count = async () =>
    (await cluster.api<Schemas['WorkflowList']>('GET', `${API}/workflows?q=definition%3Donce`))
      .workflows.length;
  await cluster.api('POST', `${API}/definitions`, definition('once'));
  const open = async () => {
    await page.goto('/n/intent/definition?name=once');
    await button(page, 'Start').click();
    return button(page.getByRole('dialog'), 'Start');
  };

  await pressOnce(await open(), { source: 'pages/definitions/StartDialog.tsx' });
  await expect(page).toHaveURL(/workflow\?/);
  expect(await count()).toBe(1);

  const start = await open();
  const body = { name: 'bob', permissions: ['admin'] };
  const { token } = await cluster.api<Schemas['NewCredential']>('POST', '/v1/credentials', body);
  await logIn(page, cluster.url, token);
  await start.click();
  await expect(page.locator('.account')).toHaveText('bob');
  expect(await count()).toBe(1);
});

test('a step that was settled as done is shown as done', async ({ page, cluster }) => {
  await cluster.api('POST', `${API}/definitions`, definition('settled'));
  await cluster.api('POST', `${API}/workflows`, { definition: 'settled', workflowId: 'paid' });
  const worker = `${API}/workers/${crypto.randomUUID()}`;
  const poll = { sequence: 1, types: ['settled'], slots: 1, waitMs: 30_000 };
  const { steps } = await cluster.api<Schemas['PollResponse']>('POST', `${worker}/poll`, poll);
  const error = { type: 'timeout', status: 504, effect: 'unknown', retryable: false };
  const reports = steps.map(({ run, step, fence }) => ({
    run,
    step,
    fence,
    outcome: 'failed',
    error,
  }));
  await cluster.api('POST', `${worker}/reports`, { reports });

  await page.goto(workflowUrl('intent', 'paid'));
  await button(why(page), /^Settle/).click();
  await page.getByLabel('Outcome').selectOption('done');
  await expect(button(page.getByRole('dialog'), 'Settle')).toBeDisabled();
  await page.getByLabel('Do not continue the workflow yet').check();
  await submit(page, 'Settle');

  await expect(why(page)).toContainText('Waiting for the output of charge');
  await button(why(page), 'Settle as done').click();
  await expect(button(page.getByRole('dialog'), 'Settle')).toBeDisabled();
  await expect(page.getByLabel('Do not continue the workflow yet')).toBeHidden();
  await page.getByLabel('Output', { exact: true }).fill('{}');
  await submit(page, 'Settle', { source: 'pages/workflow/actions/Settle.tsx' });

  await expect(task(page, 'charge')).toHaveAttribute('data-state', 'visited');
  await page.getByRole('tab', { name: 'Timeline' }).click();
  await expect(page.getByRole('tabpanel')).toContainText('charge settled as done');
  await expect(page.getByRole('tabpanel')).not.toContainText(/failed|abandoned/);
});

test('the limit of one key is raised alone, and no limit is replaced unseen', async ({
  page,
  cluster,
}) => {
  const path = `${API}/limits/pawl.runs.teams`;
  const settings = { key: '.team', each: { running: 1 } };
  await cluster.api('POST', `${API}/definitions`, definition('teams'));
  await cluster.api('PUT', path, settings);
  await cluster.api('POST', `${API}/workflows`, { definition: 'teams', input: { team: 'red' } });

  await page.goto('/n/intent/limits');
  await button(page, 'Edit pawl.runs.teams for red').click();
  await page.getByLabel('Runs at once').fill('3');
  await submit(page, 'Save', { source: 'pages/namespace/LimitDialog.tsx' });

  await button(page, 'Set limits').click();
  await page.getByLabel('Step type').fill('pawl.runs.teams');
  const each = page.getByRole('group', { name: 'For each key' }).getByLabel('Runs at once');
  await expect(each).toHaveValue('1');
  await each.fill('2');
  await submit(page, 'Save', { source: 'pages/namespace/LimitDialog.tsx' });
  expect(await cluster.api('GET', path)).toMatchObject({
    settings: { key: '.team', each: { running: 2 }, keys: { red: { running: 3 } } },
  });
});

test('a text that is being typed outlasts a reload and Back, and a process can be copied', async ({
  page,
}) => {
  await page.goto('/n/intent/limits');
  await page.getByRole('link', { name: 'Designer' }).click();
  await field(page, 'Name').fill('Отпуск');
  await page.reload();
  await expect(field(page, 'Name')).toHaveValue('Отпуск');

  await page.getByRole('link', { name: 'Limits' }).click();
  await page.getByRole('link', { name: 'Designer' }).click();
  await field(page, 'Name').fill('経費精算');
  await page.goBack();
  await expect(page).toHaveURL(/limits/);
  await page.goForward();
  await expect(field(page, 'Name')).toHaveValue('経費精算');

  await type(page, 'Name', 'Leave');
  await button(page, 'File').click();
  await page.getByRole('menuitem', { name: 'Make a copy' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('copy-of-leave');
});

test('a cluster that does not answer is not called healthy', async ({ page }) => {
  await page.goto('/n/intent/nodes');
  await expect(page.getByRole('main')).toContainText('Failures tolerated');
  await page.route('**/v1/cluster', (route) => route.abort());
  await expect(page.getByRole('main')).toContainText('No answer');
});

test('a double click on any other button acts once', async ({ page, cluster }) => {
  const task = '{ call: pawl.human, with: { title: Sign, groups: [staff] } }';
  const source = definition('signing').replace(/\{ call: .*/, task);
  await cluster.api('POST', `${API}/definitions`, source);
  for (const workflowId of ['a', 'b', 'c', 'd'])
    await cluster.api('POST', `${API}/workflows`, { definition: 'signing', workflowId });

  await page.goto('/inbox');
  await page.getByRole('link', { name: 'Sign' }).first().click();
  await pressOnce(button(page, 'Claim'), { source: 'inbox/TaskPage.tsx' });
  await pressOnce(button(page, 'Complete'), { source: 'inbox/DecisionForm.tsx' });

  const batch = { operation: 'pause', query: 'definition = signing', rate: '1/h' };
  const { batchId } = await cluster.api<Schemas['Batch']>('POST', `${API}/batches`, batch);
  await page.goto(`/n/intent/batches?id=${batchId}`);
  await button(page, 'Stop the batch').click();
  await submit(page, 'Stop', { source: 'pages/search/BatchesPage.tsx' });

  await cluster.api('POST', '/v1/credentials', { name: 'gone', permissions: ['read'] });
  await page.getByRole('link', { name: 'Credentials' }).click();
  await button(page, 'Revoke gone').click();
  await submit(page, 'Revoke', { source: 'pages/cluster/CredentialsPage.tsx' });

  const searched = { changes: 0, until: () => expect(page).toHaveURL(/q=.*signing/) };
  await page.getByRole('link', { name: 'Audit log' }).click();
  await field(page, 'Filter').fill('signing');
  await pressOnce(button(page, 'Search'), { source: 'pages/cluster/AuditPage.tsx', ...searched });
  await page.getByRole('link', { name: 'Workflows' }).click();
  await field(page, 'Query').fill('signing');
  await pressOnce(button(page, 'Search'), { source: 'pages/search/QueryInput.tsx', ...searched });

  await button(page, 'Save view').click();
  await field(page.getByRole('dialog'), 'Name').fill('Mine');
  await submit(page, 'Save', { source: 'pages/lists/SavedViews.tsx', changes: 0 });
  await expect(page.getByRole('link', { name: 'Mine' })).toHaveCount(1);

  await page.getByLabel('Namespace').selectOption({ label: 'Other…' });
  await field(page.getByRole('dialog'), 'Name').fill('elsewhere');
  await submit(page, 'Open', { source: 'shell/namespaces.tsx', changes: 0 });
  await expect(page).toHaveURL(/\/n\/elsewhere/);
});
