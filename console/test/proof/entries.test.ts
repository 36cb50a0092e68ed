// Whose values a request keeps when it is sent back, given up or migrated, on the real engine.
import { afterAll, expect, test } from 'vitest';
import { designOf } from '../../src/designer/blocks/context';
import { designProblems } from '../../src/designer/blocks/problems';
import type { Field, Process } from '../../src/designer/model/process';
import { write } from '../../src/designer/model/write';
import { dataOf, decisionFormOf } from '../../src/inbox/answers';
import { mapValues } from '../../src/designer/model/calls';
import * as kit from '../support/kit';
import { startSimulator } from './books';

interface Task {
  id: string;
  arguments: { form: { properties: Record<string, object> }; defaults: Record<string, unknown> };
}

const simulator = startSimulator();
afterAll(simulator.stop);

/** Deploys each process as a version, and starts a request of the first. */
async function started(name: string, input: object, ...processes: Process[]) {
  for (const [at, process] of processes.entries()) {
    const document = { dsl: '1.0.3', namespace: 'default', name, version: `${at}.0.0` };
    // A simulated run has no starter.
    const text = JSON.stringify(write(process, { document }));
    await simulator.send('deploy', {
      definition: text.replaceAll('${ $workflow.startedBy }', 'ada'),
    });
  }

  const send = async (request: string, members: object) => {
    const response = (await simulator.send(request, {
      workflowId: name,
      ...members,
    })) as unknown as {
      answer: Record<string, unknown>;
      tasks?: Task[];
    };
    run.task = response.tasks?.at(-1) ?? run.task;
    return response.answer;
  };
  const run = {
    task: undefined as Task | undefined,
    send,
    decide: (output: unknown) => send('decide', { task: run.task?.id, output }),
    control: (action: string, options: object) => send('control', { action, options }),
  };
  await send('start', { definition: name, version: '0.0.0', input });
  return run;
}

const PRICED = [kit.field('price', 'integer'), kit.field('count', 'integer')];
const boss = (...correct: string[]) =>
  kit.person(
    'boss',
    { fields: ['price', 'count'] },
    kit.answer('Yes'),
    kit.refusal('Back', kit.back('boss', ...correct)),
  );

test('"Send back" restores what its approver has changed, and keeps an operator\'s edit', async () => {
  const blocks = [kit.person('clerk', { show: ['request.price', 'request.count'] }), boss()];
  Object.assign(blocks[1]?.branches[1] ?? {}, { exit: kit.back('clerk') });
  const run = await started(
    'back',
    { price: 100, count: 1 },
    kit.processOf(PRICED, blocks, 'Paid'),
  );
  await run.decide({});

  await run.control('set', { variables: { request: { price: 777 } } });
  await run.decide({ answer: 'Back', price: 777, count: 2 });
  expect(run.task?.arguments.defaults).toEqual({ price: 777, count: 1 });

  // The approver's last entries are offered again, except for one that an operator has replaced.
  await run.control('set', { variables: { request: { price: 888 } } });
  await run.decide({});
  expect(run.task?.arguments.defaults).toEqual({ price: 888, count: 2 });
});

test('giving up a correction changes no value', async () => {
  const fields = [
    ...PRICED,
    kit.field('note', 'text', { optional: true }),
    kit.field('abroad', 'boolean'),
    kit.field('country', 'text', { askIf: { key: 'abroad', value: 'yes' } }),
  ];
  const input = { price: 100, count: 1, note: 'soon', abroad: true, country: 'Peru' };
  const run = await started(
    'given-up',
    input,
    kit.processOf(fields, [boss(...Object.keys(input))], 'Paid'),
  );
  await run.decide({ answer: 'Back', price: 100, count: 2 });

  const { form: schema, defaults } = (run.task as Task).arguments;
  const properties = mapValues(schema.properties, (each, name) => ({
    ...each,
    default: defaults[name],
  }));
  const { form, answers } = decisionFormOf({ ...schema, properties });
  const typed = { price: 5, count: 9, note: 'never', abroad: false };
  await run.decide(
    dataOf(form, answers.find(({ givesUp }) => givesUp) ?? { label: '', done: '' }, typed),
  );

  expect(JSON.stringify(await run.send('result', {}))).toContain(
    JSON.stringify(input).slice(1, -1),
  );
});

const money = (currency: string) => kit.field('total', 'money', { currency });
const rows = (column: Field) => kit.field('lines', 'list', { columns: [column] });

test.each([
  ['currency', money('EUR'), money('USD'), { total: 1250.5 }, { total: 1400 }, 'is in EUR'],
  [
    'text',
    kit.field('total'),
    kit.field('total', 'integer'),
    { total: 'Sales' },
    { total: 7 },
    'Whole number',
  ],
  [
    'cents',
    money('EUR'),
    kit.field('total', 'integer'),
    { total: 1250.5 },
    { total: 1251 },
    'Whole number',
  ],
  [
    'column',
    rows(money('EUR')),
    rows(money('USD')),
    { lines: [{ total: 5 }] },
    { lines: [{ total: 6 }] },
    'takes USD',
  ],
])(
  'a migration asks for a value that no longer fits: %s',
  async (name, before, after, input, request, message) => {
    const design = (field: Field) => kit.processOf([field], [kit.person('clerk')], 'Paid');
    const run = await started(name, input, design(before), design(after), design(before));

    await run.control('migrate', { version: '2.0.0', dryRun: true });
    await expect(run.control('migrate', { version: '1.0.0' })).rejects.toThrow(message);
    const { variables } = await run.control('migrate', {
      version: '1.0.0',
      variables: { request },
      dryRun: true,
    });
    expect(variables).toMatchObject({ after: { request } });
  },
);

test('a whole number becomes an amount without a question', async () => {
  const design = (field: Field) => kit.processOf([field], [kit.person('clerk')], 'Paid');
  const run = await started(
    'wider',
    { total: 7 },
    design(kit.field('total', 'integer')),
    design(money('EUR')),
  );
  expect(await run.control('migrate', { version: '1.0.0' })).toMatchObject({ version: '1.0.0' });
});

test('a change of type is checked against the uses of the field', () => {
  const problemsOf = (type: Field['type']) => {
    const fields = [
      kit.field('price', 'money'),
      kit.field('total', type, { formula: 'price * 2' }),
    ];
    const blocks = [kit.choice('limit', kit.when('total > 500', kit.stop('Too much')))];
    return designProblems(designOf(kit.processOf(fields, blocks, 'Paid'))).map(
      ({ message }) => message,
    );
  };

  expect(problemsOf('money')).toEqual([]);
  expect(problemsOf('text')).toEqual([expect.stringContaining('cannot be above or below')]);
  expect(problemsOf('integer')).toEqual([expect.stringContaining('rounds an amount to whole EUR')]);
});
