import { expect, test } from 'vitest';
import { ApiError } from '../api/request';
import { defaultsOf, fieldErrorOf, fieldsOf, formOf, numberError, type FormField } from './schema';

const fields = fieldsOf({
  $defs: { count: { type: 'integer', minimum: 1, default: 1 } },
  required: ['orderId'],
  properties: {
    orderId: { type: 'string' },
    qty: { $ref: '#/$defs/count', title: 'Quantity' },
    size: { enum: ['s', 2] },
    items: { type: 'array' },
    anything: true,
  },
});

test('each property becomes a field', () => {
  expect(fields.map(({ label, kind, required }) => [label, kind, required])).toEqual([
    ['Order id', 'string', true],
    ['Quantity', 'integer', false],
    ['Size', 'choice', false],
    ['Items', 'json', false],
    ['Anything', 'json', false],
  ]);
  expect(defaultsOf(fields)).toEqual({ qty: 1 });
});

test.each([undefined, true, { type: 'array' }, { $ref: '#' }])('%j has no fields', (schema) => {
  expect(fieldsOf(schema)).toEqual([]);
});

test('numbers are checked', () => {
  const errors = [2n ** 60n, 1.5, 0, 'x'].map((value) =>
    numberError(fields[1] as FormField, String(value)),
  );
  expect(errors).toEqual([
    undefined,
    'Enter a whole number.',
    'The minimum is 1.',
    expect.stringMatching(/^Enter a number, such as 1250 or 12[.,]5\.$/),
  ]);
});

const line = { required: ['sku'], properties: { sku: { type: 'string' }, extra: {} } };
const order = formOf({
  required: ['lines', 'address'],
  properties: {
    lines: { type: 'array', items: line },
    address: { properties: { country: { type: 'string', default: 'IE' } } },
    billing: { properties: { country: { type: 'string', default: 'IE' } } },
    due: { type: ['string', 'null'], format: 'date' },
    'due date/time': { type: 'string', format: 'date-time' },
    either: { type: ['string', 'number'] },
  },
});

test('lists and objects have fields of their own, and start blank if they are optional', () => {
  const kinds = order.fields.map(({ kind }) => kind);
  expect(kinds).toEqual(['list', 'object', 'object', 'date', 'date-time', 'json']);
  expect(order.fields[0]?.item?.fields.map(({ kind }) => kind)).toEqual(['string', 'json']);
  expect(defaultsOf(order.fields)).toEqual({ lines: [], address: { country: 'IE' } });
});

test('recursion and huge forms end in JSON', () => {
  const tree = {
    properties: { next: { $ref: '#' }, all: { type: 'array', items: { $ref: '#' } } },
  };
  expect(fieldsOf(tree).map(({ kind }) => kind)).toEqual(['json', 'json']);
  const levels = Array.from({ length: 40 }, (_, n) => {
    const next = { $ref: `#/$defs/${n + 1}` };
    return { properties: { left: next, right: next } };
  });
  const size = ({ fields }: FormField): number => fields.reduce((sum, f) => sum + size(f), 1);
  expect(size(formOf({ $defs: { ...levels }, $ref: '#/$defs/0' }))).toBeLessThan(600);
});

test.each([
  [{ problem: "must have 'lines'", missing: 'lines' }, ['lines'], 'This field is required.'],
  [
    { path: '/lines', problem: 'must have at least 1 element' },
    ['lines'],
    'Must have at least 1 element.',
  ],
  [
    { path: '/lines/12', problem: "must have 'sku'", missing: 'sku' },
    ['lines', '12', 'sku'],
    'This field is required.',
  ],
  [
    { path: '/lines/0/sku', problem: "must match 'a; b'" },
    ['lines', '0', 'sku'],
    "Must match 'a; b'.",
  ],
  [
    { path: '/lines/0/extra/a', problem: 'must not be there' },
    ['lines', '0', 'extra'],
    '/a must not be there.',
  ],
  [
    { path: '/due date/time', problem: 'must not be there' },
    ['due date/time'],
    'Must not be there.',
  ],
  [{ path: '/unknown', problem: 'must not be there' }, undefined, undefined],
  [{ problem: "must fit one of the schemas of 'anyOf'" }, undefined, undefined],
])('the mismatch %j belongs to %j', (values, path, message) => {
  const error = new ApiError('', 400, 'INVALID', 'none', false, 'schema-mismatch', values);
  expect(fieldErrorOf(order, error)).toEqual(path && { path, message });
});

test('a confirmation starts blank', () => {
  const properties = {
    checked: { type: 'boolean', const: true },
    preset: { type: 'boolean', const: true, default: true },
    listed: { enum: [true], default: true },
    words: { type: 'string', const: 'I agree' },
    method: { const: 'card', default: 'card' },
    notify: { type: 'boolean', default: true },
  };
  const all = fieldsOf({ properties, required: Object.keys(properties) });
  expect(defaultsOf(all)).toEqual({ method: 'card', notify: true });
  expect(all[3]).toMatchObject({ kind: 'choice', choices: ['I agree'] });
});

test('an anchor, and a required member that may be null, are entered as JSON', () => {
  const nullable = { type: 'string', nullable: true };
  const properties = { a: { $ref: '#name' }, b: nullable, c: nullable };
  const all = fieldsOf({ title: 'Root', properties, required: ['b'] });
  expect(all.map(({ label, kind }) => `${label} ${kind}`)).toEqual([
    'A json',
    'B json',
    'C string',
  ]);
});

test('alternatives are labelled choices, or an optional field', () => {
  const oneOf = [{ const: 'hw', title: 'Hardware' }, { const: 2 }];
  const properties = {
    kind: { oneOf, default: 'gone' },
    narrowed: { oneOf, enum: [2, 'hw'], default: 2 },
    note: { anyOf: [{ type: 'string' }, { type: 'null' }] },
    mixed: { anyOf: [{ type: 'string' }, { const: 1 }] },
  };
  expect(formOf({ properties }).fields).toMatchObject([
    {
      kind: 'choice',
      choices: ['hw', 2],
      choiceLabels: ['Hardware', undefined],
      default: undefined,
    },
    { choiceLabels: [undefined, 'Hardware'], default: 2 },
    { kind: 'string' },
    { kind: 'json' },
  ]);
});
