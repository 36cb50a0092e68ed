import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { complete, literal, queryOf } from './completion';

const vocabulary = new Map([
  ['definition', ['"order"', '"refund"']],
  ['customer', ['"acme corp"']],
]);

test.each([
  ['st', 0, ['status', '@startedAt']],
  ['@w', 0, ['@workflowId', '@waitsForPerson']],
  ['fin', 0, ['@finishedAt']],
  ['end', 0, []],
  ['@finishedAt ', 12, ['>', '<']],
  ['@finishedAt > 7', 14, ['7d ago']],
  ['not (cu', 5, ['customer']],
  ['status=f', 7, ['faulted']],
  ['status not in (faulted, c', 24, ['completed', 'cancelled']],
  ['definition = re', 13, ['"refund"']],
  ['customer = "acme c', 11, ['"acme corp"']],
  ['customer = "a and b" ', 21, ['and', 'or']],
  ['@startedAt > 1h ago AND inc', 24, ['incident']],
  ['status = faulted', 9, []],
  ['constructor = ', 14, []],
])('after %j', (text, from, texts) => {
  const completion = complete(text, vocabulary);
  expect([completion.from, completion.suggestions.map(({ text }) => text)]).toEqual([from, texts]);
});

test('a quoted value is one token, whatever it contains', async () => {
  await fc.assert(
    fc.property(fc.string(), (value) => {
      const { suggestions } = complete(`@workflowId = ${literal(value)} `, vocabulary);
      expect(suggestions).toEqual([{ text: 'and' }, { text: 'or' }]);
    }),
  );
});

test('an asterisk in a value is no wildcard', () => expect(literal('a*')).toBe('"a\\*"'));

test('a single word is a workflow ID', () => {
  expect(['order-17', 'order-*', 'a=1', ''].map(queryOf)).toEqual([
    '@workflowId = "order-17"',
    '@workflowId = "order-*"',
    'a=1',
    '',
  ]);
});
