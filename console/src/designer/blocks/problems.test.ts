// The real linter checks what the designer writes, and each finding reaches its card.
import { expect, test } from 'vitest';
import { buildGraph } from '../../diagram/graph';
import { taskAt, tokenAt } from '../edit/positions';
import { parseSource } from '../edit/source';
import { accept } from '../model/acceptance';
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
  later,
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
} from '../../../test/support/kit';
import type { Block, Field, FieldType, Process } from '../model/process';
import { definitionOf, findingsOf, problemsExcept } from '../../../test/support/engine';
import { render } from '../model/text';
import { obstacleOf } from '../obstacle';
import type { Lint, Problem } from '../useLint';
import { designOf } from './context';
import { designProblems, withOwn } from './problems';

function problemsOf(process: Process): Problem[] {
  const design = designOf(process);
  expect(problemsExcept(process, 'stays', 'unseen')).toEqual([]);

  const definition = definitionOf(process);
  const problems = findingsOf([definition]).map(({ severity, reason, values, line, column }) => {
    const source = parseSource(render(definition));
    const range = tokenAt(source.text, line, column);
    const task = taskAt(source, buildGraph(source.value), range.from)?.pointer;
    return { severity, reason, values, task, message: 'any wording', ...range };
  });

  // The designer hides nothing that the command line reports.
  const shown = withOwn({ problems } as Lint, [], design).problems;
  expect(shown).toHaveLength(problems.length);
  return shown;
}

const summaryOf = (process: Process) =>
  problemsOf(process).map(({ severity, place, message }) => `${severity} at ${place}: ${message}`);

const FIELDS: Field[] = [
  EMAIL,
  field('price', 'money'),
  field('gross', 'money', { formula: 'price * 1.19' }),
  field('lines', 'list', { columns: [field('item'), later('code')] }),
  later('limit', 'money'),
  later('due', 'date'),
  field('offers', 'list', { later: true, columns: [field('vendor')] }),
  field('note', 'text', { optional: true }),
  field('rest', 'money', { formula: 'limit - price' }),
  decided('risk', ['rest'], [['< 0', 'High']], 'Low'),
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
const REPORT = mail('report', 'The answer was {request.a.answer}', { closing: true });
const EDIT = person('f', { fields: ['lines'] });
const reminded = (pause: string, deadline: string) =>
  person('a', {}, every(pause, mail('m', 'Hi')), after(deadline, stop('Late')));
const custom = (task: object): Block => ({
  kind: 'custom',
  id: 'own',
  title: 'own',
  branches: [],
  custom: { own: task },
});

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
    [approval('a'), service('m'), approval('b', 'm'), approval('c', 'a')],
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
  ['warning at a: The same happens after its deadline', [LATE, PAY, REPORT]],
  [
    'error at refund: It does the same as the undo of an earlier block',
    [service('pay', { undo: request('refund') }), service('refund'), approval('a')],
  ],
  ['error at f: Editing lines after its loop', [each('e', 'lines', PAY), EDIT]],
  ['warning at a: The first reminder comes too late', [reminded('5 working days', '7 days')]],
  ['warning at a: The first reminder comes too late', [reminded('7 days', '3 working days')]],
])('%s', (expected, blocks) => {
  expect(summaryOf(withBlocks(...blocks))).toEqual([expect.stringContaining(expected)]);
});

test.each<[string, Block[]]>([
  ['a later block reads the answer', [IGNORED, choice('c', when('a.answer = Yes', PAY))]],
  ['a later block notices the deadline', [LATE, choice('c', when('a.answer = Yes', PAY))]],
  ['only a mail follows the deadline, and reports it', [LATE, REPORT]],
  ['a mail reports the answer', [IGNORED, PAY, REPORT]],
  ['every case of the last block ends', [ENDING]],
  ['every answer of the last block ends', [LAST]],
  ['every case in a loop ends', [each('e', 'lines', ENDING)]],
  ['every case in a group ends', [group('g', body(ENDING), after('1 days'))]],
  ['a list is edited before its loop', [EDIT, each('e', 'lines', PAY)]],
  [
    'a list is shown after its loop',
    [each('e', 'lines', PAY), person('f', { show: ['request.lines'] })],
  ],
  ['a weekend extends the deadline', [reminded('6 days', '5 working days')]],
  ['a step may repeat', [service('s', { mayRepeat: true }), approval('a', 's')]],
  ['a harmless step repeats', [service('s', { harmless: true }), approval('a', 's')]],
  ['a reminder repeats', [reminded('1 days', '7 days'), approval('b', 'a')]],
  [
    'a mail announces "Send back"',
    [person('a', {}, answer('Yes'), answer('No', mail('m', 'Hi'), back('a')))],
  ],
  ['a repeated step only reads', [lookup('s', []), approval('a', 's')]],
  ['branches use other fields', [parallel('p', [setting('a')], [mail('m', 'Hi')])]],
])('there is no problem if %s', (_, blocks) => {
  expect(summaryOf(withBlocks(...blocks))).toEqual([]);
});

const sending = (ref: string) => service('x', { action: request('x', { value: `{${ref}}` }) });
const USE = sending('request.limit');
const FILL = lookup('l', ['limit']);
const entering = (yes: Block[], no: Block[]) =>
  person('a', { fields: ['limit'] }, answer('Yes', ...yes), answer('No', ...no, stop('No')));
const SUMMARY = mail('x', 'Up to {request.limit}', { closing: true });
const DUE = { ...after('1 days'), time: { amount: 1, unit: 'days', from: 'request.due' } } as const;

test.each<[string, Block[]]>([
  ['limit', [USE, FILL]],
  ['limit', [mail('x', 'Up to {request.limit}')]],
  ['limit', [choice('x', when('price > 5', PAY), when('limit < 5', stop('Low')))]],
  ['limit', [choice('x', when('price > {request.limit}', PAY))]],
  ['limit', [choice('x', when('price > 5', stop('Above {request.limit}')))]],
  ['limit', [choice('c', when('price > 5', FILL)), USE]],
  ['limit', [choice('c', when('limit filled', PAY), otherwise(USE))]],
  ['limit', [lookup('l', ['limit'], refused()), USE]],
  ['limit', [lookup('l', ['limit'], after('1 days', stop('Late')), refused(USE))]],
  ['limit', [entering([], [USE])]],
  ['limit', [group('g', body(FILL), after('1 days')), USE]],
  ['limit', [first('w', signal('s', { limit: 'limit' }), after('1 days', PAY)), USE]],
  ['limit', [update('x', { price: '{request.limit}' })]],
  ['limit', [each('e', 'lines', USE)]],
  ['limit', [approval('a'), SUMMARY]],
  ['limit', [service('x', { undo: request('{request.limit}') })]],
  ['risk', [sending('request.risk')]],
  ['code', [each('e', 'lines', sending('e.code'))]],
  ['offers', [each('x', 'offers')]],
  ['due', [first('x', DUE)]],
  ['note', [lookup('l', ['note']), service('x', { action: request('{request.note}') })]],
  ['note', [service('x', { results: { note: 'note' }, undo: request('{request.note}') })]],
  [
    'a: answered by',
    [choice('c', when('price > 5', approval('a'))), person('x', { users: ['{request.a.by}'] })],
  ],
])('%s may be empty (%#)', (label, blocks) => {
  expect(summaryOf(withBlocks(...blocks))).toEqual([
    expect.stringContaining(`error at x: ${label} may be empty here`),
  ]);
});

test.each<[string, Block[]]>([
  ['every case fills it', [choice('c', when('price > 5', FILL), otherwise(entering([], []))), USE]],
  ['a case tests it', [choice('c', when('limit filled', USE))]],
  ['a case fills the gap', [choice('c', when('limit empty', update('u', { limit: '1' }))), USE]],
  ['a case tests its input', [choice('c', when('limit filled', sending('request.risk')))]],
  ['its input is filled', [FILL, sending('request.risk')]],
  ['the error exit stops', [lookup('l', ['limit'], refused(stop('No'))), USE]],
  ['the answer requires it', [entering([USE], [])]],
  ['one parallel branch fills it', [parallel('p', [PAY], [FILL]), USE]],
  ['each round fills it', [FILL, approval('a', 'l'), USE]],
  ['its item fills it', [each('e', 'lines', lookup('l', ['code']), sending('e.code'))]],
  ['a mail after every outcome reports it', [approval('a'), FILL, SUMMARY]],
  ['a mail after every outcome reports an entry', [entering([], []), SUMMARY]],
  [
    'a mail after every outcome reports its result',
    [approval('a'), FILL, mail('x', '{request.rest}', { closing: true })],
  ],
  ['it is optional', [sending('request.note')]],
  ['it is tested for equality', [choice('c', when('limit = 5', PAY))]],
  [
    'a deadline is an answer too',
    [person('a', {}, after('1 days')), choice('c', when('a.answer != Done', PAY))],
  ],
  [
    'a custom task exports it',
    [custom({ wait: 'PT1S', export: { as: '$context | .request.limit = 5' } }), USE],
  ],
])('a field can be used if %s', (_, blocks) => {
  expect(summaryOf(withBlocks(...blocks))).toEqual([]);
});

test.each([
  ['a call', USE],
  [
    'a recipient',
    mail('x', '', {
      action: { type: 'mail', call: 'mail.main', to: '{request.limit}', subject: 'Hi', text: '' },
    }),
  ],
])('after every outcome, %s still needs its field', (_, block) => {
  const process = withBlocks(approval('a'), FILL, { ...block, closing: true } as Block);

  expect(designProblems(designOf(process)).map(({ message }) => message)).toEqual([
    expect.stringContaining('limit may be empty'),
  ]);
});

const ADVANCE = field('advance', 'money', { askIf: { key: 'needs', value: 'Yes' } });
const ZERO = update('zero', { advance: '0' });
const UNLESS_NEEDED = choice('c', when('needs = Yes', PAY), otherwise(ZERO));

test.each<[boolean, Partial<Field>, Block[]]>([
  [true, {}, []],
  [false, { emptyIsZero: true }, []],
  [false, {}, [UNLESS_NEEDED]],
  [false, {}, [choice('c', when('needs = No', ZERO))]],
  [false, {}, [choice('c', when('needs != Yes', ZERO))]],
  [false, {}, [person('f', { fields: ['needs', 'advance'] }), UNLESS_NEEDED]],
  [true, {}, [choice('c', when('needs = Yes', ZERO))]],
  [true, { optional: true }, [UNLESS_NEEDED]],
  [true, {}, [person('f', { fields: ['needs'] }), UNLESS_NEEDED]],
  [true, {}, [person('f', { fields: ['advance'] }), UNLESS_NEEDED]],
])('an advance can empty a balance: %s (%#)', (isEmpty, settings, blocks) => {
  const fields = [
    field('needs', 'boolean'),
    { ...ADVANCE, ...settings },
    field('balance', 'money', { formula: '800 - advance' }),
  ];
  const found = summaryOf(processOf(fields, [...blocks, sending('request.balance')], 'Done'));
  expect(found).toEqual(isEmpty ? [expect.stringMatching(/balance may be.* for advance/)] : []);
});

test('an accepted doubt allows a deployment, but covers no other field', () => {
  const process = withBlocks(mail('x', '{request.limit} {request.due}'));
  const problems = problemsOf(process);
  const obstacleAfter = (accepted: Problem[]) => {
    const design = designOf(
      accept(
        process,
        accepted.flatMap(({ doubts = [] }) => doubts),
      ),
    );
    return obstacleOf(withOwn({ problems, isCurrent: true } as Lint, [], design));
  };

  expect(obstacleAfter(problems.slice(1))).toBeDefined();
  expect(obstacleAfter(problems)).toBeUndefined();
  expect(problemsOf(withBlocks(ENDING, PAY))).toMatchObject([{ doubts: undefined }]);
});

test('the cluster deploys a block like an undo once the analyst has accepted it', () => {
  const paying = service('pay', { undo: request('refund') });
  const process = withBlocks(paying, service('refund'), approval('a'));
  const [problem] = problemsOf(process);
  expect(problem).toMatchObject({ severity: 'error', reason: 'repeated-compensation' });

  const accepted = accept(process, problem?.doubts ?? []);
  const problems = findingsOf([definitionOf(accepted)]);
  expect(problems).toMatchObject([{ severity: 'warning', reason: 'repeated-compensation' }]);
});

test('a block that a custom task cuts off is reported', () => {
  const failing = custom({
    do: [{ fail: { raise: { error: { type: 'https://example.com/own', status: 500 } } } }],
  });
  expect(problemsOf(withBlocks(failing, PAY))).toMatchObject([
    { reason: 'blocked-task', task: 'pay' },
    { reason: 'blocked-task', place: 'Start' },
  ]);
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
