// test/fixtures/released has the templates of release 0.4.0, byte for byte.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { describeTask } from '../../diagram/describe';
import { buildGraph } from '../../diagram/graph';
import { parseSource } from '../edit/source';
import { mistakesOf } from '../model/check';
import type { Process } from '../model/process';
import { findingsOf, verdictsOf } from '../../../test/support/engine';
import { read } from '../model/read';
import { render } from '../model/text';
import { convert } from './convert';

const released = (name: string) =>
  readFileSync(new URL(`../../../test/fixtures/released/${name}.yaml`, import.meta.url), 'utf8');

/** Gives a template real people and a named service, so that both forms make the same calls. */
const completed = (name: string) =>
  released(name)
    .replaceAll('example-group', 'staff')
    .replaceAll('recipient@', 'staff@')
    .replaceAll('call: http', 'call: api.company')
    .replaceAll('endpoint: https://example.com', 'path: ');

const converted = (text: string) => convert(parseSource(text).value, 'Europe/Berlin');
const opened = (definition: unknown) => read(parseSource(render(definition)).value) as Process;

/** The step is answered only if it gets these arguments. */
const given = (values: object) => ({ with: values, output: {} });

const expense = (amount: number) => ({
  name: 'expense-claim',
  input: { employee: 'Kim', purpose: 'Train', amount },
  steps: { pay: given({ method: 'post', path: '/payments', body: { employee: 'Kim', amount } }) },
});

interface Case {
  name: string;
  input: object;
  steps: object;
  events?: object[];
  /** After an approval, a rejection and no answer: the outcome, the duration and the undos. */
  ends: string[][];
}

const CASES: Case[] = [
  {
    name: 'complaint',
    input: { order: 'A1', email: 'kim@example.com', amount: 12.5 },
    steps: {
      'mail.main': given({ to: ['kim@example.com'] }),
      refund: given({ body: { order: 'A1', amount: 12.5 } }),
    },
    events: [
      { after: 'P4D', with: { type: 'customer.answered', data: { order: 'A1', details: 'Torn' } } },
    ],
    // Its approval failed at the deadline, which is a listed change.
    ends: [
      ['Refunded', 'P8D'],
      ['Rejected', 'P5D'],
    ],
  },
  { ...expense(500), ends: [['Paid', 'PT0S']] },
  {
    ...expense(500.01),
    ends: [
      ['Paid', 'P4D'],
      ['Rejected', 'P1D'],
      ['No answer in time', 'P7D'],
    ],
  },
  {
    name: 'leave-request',
    input: { employee: 'Kim', firstDay: '2030-02-01', lastDay: '2030-02-08' },
    steps: {
      reminder: given({ to: ['staff@example.com'] }),
      notify: given({ text: 'From 2030-02-01 to 2030-02-08.' }),
    },
    ends: [
      ['Approved', 'P4D'],
      ['Rejected', 'P1D'],
      ['No answer in time', 'P7D'],
    ],
  },
  {
    name: 'onboarding',
    input: { login: 'kim#2', email: 'kim@example.com', firstDay: '2030-02-01' },
    steps: {
      'api.company': given({ path: '/accounts/kim%232' }),
      welcome: given({ text: 'Your login is kim#2.' }),
    },
    ends: [
      ['Onboarded', 'P31DT9H'],
      ['Rejected', 'P1D', 'api.company'],
      ['No answer in time', 'P7D', 'api.company'],
    ],
  },
];

/** Checks each end of the case on the engine, and returns the mocked tasks on its path. */
function pathsOf(
  whole: unknown,
  { input, steps, events = [], ends }: Case,
  yes: object,
  no: object,
) {
  const definition = { ...(whole as object), output: { as: '.outcome' } };
  const answers = [
    { after: 'P4D', output: yes },
    { after: 'P1D', output: { ...no, reason: 'No budget' } },
    { after: 'never' },
  ];
  const trials = ends.map(([output, took, ...compensations], at) => {
    const only = {
      now: '2030-01-01T00:00:00Z',
      input,
      events,
      expect: { output, took, compensations },
    };
    return { definition, steps: { ...steps, approval: answers[at] }, scenarios: { only } };
  });

  const verdicts = verdictsOf(trials);
  expect(verdicts.map(({ failures }) => failures)).toEqual(ends.map(() => []));
  return verdicts.map(({ path }) => path.filter((name) => name === 'approval' || name in steps));
}

test.each(CASES)('the converted $name runs as before (%#)', (each) => {
  const text = completed(each.name);
  const { definition } = converted(text);
  expect(mistakesOf(opened(definition))).toEqual([]);
  expect(findingsOf([definition])).toEqual([]);

  const before = pathsOf(parseSource(text).value, each, { approved: true }, { approved: false });
  expect(pathsOf(definition, each, { answer: 'Approve' }, { answer: 'Reject' })).toEqual(before);
});

test.each(['complaint', 'expense-claim', 'leave-request', 'onboarding'])(
  'the released %s has cards without code, and its examples do not become real names',
  (name) => {
    for (const task of buildGraph(parseSource(released(name)).value).tasks.values())
      expect(describeTask(task)).not.toMatch(/[${|]|\bPT?\d|^do$/);

    const { definition } = converted(released(name));
    expect(render(definition)).not.toContain('example');
    expect(mistakesOf(opened(definition))).not.toEqual([]);
  },
);

test.each([
  [released('complaint'), '"approval" no longer fails at its deadline'],
  [released('complaint'), 'Published events no longer reach it'],
  [released('complaint'), '"refund" needs a named service for https://example.com'],
  [released('complaint').replace('defaults: safe', 'defaults: standard'), 'opens an incident'],
  [released('expense-claim').replace('amount > 500', 'purpose == "Car"'), 'ignores case'],
])('a change in behaviour is listed (%#)', (text, change) => {
  expect(converted(text).changes).toContainEqual(expect.stringContaining(change));
});

test('the switch of release 0.3.0 becomes a rejection that undoes nothing', () => {
  const decision = `  - decision: { switch: [
      Approved: { when: $context.approval.value.approved == true, then: continue },
      Rejected: { then: end } ] }\n`;
  const text = completed('onboarding').replace(/ {2}- rejected:.*(?= {2}- first)/s, () => decision);

  const [, approval] = opened(converted(text).definition).blocks;
  expect(approval?.branches[1]).toMatchObject({ label: 'Reject', exit: { kind: 'finish' } });
});

test('an undo and a later task read the declared result of a step', () => {
  const { definition } = converted(`
input: { schema: { document: { properties: { id: { type: string } } } } }
do:
  - book:
      call: hotel.book
      with: { nights: 2 }
      output: { schema: { document: { required: [id], properties: { id: { type: string } } } } }
      export: { as: '$context + { book: . }' }
      metadata: { pawl: { compensate: { call: hotel.cancel, with: { id: '\${ $output.id }' } } } }
  - pay:
      call: bank.pay
      with: { for: '\${ $context.book.id }', by: '\${ $workflow.input.id }' }`);

  expect(opened(definition).blocks).toMatchObject([
    { results: { id2: 'id' }, undo: { values: { id: '{request.id2}' } } },
    { action: { values: { for: '{request.id2}', by: '{request.id}' } } },
  ]);
});

test.each([
  ['  - pay:\n', '  - pay:\n      then: large amount\n', '"pay" has the jump to "large amount"'],
  ['  - pay:\n', '  - s: { switch: [] }\n  - pay:\n', '"s" has the kind "switch"'],
  ['  - pay:\n', '  - pay:\n      export: { as: . }\n', 'an export of its own'],
  ['  - pay:\n', '  - pay:\n      metadata: { pawl: { atMostOnce: true } }\n', 'atMostOnce'],
  ['body:\n', "body:\n          account: '4711'\n", 'the value "4711"'],
  ['body:\n', 'body:\n          account: ${ .account }\n', 'the expression ".account"'],
  ['/payments', '/${ $workflow.input.employee }', 'the expression'],
  ['> 500', '> "500"', 'the condition'],
  ['purpose, amount]', 'purpose]', 'the condition'],
  ['type: number', 'type: number, maximum: 9', 'a limit of the field "amount"'],
  ['P7D', 'P1M', 'the time "P1M"'],
  ['Paid }, then: end', 'Paid }, if: .paid', '"done" has the setting "if"'],
])('replacing %j with %j prevents the conversion', (old, replacement, cause) => {
  const text = completed('expense-claim').replace(old, () => replacement);
  expect(() => converted(text)).toThrow(cause);
});

test.each(['complaint', 'expense-claim', 'onboarding'])(
  'no setting of any task of %s is dropped',
  (name) => {
    const { value } = parseSource(completed(name));
    for (const pointer of buildGraph(value).tasks.keys()) {
      const copy = structuredClone(value);
      Object.assign(buildGraph(copy).tasks.get(pointer)?.body ?? {}, { input: { from: '.part' } });
      expect(() => convert(copy, 'UTC'), pointer).toThrow('the setting "input"');
    }
  },
);

test('a harmless task becomes a harmless block', () => {
  const declared = '  - pay:\n      metadata: { pawl: { harmless: true } }\n';
  const { definition } = converted(completed('expense-claim').replace('  - pay:\n', declared));
  expect(opened(definition).blocks).toContainEqual(expect.objectContaining({ harmless: true }));
});
