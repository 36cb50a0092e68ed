import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { buildGraph, type Task } from '../../diagram/graph';
import { pawlProgram } from '../../../test/support/samples';
import { parseSource } from '../edit/source';
import { afterRename, DEFAULT_MOCK, EMPTY_SETUP, scenarioOf } from '../testing/setup';
import { availableFields } from './available';
import {
  canIgnoreCase,
  COMPARISONS,
  conditionText,
  hasValue,
  isTemporal,
  parseCondition,
  type Comparison,
} from './conditions';
import {
  childPath,
  durationText,
  literalReading,
  literalText,
  memberName,
  parseDate,
  parseDuration,
  parseLiteral,
} from './literals';
import { resultsBefore } from './results';
import { FIELD_TYPES, fieldTypeOf, withNull } from './schemas';

const comparisons = Object.keys(COMPARISONS) as Comparison[];

const evaluate = (programs: string[], input: unknown): unknown =>
  JSON.parse(
    execFileSync(pawlProgram(), ['expr', `[${programs.join(', ')}]`], {
      input: JSON.stringify(input),
      encoding: 'utf8',
    }),
  );

test('the builder reads every condition that it writes', async () => {
  const text = fc.oneof(fc.string(), fc.constantFrom('" and .a == "', '\\(.a)', 'VALUE', '$&'));
  const path = fc
    .tuple(fc.constantFrom('.', '$context'), fc.array(fc.oneof(text, fc.nat())))
    .map(([root, keys]) => keys.reduce<string>(childPath, root));
  const literal = fc.oneof(text, fc.double(), fc.boolean()).map((value) => JSON.stringify(value));
  const clause = fc
    .record({
      field: path,
      comparison: fc.constantFrom(...comparisons),
      value: fc.oneof(literal, path),
      folds: fc.boolean(),
    })
    .map(({ folds, ...each }) => ({
      ...each,
      ...(folds && canIgnoreCase(each.comparison) && { ignoresCase: true }),
      value: hasValue(each.comparison) ? each.value : '',
    }));
  await fc.assert(
    fc.property(
      fc.constantFrom('and', 'or'),
      fc.array(clause, { minLength: 2 }),
      (join, clauses) => {
        expect(parseCondition(conditionText({ join, clauses }))).toEqual({ join, clauses });
      },
    ),
  );
});

test.each([
  'amount > 500',
  '.a > 1 and .b > 1 or .c > 1',
  '.a > 1 and',
  '.a > 1 + 2',
  '.a == "\\(.b)"',
  '.a > 1 # why',
])('%s stays text', (expression) => {
  expect(parseCondition(expression)).toBeUndefined();
});

function trueOf(kinds: Comparison[], a: unknown, b: string, ignoresCase = false): Comparison[] {
  const programs = kinds.map((comparison) =>
    conditionText({
      join: 'and',
      clauses: [{ field: '.a', comparison, value: JSON.stringify(b), ignoresCase }],
    }),
  );
  const truths = evaluate(programs, { a }) as boolean[];
  expect(truths).toHaveLength(kinds.length);
  return kinds.filter((_, index) => truths[index]);
}

const NEGATIONS = ['does not contain', 'does not start with', 'does not end with'];

test.each([
  [
    'b',
    ['is', 'is at least', 'is at most', 'contains', 'starts with', 'ends with', 'is not empty'],
  ],
  [
    'cb',
    [
      'is not',
      'is greater than',
      'is at least',
      'contains',
      'does not start with',
      'ends with',
      'is not empty',
    ],
  ],
  [null, ['is not', 'is less than', 'is at most', ...NEGATIONS, 'is empty']],
])('the engine compares %j with "b"', (a, expected) => {
  expect(
    trueOf(
      comparisons.filter((each) => !isTemporal(each)),
      a,
      'b',
    ),
  ).toEqual(expected);
});

test.each([
  ['BESCHÄDIGT', true, ['is', 'contains', 'starts with', 'ends with']],
  ['BESCHÄDIGT', false, ['is not', ...NEGATIONS]],
  [null, true, ['is not', ...NEGATIONS]],
])('%j is compared with "Beschädigt", ignoring case: %s', (a, ignoresCase, expected) => {
  expect(trueOf(comparisons.filter(canIgnoreCase), a, 'Beschädigt', ignoresCase)).toEqual(expected);
});

test.each([
  ['2030-01-01T10:00:00+02:00', ['is before', 'is on or before', 'is not the same as']],
  ['2030-01-01T09:00:00Z', ['is on or before', 'is on or after', 'is the same as']],
  [null, []],
])('%j is compared with 09:00 UTC as a time', (a, expected) => {
  expect(trueOf(comparisons.filter(isTemporal), a, '2030-01-01T09:00:00.000Z')).toEqual(expected);
});

test('the path of each field reads its example', () => {
  const input = [{ approved: true, 'a "b"': { '\\(1)': [1] }, end: 2, größe: 3 }];
  const sample = { input, variables: {} };
  const fields = availableFields({
    shapes: {},
    root: {},
    sample,
    results: [],
    isOwnData: true,
  }).filter(({ group }) => group === 'Current data');
  const paths = fields.map(({ path }) => path);
  expect(paths).toContain('.[0].approved');
  expect(evaluate(paths, input)).toEqual(fields.map(({ example }) => example));
});

test.each([
  ['$context + { a: 1 }', ['a2']],
  ['.id', []],
])('beside the export %s, results are kept as %j', (as, keys) => {
  const graph = buildGraph({
    do: [{ a: { call: 'x' } }, { b: { call: 'x', export: { as } } }, { c: { call: 'x' } }],
  });
  expect(resultsBefore(graph, graph.root.tasks[2] as Task).map(({ key }) => key)).toEqual(keys);
});

test('typed values keep their meaning', () => {
  const texts = ['5', '"5"', '007', '12e3', 'true', '9007199254740993', '1'.repeat(24)];
  const values = [5, '5', '007', '12e3', true, 9007199254740993n, '1'.repeat(24)];
  expect(texts.map((text) => parseLiteral(text))).toEqual(values);
  expect(values.map((value) => literalText(value))).toEqual(texts);
  expect(['2 Weeks', '1 minute', '1h30m'].map((text) => parseDuration(text))).toEqual([
    'P14D',
    'PT1M',
    '1h30m',
  ]);
  expect(['PT1M', 'P1M', 'PT3600S'].map(durationText)).toEqual(['1 minute', 'P1M', 'PT3600S']);
  const names = ['VAT number', 'Größe', '2nd', '金額'].map((label) =>
    memberName(label, (name) => name === 'field'),
  );
  expect(names).toEqual(['vatNumber', 'grosse', 'field2nd', 'field2']);
  expect([...Object.values(FIELD_TYPES), { enum: [1] }].map(fieldTypeOf)).toEqual([
    ...Object.keys(FIELD_TYPES),
    'Other',
  ]);
});

test('each task has its own mock, or the one that an older draft has for its type', () => {
  const { value } = parseSource(
    'do: [a: { call: x }, b: { call: x }, c: { do: [b: { call: x }] }]',
  );
  const mock = (output: string) => ({ ...DEFAULT_MOCK, output });
  const setup = {
    ...EMPTY_SETUP,
    mocks: { x: mock('2') },
    tasks: { a: mock('1'), 'b/2': mock('3') },
  };
  expect(scenarioOf(value, setup).steps).toEqual({
    a: { output: 1 },
    '/do/1/b': { output: 2 },
    '/do/2/c/do/0/b': { output: 3 },
  });
  expect(
    afterRename(value, setup, { op: 'rename', path: ['do', 0, 'a'], name: 'z' }).tasks?.z,
  ).toEqual(mock('1'));
});

test('typed values follow the locale', () => {
  const texts = ['1,125', '"1.250"', '"1,5"', '9223372036854775807', '192.168.100.200'];
  const values = [1.125, '1.250', '1,5', 2n ** 63n - 1n, '192.168.100.200'];
  expect(texts.map((text) => parseLiteral(text, 'de'))).toEqual(values);
  expect(values.map((value) => literalText(value, 'de'))).toEqual(texts);
  expect(literalReading('1 250')).toBe('text, not as a number');
  expect(parseDuration('1,5h', 'de')).toBe('1.5h');
  expect(() => parseLiteral('1.250', 'de')).toThrow('two ways');
  expect(() => parseDuration('1.000 days', 'de')).toThrow('two ways');
  expect(() => parseLiteral('1.123456789012345678')).toThrow('would be rounded');
  expect(() => parseDate('2030-02-30')).toThrow('does not exist');
});

test('every type of field can allow null, and return to what it was', () => {
  for (const [type, schema] of Object.entries(FIELD_TYPES)) {
    const optional = withNull(schema, true);
    expect(optional).toMatchObject({ type: [schema.type, 'null'] });
    expect(fieldTypeOf(optional)).toBe(type.startsWith('Choice') ? 'Other' : type);
    expect(withNull(optional, false)).toEqual(schema);
  }
  expect(withNull({ enum: ['a'] }, true)).toEqual({ enum: ['a', null] });
});
