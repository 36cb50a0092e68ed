import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, test } from './fixtures';
import { addNamed, choose } from './support/blocks';
import { begin } from './support/company';
import type { Cluster } from './support/cluster';
import {
  button,
  expectStatus,
  openAction,
  submit,
  unfoldMessages,
  why,
  workflowUrl,
} from './support/pages';

const API = '/v1/namespaces/outcomes';

const deploy = (cluster: Cluster, name: string, pawl: string, tasks: string) =>
  cluster.api(
    'POST',
    `${API}/definitions`,
    `document: {dsl: 1.0.3, namespace: outcomes, name: ${name}, version: 1.0.0, metadata: {pawl: {${pawl}}}}\ndo: [${tasks}]`,
  );

/** Starts a workflow, and takes its step without ever reporting. The lease outlasts the test. */
async function startAndTake(cluster: Cluster, definition: string, type: string) {
  await cluster.api('POST', `${API}/workflows`, { definition, workflowId: definition });
  const poll = { sequence: 1, types: [type], slots: 1, waitMs: 20_000 };
  const worker = `${API}/workers/${crypto.randomUUID()}`;
  const { steps } = await cluster.api<Schemas['PollResponse']>('POST', `${worker}/poll`, poll);
  return { worker, step: steps[0] };
}

async function startAndHold(cluster: Cluster, definition: string, type: string) {
  const { step } = await startAndTake(cluster, definition, type);
  return step?.idempotencyKey ?? 'no step';
}

test('an operator decides about a step whose outcome is unknown', async ({ page, cluster }) => {
  const charge = 'charge: {call: charge, metadata: {pawl: {compensate: {call: refund}}}}';
  await deploy(cluster, 'pay', '', charge);
  const key = await startAndHold(cluster, 'pay', 'charge');
  await page.goto(workflowUrl('outcomes', 'pay'));
  await openAction(page, 'Cancel workflow');
  await expect(page.getByRole('dialog')).toContainText(/Waits for\s*1 running step/);
  await submit(page, 'Cancel workflow');
  await expect(why(page)).toContainText('Draining');
  await openAction(page, 'Skip');
  await submit(page, 'Skip');
  const list = page.getByRole('table', { name: 'Unknown outcomes' });
  await expect(button(why(page), 'Settle')).toBeVisible();
  await expect(why(page)).toContainText(key);
  await expect(list).toBeHidden(); // The incident has the only banner.
  await expectAccessible(page);
  await button(why(page), 'Settle').click();
  await page.getByRole('dialog').getByLabel('Outcome').selectOption('none');
  await submit(page, 'Settle');
  await expectStatus(page, 'Cancelled');
  await expect(list).toBeHidden();
});

test('the overview leads to a finished run with an unknown outcome', async ({ page, cluster }) => {
  await deploy(cluster, 'abandoned', '', 'wire: {call: wire}');
  await startAndHold(cluster, 'abandoned', 'wire');
  await cluster.api('POST', `${API}/workflows/abandoned/terminate`, {});
  await page.goto('/n/outcomes');
  await page.getByRole('link', { name: 'Finished with unknown outcomes' }).click();
  await expect(page.getByRole('table', { name: 'Workflows', exact: true })).toContainText(
    'abandoned',
  );
});

test('a retry repeats the work of a child only with consent', async ({ page, cluster }) => {
  await deploy(cluster, 'child', 'defaults: standard', 'mail: {call: mail}');
  const branches = `child: {run: {workflow: {namespace: outcomes, name: child, version: 1.0.0}}},
    check: {listen: {to: {one: {with: {type: go}, correlate: {}}}},
           output: {as: '$context.ok // error("no")'}}`;
  await deploy(cluster, 'parent', 'defaults: standard', `both: {fork: {branches: [${branches}]}}`);
  const key = await startAndHold(cluster, 'parent', 'mail');
  await cluster.api('POST', `${API}/workflows/parent/signals`, { type: 'go' });
  await page.goto(workflowUrl('outcomes', 'parent'));
  await unfoldMessages(page);
  await expect(page.getByRole('table', { name: 'Unknown outcomes' })).toContainText(key);
  await cluster.api('POST', `${API}/workflows/parent/set`, { variables: { ok: true } });
  await page.reload();
  await openAction(page, 'Retry');
  await page.getByLabel('Repeat the uncompensated work').check();
  await submit(page, 'Retry');
  await expect(why(page)).toContainText('Waiting for a child workflow');
});

test('an operator settles the step of a finished run', async ({ page, cluster }) => {
  await deploy(cluster, 'wire', 'defaults: standard', 'wire: {call: wire}');
  const key = await startAndHold(cluster, 'wire', 'wire');
  await cluster.api('POST', `${API}/workflows/wire/terminate`, {});
  await page.goto(workflowUrl('outcomes', 'wire'));
  const list = page.getByRole('table', { name: 'Unknown outcomes' });
  await expect(page.getByText('whether wire has run, declare it harmless')).toBeVisible();
  await button(list, 'Settle').click();
  await expect(page.getByRole('dialog')).toContainText(key);
  await page.getByRole('dialog').getByLabel('Outcome').selectOption('done');
  await submit(page, 'Settle');
  await expect(list).toBeHidden();
});

test('an incident shows its effect, and only repairs that can work', async ({ page, cluster }) => {
  await deploy(cluster, 'payout', '', 'transfer: {call: transfer}');
  const { worker, step } = await startAndTake(cluster, 'payout', 'transfer');
  const detail = 'no response arrived\n  at send (bank.js:7)\n  at transfer (payout.js:21)';
  const error = { type: 'outcome-unknown', effect: 'unknown', retryable: false, detail };
  await cluster.api('POST', `${worker}/reports`, {
    reports: [{ outcome: 'failed', run: step?.run, step: step?.step, fence: step?.fence, error }],
  });

  await page.goto(workflowUrl('outcomes', 'payout'));
  await expect(why(page).locator('.notice > .row button')).toHaveText(['Settle', 'Other repairs']);
  await button(why(page), 'Other repairs').click();
  await expect(page.getByRole('menuitem')).toHaveText([/Cancel workflow/]);
  await page.keyboard.press('Escape');
  await expect(why(page)).toContainText('Effect: Unknown');
  await expect(why(page)).not.toContainText(';');
  expect(await why(page).innerText()).toMatch(/bank\.js:7\)\n/);
  await expectAccessible(page);

  await button(why(page), 'Settle').click();
  await expect(page.getByRole('dialog').getByLabel('Outcome')).toHaveValue('');
  await page.getByRole('dialog').getByLabel('Outcome').selectOption('done');
  await page.getByRole('dialog').getByLabel('Output', { exact: true }).fill('{"id": 7}');
  await submit(page, 'Settle');
  await expectStatus(page, 'Completed');
});

test('a late report settles its step', async ({ page, cluster }) => {
  const task = 'late: {call: late, metadata: {pawl: {atMostOnce: true}}}';
  await deploy(cluster, 'late', '', task);
  const { worker, step } = await startAndTake(cluster, 'late', 'late');
  await cluster.api('POST', `${worker}/leave`, { sequence: 2, started: [step?.fence] });
  await page.goto(workflowUrl('outcomes', 'late'));
  await expect(why(page)).toContainText('Effect: Unknown');

  // Without an operator's change, the report would answer the incident by itself.
  await cluster.api('POST', `${API}/workflows/late/set`, { variables: { seen: true } });
  const report = { outcome: 'completed', run: step?.run, step: step?.step, fence: step?.fence };
  await cluster.api('POST', `${worker}/reports`, { reports: [{ ...report, output: 'r-4711' }] });
  await page.reload();
  await expect(why(page)).toContainText('Late report: completed with "r-4711"');
  await button(why(page), 'Use the report').click();
  await submit(page, 'Settle');
  await expectStatus(page, 'Completed');
});

/** Reports on each step of a type that a new worker gets, until it has had `count`. */
async function serve(
  cluster: Cluster,
  type: string,
  count: number,
  report: (step: Schemas['AssignedStep']) => object,
) {
  for (let served = 0; served < count; served++) {
    const worker = `${API}/workers/${crypto.randomUUID()}`;
    const poll = { sequence: 1, types: [type], slots: 1, waitMs: 20_000 };
    const { steps } = await cluster.api<Schemas['PollResponse']>('POST', `${worker}/poll`, poll);
    const reports = steps.map((each) => ({
      run: each.run,
      step: each.step,
      fence: each.fence,
      ...report(each),
    }));
    expect(reports).toHaveLength(1);
    await cluster.api('POST', `${worker}/reports`, { reports });
    await cluster.api('POST', `${worker}/leave`, { sequence: 2, started: [] });
  }
}

test('the dialog of a cancel lists the work that stays', async ({ page, cluster }) => {
  const undone = 'metadata: {pawl: {compensate: {call: stay}}}';
  await deploy(
    cluster,
    'stay',
    '',
    `book: {call: stay},
    early: {do: [hold: {call: stay, ${undone}}, release: {call: pawl.compensate, with: {scope: early}}]},
    look: {call: stay, metadata: {pawl: {harmless: true}}},
    reserve: {call: stay, ${undone}},
    each: {for: {in: '\${ [1, 2] }'}, do: [post: {call: stay}]},
    rest: {wait: P1D}`,
  );
  await cluster.api('POST', `${API}/workflows`, { definition: 'stay', workflowId: 'stay' });
  await serve(cluster, 'stay', 7, () => ({ outcome: 'completed' }));

  await page.goto(workflowUrl('outcomes', 'stay'));
  await expect(why(page)).toContainText('Waiting for a timer');
  await expect(why(page)).not.toContainText(/\dT\d/);
  const dialog = await openAction(page, 'Cancel workflow');
  await expect(dialog).toContainText('1 step to compensate');
  await expect(dialog.locator('dt:text("Stays in effect") + dd')).toHaveText(
    'book, post (2 times)',
  );
  await expectAccessible(page);
});

test('Resolve all offers the groups, and retries no unknown outcome', async ({
  page,
  cluster,
}, info) => {
  await deploy(cluster, 'bulk', '', 'send: {call: bulk}');
  const refusal = { type: 'https://example.com/errors/refused', effect: 'none' };
  const unknown = { type: 'https://pawl.dev/errors/outcome-unknown', effect: 'unknown' };
  const errors = [
    { ...refusal, status: 403 },
    { ...refusal, status: 403 },
    { ...refusal, status: 422 },
    unknown,
  ];
  for (const [at, error] of errors.entries()) {
    await cluster.api('POST', `${API}/workflows`, { definition: 'bulk', workflowId: `bulk${at}` });
    await serve(cluster, 'bulk', 1, () => ({
      outcome: 'failed',
      error: { ...error, retryable: false, detail: `order ${at}` },
    }));
  }

  const dialog = page.getByRole('dialog');
  const open = async () => {
    await page.goto('/n/outcomes/incidents');
    await button(page, 'Resolve all at bulk › send').click();
  };
  await open();
  await expect(dialog.getByRole('radio')).toHaveCount(4);
  await expect(dialog).toContainText('1 step may have taken effect, and will not be retried');
  await expect(button(dialog, 'Retry (3)')).toBeEnabled();
  await expectAccessible(page);
  await page.screenshot({ path: info.outputPath('groups.png') });
  await dialog.getByRole('radio', { name: /^403/ }).check();
  await submit(page, 'Retry (2)', { source: 'pages/namespace/IncidentsPage.tsx' });

  await open();
  await dialog.getByRole('radio', { name: /^422/ }).check();
  await dialog.getByLabel('Action').selectOption('give-up');
  await submit(page, 'Give up (1)');
  await cluster.api('POST', `${API}/workflows/bulk3/settle`, { effect: 'none' });
  await open();
  await expect(dialog).toContainText('Settled, and ready');
  await expect(dialog).not.toContainText('may have taken effect');
  await submit(page, 'Retry (1)');
});

test('a step that keeps failing needs attention', async ({ page, cluster }) => {
  const retry = '{delay: PT0.001S, backoff: {exponential: {}}}';
  await deploy(
    cluster,
    'flaky',
    '',
    `guard: {try: [fetch: {call: flaky}], catch: {retry: ${retry}}}`,
  );
  await cluster.api('POST', `${API}/workflows`, { definition: 'flaky', workflowId: 'flaky' });
  const error = { type: 'KeyError', effect: 'none', detail: 'no rate\n  File "fn.py", line 3' };
  await serve(cluster, 'flaky', 5, () => ({ outcome: 'failed', error }));
  await serve(cluster, 'flaky', 1, () => ({
    outcome: 'failed',
    error: { ...error, retryAfterMs: 600_000 },
  }));

  await page.goto('/n/outcomes');
  await page.getByRole('link', { name: 'Steps that keep failing' }).click();
  await page.getByRole('link', { name: 'Open', exact: true }).click();
  await expect(page.getByText('1 workflow', { exact: true })).toBeVisible();
  await page.getByRole('link', { name: 'flaky', exact: true }).first().click();
  await expect(why(page)).toContainText('Attempt 7 starts');
  await expect(why(page).getByLabel('Traceback', { exact: true })).toContainText(
    '  File "fn.py", line 3',
  );
});

test('a note is on its run, without a banner', async ({ page, cluster }) => {
  await deploy(cluster, 'quote', '', 'quote: {call: quote, metadata: {pawl: {harmless: true}}}');
  const key = await startAndHold(cluster, 'quote', 'quote');
  await cluster.api('POST', `${API}/workflows/quote/terminate`, {});
  await page.goto(workflowUrl('outcomes', 'quote'));
  await page.getByText('1 note, which needs no action').click();
  const notes = page.getByRole('table', { name: 'Notes' });
  await expect(notes).toContainText(key);
  await expect(notes).toContainText('It is declared harmless');
  await expect(page.locator('.notice.tone-danger, .notice.tone-warning')).toHaveCount(0);
  await expectAccessible(page);
});

test('a block is harmless or has an undo', async ({ page }) => {
  await begin(page, 'outcomes', 'Quote', 'An employee, with a form');
  await addNamed(page, 'Service', 'Ask');
  const harmless = page.getByLabel('Harmless');
  await harmless.check();
  await choose(page, 'Undo with', 'A service');
  await expect(harmless).toBeHidden();
  await choose(page, 'Undo with', 'Nothing');
  await expect(harmless).not.toBeChecked();
});

test('a doubtful value has one recommended action, and a delayed start its time', async ({
  page,
  cluster,
}) => {
  await deploy(cluster, 'doubt', '', "pay: {if: '${ .amuont > 5 }', call: pay}");
  const start = { definition: 'doubt', input: { amount: 9 } };
  await cluster.api('POST', `${API}/workflows`, { ...start, workflowId: 'doubt' });
  await page.goto(workflowUrl('outcomes', 'doubt'));
  await expect(why(page)).toContainText('amuont');
  await expect(why(page).locator('.notice > .row button')).toHaveText([
    'Edit data',
    'Other repairs',
  ]);
  await expect(why(page)).toContainText('If the data is wrong');

  const startAt = new Date(Date.now() + 3_600_000).toISOString();
  await cluster.api('POST', `${API}/workflows`, { ...start, workflowId: 'delayed', startAt });
  await page.goto(workflowUrl('outcomes', 'delayed'));
  await expect(why(page)).toContainText('Waiting for its start time');
  await expect(why(page).locator('time')).toHaveAttribute('datetime', startAt);
  await button(page, 'Actions').click();
  await expect(page.getByRole('menuitem', { name: /^(Retry|Skip|Edit data|Move)$/ })).toHaveCount(
    0,
  );
});
