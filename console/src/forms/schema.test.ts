import { expect, test } from 'vitest';
import { defaultsOf, fieldsOf, numberError, type FormField } from './schema';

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
    numberError(fields[1] as FormField, value),
  );
  expect(errors).toEqual([
    undefined,
    'Enter a whole number.',
    'The minimum is 1.',
    'Enter a number, such as 12.5.',
  ]);
});
