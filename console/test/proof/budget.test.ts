// A claim reserves a budget, is approved as a whole and by line, and is paid. Each variant of that
// design has a warning exactly if some request leaves wrong books.
import { afterAll, expect, test } from 'vitest';
import {
  answer,
  back,
  choice,
  each,
  field,
  person,
  processOf,
  refusal,
  request,
  service,
  stop,
  when,
} from '../support/kit';
import { startSimulator } from './books';
import { definitionOf, problemsExcept } from '../support/engine';

const FORMULAS = [
  'min(5000, sum(lines.cost) * 2)',
  '5000 - sum(lines.cost)',
  'sum(lines.cost) / max(1, count(lines))',
];
const VARIANTS = FORMULAS.flatMap((formula) =>
  [0, undefined].flatMap((min) =>
    ['reserve', 'boss'].flatMap((to) =>
      [true, false].map((checksRest) => ({ formula, min, to, checksRest })),
    ),
  ),
);

function designFor({ formula, min, to, checksRest }: (typeof VARIANTS)[number]) {
  const fields = [
    field('lines', 'list', { columns: [field('cost', 'integer', { min })] }),
    field('amount', 'integer', { formula }),
    field('rest', 'integer', { formula: 'count(lines)' }),
  ];
  const booking = (name: string) => request(name, { [name]: '{request.amount}' });
  const boss = { subject: 'boss', show: ['request.amount'] };
  const blocks = [
    service('reserve', { action: booking('reserved'), undo: booking('released') }),
    person('boss', boss, answer('Yes'), refusal('No', back(to, 'lines'))),
    each('e', 'lines', person('line', {}, answer('Yes'), refusal('No', stop('Rejected')))),
    ...(checksRest ? [choice('c', when('rest = 0', stop('Rejected')))] : []),
    service('pay', { action: booking('paid') }),
  ];
  return processOf(fields, blocks, 'Paid');
}

const { send, stop: stopSimulator } = startSimulator();
afterAll(stopSimulator);
let claims = 0;

const linesOf = (...costs: number[]) => ({ lines: costs.map((cost) => ({ cost })) });
const [YES, NO] = [{ answer: 'Yes' }, { answer: 'No' }];

/** The last two answers are those for the lines. */
async function hasWrongBooks(definition: string, input: object, answers: object[]) {
  const books = { reserved: 0, released: 0, paid: 0 };
  const waiting = [...answers];
  let approved = 0;

  let response = await send('start', { definition, workflowId: `claim-${++claims}`, input });
  for (;;) {
    const [[step] = [], [task] = []] = [response.steps, response.tasks];
    if (task) {
      approved = task.arguments.defaults?.amount ?? approved;
      response = await send('decide', { task: task.id, output: waiting.shift() });
    } else if (step) {
      for (const key of ['reserved', 'released', 'paid'] as const)
        books[key] += Number(step.input.body[key] ?? 0);
      const report = { fence: step.fence, run: step.run, step: step.step, outcome: 'completed' };
      response = await send('report', { report });
    } else break;
  }
  expect(waiting).toEqual([]);

  const held = books.reserved - books.released;
  const isRejected = !answers.slice(-2).includes(YES);
  return books.paid > Math.min(approved, held) || (isRejected && held !== 0);
}

test.each([...VARIANTS.entries()])('variant %i: %j', async (at, variant) => {
  const [name, design] = [`variant-${at}`, designFor(variant)];
  // A simulated run has no starter.
  const text = JSON.stringify(definitionOf(design, name));
  await send('deploy', { definition: text.replaceAll('${ $workflow.startedBy }', 'requester') });

  const raised = { answer: 'Submit again', ...linesOf(900, 900) };
  const verdicts = [
    await hasWrongBooks(name, linesOf(300, variant.min ?? -290), [YES, YES, NO]),
    await hasWrongBooks(name, linesOf(300, 100), [YES, YES, NO]),
    await hasWrongBooks(name, linesOf(300, 100), [YES, NO, NO]),
    await hasWrongBooks(name, linesOf(300, 100), [NO, raised, YES, YES, YES]),
  ];
  expect(problemsExcept(design, 'stays').length > 0).toBe(verdicts.includes(true));
});
