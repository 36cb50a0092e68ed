import { expect, test } from 'vitest';
import { definitionOf, verdictsOf } from '../../../test/support/engine';
import * as kit from '../../../test/support/kit';
import { designOf } from '../blocks/context';
import { scenarioOf } from '../blocks/trial';
import { parseSource } from '../edit/source';
import { EMPTY_SETUP } from '../testing/setup';
import { gallery } from './gallery';
import type { Action, Block, Process } from './process';
import { read } from './read';
import { render } from './text';
import { allBlocks, mapBlocks } from './tree';
import { write } from './write';

const optional = { optional: true };
const FIELDS = [
  kit.field('id'),
  kit.field('part'),
  kit.field('note', 'text', optional),
  kit.field('count', 'integer', optional),
  kit.field('urgent', 'boolean', optional),
  kit.field('twice', 'integer', { formula: 'count * 2' }),
  kit.field('code', 'text', { formula: 'id & part' }),
];
const NAMES = [...FIELDS.map(({ key }) => key), 'check.by'];
const VALUES = Object.fromEntries(NAMES.map((key, at) => [`v${at}`, `{request.${key}}`]));
const QUERY: Action = {
  type: 'sql',
  call: 'sql.main',
  sql: 'delete from orders',
  parameters: Object.values(VALUES),
};

const marked = kit.processOf(
  FIELDS,
  [
    kit.choice('large', kit.when('count > 5', kit.person('check'))),
    kit.service('post', { action: kit.request('orders', VALUES) }),
    kit.service('remove', { action: kit.request('orders', VALUES, 'delete') }),
    kit.service('find', { action: kit.request('orders?a={request.note}&b={request.urgent}') }),
    kit.service('query', { action: QUERY }),
  ],
  'Done',
);
const earlier: Process = { ...marked, marked: undefined };
const STEPS = { 'api.company': { output: {} }, 'sql.main': { output: {} } };
const INPUT = { id: '12', part: '34' };

const failuresOf = (definition: unknown, ...scenarios: object[]) =>
  verdictsOf([{ definition, scenarios: Object.fromEntries(scenarios.entries()) }]).flatMap(
    ({ failures }) => failures.map(({ text }) => text),
  );

test('only optional fields are marked', () => {
  const text = JSON.stringify(definitionOf(marked));
  const names = [...text.matchAll(/\$context\.request\.([\w.]+)\?/g)].map(([, name]) => name);
  expect(new Set(names)).toEqual(new Set(['count', 'note', 'urgent', 'twice', 'check.by']));
  expect(text).toContain('$context.request.count? > 5');
});

test.each([marked, earlier, { ...earlier, format: 1 as const }])(
  'no empty optional field and no joined text stops a run (marked: $marked, format: $format)',
  (process) => {
    const inputs = [INPUT, { ...INPUT, note: '', count: null, urgent: false }];
    const scenarios = inputs.map((input) => ({ input, steps: STEPS }));
    expect(failuresOf(definitionOf(process), ...scenarios)).toEqual([]);
  },
);

test('a design without marks opens as blocks, and is written unchanged', () => {
  const text = render(definitionOf(earlier));
  const { value } = parseSource(text);
  const process = read(value) as Process;
  expect(text).not.toMatch(/\$context[\w.]+\?/);
  expect(allBlocks(process.blocks).filter(({ custom }) => custom)).toEqual([]);
  expect(render(write(process, value))).toBe(text);
});

test('a test stops at a misspelt field of a Custom card, and explains it', () => {
  const body = { id: '${ $context.request | getpath([]) | .nott }' };
  const custom = { mine: { call: 'api.company', with: { method: 'post', path: '/a', body } } };
  const card: Block = { kind: 'custom', id: 'mine', title: 'mine', branches: [], custom };
  const scenario = { input: INPUT, steps: { 'api.company': { output: {} } } };
  const definition = definitionOf({ ...marked, blocks: [card] });

  expect(failuresOf(definition, { ...scenario, expect: { incident: 'mine' } })).toEqual([]);
  const [verdict] = verdictsOf([{ definition, scenarios: { scenario } }]);
  expect(verdict?.incident).toMatch(/'mine' has stopped.*'\.nott'.*as in .*\.note'.*'id', 'part'/);
  expect(failuresOf(definitionOf({ ...earlier, blocks: [card] }), scenario)).toEqual([]);
});

test.each(gallery('UTC', 'mail.main', false))('the template $name has no incident', (entry) => {
  const completed = (action: Action): Action =>
    action.type === 'mail'
      ? { ...action, to: action.to || 'staff@company.test' }
      : { ...action, call: 'api.company' };
  const process = mapBlocks(entry.process, (block) => {
    if (block.kind === 'ask') return { ...block, groups: ['staff'] };
    if (block.kind !== 'step') return block;
    return { ...block, action: completed(block.action), undo: block.undo && completed(block.undo) };
  });

  expect(failuresOf(definitionOf(process), scenarioOf(designOf(process), EMPTY_SETUP))).toEqual([]);
});
