// An operator edits and migrates requests at random moments. The judge is arithmetic on what people
// entered and saw, and the books of a service that refuses some calls and loses some answers.
import { afterAll, expect, test } from 'vitest';
import type { Schemas } from '../../src/api/client';
import { checkResend, hasFailed, resend, type RepairedRun } from '../../src/repairs/resend';
import { withoutOnMigrate } from '../../src/designer/model/migration';
import * as kit from '../support/kit';
import type { Block, Process } from '../../src/designer/model/process';
import { read } from '../../src/designer/model/read';
import { write } from '../../src/designer/model/write';
import { startSimulator } from './books';
import { diceOf, type Dice } from './random';

const REQUESTS = Number(process.env.PAWL_DESIGNS ?? 120);
const SEED = Number(process.env.PAWL_SEED ?? 1);
const RATES = [300, 30, 7];
const MOVES_MAX = 60;

interface Values {
  total: number;
  centre: number;
}
interface Step {
  fence: string;
  run: string;
  step: number;
  idempotencyKey: string;
  input: { path: string; body: Values };
}
interface Response {
  answer: Schemas['ControlResult'] & { waits: Schemas['Wait'][] };
  steps?: Step[];
  tasks?: { id: string; arguments: { title: string; defaults?: Values } }[];
}

const simulator = startSimulator();
afterAll(simulator.stop);
const send = (request: string, members: object) =>
  simulator.send(request, members) as unknown as Promise<Response>;

const definitionOf = (process: Process, name: string, at: number) =>
  write(process, { document: { dsl: '1.0.3', namespace: 'default', name, version: `${at}.0.0` } });
const deploy = (definition: unknown) => send('deploy', { definition: JSON.stringify(definition) });

const UNDONE = {
  results: { receipt: 'receipt' },
  undo: kit.request('cancel', { receipt: '{request.receipt}' }),
};
const payment = (id: string, suffix = '') =>
  kit.service(id, {
    action: kit.request(id + suffix, { total: '{request.total}', centre: '{request.centre}' }),
    ...(id === 'book' && UNDONE),
  });
const PAYMENTS: Block[][] = [
  [payment('book'), payment('pay')],
  [kit.each('e', 'lines', payment('pay', '/{e.nights}'))],
  [{ ...kit.each('e', 'lines', payment('pay', '/{e.nights}')), atATime: 2 } as Block],
  [kit.parallel('p', [payment('book')], [payment('pay')])],
];

/** Each version has another rate. The later ones have a further field. */
function designOf(payments: Block[], version: number): Process {
  const columns = [
    kit.field('nights', 'integer'),
    kit.field('cost', 'integer', { formula: `nights * ${RATES[version]}` }),
  ];
  const fields = [
    kit.field('centre', 'integer'),
    kit.later('receipt'),
    kit.field('lines', 'list', { columns }),
    kit.field('total', 'integer', { formula: 'sum(lines.cost)' }),
    ...(version > 0 ? [kit.field('note', 'text', { optional: true })] : []),
  ];
  const show = ['request.total', ...(version > 1 ? ['request.note'] : [])];
  const boss = kit.person(
    'boss',
    { subject: 'boss', show },
    kit.answer('Yes'),
    kit.refusal('No', kit.back('clerk')),
  );
  return kit.processOf(
    fields,
    [kit.person('clerk'), boss, kit.person('filing'), ...payments],
    'Paid',
  );
}

/** One request, and what the people and the service around it know. */
class Case {
  readonly entries: string[] = [];
  steps: Step[] = [];
  task?: NonNullable<Response['tasks']>[number];
  version = 0;
  isApproved = false;
  /** The values that any new task or call must have. The request is for three nights. */
  due: Values = { total: 900, centre: 1 };
  readonly bodies = new Map<string, string>();
  readonly paid = new Set<string>();

  constructor(
    readonly workflowId: string,
    readonly dice: Dice,
    readonly resends: boolean,
  ) {}

  async send(request: string, members: object) {
    const response = await send(request, { workflowId: this.workflowId, ...members });
    this.task = response.tasks?.at(-1) ?? this.task;
    for (const step of response.steps ?? []) this.receive(step);
    return response.answer;
  }

  readonly run = {
    waits: async () => (await this.send('why', {})).waits,
    control: (action: string, options: object) => this.send('control', { action, options }),
  } satisfies RepairedRun;

  receive(step: Step): void {
    const { idempotencyKey: key, input } = step;
    const body = JSON.stringify(input.body);
    if ((this.bodies.get(key) ?? body) !== body) this.entries.push('wrong: reused key');
    if (this.paid.has(input.path)) this.entries.push('wrong: repeated');
    if (input.body.total !== this.due.total) this.entries.push('wrong: total');
    if (input.body.centre !== this.due.centre) this.entries.push('wrong: centre');
    this.bodies.set(key, body);
    this.steps.push(step);
  }

  async decide({ id, arguments: { defaults } }: NonNullable<Case['task']>): Promise<void> {
    if (defaults && defaults.total !== this.due.total) this.entries.push('wrong: shown');
    if (defaults) this.isApproved = this.dice(4) > 0;
    this.task = undefined;
    await this.send('decide', {
      task: id,
      output: defaults ? { answer: this.isApproved ? 'Yes' : 'No' } : {},
    });
  }

  async serve({ fence, run, step, input }: Step): Promise<void> {
    const effect = [undefined, undefined, 'none', 'unknown'][this.dice(4)];
    const error = { type: 'communication', status: 422, retryable: false, effect };
    if (!effect) this.paid.add(input.path);
    await this.send('report', {
      report: {
        fence,
        run,
        step,
        ...(effect
          ? { outcome: 'failed', error }
          : { outcome: 'completed', output: { receipt: 'r' } }),
      },
    });
  }

  async migrate(): Promise<void> {
    const version = (this.version + 1 + this.dice(2)) % RATES.length;
    const choice = [{}, { keepApproved: true }, { changeApproved: true }][this.dice(3)];
    try {
      await this.run.control('migrate', { version: `${version}.0.0`, ...choice });
    } catch (error) {
      const { reason } = JSON.parse((error as Error).message) as { reason: string };
      this.entries.push(this.isApproved ? reason : `wrong: ${String(error)}`);
      return;
    }

    const changes = !this.isApproved || choice?.changeApproved;
    if (changes) this.due.total = 3 * (RATES[version] ?? 0);
    this.version = version;
    this.entries.push(changes ? 'recomputed' : 'kept');
  }

  /** Corrects the record as the console does, once all calls have failed or completed. */
  async edit(): Promise<void> {
    const variables = { request: { centre: this.due.centre + 1 } };
    const { outdatedSteps = [] } = await this.run.control('set', { variables, dryRun: true });
    const failed = outdatedSteps.filter(hasFailed);
    try {
      for (const step of failed) await checkResend(this.run, step);
    } catch (error) {
      expect(String(error)).toContain('key-may-have-effect');
      this.entries.push('settled first');
      await this.run.control('settle', { effect: 'none', all: true });
    }

    this.due.centre++;
    await this.run.control('set', { variables });
    if (this.resends) for (const step of failed) await resend(this.run, step);
    else await this.run.control('retry', {});
    this.entries.push('edited');
  }

  async play(definition: string): Promise<string[]> {
    const input = { centre: 1, lines: [{ nights: 1 }, { nights: 2 }] };
    await this.send('start', { definition, version: '0.0.0', input });
    for (let move = 0; move < MOVES_MAX && this.paid.size < 2; move++) {
      if ((this.task || this.steps.length > 0) && this.dice(3) === 0) await this.migrate();

      const step = this.steps.shift();
      if (step) await this.serve(step);
      else await (this.task ? this.decide(this.task) : this.edit());
    }
    return [...this.entries, this.paid.size === 2 ? 'paid' : 'wrong: unpaid'];
  }
}

async function entriesOf(label: string, isFollowed: boolean): Promise<string[]> {
  for (const [at, payments] of PAYMENTS.entries())
    for (const version of RATES.keys()) {
      const definition = definitionOf(designOf(payments, version), `${label}-${at}`, version);
      await deploy(isFollowed ? definition : withoutOnMigrate(definition));
    }

  const entries: string[] = [];
  for (const [at, dice] of (await diceOf(isFollowed ? REQUESTS : 20, SEED)).entries())
    entries.push(
      ...(await new Case(`${label}-${at}`, dice, isFollowed).play(
        `${label}-${at % PAYMENTS.length}`,
      )),
    );
  return [...new Set(entries)].sort();
}

test('people and services get the values of the record, whatever an operator changes', async () => {
  expect(await entriesOf('followed', true)).toEqual([
    'edited',
    'kept',
    'migration-blocked',
    'migration-changes-approved',
    'paid',
    'recomputed',
    'settled first',
  ]);
});

test('without onMigrate, and with a plain retry, they get old values', async () => {
  expect(await entriesOf('plain', false)).toEqual(
    expect.arrayContaining(['wrong: centre', 'wrong: shown', 'wrong: total']),
  );
});

test('a design without onMigrate still opens as blocks', () => {
  const design = designOf([], 0);
  expect(read(withoutOnMigrate(definitionOf(design, 'old', 0)))).toEqual(design);
});

/** Starts a request without `onMigrate`, and returns the dry run of its migration to a design. */
async function waiting(name: string, first: Process, input: object) {
  await deploy(withoutOnMigrate(definitionOf(first, name, 0)));
  await send('start', { definition: name, workflowId: name, input });

  let count = 0;
  return async (next: Process, request?: object) => {
    await deploy(definitionOf(next, name, ++count));
    const options = { version: `${count}.0.0`, dryRun: true, variables: request && { request } };
    return (await send('control', { workflowId: name, action: 'migrate', options })).answer;
  };
}

test('a new field starts empty, unless a block would miss it', async () => {
  const pay = kit.service('pay', { action: kit.request('pay', { ledger: '{request.ledger}' }) });
  const [clerk, entry] = [kit.person('clerk'), kit.person('entry', { fields: ['ledger'] })];
  const migrate = await waiting('fields', kit.processOf([], [clerk], 'Paid'), {});
  const filled = (...blocks: Block[]) =>
    kit.processOf([kit.later('ledger')], [...blocks, pay], 'Paid');
  const asked = kit.processOf([kit.field('ledger')], [clerk, pay], 'Paid');

  expect((await migrate(filled(clerk, entry))).variables?.after).toEqual({
    request: { ledger: null },
  });
  await expect(migrate(filled(entry, clerk))).rejects.toThrow('migration-lacks-data');
  await expect(migrate(asked)).rejects.toThrow('migration-lacks-data');
  expect((await migrate(asked, { ledger: 'A' })).variables?.after).toEqual({
    request: { ledger: 'A' },
  });
});

test('a migration names the required fields that only a return would fill', async () => {
  const name = 'unfilled';
  const design = (isNew: boolean) => {
    const added = <T>(...list: T[]) => (isNew ? list : []);
    const columns = [kit.field('city'), ...added(kit.field('nights', 'integer'))];
    const fields = [
      kit.field('lines', 'list', { columns }),
      ...added(kit.field('centre'), kit.later('ledger'), kit.later('folder')),
      ...added(kit.field('note', 'text', { optional: true })),
    ];
    const sent = Object.fromEntries(fields.map(({ key }) => [key, `{request.${key}}`]));
    const back = kit.back('entry', 'lines', ...added('centre'));
    const blocks = [
      kit.person('entry', { fields: added('ledger') }),
      kit.person('boss', {}, kit.answer('Yes'), kit.refusal('No', back)),
      kit.person('filing', { fields: added('folder') }),
      kit.service('pay', { action: kit.request('pay', sent) }),
    ];
    return kit.processOf(fields, blocks, 'Paid');
  };
  for (const at of [0, 1]) {
    const text = JSON.stringify(definitionOf(design(at > 0), name, at));
    await send('deploy', { definition: text.replaceAll('${ $workflow.startedBy }', 'requester') });
  }

  const each = new Case(name, () => 0, true);
  const missing = async (options: object) => {
    const answer = await each.send('control', {
      action: 'migrate',
      options: { version: '1.0.0', leaveEmpty: true, ...options },
    });
    const named = answer.consequences?.filter(({ kind }) => kind === 'value-missing');
    return named?.map(({ title }) => title) ?? [];
  };
  const input = { lines: [{ city: 'Rome' }] };
  await each.send('start', { definition: name, version: '0.0.0', input });
  await each.send('decide', { task: each.task?.id, output: {} });

  const request = { centre: 'A', ledger: 'B', lines: [{ city: 'Rome', nights: 1 }] };
  expect(await missing({ dryRun: true })).toEqual(['nights', 'centre', 'ledger']);
  await expect(missing({ leaveEmpty: false })).rejects.toThrow('migration-leaves-empty');
  expect(await missing({ dryRun: true, leaveEmpty: false, variables: { request } })).toEqual([]);

  // After the correction, the request passes the block that fills the ledger.
  await each.send('decide', { task: each.task?.id, output: { answer: 'No' } });
  expect(await missing({})).toEqual(['nights', 'centre']);
});

test('a migration asks about each new approval that the request would skip', async () => {
  const fields = [
    kit.field('total', 'integer'),
    kit.field('lines', 'list', { columns: [kit.field('city')] }),
  ];
  const approval = (id: string) =>
    kit.person(id, {}, kit.answer('Yes'), kit.refusal('No', kit.stop('No')));
  const above = (limit: number, ...blocks: Block[]) =>
    kit.choice('size', kit.when(`total > ${limit}`, ...blocks));
  const [boss, wait] = [approval('boss'), kit.person('wait')];
  const [note, idle] = [kit.update('note', { total: '800' }), kit.person('idle')];
  const cases: [before: Block[], after: Block[], isAsked: boolean][] = [
    [[wait], [boss, wait], true],
    [[wait], [wait, boss], false],
    [[wait], [kit.person('form'), wait], false],
    [[wait], [above(500, boss), wait], true],
    [[wait], [above(900, boss), wait], false],
    [[above(900, boss), wait], [above(500, boss), wait], true],
    [[above(900, boss), wait], [above(850, boss), wait], false],
    [[above(500, wait)], [above(500, boss, wait)], true],
    [
      [kit.choice('size', kit.when('total > 900', note), kit.otherwise(wait))],
      [kit.choice('size', kit.when('total > 900', boss, note), kit.otherwise(wait))],
      false,
    ],
    [[kit.parallel('p', [idle], [wait])], [kit.parallel('p', [idle, boss], [wait])], false],
    [[kit.parallel('p', [idle], [wait])], [kit.parallel('p', [idle], [boss, wait])], true],
    [[kit.parallel('p', [note], [wait])], [kit.parallel('p', [note, boss], [wait])], true],
    [[kit.each('e', 'lines', wait)], [kit.each('e', 'lines', wait, boss)], false],
    [[kit.each('e', 'lines', wait)], [kit.each('e', 'lines', boss, wait)], true],
  ];

  const outcomes: string[] = [];
  for (const [at, [before, after]] of cases.entries()) {
    const input = { total: 800, lines: [{ city: 'Rome' }] };
    const migrate = await waiting(`skip-${at}`, kit.processOf(fields, before, 'Done'), input);
    outcomes.push(
      await migrate(kit.processOf(fields, after, 'Done')).then(
        () => 'accepted',
        (error: Error) => (JSON.parse(error.message) as { reason: string }).reason,
      ),
    );
  }
  expect(outcomes).toEqual(
    cases.map(([, , isAsked]) => (isAsked ? 'migration-skips-approval' : 'accepted')),
  );
});

test('an edit does not outlast a migration of the block that failed again', async () => {
  const each = new Case('again', () => 2, true);
  const design = (at: number) => ({ ...designOf([], at), blocks: [payment('book')] });
  for (const at of [0, 1]) await deploy(definitionOf(design(at), 'again', at));
  await each.send('start', {
    definition: 'again',
    version: '0.0.0',
    input: { centre: 1, lines: [{ nights: 3 }] },
  });

  await each.serve(each.steps.shift() as Step);
  await each.edit();
  await each.serve(each.steps.shift() as Step);
  await each.run.control('migrate', { version: '1.0.0' });
  await each.run.control('retry', { newKey: true });
  expect(each.steps[0]?.input.body).toEqual({ total: 90, centre: 2 });
});

test('a failed mail to a person looks up the corrected one', async () => {
  const action = {
    type: 'mail',
    call: 'mail.main',
    to: '{request.host}',
    findsPeople: true,
    subject: 'Hello',
    text: 'Hello',
  } as const;
  await deploy(
    definitionOf(
      kit.processOf([kit.field('host', 'person')], [kit.mail('tell', '', { action })], 'Told'),
      'mail',
      0,
    ),
  );
  const each = new Case('mail', () => 2, true);
  each.receive = (step) => void each.steps.push(step);
  await each.send('start', { definition: 'mail', input: { host: 'nobody' } });
  await each.serve(each.steps.shift() as Step);

  const variables = { request: { host: 'ada@example.com' } };
  const { outdatedSteps = [] } = await each.run.control('set', { variables, dryRun: true });
  await each.run.control('set', { variables });
  for (const step of outdatedSteps) await resend(each.run, step);
  expect(each.steps).toMatchObject([{ input: { to: ['ada@example.com'] } }]);
});

test('a request with a long list migrates', async () => {
  const lines = Array.from({ length: 3000 }, () => ({ nights: 1 }));
  const migrate = await waiting('long', designOf([], 0), { centre: 1, lines });
  const { variables } = await migrate(designOf([], 1));
  expect(variables?.after).toMatchObject({ request: { total: 90_000 } });
});

test('a computed value neither becomes empty nor moves with the date', async () => {
  const design = (date: string, total: string) =>
    kit.processOf(
      [
        kit.later('fee', 'integer'),
        kit.field('made', 'date', { formula: date }),
        kit.field('total', 'integer', { formula: total }),
      ],
      [kit.first('pause', kit.after('3 days')), kit.person('clerk')],
      'Paid',
    );
  const migrate = await waiting('dates', design('today()', '5'), {});
  while (!(await send('advance', {})).tasks?.length);

  expect((await migrate(design('today()', '5'))).consequences).toBeUndefined();
  expect((await migrate(design('today() + 1', '5'))).consequences).toMatchObject([
    { title: 'made' },
  ]);
  await expect(migrate(design('today()', '5 + fee'))).rejects.toThrow('total would become empty');
});

test.each([1, 2])(
  'a migration names the finished items of a loop with %i lanes',
  async (atATime) => {
    const design = (rate: number) => {
      const cost = kit.field('cost', 'integer', { formula: `nights * ${rate}` });
      const columns = [kit.field('city'), kit.later('nights', 'integer'), cost];
      const loop = kit.each('e', 'lines', kit.person('entry', { fields: ['nights'] }));
      return kit.processOf(
        [kit.field('lines', 'list', { columns })],
        [{ ...loop, atATime } as Block],
        'Done',
      );
    };
    const workflowId = `items-${atATime}`;
    await deploy(definitionOf(design(300), workflowId, 0));
    const input = { lines: [{ city: 'Rome' }, { city: 'Oslo' }] };
    const { tasks } = await send('start', { definition: workflowId, workflowId, input });

    await deploy(definitionOf(design(30), workflowId, 1));
    await deploy(withoutOnMigrate(definitionOf(design(30), workflowId, 2)));
    await deploy(definitionOf(design(300), workflowId, 3));
    const outdated = async (at: number) => {
      const options = { version: `${at}.0.0`, dryRun: true };
      const { answer } = await send('control', { workflowId, action: 'migrate', options });
      return answer.consequences?.find(({ kind }) => kind === 'value-outdated')?.message;
    };

    expect(await outdated(1)).toBeUndefined();
    await send('decide', { workflowId, task: tasks?.[0]?.id, output: { nights: 2 } });
    expect(await outdated(1)).toContain("'cost' is not computed again in the items");
    expect(await outdated(2)).toContain('without updates');
    expect(await outdated(3)).toBeUndefined();
  },
);

test('a waiting task gains a notice, and migrates again after that has finished', async () => {
  const workflowId = 'notice';
  for (const [at, notify] of [undefined, 'mail.main', 'mail.other'].entries())
    await deploy(
      definitionOf(kit.processOf([], [kit.person('clerk', { notify })], 'Done'), workflowId, at),
    );
  const { tasks } = await send('start', { definition: workflowId, workflowId, version: '0.0.0' });

  for (const version of ['1.0.0', '2.0.0'])
    await send('control', { workflowId, action: 'migrate', options: { version } });
  expect((await send('why', { workflowId })).answer.waits).toHaveLength(1);

  await send('decide', { workflowId, task: tasks?.[0]?.id, output: {} });
  expect((await send('why', { workflowId })).answer).toMatchObject({ status: 'completed' });
});

test.each([
  ['first', false],
  ['second', true],
])('after "Send back" to the %s approval, a value counts as approved: %s', async (to, counts) => {
  const name = `returned-${to}`;
  const approval = (id: string) =>
    kit.person(
      id,
      {},
      kit.answer('Yes'),
      kit.refusal('No', kit.back(id === 'first' ? id : to, 'centre')),
    );
  for (const at of [0, 1]) {
    const design = { ...designOf([], at), blocks: [approval('first'), approval('second')] };

    // A simulated run has no starter.
    const text = JSON.stringify(definitionOf(design, name, at));
    await send('deploy', { definition: text.replaceAll('${ $workflow.startedBy }', 'requester') });
  }

  const each = new Case(name, () => 0, true);
  const input = { centre: 1, lines: [{ nights: 3 }] };
  await each.send('start', { definition: name, version: '0.0.0', input });
  for (const answer of ['Yes', 'No'])
    await each.send('decide', { task: each.task?.id, output: { answer } });
  expect(each.task?.arguments.title).toBe('Correct your request');

  const migration = each.run.control('migrate', { version: '1.0.0', dryRun: true });
  if (counts) await expect(migration).rejects.toThrow('migration-changes-approved');
  else expect((await migration).variables?.after).toMatchObject({ request: { total: 90 } });
});

test.each([
  ['boss', 2, false],
  ['boss', 1, true],
  ['limit', 2, true],
])('a Choice sends back to %s; centre %i counts as approved: %s', async (to, centre, counts) => {
  const name = `chosen-${to}-${centre}`;
  const blocks = [
    kit.person('boss', {}, kit.answer('Yes'), kit.refusal('No', kit.back('boss', 'centre'))),
    kit.choice('limit', kit.when('centre > 1', kit.back(to, 'centre'))),
    kit.person('filing'),
  ];
  for (const at of [0, 1]) {
    const text = JSON.stringify(definitionOf({ ...designOf([], at), blocks }, name, at));
    await send('deploy', { definition: text.replaceAll('${ $workflow.startedBy }', 'requester') });
  }

  const each = new Case(name, () => 0, true);
  const input = { centre, lines: [{ nights: 3 }] };
  await each.send('start', { definition: name, version: '0.0.0', input });
  await each.send('decide', { task: each.task?.id, output: { answer: 'Yes' } });
  expect(each.task?.arguments.title === 'Correct your request').toBe(centre > 1);

  const migration = each.run.control('migrate', { version: '1.0.0', dryRun: true });
  if (counts) await expect(migration).rejects.toThrow('migration-changes-approved');
  else expect((await migration).variables?.after).toMatchObject({ request: { total: 90 } });
});
