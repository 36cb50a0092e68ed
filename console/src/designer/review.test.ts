import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { buildGraph } from '../diagram/graph';
import { pawlProgram } from '../../test/support/samples';
import { renameChoice } from './data/declarations';
import { momentFrom, momentText, parseMoment } from './data/moments';
import { parseSource } from './edit/source';
import { plainMessage, type Finding } from './findings';
import { review } from './review';
import { templateGroups } from './templates';
import { overwriteWarning } from './versions';

const HEAD = `document: { dsl: '1.0.3', namespace: n, name: d, version: '1.0.0' }
input: { schema: { document: { type: object, required: [kind], properties: {
  at: { type: string, format: date-time }, kind: { enum: [Late, Lost] }, note: { type: string },
  price: { type: number },
  lines: { type: array, items: { properties: { kind: { enum: [Late] } } } } } } } }
`;
const BOOK = 'book: { call: b, metadata: { pawl: { compensate: { call: c } } } }';
const ASK = `ask: { call: pawl.human, export: { as: '$context + { ask: . }' },
  with: { title: t, groups: [g], form: { properties: { approved: { type: boolean }, kind: { enum: [Late] } } } } }`;
const SWITCH = `decision: { switch: [Approved: { when: $context.ask.value.approved == true,
  then: continue }, Rejected: { then: end }] }`;
const LISTEN = 'l: { listen: { to: { one: { with: { type: e } } } }, timeout: { after: P7D } }';

const reminded = (
  count: number,
) => `r: { fork: { compete: true, branches: [${LISTEN}, reminders: { do: [
  w: { wait: '${momentText(momentFrom('now', { count, unit: 'workdays' }), 'time')}' },
  m: { do: [], then: w }] }] } }`;

const documentOf = (tasks: string) => parseSource(`${HEAD}do: [${tasks}]`).value;

function lint(input: string): Finding[] {
  const words = 'def lint - -o json'.split(' ');
  const { stdout } = spawnSync(pawlProgram(), words, { input, encoding: 'utf8' });
  return JSON.parse(stdout) as Finding[];
}

test.each([
  [`${ASK}, ${SWITCH}`, undefined],
  [
    `a: { if: '($workflow.input.kind // "" | casefold) == ("x" // "" | casefold)' }`,
    'no longer a text',
  ],
  ["a: { with: { groups: [approvers], users: ['${ .boss }'] } }", 'example group "approvers"'],
  ['a: { with: { groups: [approvers] } }', undefined],
  [BOOK.replace('call: c', () => "with: { endpoint: 'https://a/${ $output.id }' }"), 'not escaped'],
  [`a: { if: '(.note // "" | contains(""))' }`, 'Enter the value'],
])('the review reports a wrong design, and only that (%#)', (tasks, expected) => {
  const messages = review(documentOf(tasks)).map(({ message }) => message);
  expect(messages).toEqual(expected ? [expect.stringContaining(expected)] : []);
});

test('every new task that addresses something is reported until it is filled in', () => {
  const labels = Object.values(templateGroups('n', ['model.x']))
    .flat()
    .filter(({ body }) => review({ do: [{ task: body }] }).length > 0)
    .map(({ label }) => label);
  expect(labels.join(' ')).toBe('Form Mail Service SQL Call Listen model.x Shell Workflow Emit');
});

test.each([
  [`${BOOK}, ${ASK}, ${SWITCH}`, "The rejection ends the work without undoing 'book'"],
  [`${ASK}, book: { call: b, with: {} }`, "'book' runs after every answer to 'ask'"],
  ["a: { call: mail.m, with: { to: a@b, subject: 'Hello {{ name }}', text: a } }", 'double braces'],
  [
    `a: { if: '$workflow.input.at < "2030-01-01T09:00:00Z"', wait: PT1S }`,
    "'At' is compared as text",
  ],
  [reminded(7), 'comes too late'],
  [reminded(0), 'without a pause'],
  [LISTEN, 'under Correlation'],
  [`${BOOK}, ${LISTEN}`, "The deadline ends the work without undoing 'book'"],
  [`t: { try: [${LISTEN}], catch: {} }, ${BOOK}`, 'The run continues without an answer'],
  ['a: { if: $workflow.input.price < 5, wait: PT1S }', "'Price' may be missing"],
  [LISTEN.replace(', timeout: { after: P7D }', ''), 'has no deadline: if no event'],
  [`f: { for: { in: .price }, do: [a: { wait: PT1S }] }`, 'needs a list, but gives a number'],
  [`a: { if: '.price == "x"', wait: PT1S }`, 'a number (the start form) with a string;'],
  [`a: { if: '.price.net == 1', wait: PT1S }`, 'because the start form is a number'],
  [
    `a: { set: { x: 1 } }, b: { if: '.other == 1', wait: PT1S }`,
    "always empty, because the data from 'a' has no such field; it has x",
  ],
  [`a: { call: b }, c: { if: '.price == 1', wait: PT1S }`, "pick 'Price', or list the fields"],
  [`s: { switch: [a: { then: end }, b: { then: end }] }`, 'only one case without condition'],
  [
    `s: { switch: [a: { when: .note, then: b }, c: { then: d }] }, b: { wait: PT1S },
      d: { wait: PT1S }`,
    "'b' the flow falls through to 'd', as in the case 'c'; if that is intended, choose",
  ],
  [
    `f: { for: { in: .lines }, metadata: { pawl: { concurrency: 2 } },
      do: [a: { wait: PT1S, then: end }] }`,
    'clear "Items at a time"',
  ],
  [`a: { if: '$workflow.input.kind == "Gone"', wait: PT1S }`, `'Kind is "Gone"'`],
  [`a: { if: '$workflow.input.kinds == 1', wait: PT1S }`, "start form; pick 'Kind'"],
  [
    `s: { switch: [a: { when: 'false', then: end }] }, b: { wait: PT1S }`,
    'its condition is always',
  ],
  [`s: { switch: [a: { when: .note, then: b }, c: { then: b }] }, b: { wait: PT1S }`, 'next task'],
])("the linter's warning about %s is in words", (tasks, expected) => {
  const messages = lint(`${HEAD}do: [${tasks}]`)
    .map((finding) => plainMessage({ ...finding, message: 'any other wording' }))
    .join();
  expect(messages).toContain(expected);
  expect(messages).not.toMatch(/[${]|'then'|'when'|schema|undefined/);
});

const REJECTED = 'if: $context.ask.value.approved != true';

test('a task below a rejection is named, and so is a missing outcome', () => {
  const head = HEAD.replace(' }', ', metadata: { pawl: { request: { outcome: [outcome] } } } }');
  const tasks = `${ASK}, r: { ${REJECTED}, do: [], then: u }, u: { call: b }`;
  const messages = lint(`${head}do: [${tasks}]`).map((finding) => plainMessage(finding));

  expect(messages).toContainEqual(expect.stringContaining("'u' runs after an approval too"));
  expect(messages).toContainEqual(expect.stringContaining('requester; add an Outcome'));
});

const CORRECTED = `${ASK}, back: { ${REJECTED}, then: ask, do: [fix: { call: pawl.human,
  with: { title: t, groups: [g], defaults: { price: 1 },
    form: { type: object, required: [price], properties: { price: { type: number } } } },
  export: { as: '$context + { fix: . }' } }] }`;
const ordered = (from: string) =>
  `${CORRECTED}, order: { call: b, with: { price: '\${ ${from}.price }' } }`;
const reviewed = (tasks: string) => `f: { for: { in: .lines }, do: [
  both: { fork: { branches: [legal: { do: [${tasks}] }, other: { wait: PT1S }] } },
  renew: { call: b, with: {} }] }`;
const leaving = (then: string) =>
  `${ASK}, no: { ${REJECTED}, set: { outcome: No }, then: ${then} }`;
const selected = (type: string) => `q: { call: sql.crm,
  with: { statements: [{ sql: select c from t }] },
  output: { as: '.results[0].rows', schema: { document: { items: { properties: { c: { type: ${type} } } } } } } }`;

test.each<[reason: string, tasks: string, cron?: string]>([
  ['unread-form', ordered('$workflow.input')],
  ['possibly-missing', ordered('$context.fix.value')],
  ['exit-ends-all-items', reviewed(leaving('end'))],
  ['exit-ends-all-items', reviewed(ASK.replace('with:', 'timeout: { after: P7D }, with:'))],
  ['ignored-decision', reviewed(leaving('exit'))],
  [
    'covered-case',
    `s: { switch: [a: { when: .price > 1000, then: end }, b: { when: .price > 10000, then: ask }] }, ${ASK}`,
  ],
  [
    'no-starter',
    ASK.replace('groups:', "except: ['${ $workflow.startedBy }'], groups:"),
    '0 8 * * 1',
  ],
  ['nullable-column', selected('string')],
  ['numeric-column', selected('number')],
  ['formula-as-text', "a: { set: { total: '${ .price } * ${ .price }' } }"],
  ['json-in-text', "a: { call: mail.m, with: { to: a@b, subject: s, text: 'Buy ${ .lines }' } }"],
  ['frequent-schedule', BOOK, '* 8 * * 1'],
])('a valid process that does the wrong thing gets the warning %s (%#)', (reason, tasks, cron) => {
  const schedule = cron ? `schedule: { cron: '${cron}' }\n` : '';
  expect(lint(`${HEAD}${schedule}do: [${tasks}]`).map((each) => each.reason)).toContain(reason);
});

test('a renamed option changes only the conditions on its own field', () => {
  const when = (kind: string, item: string, answer: string) =>
    `$workflow.input.kind == "${kind}" or $item.kind != "${item}" or $context.ask.value.kind == "${answer}"`;
  const graph = buildGraph(
    documentOf(
      `${ASK}, f: { for: { in: $workflow.input.lines }, do: [a: { if: '${when('Late', 'Late', 'Late')}' }] }`,
    ),
  );
  const form = ['input', 'schema', 'document'];
  const objects = [
    form,
    [...form, 'properties', 'lines', 'items'],
    ['do', 0, 'ask', 'with', 'form'],
  ];
  expect(
    objects.flatMap((at) => renameChoice(graph, [...at, 'properties', 'kind'], 'Late', 'New')),
  ).toMatchObject([
    { value: when('New', 'Late', 'Late') },
    { value: when('Late', 'New', 'Late') },
    { value: when('Late', 'Late', 'New') },
  ]);
});

test.each([
  ['time', '2026-12-31T20:00:00Z'],
  ['day', '2026-12-31'],
  ['timeout', { seconds: 3600 }],
] as const)('a moment is read back and evaluated as a %s', (use, expected) => {
  const moment = momentFrom('.["start day"]', {
    count: -1,
    unit: 'workdays',
    holidays: ['2027-01-01'],
    time: '12:00',
    zone: 'America/Los_Angeles',
  });
  const text = momentText(moment, use);
  expect(parseMoment(text)).toEqual({ ...moment, use });
  expect(parseMoment(text.replace(/ \}$/, ' | tostring }'))).toBeUndefined();
  const task = JSON.stringify({
    startedAt: { epoch: { seconds: Date.UTC(2026, 11, 31, 19) / 1000 } },
  });
  const words = ['expr', text.slice(2, -1), '--argjson', 'task', task];
  const { stdout } = spawnSync(pawlProgram(), words, { input: '{"start day": "2027-01-04"}' });
  expect(JSON.parse(String(stdout))).toEqual(expected);
});

test('a rejected item of a loop that keeps what was done for it is a problem', () => {
  const exit = (task: string) =>
    `no: { if: $context.ask.value.approved != true, do: [t: ${task}], then: exit }`;
  const inLoop = (...tasks: string[]) =>
    lint(`${HEAD}do: [f: { for: { in: .lines }, do: [${tasks.join(', ')}] }]`)
      .filter(({ reason }) => reason === 'uncompensated-exit')
      .map((finding) => plainMessage(finding));
  const plain = exit('{ set: { outcome: Rejected } }');
  expect(inLoop(BOOK, ASK, plain)).toEqual([expect.stringContaining("without undoing 'book'")]);
  expect(inLoop(BOOK, ASK, exit('{ call: c }'))).toEqual([]);
  expect(inLoop(ASK, plain, BOOK)).toEqual([]);
});

test('only a draft of the highest version, or of a new definition, deploys without a warning', () => {
  expect(overwriteWarning('n/d')).toBeUndefined();
  expect(overwriteWarning('n/d', '1.1.0', 'n/d@1.1.0')).toBeUndefined();
  expect(overwriteWarning('n/d', '1.1.0', 'n/d@1.0.0')).toContain('based on 1.0.0');
  expect(overwriteWarning('n/d', '1.1.0', 'n/e@1.1.0')).toContain('may not be based');
});
