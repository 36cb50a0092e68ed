import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { mistakesOf } from '../../src/designer/model/check';
import { respell } from '../../src/designer/model/formula';
import { emptyProcess } from '../../src/designer/model/palette';
import type { Field } from '../../src/designer/model/process';
import { cronOf, nextTimes } from '../../src/designer/model/schedule';
import { startSchema } from '../../src/designer/model/write';
import { computedOf } from '../../src/forms/computed';
import { Incomputable } from '../../src/forms/schema';
import { valueAt } from '../../src/lib/json';
import { definitionOf, verdictsOf } from '../support/engine';

type Fraction = [top: bigint, bottom: bigint];
type Term = string | [Term, string, Term];

const INPUTS: Field[] = [
  { key: 'price', label: 'Unit price', type: 'money', currency: 'EUR' },
  { key: 'rate', label: 'Rate (%)', type: 'number' },
  { key: 'units', label: 'Unit', type: 'integer' },
];
const result = (more: Partial<Field>): Field => ({
  key: 'result',
  label: 'Result',
  type: 'money',
  currency: 'EUR',
  ...more,
});
const processOf = (...fields: Field[]) => ({ ...emptyProcess('UTC'), fields });

/** A form must show what the engine will compute, and reject the entries at which it stops. */
function expectPreview(fields: Field[], input: object, expected: object): void {
  const request = { title: '', sees: fields.map(({ key }) => key) };
  const schema = startSchema({ ...processOf(...fields), request, detailed: true });
  const shown = valueAt(computedOf(schema, input)?.value, 'result');
  const { formula } = fields.at(-1) ?? {};
  if ('incident' in expected) expect(shown, formula).toBeInstanceOf(Incomputable);
  else if (formula && !formula.includes('today()'))
    expect(shown, formula).toEqual(valueAt(expected, 'output', 'result') ?? null);
}

function failuresOf(trials: [Field[], [input: object, expect: object][]][]) {
  for (const [fields, rows] of trials) for (const row of rows) expectPreview(fields, ...row);

  const verdicts = verdictsOf(
    trials.map(([fields, rows]) => ({
      definition: definitionOf(processOf(...fields)),
      scenarios: Object.fromEntries(
        rows.map(([input, expect], at) => [`s${at}`, { input, expect }]),
      ),
    })),
  );
  expect(verdicts).toHaveLength(trials.flatMap(([, rows]) => rows).length);
  return verdicts.flatMap(({ failures }) => failures);
}

const gives = (input: object, value: unknown): [object, object] => [
  input,
  { output: { ...input, result: value, outcome: 'Done' } },
];

function calculate(term: Term, values: Record<string, Fraction>): Fraction {
  if (typeof term === 'string') return values[term] ?? [0n, 1n];
  const [[a, b], [c, d]] = [calculate(term[0], values), calculate(term[2], values)];
  if (term[1] === '*') return [a * c, b * d];
  return term[1] === '/' ? [a * d, b * c] : [a * d + (term[1] === '+' ? c : -c) * b, b * d];
}

const textOf = (term: Term): string =>
  typeof term === 'string' ? term : `(${textOf(term[0])} ${term[1]} ${textOf(term[2])})`;

test('formulas agree with exact fractions, rounded half away from zero', async () => {
  const factor = fc.constantFrom('rate', 'units', '1.19', '0.5', '3');
  const scaled = (term: fc.Arbitrary<Term>) => fc.tuple(term, fc.constantFrom('*', '/'), factor);
  const once = scaled(fc.constant('price'));
  const terms = fc.oneof(once, scaled(once), fc.tuple(once, fc.constantFrom('+', '-'), once));
  const upTo = (max: number) => fc.integer({ min: 1, max });
  const inputs = fc.tuple(fc.integer({ min: -99_999, max: 999_999 }), upTo(250_000), upTo(40));

  const trialOf = async (
    term: Term,
    seed: number,
  ): Promise<Parameters<typeof failuresOf>[0][0]> => [
    [...INPUTS, result({ formula: textOf(term) })],
    (await fc.sample(inputs, { numRuns: 30, seed })).map(([cents, rate, units]) => {
      const [top, bottom] = calculate(term, {
        price: [BigInt(cents), 100n],
        rate: [BigInt(rate), 10_000n],
        units: [BigInt(units), 1n],
        '1.19': [119n, 100n],
        '0.5': [1n, 2n],
        '3': [3n, 1n],
      });
      const rounded = (200n * top + (top < 0n ? -bottom : bottom)) / (2n * bottom);
      return gives({ price: cents / 100, rate: rate / 10_000, units }, Number(rounded) / 100);
    }),
  ];
  const trials = await Promise.all((await fc.sample(terms, { numRuns: 30 })).map(trialOf));
  expect(failuresOf(trials).slice(0, 3)).toEqual([]);
});

test('an amount beyond 15 digits and a division by zero stop the run', () => {
  const stops = (price: number, units: number): [object, object] => [
    { price, rate: 1, units },
    { incident: 'request-open' },
  ];
  const fields = (formula: string) => [...INPUTS, result({ formula })];
  expect(
    failuresOf([
      [fields('price * units'), [stops(1e9, 1e5), stops(1e12, 1e12)]],
      [fields('price / units'), [stops(1, 0)]],
    ]),
  ).toEqual([]);
});

test('dates, texts, lists and tables are computed, and are empty while an input is', () => {
  const date = (key: string): Field => ({ key, label: key, type: 'date' });
  const dates = [date('from'), date('to')];
  const span = { from: '2027-02-27', to: '2027-03-29' };
  const columns: Field[] = [...INPUTS.slice(0, 1), { key: 'ok', label: 'OK', type: 'boolean' }];
  const list: Field = { key: 'rows', label: 'Rows', type: 'list', columns };
  const rows = [0.1, 0.2, 1.15].map((price, at) => ({ price, ok: at !== 1 }));
  const units: Field = { key: 'units', label: 'Units', type: 'integer', optional: true };
  const table = {
    inputs: ['units'],
    rows: ['< 3', '3 to 5', '7, 9'].map((cell) => ({ cells: [cell], value: cell })),
    otherwise: 'other',
  };
  const decided = [null, '< 3', '< 3', '3 to 5', '3 to 5', '3 to 5', 'other', '7, 9'];
  expect(
    failuresOf([
      [[...dates, result({ type: 'integer', formula: 'to - from + 1' })], [gives(span, 31)]],
      [[...dates, result({ type: 'date', formula: 'from + 2' })], [gives(span, '2027-03-01')]],
      [
        [...dates, result({ type: 'text', formula: '"${ " & from & 1 / 4' })],
        [gives(span, '${ 2027-02-270.25')],
      ],
      [[list, result({ formula: 'sum(rows.price)' })], [gives({ rows }, 1.45)]],
      [[list, result({ formula: 'max(count(rows.ok), 1) + count(rows)' })], [gives({ rows }, 5)]],
      [
        [units, result({ type: 'text', table })],
        decided.map((value, at) => gives({ units: at || null }, value)),
      ],
    ]),
  ).toEqual([]);
});

test.each<[Partial<Field>, string]>([
  [{ formula: 'price *' }, 'incomplete'],
  [{ formula: 'prize' }, '"prize" is not a field'],
  [{ formula: 'result + 1' }, 'computed from itself'],
  [{ formula: 'price', currency: 'USD' }, 'mixes EUR and USD'],
  [{ formula: 'price * price' }, 'two amounts'],
  [
    { table: { inputs: ['price'], rows: [{ cells: ['1,000'], value: '1' }], otherwise: '0' } },
    'In row 1, the cell for Unit price cannot be read',
  ],
])('%j is a design error', (more, message) => {
  const [mistake, ...others] = mistakesOf(processOf(...INPUTS, result(more)));
  expect(mistake?.message).toContain(message);
  expect(others).toEqual([]);
});

test.each(['sum(lines.amount)', '2 * note + 1'])('%s names the field that is a text', (formula) => {
  const text = (key: string): Field => ({ key, label: 'Amount', type: 'text' });
  const lines: Field = { key: 'lines', label: 'Lines', type: 'list', columns: [text('amount')] };

  expect(mistakesOf(processOf(lines, text('note'), result({ formula })))).toEqual([
    { message: 'Result: Amount has the type Text. To calculate with it, change its type.' },
  ]);
});

test('a formula is typed with labels and stored with keys', () => {
  const typed = 'Unit price * Unit * (1 + Rate (%) / 100)';
  expect(respell(typed.toLowerCase(), INPUTS, 'key')).toBe('price * units * (1 + rate / 100)');
  expect(respell(respell(typed, INPUTS, 'key'), INPUTS, 'label')).toBe(typed);
});

test('a schedule has a cron expression and its next times in its zone', () => {
  const schedule = { every: 'working day', at: '08:30', day: 1 } as const;
  // It is still Friday morning in Los Angeles.
  const times = nextTimes(schedule, 'America/Los_Angeles', Date.parse('2027-01-08T16:00Z'), 2);
  expect(times).toEqual(['2027-01-08T08:30Z', '2027-01-11T08:30Z'].map(Date.parse));
  expect(cronOf(schedule)).toBe('30 8 * * 1-5');
  expect(cronOf({ ...schedule, every: 'month', day: 28 })).toBe('30 8 28 * *');
});

test('a yearly schedule has five next times, also just after its own', () => {
  const schedule = { every: 'year', month: 9, day: 2, at: '08:30' } as const;
  const times = nextTimes(schedule, 'UTC', Date.UTC(2026, 8, 2, 9), 5);

  expect(cronOf(schedule)).toBe('30 8 2 9 *');
  expect(times).toEqual([2027, 2028, 2029, 2030, 2031].map((year) => Date.UTC(year, 8, 2, 8, 30)));
});
