// What the editor derives from a process: menus, default fields, prerequisites and test runs.
import { expect, test } from 'vitest';
import { withTitle } from '../model/defaults';
import {
  after,
  answer,
  back,
  body,
  choice,
  each,
  field,
  group,
  keeping,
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
  stop,
  update,
  when,
} from '../../../test/support/kit';
import type { Ask, Block, Process } from '../model/process';
import { definitionOf, problemsExcept, verdictsOf } from '../../../test/support/engine';
import { allBlocks } from '../model/tree';
import { EMPTY_SETUP, type TestSetup } from '../testing/setup';
import { designOf } from './context';
import { missingIn, staffedGroups } from './Prerequisites';
import { filledIn, showDefaults, showingDefaults, showNewEntries } from './shown';
import { scenarioOf } from './trial';

const FIELDS = [
  field('lines', 'list', { columns: [field('item'), later('note')] }),
  later('price', 'money'),
  field('gross', 'money', { formula: 'price * 1.19' }),
];
const withBlocks = (...blocks: Block[]) => processOf(FIELDS, blocks, 'Done');
const namesOf = (refs: Iterable<string> = []) =>
  [...refs]
    .map((ref) => ref.replace('request.', ''))
    .filter((name) => !name.startsWith('request'))
    .join(' ');

const HERE = person('here');
const QUOTE = lookup('quote', ['price']);
const RETURN = person('check', {}, answer('No', back('here')));
const KEEP = person('check', {}, answer('No', keeping('here', 'price')));

test.each<[string, Block[], string]>([
  ['before a result', [HERE, QUOTE], 'lines'],
  ['after a result', [QUOTE, HERE], 'lines price gross'],
  ['after a form', [person('a'), HERE, person('b')], 'lines a.answer a.by'],
  ['at a deadline', [person('a', {}, after('1 days', HERE))], 'lines a.answer'],
  ['at a refusal', [lookup('a', ['price'], refused(HERE))], 'lines a.answer'],
  ['in another case', [choice('c', when('lines filled', QUOTE), otherwise(HERE))], 'lines'],
  ['after a case', [choice('c', when('lines filled', QUOTE)), HERE], 'lines price gross'],
  ['after a Stop', [choice('c', when('lines filled', QUOTE, stop('No'))), HERE], 'lines'],
  ['beside a change', [QUOTE, parallel('p', [lookup('l', ['price'])], [HERE])], 'lines'],
  [
    'after an interruption',
    [group('g', body(QUOTE), after('1 days', HERE))],
    'lines price g.answer gross',
  ],
  ['in a round that clears', [HERE, QUOTE, RETURN], 'lines'],
  ['in a round that keeps', [HERE, update('u', { price: '1' }), KEEP], 'lines price gross'],
  ['in a loop', [each('e', 'lines', HERE, lookup('l', ['note']))], 'lines e.item'],
  [
    'in a second loop',
    [each('d', 'lines', lookup('l', ['note'])), each('e', 'lines', HERE)],
    'lines e.item e.outcome.earlier e.note',
  ],
])('a menu offers what can have a value %s', (_, blocks, expected) => {
  const { availability } = designOf(withBlocks(...blocks));
  expect(namesOf(availability.blocks.get('here')?.before)).toBe(expected);
});

test("an undo reads its step's result, and an exit reads its answer", () => {
  const { blocks } = designOf(withBlocks(HERE, RETURN, QUOTE)).availability;
  expect(blocks.get('quote')?.undo).toContain('request.price');
  expect(blocks.get('check')?.exits.map((refs) => refs.has('request.check.by'))).toEqual([
    true,
    false,
  ]);
});

const shownIn = ({ blocks }: Process) =>
  allBlocks(blocks).flatMap((block) => (block.kind === 'ask' ? namesOf(block.show) : []));

test('a new task shows what is filled by then, but nothing hidden to the requester', () => {
  const process = withBlocks(person('a'), QUOTE, person('b'), person('c', { requester: true }));
  const withPage = { ...process, request: { title: '', sees: ['lines'] } };

  expect(shownIn(showDefaults(process, ['a', 'b']))).toEqual(['lines', 'lines price gross', '']);
  expect(shownIn(showDefaults(withPage, ['a', 'b', 'c']))).toEqual(['', 'price gross', '']);
});

test('a task shows a new field unless the analyst has chosen its fields', () => {
  const nested = person('a', {}, answer('Yes', person('b')));
  const old = showDefaults(withBlocks(nested, person('chosen')), ['a', 'b']);
  const edited = { ...old, fields: [...FIELDS, field('name')] };

  const next = showDefaults(edited, showingDefaults(designOf(old), edited));
  expect(shownIn(next)).toEqual(['lines name', 'lines name', '']);
});

test.each<[Partial<Ask>, string, string[]]>([
  [{ show: ['request.price'] }, 'price fee', []],
  [{}, 'fee', ['request.price']],
  [{ hides: ['request.price', 'request.fee'] }, '', []],
])('a deployed approval gains a new entry, but no omitted one (%#)', (settings, shown, warned) => {
  const version = (...fields: string[]) => {
    const boss = person('boss', settings, answer('Yes'), answer('No', stop('No')));
    const action = request('book', { price: '{request.price}', fee: '{request.fee}' });
    const blocks = [person('quote', { fields }), boss, service('book', { action })];
    return processOf([later('price'), later('fee')], blocks, 'Done');
  };

  // The analyst has cleared the form in between.
  const deployed = filledIn(designOf(version('price')));
  const next = showNewEntries(designOf(version()), version('price', 'fee'), deployed);
  expect(shownIn(next)).toEqual(['', shown]);
  expect(problemsExcept(next).flatMap(({ doubts }) => doubts?.[0]?.about)).toEqual(warned);
});

test('a title follows the visible fields until the analyst chooses one', () => {
  const fields = [field('secret'), field('city'), field('day', 'date')];
  const page = (title: string, ...sees: string[]) => ({
    ...processOf(fields, [], 'Done'),
    request: { title, sees },
  });
  const titleAfter = (title: string, ...sees: string[]) =>
    withTitle(page(title, ...sees), 'Trip', page(title, 'city', 'day'), 'Travel').request?.title;

  expect(titleAfter('')).toBe('Travel: {request.city}, {request.day}');
  expect(titleAfter('Trip: {request.secret}', 'secret')).toBe(titleAfter(''));
  expect([titleAfter('', 'city'), titleAfter('Mine')]).toEqual(['', 'Mine']);
});

test('a deployment names a notice that reaches no one', () => {
  const present = { stepTypes: [], groups: ['staff'], mailable: [] };
  expect(missingIn(withBlocks(person('a', { notify: 'mail.main' })), present)).toEqual([
    'a: No connector serves the mail server "main".',
    'a: No member of "staff" has an email address.',
  ]);
});

test('a deployment names what is known to be missing', () => {
  const process = withBlocks(
    mail('a', 'Hi'),
    mail('b', 'Hi'),
    service('c', { undo: { ...request('refund'), call: 'api.bank' } }),
    person('d', { groups: ['staff', 'legal', '{request.team}'] }),
  );

  expect(missingIn(process, {})).toEqual([]);
  expect(missingIn(process, { groups: ['*'] })).toEqual([]);
  expect(missingIn(process, { stepTypes: ['api.company'], groups: ['staff'] })).toEqual([
    'a, b: No connector serves the mail server "main".',
    'c: No connector serves the service "bank".',
    'd: No credential with the permission work is in the group "legal".',
  ]);
});

test('a group counts only the members who can work in the namespace', () => {
  const member = { permissions: ['shop/work'], expiresAt: null };
  const credentials = [
    { ...member, groups: ['staff', 'legal'] },
    { ...member, groups: ['elsewhere'], permissions: ['bank/work', 'shop/read'] },
    { ...member, groups: ['expired'], expiresAt: '2026-01-01T00:00:00Z' },
    { ...member, groups: ['blocked'], blocked: true },
  ];
  expect(staffedGroups(credentials, 'shop', Date.parse('2027-01-01'))).toEqual(['staff', 'legal']);
});

function tryOut(process: Process, setup: Partial<TestSetup>, expected: object) {
  const scenario = scenarioOf(designOf(process), { ...EMPTY_SETUP, ...setup });
  const scenarios = { test: { ...scenario, expect: expected } };
  return verdictsOf([{ definition: definitionOf(process), scenarios }])[0];
}

test('a test run starts at the chosen time, and its example dates follow', () => {
  const fields = [field('due', 'date'), field('day', 'date', { formula: 'today()' })];
  const output = { due: '2041-04-01', day: '2041-01-01', outcome: 'Done' };
  const verdict = tryOut(
    processOf(fields, [], 'Done'),
    { now: '2041-01-01T09:00:00Z' },
    { output },
  );
  expect(verdict?.failures).toEqual([]);
});
