// The real linter checks what the designer writes, and each finding reaches its card.
import { expect, test } from 'vitest';
import { buildGraph } from '../../diagram/graph';
import { taskAt, tokenAt } from '../edit/positions';
import { parseSource } from '../edit/source';
import {
  after,
  answer,
  back,
  body,
  choice,
  decided,
  each,
  EMAIL,
  every,
  field,
  finish,
  first,
  group,
  lookup,
  mail,
  otherwise,
  parallel,
  person,
  processOf,
  refused,
  request,
  service,
  signal,
  stop,
  update,
  when,
} from '../model/models/kit';
import type { Block, Exit, Field, FieldType, Process } from '../model/process';
import { definitionOf, findingsOf } from '../model/proof/engine';
import { render } from '../model/text';
import { obstacleOf } from '../obstacle';
import type { Lint, Problem } from '../useLint';
import { designOf } from './context';
import { designProblems, withOwn } from './problems';

function problemsOf(process: Process): Problem[] {
  const design = designOf(process);
  expect(designProblems(design)).toEqual([]);

  const definition = definitionOf(process);
  const problems = findingsOf([definition]).map(({ severity, reason, values, line, column }) => {
    const source = parseSource(render(definition));
    const range = tokenAt(source.text, line, column);
    const task = taskAt(source, buildGraph(source.value), range.from)?.pointer;
    return { severity, reason, values, task, message: 'any wording', ...range };
  });
  return withOwn({ problems } as Lint, [], design).problems;
}

const summaryOf = (process: Process) =>
  problemsOf(process).map(({ severity, place, message }) => `${severity} at ${place}: ${message}`);

const FIELDS: Field[] = [
  EMAIL,
  field('price', 'money'),
  field('gross', 'money', { formula: 'price * 1.19' }),
  field('lines', 'list', { columns: [field('item')] }),
];
const withBlocks = (...blocks: Block[]) => processOf(FIELDS, blocks, 'Done');
const approval = (id: string, to?: string) =>
  person(id, {}, answer('Yes'), answer('No', to ? back(to) : stop('No')));
const setting = (id: string) => update(id, { price: '1' });
const loop = (settings: object, block: Block): Block => ({
  ...each('e', 'lines', block),
  ...settings,
});

const ENDING = choice('c', when('price > 5', stop('A')), otherwise(finish('B')));
const LAST = person('a', {}, answer('Yes', finish('Yes')), answer('No', back('a')));
const IGNORED = person('a', {}, answer('Yes'), answer('No'));
const LATE = person('a', {}, answer('Yes'), answer('No', stop('No')), after('1 days'));
const PAY = service('pay');

test.each<[string, Block[]]>([
  ['error at p: One branch changes price', [parallel('p', [setting('a')], [PAY], [setting('b')])]],
  [
    'error at p: One branch changes gross',
    [parallel('p', [setting('a')], [mail('m', '{request.gross}')])],
  ],
  [
    'error at p: One branch changes a: answer',
    [parallel('p', [approval('a')], [mail('m', '{request.a.answer}')])],
  ],
  [
    'error at g: One branch changes price',
    [group('g', body(PAY, setting('a')), every('1 days', mail('m', '{request.price}')))],
  ],
  ['error at pay: It runs again after "Send back"', [PAY, approval('a', 'pay')]],
  [
    'error at m: It runs again',
    [approval('a'), mail('m', 'Hi'), approval('b', 'm'), approval('c', 'a')],
  ],
  [
    'error at e: Its items cannot be final',
    [loop({ final: true }, approval('i')), approval('a', 'e')],
  ],
  [
    'error at e: Items that wait for an event',
    [loop({ atATime: 2 }, first('w', signal('x', {}), after('1 days')))],
  ],
  ['error at pay: It never runs', [ENDING, PAY]],
  ['error at b: It never runs', [LAST, approval('b', 'b')]],
  [
    'error at b: The exit of "No" is never',
    [person('b', {}, answer('Yes'), answer('No', LAST, stop('No')))],
  ],
  [
    'error at a: The task is for the requester',
    [approval('b'), person('a', { requester: true, except: ['requester', 'b'] })],
  ],
  ['warning at a: The same happens after "No" as after "Yes"', [IGNORED, PAY]],
  [
    'warning at a: The same happens after "No"',
    [person('a', {}, answer('Yes'), answer('No'), after('1 days'))],
  ],
  ['warning at a: The same happens after its deadline', [LATE, PAY]],
])('%s', (expected, blocks) => {
  expect(summaryOf(withBlocks(...blocks))).toEqual([expect.stringContaining(expected)]);
});

test.each<[string, Block[]]>([
  ['a later block reads the answer', [IGNORED, choice('c', when('a.answer = Yes', PAY))]],
  ['a later block notices the deadline', [LATE, choice('c', when('a.answer = Yes', PAY))]],
  ['every case of the last block ends', [ENDING]],
  ['every answer of the last block ends', [LAST]],
  ['a step may repeat', [service('s', { mayRepeat: true }), approval('a', 's')]],
  ['a repeated step only reads', [lookup('s', []), approval('a', 's')]],
  ['branches use other fields', [parallel('p', [setting('a')], [mail('m', 'Hi')])]],
])('there is no problem if %s', (_, blocks) => {
  expect(summaryOf(withBlocks(...blocks))).toEqual([]);
});

test('a scheduled process has neither a start form nor a requester', () => {
  const schedule = { every: 'day', at: '08:00', day: 1 } as const;
  const correcting = person('b', {}, answer('Yes'), answer('No', back('b', 'price')));
  const process = withBlocks(person('a', { requester: true }), correcting);

  expect(summaryOf({ ...process, schedule })).toEqual([
    expect.stringContaining('error at Start: A scheduled run has no start form, so email'),
    expect.stringContaining('error at a: A scheduled run has no requester'),
    expect.stringContaining('error at b: A scheduled run has no requester'),
  ]);
});

test.each<[FieldType, string, string]>([
  ['money', '> 1000', '> 10000'],
  ['money', '1 to 5', '2, 5'],
  ['money', '', '< -5'],
  ['date', '> 2027-01-01', '2027-02-01 to 2027-03-01'],
  ['text', 'Red, green', 'red'],
])('a table of %s has one error if "%s" precedes "%s"', (type, wide, narrow) => {
  const withRows = (...cells: string[]) => {
    const rows = cells.map((cell) => [cell, 'Yes']);
    const fields = [field('x', type), decided('level', ['x'], rows, 'No')];
    return summaryOf(processOf(fields, [person('a', { fields: ['x'] })], 'Done'));
  };

  expect(withRows(wide, narrow)).toEqual([
    'error at Start: level: Row 2 never applies, because row 1 covers it.',
  ]);
  expect(withRows(narrow, wide)).toEqual([]);
});

const UNDO = { undo: request('refund') };
const WORKER = { action: { type: 'worker', call: 'bank.pay', values: {} } } as const;
const AGAIN = service('again');
const overdue = (...content: (Block | Exit)[]) => after('1 hours', ...content);
const payment = (...content: (Block | Exit)[]) => service('pay', UNDO, overdue(...content));

test.each<[string, Block[]]>([
  ['in its branch', [payment(AGAIN, finish('Paid'))]],
  ['after it', [payment(), AGAIN]],
  ['after the choice around it', [choice('c', when('price > 5', payment())), AGAIN]],
  ['before a person checks', [payment(AGAIN, approval('a'))]],
  ['beside an error exit', [service('pay', {}, refused(stop('No')), overdue()), AGAIN]],
  ['after an approval that every run needs', [payment(), approval('a'), AGAIN]],
  ['by a worker', [service('pay', WORKER, overdue()), AGAIN]],
  ['after a group', [group('g', body(service('pay')), overdue(AGAIN))]],
])('a deadline warns of a second payment %s', (_, blocks) => {
  const problems = problemsOf(withBlocks(...blocks));
  expect(problems).toMatchObject([
    { severity: 'warning', task: blocks[0]?.id === 'g' ? 'g' : 'pay' },
  ]);
  expect(problems[0]?.message).toContain('"again" runs although "pay" may have taken effect');
});

test.each<[string, Block[]]>([
  ['it stops', [payment(mail('m', 'Sorry'), stop('Late')), AGAIN]],
  ['its case ends', [choice('c', when('price > 5', payment(), finish('Over'))), AGAIN]],
  ['a person checks first', [payment(approval('a'), AGAIN)]],
  ['only a refusal continues', [service('pay', {}, refused(), overdue(stop('Late'))), AGAIN]],
  ['its step only reads', [lookup('l', [], overdue()), AGAIN]],
  ['its group is undone', [group('g', body(service('pay', UNDO)), overdue(AGAIN))]],
])('a deadline gets no warning if %s', (_, blocks) => {
  expect(problemsOf(withBlocks(...blocks))).toEqual([]);
});

test('a mail without a server is told which setting it lacks', () => {
  const block = mail('m', 'Hello');
  if (block.kind === 'step') block.action.call = '';

  expect(designProblems(designOf(withBlocks(block)))).toMatchObject([
    { message: 'Enter a valid name for the mail server.' },
  ]);
});

test('a deployment waits for the linter, and its errors prevent one', () => {
  const lint: Lint = { problems: [], marks: {}, isCurrent: true, error: null };
  const problems = problemsOf(withBlocks(ENDING, PAY));

  expect(obstacleOf(lint)).toBeUndefined();
  expect(obstacleOf({ ...lint, isCurrent: false })).toBeDefined();
  expect(obstacleOf({ ...lint, problems })).toBeDefined();
});
