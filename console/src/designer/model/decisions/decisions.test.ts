// Exits and refusals apply to the record, and a design that evades a decision gets a problem.
import { expect, test } from 'vitest';
import { designOf } from '../../blocks/context';
import { writeChecked } from '../../blocks/problems';
import {
  after,
  answer,
  back,
  body,
  choice,
  each,
  field,
  finish,
  first,
  gives,
  group,
  keeping,
  later,
  otherwise,
  parallel,
  person,
  processOf,
  refusal,
  request,
  service,
  signal,
  SILENCE,
  stop,
  update,
  when,
} from '../../../../test/support/kit';
import { BRANCHES } from '../palette';
import type { Block, Each, Exit, Field } from '../process';
import {
  definitionOf,
  failuresOf,
  findingsOf,
  problemsExcept,
} from '../../../../test/support/engine';
import { read } from '../read';
import { write } from '../write';
import { processEndings } from './endings';

const FIELDS = [
  field('nights', 'integer'),
  field('rent', 'integer', { formula: 'nights * 400' }),
  field('lines', 'list', { columns: [field('cost', 'integer'), later('agreed', 'boolean')] }),
  field('total', 'integer', { formula: 'sum(lines.cost)' }),
  field('votes', 'integer', { formula: 'count(lines.agreed)' }),
  later('code', 'integer'),
];
const INPUT = { nights: 3, lines: [{ cost: 20 }, { cost: 5000 }] };

type Content = (Block | Exit)[];

const show = ['request.rent', 'request.code'];
const deciding = (id: string, yes: Content, no: Content) =>
  person(id, { show }, answer('Yes', ...yes), refusal('No', ...no));
const approval = (id: string) => deciding(id, [], [stop('Rejected')]);
const sending = (id: string, ...refs: string[]) => {
  const values = refs.map(
    (ref) => [ref.replace(/.*\./, ''), `{${ref.includes('.') ? ref : `request.${ref}`}}`] as const,
  );
  return service(id, { action: request(id, Object.fromEntries(values)), mayRepeat: true });
};
const loop = (id: string, settings: Partial<Each>, ...blocks: Block[]) =>
  ({ ...each(id, 'lines', ...blocks), ...settings }) as Block;

const BOSS = approval('boss');
const EXTEND = person('extend', { fields: ['nights'] });
const PAY = sending('pay', 'rent');
const LINE = approval('line');
const ANY_LEFT = choice('any', when('total = 0', stop('Nothing')));
const UNDO = { undo: request('orders/{request.request.reference}', {}, 'delete') };
const [YES, NO] = [gives({ answer: 'Yes' }), gives({ answer: 'No' })];
const receiving = (sent: object) => ({ with: { body: sent }, output: {} });

const problemsOf = (blocks: Block[], fields: Field[] = []) =>
  problemsExcept(processOf([...FIELDS, ...fields], blocks, 'Done'), 'stays', 'unseen').map(
    ({ severity, place, message }) => `${severity} at ${place}: ${message}`,
  );

/** A response with `with` answers only those arguments, so any others fail the scenario. */
function run(
  blocks: Block[],
  steps: object,
  outcome = 'Done',
  fields: Field[] = [],
  compensations: string[] = [],
) {
  expect(problemsOf(blocks, fields)).toEqual([]);
  const scenario = { input: INPUT, steps, expect: { attributes: { outcome }, compensations } };
  expect(failuresOf(processOf([...FIELDS, ...fields], blocks, 'Done'), scenario)).toEqual([]);
}

test.each([
  ['rejected', NO],
  ['unanswered', SILENCE],
])('a %s item leaves sums, lists and later loops', (_, response) => {
  const blocks = [
    loop('e', {}, LINE),
    loop('f', {}, sending('book', 'f.cost')),
    ANY_LEFT,
    sending('pay', 'total', 'lines'),
  ];
  const lines = [
    { cost: 20, agreed: null, outcome: 'Done', line: { answer: 'Yes', by: 'approver' } },
  ];
  run(blocks, {
    line: [YES, response],
    book: receiving({ cost: 20 }),
    pay: receiving({ total: 20, lines }),
  });
});

test('a design can ask for stopped items and their outcomes', () => {
  const formulas = {
    refused: 'sum(lines.cost, "Rejected")',
    asked: 'count(all(lines))',
    left: 'count(lines)',
  };
  const fields = Object.entries(formulas).map(([key, formula]) =>
    field(key, 'integer', { formula }),
  );
  const blocks = [
    loop('e', { atATime: 2 }, LINE),
    ANY_LEFT,
    loop(
      'f',
      { withStopped: true },
      sending('log', 'f.outcome.earlier'),
      update('u', { agreed: 'Yes' }),
    ),
    sending('pay', 'refused', 'asked', 'left', 'seen'),
  ];
  fields.push(field('seen', 'integer', { formula: 'count(all(lines.agreed))' }));

  const log = ['Done', 'Rejected'].map((earlier) => ({ ...receiving({ earlier }), times: 1 }));
  run(
    blocks,
    { line: [YES, NO], log, pay: receiving({ refused: 5000, asked: 2, left: 1, seen: 2 }) },
    'Done',
    fields,
  );
});

test('a loop ends once its vote is decided, and counts from zero in the next round', () => {
  const fields = [field('yes', 'integer', { formula: 'count(lines, "Done")' })];
  const until = { tests: [{ field: 'request.yes', is: '>=' as const, value: '1' }] };
  const blocks = [
    loop('e', { until }, LINE),
    ANY_LEFT,
    sending('pay', 'total'),
    deciding('boss', [], [back('e')]),
  ];
  const pay = [20, 5000].map((total) => ({ ...receiving({ total }), times: 1 }));
  run(blocks, { line: [YES, NO, YES], boss: [NO, YES], pay }, 'Done', fields);
});

test('a concurrent vote ends without the items that still wait', () => {
  const fields = [
    field('yes', 'integer', { formula: 'count(lines, "Done")' }),
    field('spared', 'integer', { formula: 'count(lines, "Not needed")' }),
  ];
  const until = { tests: [{ field: 'request.yes', is: '>=' as const, value: '1' }] };
  const blocks = [
    loop('e', { until, atATime: 2 }, LINE),
    ANY_LEFT,
    loop('f', {}, sending('book', 'f.cost')),
    sending('pay', 'total', 'spared'),
    deciding('boss', [], [back('e')]),
  ];
  const pay = [5000, 20].map((total) => ({ ...receiving({ total, spared: 1 }), times: 1 }));
  const book = [5000, 20].map((cost) => ({ ...receiving({ cost }), times: 1 }));
  run(blocks, { line: [SILENCE, YES, YES, SILENCE], boss: [NO, YES], book, pay }, 'Done', fields);

  const booking = loop('e', { until, atATime: 2 }, LINE, sending('book', 'e.cost'));
  expect(problemsOf([booking], fields)).toEqual([
    expect.stringMatching(/^warning at book: It can take effect/),
  ]);
});

test('an item can end the whole request, while other items wait', () => {
  const veto = deciding('line', [], [{ kind: 'stop', outcome: 'Vetoed', endsRequest: true }]);
  const blocks = [service('order', UNDO), loop('e', { atATime: 2 }, veto), PAY];
  run(blocks, { order: gives({}), line: [SILENCE, NO] }, 'Vetoed', [], ['api.company']);
});

test('a vote of an earlier round does not count', () => {
  const blocks = [
    loop('e', {}, LINE, update('u', { agreed: 'Yes' })),
    choice('c', when('votes < 2', back('e', 'nights'))),
    PAY,
  ];
  const corrections = ['Submit again', 'Give up'].map((each) => gives({ answer: each, nights: 4 }));
  run(blocks, { line: [YES, NO, NO, YES], c_correction0: corrections }, 'Withdrawn');
});

test.each([
  [YES, 24_000],
  [NO, 1200],
])('a change is paid only if it was approved (%#)', (clerk, rent) => {
  run([BOSS, EXTEND, deciding('clerk', [], []), PAY], {
    boss: YES,
    extend: gives({ nights: 60 }),
    clerk,
    pay: receiving({ rent }),
  });
});

test('"Send back" restores an entry, and offers it again until the field changes', () => {
  const blocks = [
    PAY,
    EXTEND,
    person('check', { fields: ['nights'] }),
    deciding('boss', [], [back('pay')]),
    sending('settle', 'rent'),
  ];
  const entering = (prefill: number, nights: number) => ({
    with: { defaults: { nights: prefill } },
    output: { nights },
    times: 1,
  });
  run(blocks, {
    pay: receiving({ rent: 1200 }),
    extend: [entering(3, 60), entering(60, 3)],
    check: [entering(60, 60), entering(3, 3)],
    boss: [NO, YES],
    settle: receiving({ rent: 1200 }),
  });
});

test.each([
  ['stays without', { mayRepeat: true }, 7, []],
  ['is restored with', UNDO, 3, ['api.company']],
])('a result %s an undo', (_, settings, nights, undone) => {
  const order = service('order', { results: { nights: 'nights' }, ...settings });
  const blocks = [
    sending('log', 'nights'),
    order,
    person('check', {}, answer('Yes'), answer('No', back('log'))),
  ];
  const log = [3, nights].map((each) => ({ ...receiving({ nights: each }), times: 1 }));
  run(blocks, { log, order: gives({ nights: 7 }), check: [NO, YES] }, 'Done', [], undone);
});

const extensions = (exit: Exit, granted = sending('grant', 'rent')) => [
  BOSS,
  person('use', {}, answer('Yes'), answer('No', EXTEND, deciding('clerk', [granted], []), exit)),
  PAY,
];

test('a kept field has the last change that was granted', () => {
  const [extend, paid] = [[5, 60].map((nights) => gives({ nights })), receiving({ rent: 2000 })];
  run(extensions(keeping('use', 'nights')), {
    boss: YES,
    use: [NO, NO, YES],
    extend,
    clerk: [YES, NO],
    grant: paid,
    pay: paid,
  });
});

test('a deadline that the analyst did not choose undoes nothing', () => {
  const order = service('order', UNDO);
  run([order, person('notice')], { order: gives({}), notice: SILENCE }, 'No answer in time');

  const slow = person('slow', {}, after('30 days', stop('Late')));
  run(
    [group('g', body(order, slow), BRANCHES.deadline)],
    { order: gives({}), slow: SILENCE },
    'No answer in time',
  );

  const steps = { order: gives({}), boss: NO, boss_correction1: SILENCE };
  run([order, deciding('boss', [], [back('boss', 'nights')])], steps, 'Not corrected in time');
});

test.each([
  ['boss', []],
  ['pay', ['api.company']],
])(
  'giving up undoes only while the request can be withdrawn, here until %s',
  (withdrawUntil, compensations) => {
    const blocks = [service('order', UNDO), deciding('boss', [], [back('boss', 'nights')]), PAY];
    const page = { title: '', sees: [], mayWithdraw: true, withdrawUntil };
    const steps = { order: gives({}), boss: NO, boss_correction1: gives({ answer: 'Give up' }) };
    const process = { ...processOf(FIELDS, blocks, 'Done'), request: page };
    expect(failuresOf(process, { input: INPUT, steps, expect: { compensations } })).toEqual([]);
  },
);

test('"Send back" restores a list of 1,000 items', () => {
  const blocks = [
    loop('e', {}, update('u', { agreed: 'Yes' })),
    deciding('boss', [], [back('e', 'nights')]),
  ];
  const scenario = {
    input: { ...INPUT, lines: Array(1000).fill({ cost: 1 }) },
    steps: { boss: NO, boss_correction1: gives({ answer: 'Give up' }) },
    expect: { attributes: { outcome: 'Withdrawn' } },
  };
  expect(failuresOf(processOf(FIELDS, blocks, 'Done'), scenario)).toEqual([]);
});

const CHANGED = 'warning at extend: It changes rent after "boss" has approved it, and "pay"';
const LENIENT = deciding('boss', [], []);
const PROPOSE = person('propose', { fields: ['code'] });
const APPLY = update('apply', { nights: '{request.code}' });

test.each<[string, Block[]]>([
  [CHANGED, [BOSS, EXTEND, PAY]],
  [CHANGED, [BOSS, EXTEND, choice('c', when('nights > 9', approval('clerk'))), PAY]],
  [CHANGED, [BOSS, EXTEND, person('blind', {}, answer('Yes'), refusal('No', stop('No'))), PAY]],
  [
    CHANGED,
    [
      BOSS,
      EXTEND,
      person('own', { show, requester: true }, answer('Yes'), refusal('No', stop('No'))),
      PAY,
    ],
  ],
  [CHANGED, [BOSS, group('g', body(EXTEND, approval('clerk')), after('1 days')), PAY]],
  [CHANGED, [parallel('p', [EXTEND], [BOSS]), PAY]],
  [CHANGED, [BOSS, first('extend', signal('s', { nights: 'nights' })), PAY]],
  [
    CHANGED,
    [BOSS, person('extend', {}, answer('Yes'), answer('No', back('extend', 'nights'))), PAY],
  ],
  ['warning at apply: It changes rent', [BOSS, PROPOSE, APPLY, PAY]],
  ['warning at boss: After "No", "pay" can still receive rent', [LENIENT, PAY]],
  ['warning at boss: After "No"', [EXTEND, LENIENT, PAY]],
  [
    'warning at boss: After "No"',
    [LENIENT, choice('c', when('boss.answer = Yes'), otherwise(PAY))],
  ],
  [
    'warning at line: After "No"',
    [loop('e', {}, deciding('line', [], [finish('No')])), ANY_LEFT, sending('pay', 'total')],
  ],
  ['warning at e: "pay" runs even if every item is rejected', [loop('e', {}, LINE), PAY]],
  ['warning at use: "Send back" discards the new value of nights', extensions(back('use'))],
  ['error at grant: "Send back" always undoes it', extensions(back('use'), service('grant', UNDO))],
  [
    'error at order: The Stop after it',
    [deciding('boss', [], [service('order', UNDO), stop('No')])],
  ],
  [
    'error at order: Its undo has no target',
    [service('order', { undo: request('', {}, 'delete') })],
  ],
  [
    'error at order: Its undo has no target',
    [service('order', { undo: request('orders', {}, 'delete') })],
  ],
])('%s (%#)', (expected, blocks) => {
  expect(problemsOf(blocks)).toEqual([expect.stringContaining(expected)]);
});

test.each<[string, Block[]]>([
  ['a field was empty at its approval', [BOSS, PROPOSE, sending('pay', 'code')]],
  ['an approved proposal is copied', [BOSS, PROPOSE, deciding('clerk', [APPLY], []), PAY]],
  ['a case tests the answer', [LENIENT, choice('c', when('boss.answer = No', stop('No'))), PAY]],
  ['a refusal is recorded', [deciding('boss', [], [sending('log', 'rent'), stop('No')]), PAY]],
  [
    'a correction needs no approval',
    [choice('c', when('rent > 999', deciding('boss', [], [back('c', 'nights')]))), PAY],
  ],
])('there is no problem if %s', (_, blocks) => expect(problemsOf(blocks)).toEqual([]));

test.each([
  ['count(lines, "rejected")', 'The outcomes are: Done, Rejected, No answer in time.'],
  ['count(lines.outcome)', 'write count(lines, "Done")'],
])('the formula %s is explained', (formula, expected) => {
  const problems = problemsOf([loop('e', {}, LINE)], [field('n', 'integer', { formula })]);
  expect(problems).toEqual([expect.stringContaining(expected)]);
});

const closing = (block: Block) => ({ ...block, closing: true }) as Block;
const REPORT = closing(sending('report', 'request.request.outcome'));

test.each([
  ['Done', YES, []],
  ['Rejected', NO, ['api.company']],
  ['No answer in time', SILENCE, []],
])('a closing step sends the outcome "%s"', (outcome, boss, undone) => {
  const blocks = [service('order', UNDO), BOSS, REPORT];
  const sent = (text: string) => ({ boss, order: gives({}), report: receiving({ outcome: text }) });
  run(blocks, sent(outcome), outcome, [], undone);

  const scenario = { input: INPUT, steps: sent('Another') };
  expect(failuresOf(processOf(FIELDS, blocks, 'Done'), scenario)).not.toEqual([]);
});

test.each<[string, Block[]]>([
  ['Only a step that runs after every outcome', [sending('early', 'request.request.outcome')]],
  ['move it to the end', [REPORT, BOSS]],
  ['move it to the end', [deciding('boss', [REPORT], [stop('Rejected')])]],
  ['code may be empty', [BOSS, update('note', { code: '1' }), closing(sending('report', 'code'))]],
  ['remove its undo', [closing(service('order', UNDO))]],
  ['After "No", "pay" can still receive rent', [BOSS, closing(PAY)]],
  [
    'After "No", "pay" can still receive rent',
    [deciding('boss', [], [back('boss', 'nights')]), closing(PAY)],
  ],
])('a wrong closing step has a problem: %s', (words, blocks) => {
  expect(problemsOf(blocks)).toEqual([expect.stringContaining(words)]);
});

test('the command line repeats the problems of a design until an edit fixes them', () => {
  const wrong = processOf(FIELDS, [BOSS, EXTEND, PAY], 'Done');
  const exported = writeChecked(wrong, definitionOf(wrong));
  const fixed = writeChecked({ ...wrong, blocks: [EXTEND, BOSS, PAY] }, exported);

  const findings = findingsOf([exported, fixed]);
  expect(findings).toMatchObject([{ trial: 0, reason: 'design-problem' }]);
  expect(findings[0]?.message).toContain('extend: It changes rent after "boss" has approved it');
  expect(read(write(wrong, exported, ['Another wording']))).toEqual(wrong);
});

test.each<[string | undefined, Block[], string[]]>([
  [undefined, [BOSS, PAY], ['pay']],
  [undefined, [service('order', UNDO), BOSS, REPORT], []],
  ['pay', [BOSS, PAY], []],
  ['boss', [PAY, BOSS], ['pay']],
  ['boss', [choice('c', when('nights > 1', BOSS)), PAY], ['pay']],
  ['e', [loop('e', {}, PAY)], []],
])('withdrawal until %s must not leave an effect (%#)', (withdrawUntil, blocks, warned) => {
  const page = { title: '', sees: [], mayWithdraw: true, withdrawUntil };
  const design = designOf({ ...processOf(FIELDS, blocks, 'Done'), request: page });
  const { effects = [] } = processEndings(design).at(-2) ?? {};
  expect(effects.flatMap(({ doubt }) => doubt?.id ?? [])).toEqual(warned);
});

test('a percentage in a formula is explained', () => {
  const share = field('share', 'integer', { formula: 'min(5, total * 80%)' });
  expect(problemsOf([], [share])).toEqual([expect.stringContaining('0.8')]);
});
