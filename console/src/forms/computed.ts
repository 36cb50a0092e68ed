/**
 * Computes the formulas of a form (`x-computed`) while a person types. The results are only shown;
 * the cluster computes its own, and test/proof/formula.test.ts compares the two.
 */

import { parseFormula, inputsOf, scaleOf, type Formula } from '../designer/model/formula';
import type { Preview } from '../designer/model/previews';
import { isNumeric as isNumericField, type Field } from '../designer/model/process';
import { isObject, stringifyJson, valueAt } from '../lib/json';
import { isNumeric } from '../lib/numbers';
import { formOf, Incomputable, type Computed, type FormField } from './schema';

type Row = Record<string, unknown>;
type Fraction = [top: bigint, bottom: bigint];
/** A date is a `Date` at midnight in UTC. */
type Value = Fraction | Date | string;

const DAY_MS = 86_400_000;
const FINE = 10_000n;
const UNITS_LIMIT = 10n ** 15n;

const abs = (n: bigint) => (n < 0n ? -n : n);

/** Returns a whole number of `1 / scale`, rounded half away from zero. It fails as in a run. */
function rounded([top, bottom]: Fraction, scale: bigint): bigint {
  if (bottom === 0n) throw new Incomputable('It would divide by zero.');

  const size = (2n * abs(top * scale) + abs(bottom)) / (2n * abs(bottom));
  if (size >= UNITS_LIMIT) throw new Incomputable('It would be too large.');
  return top < 0n === bottom < 0n ? size : -size;
}

function fractionOf(field: Field, value: unknown): Fraction {
  const scale = scaleOf(field);
  return [BigInt(Math.round(Number(value ?? 0) * Number(scale))), scale];
}

function textOf(value: Value): string {
  if (value instanceof Date) return value.toISOString().slice(0, 10);
  return typeof value === 'string' ? value : String(Number(rounded(value, FINE)) / Number(FINE));
}

function arithmetic(op: string, [a, b]: Fraction, [c, d]: Fraction): Fraction {
  if (op === '*') return [a * c, b * d];
  if (op === '/') return [a * d, b * c];
  return [a * d + (op === '+' ? c : -c) * b, b * d];
}

function call(name: string, values: Formula[], row: Row, zone: string): Value {
  const [first, second] = values;
  if (!first) return new Date(new Date().toLocaleDateString('sv', { timeZone: zone }));
  if (name === 'min' || name === 'max') {
    const [a = 0n, b = 0n] = values.map((each) => rounded(run(each, row, zone) as Fraction, FINE));
    return [a < b === (name === 'min') ? a : b, FINE];
  }

  const list = first.op === 'call' ? first.values[0] : first;
  if (list?.op !== 'field') throw new TypeError(`${name} needs a list`);
  const { field, column } = list;

  // No loop has given the items of a form an outcome.
  const items = second ? [] : (row[field.key] as unknown[]);
  const cells = column ? items.map((item) => valueAt(item, column.key)) : items;
  if (name === 'count' || !column)
    return [BigInt(cells.filter((cell) => (cell ?? false) !== false).length), 1n];
  return [
    cells.reduce<bigint>((sum, cell) => sum + fractionOf(column, cell)[0], 0n),
    scaleOf(column),
  ];
}

function run(formula: Formula, row: Row, zone: string): Value {
  switch (formula.op) {
    case 'number': {
      const [whole = '', decimals = ''] = formula.text.split('.');
      return [BigInt(whole + decimals), 10n ** BigInt(decimals.length)];
    }
    case 'text':
      return formula.text;
    case 'field': {
      const { field } = formula;
      if (isNumericField(field)) return fractionOf(field, row[field.key]);
      return field.type === 'date' ? new Date(String(row[field.key])) : String(row[field.key]);
    }
    case 'call':
      return call(formula.name, formula.values, row, zone);
  }

  const [left, right] = [run(formula.left, row, zone), run(formula.right, row, zone)];
  if (formula.op === '&') return textOf(left) + textOf(right);
  if (!(left instanceof Date)) return arithmetic(formula.op, left as Fraction, right as Fraction);
  if (right instanceof Date) return [BigInt((left.getTime() - right.getTime()) / DAY_MS), 1n];

  const days = Number(rounded(right as Fraction, 1n));
  return new Date(left.getTime() + (formula.op === '+' ? days : -days) * DAY_MS);
}

function resultOf(field: Field, fields: Field[], row: Row, zone: string): unknown {
  const inputs = inputsOf(field, fields);
  const isMissing = ({ key, emptyIsZero }: Field) =>
    inputs.includes(key) && !emptyIsZero && (row[key] ?? null) === null;
  if (fields.some(isMissing) || inputs.some((key) => row[key] instanceof Incomputable)) return null;

  try {
    const value = run(parseFormula(field.formula ?? '', fields), row, zone);
    if (!isNumericField(field)) return textOf(value);

    return Number(rounded(value as Fraction, scaleOf(field))) / Number(scaleOf(field));
  } catch (error) {
    // Otherwise a date is half typed, a cell is incomputable, or the formula was edited by hand.
    return error instanceof Incomputable ? error : null;
  }
}

function completed(fields: Field[], given: unknown, zone: string): Row {
  const row = { ...(isObject(given) ? given : {}) };
  for (const field of fields) {
    const { key, columns, formula } = field;
    const value = row[key];
    if (formula !== undefined) row[key] = resultOf(field, fields, row, zone);
    else if (columns)
      row[key] = (Array.isArray(value) ? value : []).map((item) => completed(columns, item, zone));
    else if (isNumericField(field) && !isNumeric(value)) row[key] = null;
  }
  return row;
}

function shownField(field: Field, name = field.key): FormField {
  const { label: title, type, currency } = field;
  const schema = isNumericField(field)
    ? { type: 'number', 'x-currency': type === 'money' ? currency : undefined }
    : { type: 'string', format: type };
  return { ...formOf({ ...schema, title }), name };
}

/** Returns the fields that have a formula, and the lists whose items can have one. */
function shownFields(fields: Field[], members?: Preview['members']): FormField[] {
  return fields.flatMap((field): FormField | [] => {
    const { key, columns, formula } = field;
    if (columns) return { ...shownField(field), kind: 'list', fields: shownFields(columns) };
    return formula === undefined ? [] : shownField(field, members?.[key]);
  });
}

/** A stored row also has the columns that a form does not ask for. */
export function isStored(entry: unknown, stored: unknown): boolean {
  if (Array.isArray(entry) && Array.isArray(stored))
    return entry.length === stored.length && entry.every((each, at) => isStored(each, stored[at]));
  if (isObject(entry) && isObject(stored))
    return Object.entries(entry).every(([key, each]) => isStored(each, stored[key]));
  return stringifyJson(entry ?? null) === stringifyJson(stored ?? null);
}

/** `known` has the values that the page shows outside the form. */
export function computedOf(schema: unknown, value: unknown, known?: unknown): Computed | undefined {
  const preview = valueAt(schema, 'x-computed') as Preview | undefined;
  if (!Array.isArray(preview?.fields)) return undefined;

  const { fields, deferred = [], members, zone } = preview;
  const page = members ? undefined : known;
  const nameOf = (key: string) => members?.[key] ?? key;

  // A field of the form is empty once it is cleared, whatever the page still shows.
  const given = [...fields, ...deferred].map(({ key }) => {
    const isMember = valueAt(schema, 'properties', nameOf(key)) !== undefined;
    return [key, isMember ? valueAt(value, nameOf(key)) : valueAt(page, key)] as const;
  });
  const row = completed(fields, Object.fromEntries(given), zone);

  // After a return, a default can be the entry of the previous round, so the page comes first.
  const isChanged = (key: string) => {
    const stored = valueAt(page, key) ?? valueAt(schema, 'properties', key, 'default');
    return !isStored(valueAt(value, key), stored);
  };
  const outdated = deferred.filter(({ key, type, changesWith }) =>
    (row[key] ?? null) === null ? type === 'money' : changesWith.some(isChanged),
  );
  return {
    fields: [
      ...shownFields(fields, members),
      ...outdated.map((field) => shownField(field, nameOf(field.key))),
    ],
    value: Object.fromEntries(fields.map(({ key }) => [nameOf(key), row[key]])),
    deferred: outdated.map(({ key }) => nameOf(key)),
  };
}
