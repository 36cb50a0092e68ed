// The pages of a designed process after its deployment.
import type { Page } from '@playwright/test';
import type { Schemas } from '../src/api/client';
import * as kit from '../test/support/kit';
import type { Block, Branch, Process } from '../src/designer/model/process';
import { definitionOf, rental } from '../test/fixtures/rental';
import { expect, expectAccessible, logIn, test } from './fixtures';
import { ROOT, type Cluster } from './support/cluster';
import { button, expectStatus, openAction, submit, visit, why } from './support/pages';

test.use({ devOptions: [[], { scope: 'worker' }] });

const PHONE = { width: 360, height: 740 };
const DESK = { width: 1280, height: 800 };
const GENERATED = /-(block|switch|result|stage|round|attempt|race|on\d)|request-0/;

async function look(page: Page, name: string) {
  // An idempotency key has the path of its task.
  const text = async () =>
    (await page.locator('body').innerText()).replace(/[\da-f-]{36}\/do\/\S+/g, '');
  await expect.poll(text).not.toMatch(GENERATED);
  if (process.env.PAWL_SCREENSHOTS)
    await page.screenshot({ path: `${ROOT}build/screenshots/deployed-${name}.png` });
}

/** Takes the next step of a type, and reports on it. */
async function serve(cluster: Cluster, api: string, type: string, result: object) {
  const worker = `${api}/workers/${crypto.randomUUID()}`;
  const poll = { sequence: 1, types: [type], slots: 1, waitMs: 20_000 };
  const { steps } = await cluster.api<Schemas['PollResponse']>('POST', `${worker}/poll`, poll);
  const reports = steps.map(({ run, step, fence }) => ({ run, step, fence, ...result }));
  await cluster.api('POST', `${worker}/reports`, { reports });
  await cluster.api('POST', `${worker}/leave`, { sequence: 2, started: [] });
  return steps[0]?.input;
}

for (const [namespace, format] of [
  ['old', { format: 1 }],
  ['current', {}],
] as const)
  test(`every page shows blocks, fields and outcomes: ${namespace} format`, async ({
    page,
    cluster,
  }) => {
    const [api, pages] = [`/v1/namespaces/${namespace}`, `/n/${namespace}`];
    const [main, dialog] = [page.getByRole('main'), page.getByRole('dialog')];
    const deploy = (definition: unknown) =>
      cluster.api('POST', `${api}/definitions`, JSON.stringify(definition));
    const request = (length: number) =>
      cluster.api<{ id: string }>('POST', `${api}/requests`, {
        definition: 'rental',
        input: { email: 'ada@example.com', length, rate: 500 },
      });
    const decide = async (data: object) => {
      const { tasks } = await cluster.api<Schemas['HumanTaskList']>('GET', `${api}/tasks`);
      await cluster.api('POST', `${api}/tasks/${tasks[0]?.id}/complete`, { data });
    };

    await deploy(definitionOf({ ...rental(), ...format }, namespace));
    const rejected = await request(60);
    await decide({ answer: 'Reject' });
    await page.goto(`${pages}/workflow?run=${rejected.id}`);
    await expect(main).toContainText('Not reached');
    await expect(page.locator('.block-card[data-state=decided]')).toContainText('Reject');
    await look(page, 'rejected');
    const { id } = await request(3);

    await page.goto(`${pages}/definition?name=rental`);
    await expect(page.locator('.block-card')).toHaveCount(4);
    await button(page, /^Site manager.*1 open/).click();
    await expect(page.getByRole('link', { name: 'Crane for 3 days' })).toBeVisible();
    await look(page, 'definition');
    await page.getByLabel('Show generated tasks').click();
    await expect(main).toContainText('manager-block');

    await deploy(definitionOf(rental({ sendsBack: true }), namespace, '1.1.0'));
    await visit(page, pages, 'Reaches no user');
    await expect(page.getByRole('row', { name: /60 days/ })).toContainText('Rejected');
    await visit(page, `${pages}/definition?name=rental&tab=diff`, '“Send back” added');
    await look(page, 'comparison');

    await visit(page, `${pages}/workflow?run=${id}&tab=request`, 'No user can complete 1 task');
    await openAction(page, 'Migrate');
    await expect(dialog).toContainText('1.0.0 → 1.1.0');
    await look(page, 'migration');
    await submit(page, 'Migrate');
    await decide({ answer: 'Send back' });
    await expect(why(page)).toContainText('Site manager: Correction');
    await decide({ answer: 'Submit again', length: 4 });
    await expect(main).toContainText('Days: 3 → 4');

    await page.reload();
    await openAction(page, 'Edit data');
    await dialog.getByLabel('Daily rate').fill('150');
    await expect(dialog).toContainText('Daily rate: 500.00 EUR → 150.00 EUR');
    await expect(dialog.getByText(/^Total: 2.000.00.EUR → 600.00.EUR$/)).toHaveCount(1);
    await expect(dialog).not.toContainText('2000');
    await look(page, 'edit');
    await submit(page, 'Save');
    await expect(main).toContainText(/Edited by an operator.*Total: 2.?000.00.EUR → 600.00.EUR/);
    await look(page, 'changes');

    await decide({ answer: 'Approve' });
    const error = {
      type: 'outcome-unknown',
      effect: 'unknown',
      retryable: false,
      detail: 'No answer',
    };
    const sent = await serve(cluster, api, 'api.company', { outcome: 'failed', error });
    expect(sent).toMatchObject({ body: { total: 600 } });

    await page.setViewportSize(PHONE);
    await expect(button(page, 'Settle')).toBeInViewport({ ratio: 1 });
    await look(page, 'phone-workflow');
    await button(page, 'Menu').click();
    await look(page, 'phone-menu');
    await page.getByRole('link', { name: 'Incidents' }).click();
    await expect(button(page, 'Resolve all at rental › Place the order')).toBeInViewport({
      ratio: 1,
    });
    await look(page, 'phone-incidents');
    await expectAccessible(page);
    await page.setViewportSize(DESK);

    await visit(page, `${pages}/workflows`, 'Place the order');
    await expect(page.getByRole('row', { name: /3 days|4 days/ })).toContainText(
      '“Place the order”',
    );
    await expect(page.getByRole('row', { name: /60 days/ })).toContainText('Rejected');
    await look(page, 'list');
    await main.getByRole('link', { name: 'Unsettled' }).click();
    await expect(page.getByRole('row', { name: /Crane/ })).toHaveText([/4 days/]);
    await button(page, 'Bulk action').click();
    await dialog.getByLabel('Action').selectOption('settle');
    await dialog.getByLabel('Effect').selectOption('done');
    await dialog.getByLabel('Output (optional)').fill('{}');
    await submit(page, 'Settle 1 workflow');

    await visit(page, `${pages}/workflow?run=${id}`, 'Waiting for an event at Invoice');
    await button(page, 'Send signal').click();
    await dialog.getByLabel('Invoiced').fill('600');
    await look(page, 'signal');
    await submit(page, 'Send signal');
    await expectStatus(page, 'Rented');
    await look(page, 'finished');

    await visit(page, `${pages}/statistics?name=rental`, 'Rented');
    await expect(page.getByRole('row', { name: /^Rejected/ })).toContainText('50%');
    await expect(main).not.toContainText('Success rate');
    await look(page, 'outcomes');
    await page.getByRole('link', { name: 'Rejected' }).click();
    await expect(page.getByRole('row', { name: /Crane/ })).toHaveText([/60 days/]);
    await visit(page, `${pages}/statistics?name=rental&tab=tasks&version=1.1.0`, 'Branch shares');
    await expect(page.getByRole('row', { name: /Site manager Send back/ })).toContainText('50%');
    await expect(page.locator('.block-heat').first()).toBeAttached();
    await look(page, 'heat');

    await cluster.api('POST', `${api}/runs/${(await request(5)).id}/cancel`, {});
    await visit(page, `${pages}/statistics?name=rental`, 'Cancelled by');
    await expect(page.getByRole('row', { name: /^Cancelled by/ })).toContainText('33');
    await visit(page, `${pages}/statistics?name=rental&tab=tasks`, '2 of the 3 workflows');
  });

/** Starts a process, and returns what a program can do with its run. */
async function started(cluster: Cluster, namespace: string, process: Process, input: object) {
  const api = `/v1/namespaces/${namespace}`;
  const deploy = (design: Process, version?: string) =>
    cluster.api(
      'POST',
      `${api}/definitions`,
      JSON.stringify(definitionOf(design, namespace, version)),
    );
  await deploy(process);
  const { run } = await cluster.api<{ run: string }>('POST', `${api}/workflows`, {
    definition: 'rental',
    workflowId: 'r',
    input,
  });

  const tasks = async () =>
    (await cluster.api<Schemas['HumanTaskList']>('GET', `${api}/tasks`)).tasks.map(({ id }) => id);
  const control = (name: string, body = {}) =>
    cluster.api('POST', `${api}/runs/${run}/${name}`, body);
  return {
    run,
    deploy,
    tasks,
    control,
    set: (request: object) => control('set', { variables: { request } }),
    serve: (type: string) => serve(cluster, api, type, { outcome: 'completed', output: {} }),
    decide: async (data: object) =>
      cluster.api('POST', `${api}/tasks/${(await tasks())[0]}/complete`, { data }),
    migrate: (design: Process, version: string) =>
      deploy(design, version).then(() => control('migrate', { version })),
  };
}

const approval = (id: string, ...more: Branch[]) =>
  kit.person(id, {}, kit.answer('Yes'), kit.answer('No', kit.stop('Rejected')), ...more);
const PAY = kit.service('pay', { action: kit.request('pay', { total: '{request.total}' }) });
const RENTAL = { email: 'ada@example.com', length: 3, rate: 500 };

test(
  'a service gets the total of the API’s edits, after a vote of three',
  { tag: '@first' },
  async ({ cluster }) => {
    const columns = [
      kit.field('cost', 'integer'),
      kit.field('gross', 'integer', { formula: 'cost * 2' }),
    ];
    const fields = [
      kit.field('fee', 'integer'),
      kit.field('lines', 'list', { columns }),
      kit.field('total', 'integer', { formula: 'sum(lines.gross) + fee' }),
      kit.field('yes', 'integer', { formula: 'count(lines, "Done")' }),
    ];
    const until = { tests: [{ field: 'request.yes', is: '>=', value: '2' }] };
    const vote = { ...kit.each('e', 'lines', approval('line')), atATime: 3, until } as Block;
    const process = kit.processOf(fields, [approval('boss'), vote, PAY], 'Paid');
    const run = await started(cluster, 'edits', process, { fee: 1, lines: [{ cost: 500 }] });

    await run.set({ lines: Array(3).fill({ cost: 10 }) });
    await expect(run.set({ total: 5 })).rejects.toThrow('total is computed');
    await expect(run.set({ fee: 'x' })).rejects.toThrow('nothing was changed');
    await run.decide({ answer: 'Yes' });

    await expect(run.set({ lines: [] })).rejects.toThrow('running with the old list');
    await run.control('pause');
    await run.control('move', { task: 'e-block', input: {} });
    await run.set({ lines: Array(3).fill({ cost: 20 }) });
    await run.control('resume');

    expect(await run.tasks()).toHaveLength(3);
    await run.decide({ answer: 'Yes' });
    await run.set({ fee: 7 });
    await run.decide({ answer: 'Yes' });
    expect(await run.tasks()).toEqual([]);
    expect(await run.set({ fee: 9 })).toMatchObject({ warning: { reason: 'arguments-computed' } });
    expect(await run.serve('api.company')).toMatchObject({ body: { total: 87 } });

    const old = await started(cluster, 'old-edits', { ...rental(), format: 1 }, RENTAL);
    expect(await old.set(RENTAL)).toMatchObject({ warning: { reason: 'fields-not-computed' } });
  },
);

for (const [namespace, format] of [
  ['old-cases', { format: 1 }],
  ['cases', {}],
] as const)
  test(`a waiting request migrates to new cases and reminders: ${namespace}`, async ({
    page,
    cluster,
  }) => {
    const design = (cases: Branch[], ...reminders: Branch[]) => {
      const rest = kit.otherwise(approval('boss', ...reminders), kit.back('differs', 'length'));
      const differs = kit.choice('differs', kit.when('length < 2'), ...cases, rest);
      return kit.processOf(rental().fields, [differs, PAY], 'Paid');
    };
    const limit = (days: number) => kit.when(`length > ${days}`, kit.stop('Too long'));
    const reminder = (id: string) =>
      kit.every('3 days', kit.mail(id, 'Please decide', { mayRepeat: true }));
    const run = await started(cluster, namespace, { ...design([]), ...format }, RENTAL);
    const open = await run.tasks();

    await run.migrate(design([limit(30)], reminder('one')), '1.1.0');
    await run.migrate(design([limit(30)], reminder('one'), reminder('two')), '1.2.0');
    expect(await run.tasks()).toEqual(open);
    await page.goto(`/n/${namespace}/workflow?run=${run.run}`);
    await expect(page.getByRole('main')).toContainText('→ Otherwise');
    await expect(why(page).locator('strong', { hasText: 'boss: Reminder' })).toHaveCount(2);
    await look(page, 'timeline');

    await run.decide({ answer: 'Yes' });
    await run.migrate(design([limit(60), limit(30)]), '1.3.0');
    await run.decide({ answer: 'Submit again', length: 1 });
    expect(await run.serve('api.company')).toMatchObject({ body: { total: 500 } });
  });

const beside = (page: Page) => page.locator('.dialog-foot');

test('Edit data lists a field once, although "Send back" keeps a copy', async ({
  page,
  cluster,
}) => {
  const answers = [kit.answer('Yes'), kit.refusal('Back', kit.back('boss', 'rate'))];
  const boss = kit.person('boss', { fields: ['rate'] }, ...answers);
  const run = await started(
    cluster,
    'copies',
    kit.processOf(rental().fields, [boss], 'Paid'),
    RENTAL,
  );

  await page.goto(`/n/copies/workflow?run=${run.run}`);
  const dialog = await openAction(page, 'Edit data');
  await dialog.getByLabel('Daily rate').fill('150');
  await expect(dialog).toContainText(/Daily rate: .*150/);
  await expect(dialog).not.toContainText('boss_before');
});

test('Edit data sends the failed block again, once its outcome is known', async ({
  page,
  cluster,
}) => {
  const design = kit.processOf(
    rental().fields,
    [
      kit.choice('limit', kit.when('total > 9000', kit.stop('Too much'))),
      { ...PAY, id: 'book', title: 'book' },
      PAY,
    ],
    'Paid',
  );
  const run = await started(cluster, 'resent', design, RENTAL);
  await run.serve('api.company');
  const error = { type: 'outcome-unknown', effect: 'unknown', retryable: false };
  await serve(cluster, '/v1/namespaces/resent', 'api.company', { outcome: 'failed', error });
  const edit = async () => {
    await page.goto(`/n/resent/workflow?run=${run.run}`);
    await (await openAction(page, 'Edit data')).getByLabel('Daily rate').fill('150');
  };

  await page.setViewportSize(PHONE);
  await edit();
  await expect(beside(page).getByText('settle it first')).toBeInViewport({ ratio: 1 });
  await expect(button(page, 'Save and retry')).toBeDisabled();
  await look(page, 'edit-in-doubt');

  await run.control('settle', { effect: 'none' });
  await page.setViewportSize(DESK);
  await edit();
  await expect(beside(page)).toContainText('Saving runs “pay” again');
  await expect(beside(page)).toContainText('not repeated: “limit”, “book”.');
  await look(page, 'edit-resent');

  // The connection fails after the record is saved.
  await page.route('**/retry', (route) => route.abort());
  await button(page, 'Save and retry').click();
  await expect(beside(page)).toContainText('The data was saved');
  await look(page, 'edit-interrupted');
  await page.unroute('**/retry');
  await submit(page, /^Save/, { changes: 2 }); // the record, and the retry

  expect(await run.serve('api.company')).toMatchObject({ body: { total: 450 } });
  await expectStatus(page, 'Paid');
});

test('a migration asks about new fields, approved values and deadlines', async ({
  page,
  cluster,
}) => {
  const design = (rate: number, deadline: string, ...added: string[]) => {
    const fields = [
      kit.field('nights', 'integer'),
      kit.field('total', 'money', { label: 'Allowance', formula: `nights * ${rate}` }),
      ...added.map((key) => kit.field(key, 'text', { label: 'Cost centre' })),
    ];
    const values = Object.fromEntries(['total', ...added].map((key) => [key, `{request.${key}}`]));
    const filing = kit.person('filing', {}, kit.after(deadline, kit.stop('Late')));
    return kit.processOf(
      fields,
      [approval('boss'), filing, kit.service('pay', { action: kit.request('pay', values) })],
      'Paid',
    );
  };
  const run = await started(cluster, 'followed', design(300, '9 days'), { nights: 4 });
  await run.decide({ answer: 'Yes' });
  const open = await run.tasks();
  await run.deploy(design(30, '2 days', 'centre'), '1.1.0');
  await page.goto('/n/followed/definition?name=rental&tab=diff');
  await expect(page.getByRole('main')).toContainText('“filing” has another deadline');

  await page.goto(`/n/followed/workflow?run=${run.run}`);
  const dialog = await openAction(page, 'Migrate');
  await expect(beside(page)).toContainText('Allowance has been approved');
  await expect(button(dialog, 'Migrate')).toBeDisabled();
  await dialog.getByLabel('If an approved value').selectOption('keep');
  await expect(beside(page)).toContainText('“pay” reads Cost centre');
  await dialog.getByLabel('Cost centre').fill('4711');
  await expect(beside(page)).toContainText('Allowance keeps its approved value');

  await dialog.getByLabel('If an approved value').selectOption('');
  await expect(beside(page)).toContainText(/has been approved.*Allowance: 1.200.00.EUR → 120.00/);
  await dialog.getByLabel('If an approved value').selectOption('change');
  await expect(beside(page)).toContainText(/Allowance: 1.200.00.EUR → 120.00.EUR/);
  await expect(beside(page)).toContainText('“filing” keeps its old deadline');
  await dialog.getByLabel('Apply the new deadlines').check();
  await expect(beside(page)).toContainText('“filing” gets its new deadline');
  await look(page, 'migration-choices');
  await expectAccessible(page);
  await submit(page, 'Migrate');

  expect(await run.tasks()).toEqual(open);
  await run.decide({});
  expect(await run.serve('api.company')).toMatchObject({ body: { total: 120, centre: '4711' } });
});

test('a migration asks about a new column and a new approval', async ({ page, cluster }) => {
  const design = (isNew: boolean) => {
    const columns = [kit.field('city'), ...(isNew ? [kit.field('nights', 'integer')] : [])];
    const pay = kit.service('pay', { action: kit.request('pay', { lines: '{request.lines}' }) });
    const blocks = [...(isNew ? [approval('director')] : []), kit.person('filing'), pay];
    return kit.processOf([kit.field('lines', 'list', { columns })], blocks, 'Paid');
  };
  const lines = [{ city: 'Rome' }, { city: 'Oslo' }];
  const run = await started(cluster, 'gaps', design(false), { lines });
  await run.deploy(design(true), '1.1.0');

  await page.goto(`/n/gaps/workflow?run=${run.run}`);
  const dialog = await openAction(page, 'Migrate');
  await expect(beside(page)).toContainText(/director is a new approval.*nights is required/);
  await dialog.getByLabel('Continue without the new approvals').check();
  await dialog.getByLabel('nights').first().fill('2');
  await expect(beside(page)).toContainText('requires values that the request does not have');
  await expect(button(dialog, 'Migrate')).toBeDisabled();
  await dialog.getByLabel('nights').last().fill('3');
  await expect(dialog.getByLabel('Leave the new required values empty')).toBeHidden();
  await look(page, 'migration-gaps');
  await submit(page, 'Migrate');

  await run.decide({});
  expect(await run.serve('api.company')).toMatchObject({
    body: {
      lines: [
        { city: 'Rome', nights: 2 },
        { city: 'Oslo', nights: 3 },
      ],
    },
  });
});

test('a field that a later task fills in is no obstacle in a comparison', async ({ cluster }) => {
  const source = (...keys: string[]) => {
    const values = Object.fromEntries(keys.map((key) => [key, `{request.${key}}`]));
    const pay = kit.service('pay', { action: kit.request('pay', values) });
    const blocks = [
      kit.person('early'),
      kit.person('entry', { fields: keys }),
      kit.person('late'),
      pay,
    ];
    return JSON.stringify(
      definitionOf(
        kit.processOf(
          keys.map((key) => kit.later(key)),
          blocks,
          'Paid',
        ),
        'compared',
      ),
    );
  };
  const body = { from: source(), to: source('ledger') };
  const diff = await cluster.api<Schemas['DefinitionDiff']>('POST', '/v1/authoring/diff', body);
  const names = diff.migrationBlockers.flatMap(({ task }) => /\/(\w+)$/.exec(task)?.[1] ?? []);
  expect(names).toEqual(['late', 'pay']);
});

test('Edit data names the items that have used the old value', async ({ page, cluster }) => {
  const fields = [
    kit.field('centre'),
    kit.field('lines', 'list', { columns: [kit.field('city')] }),
  ];
  const pay = kit.service('pay', { action: kit.request('pay', { centre: '{request.centre}' }) });
  const design = kit.processOf(fields, [kit.each('e', 'lines', pay)], 'Paid');
  const run = await started(cluster, 'items', design, {
    centre: 'A',
    lines: [{ city: 'Rome' }, { city: 'Oslo' }],
  });
  await run.serve('api.company');

  await page.goto(`/n/items/workflow?run=${run.run}`);
  await (await openAction(page, 'Edit data')).getByLabel('centre').fill('B');
  await expect(beside(page)).toContainText('not repeated: “pay” for earlier items.');
});

test('a bulk migration asks for the new fields', async ({ page, cluster }) => {
  const fields = [kit.field('city'), kit.field('centre', 'text', { label: 'Cost centre' })];
  const pay = kit.service('pay', {
    action: kit.request('pay', { city: '{request.city}', centre: '{request.centre}' }),
  });
  const first = kit.processOf(fields.slice(0, 1), [kit.person('filing')], 'Paid');
  const run = await started(cluster, 'bulk', first, { city: 'Rome' });
  await run.deploy(kit.processOf(fields, [...first.blocks, pay], 'Paid'), '1.1.0');

  await page.goto('/n/bulk/workflows?q=definition+%3D+rental');
  await button(page, 'Bulk action').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Action', { exact: true }).selectOption('migrate');
  await dialog.getByLabel('Target version').selectOption('1.1.0');
  await button(dialog, 'Evaluate').click();
  await expect(dialog.getByRole('table')).toContainText('“pay” reads Cost centre');

  await dialog.getByRole('region', { name: 'New fields' }).getByRole('textbox').fill('4711');
  await look(page, 'bulk-fields');
  await submit(page, 'Migrate 1 workflow');
  await expect
    .poll(() => cluster.api('GET', `/v1/namespaces/bulk/runs/${run.run}`))
    .toMatchObject({ version: '1.1.0' });
  await run.decide({});
  expect(await run.serve('api.company')).toMatchObject({ body: { city: 'Rome', centre: '4711' } });
});

test('a run says that a notice was not sent, until the task is answered', async ({
  page,
  cluster,
}) => {
  const blocks = ['first', 'second', 'third'].map((id) => kit.person(id, { notify: 'mail.main' }));
  const design = { ...kit.processOf([], blocks, 'Done'), origin: cluster.url };
  const run = await started(cluster, 'notices', design, {});
  const warning = page.locator('.notice', { hasText: 'were not notified' });
  await page.goto(`/n/notices/workflow?run=${run.run}`);
  await expect(warning).toContainText('first: None of its people');
  await look(page, 'unnotified');

  await cluster.api('POST', '/v1/credentials', {
    name: 'notified',
    email: 'ada@example.com',
    permissions: ['notices/work'],
    groups: ['staff'],
  });
  await run.decide({});
  const error = { type: 'communication', status: 550, effect: 'none', retryable: false };
  await serve(cluster, '/v1/namespaces/notices', 'mail.main', { outcome: 'failed', error });
  await expect(warning.locator('p')).toHaveText([/^second: The notice has failed/]);

  await run.decide({});
  await run.serve('mail.main');
  await expect(warning).toBeHidden();
});

test('a form has people, times, several choices and comparisons', async ({ page, cluster }) => {
  await cluster.api(
    'POST',
    '/v1/namespaces/rooms/definitions',
    `
document: { dsl: '1.0.3', namespace: rooms, name: room, version: '1.0.0', metadata: { pawl: { request: {} } } }
input:
  schema:
    document:
      required: [ email, host, start, end ]
      properties:
        email: { type: string, x-requester: email }
        host: { type: string, x-person: true }
        start: { type: string, x-time: true }
        end: { type: string, x-time: true, x-compare: [ { is: '>', field: start } ] }
        extras: { type: array, uniqueItems: true, items: { enum: [ Coffee, Screen ] } }
do: [ { keep: { set: '\${ . }' } } ]`,
  );
  const { token } = await cluster.api<{ token: string }>('POST', '/v1/credentials', {
    name: 'r1',
    email: 'r1@example.com',
    permissions: ['rooms/request', 'rooms/work'],
  });
  await logIn(page, cluster.url, token);
  await page.setViewportSize(PHONE);
  await page.goto('/inbox?view=new&namespace=rooms&form=room');

  await expect(page.locator('datalist option[value=r1]')).toBeAttached();
  await page.getByLabel('Host').fill('R1');
  await page.getByLabel('Host').blur();
  await page.getByLabel('Start').fill('10:00');
  await page.getByLabel('End').fill('09:00');
  await page.getByLabel('Screen').check();
  await expect(page.getByText('End must be after Start.')).toBeVisible();
  await look(page, 'phone-form');
  await page.getByLabel('End').fill('11:00');
  await button(page, 'Submit').click();
  await expect(page.getByText('Finished')).toBeVisible();

  const { workflows } = await cluster.api<Schemas['WorkflowList']>(
    'GET',
    '/v1/namespaces/rooms/workflows',
  );
  expect(await cluster.api('GET', `/v1/namespaces/rooms/runs/${workflows[0]?.run}`)).toMatchObject({
    input: {
      email: 'r1@example.com',
      host: 'r1',
      start: '10:00',
      end: '11:00',
      extras: ['Screen'],
    },
  });
});

test('a waiting run migrates to a version with notices, and on to the next', async ({
  cluster,
}) => {
  const version = (notify?: string, ...more: Branch[]): Process => {
    const tasks = ['first', 'second'].map((id) => ({ ...approval(id, ...more), notify }));
    return { ...kit.processOf([], tasks, 'Done'), origin: cluster.url };
  };
  const run = await started(cluster, 'added-notices', version(), {});

  await run.migrate(version('mail.office'), '1.1.0');
  await run.decide({ answer: 'Yes' });
  await run.migrate(version('mail.office', kit.answer('Later', kit.finish('Put off'))), '1.2.0');
  await run.decide({ answer: 'Later' });

  const result = await cluster.api('GET', `/v1/namespaces/added-notices/runs/${run.run}/result`);
  expect(result).toMatchObject({ output: { outcome: 'Put off' } });
});

test('the banner completes a result that lacks a field, without a second call', async ({
  page,
  cluster,
}) => {
  const fields = [{ ...kit.later('number'), label: 'PO number' }];
  const blocks = [
    kit.service('order', { results: { number: 'poNumber' } }, kit.refused(kit.stop('Refused'))),
    kit.service('file', { action: kit.request('file', { number: '{request.number}' }) }),
  ];
  const run = await started(cluster, 'results', kit.processOf(fields, blocks, 'Ordered'), {});
  const output = { number: 'PO-7' };
  await serve(cluster, '/v1/namespaces/results', 'api.company', { outcome: 'completed', output });

  await page.goto(`/n/results/workflow?run=${run.run}`);
  await expect(why(page)).toContainText('“order” has run, but reading its result failed');
  await expect(page.locator('.block-state', { hasText: /Incident|Failed/ })).toHaveText('Incident');
  await button(why(page), 'Complete the result').click();
  await expect(page.getByRole('dialog')).toContainText('"PO-7"');
  await page.getByLabel('PO number').fill('PO-7');
  await look(page, 'result');
  await submit(page, 'Save and continue', { source: 'repairs/ResultDialog.tsx', changes: 2 });

  expect(await run.serve('api.company')).toMatchObject({ path: '/file', body: output });
  await expectStatus(page, 'Ordered');
});

test('a request tells of its return, a missed deadline and a later edit', async ({
  page,
  cluster,
}) => {
  const [api, main] = ['/v1/namespaces/account', page.getByRole('main')];
  const manager = approval('manager', kit.answer('Send back', kit.back('manager', 'length')));
  const blocks = [manager, approval('finance', kit.after('7 days')), approval('boss')];
  const definition = JSON.stringify(
    definitionOf({ ...rental(), blocks }, 'account'),
    (key, value: object) =>
      key === 'finance' && 'call' in (value ?? {})
        ? { ...value, timeout: { after: 'PT0.1S' } }
        : value,
  );
  await cluster.api('POST', `${api}/definitions`, definition);
  const login = {
    name: 'rita',
    namespace: 'account',
    permissions: ['request', 'work'],
    groups: ['staff'],
  };
  const { token } = await cluster.api<Schemas['NewCredential']>('POST', '/v1/credentials', login);
  await logIn(page, cluster.url, token);
  const request = async () => {
    const options = {
      data: { definition: 'rental', input: RENTAL },
      headers: { Origin: cluster.url },
    };
    const { id } = (await (await page.request.post(`${api}/requests`, options)).json()) as {
      id: string;
    };
    return id;
  };
  const decide = async (answer: string) => {
    await page.goto('/inbox');
    await page.getByRole('link', { name: /^manager/ }).click();
    await button(page, answer).click();
    await expect(button(page, answer)).toBeHidden();
  };

  const returned = await request();
  await decide('Send back');
  await page.goto(`/inbox?view=requests&namespace=account&request=${returned}`);
  const entries = page.getByRole('region', { name: 'Decisions' }).getByRole('listitem');
  await expect(entries).toHaveText([/Send back.*Sent back by manager/]);
  await button(page, 'Give up').click();
  await submit(page, 'Keep it');
  await button(page, 'Give up').click();
  await submit(page, 'Give up', { source: 'inbox/DecisionForm.tsx' });
  await expect(main).toContainText('Withdrawn');

  const missed = await request();
  await decide('Yes');
  await page.goto(`/inbox?view=requests&namespace=account&request=${missed}`);
  await expect(entries).toHaveText([/^manager/, /^finance.*deadline passed without an answer/]);
  await look(page, 'missed');

  await cluster.api('POST', `${api}/runs/${missed}/set`, { variables: { request: { length: 9 } } });
  await page.getByRole('link', { name: 'Decisions' }).click();
  await page
    .getByRole('link', { name: /^manager/ })
    .first()
    .click();
  await expect(main).toContainText('The request was changed after your decision');
});
