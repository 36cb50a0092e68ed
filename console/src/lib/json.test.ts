import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseJson, stringifyJson } from './json';

test.each([
  '9223372036854775807',
  '{"id":-9223372036854775808,"text":"9223372036854775807","n":[18446744073709551615,0.1]}',
  '{"__proto__":{"a":9007199254740993},"quote\\"":" 12345678901234567890"}',
  '[9007199254740991,1e+300,0.12345678901234568]',
])('%s is written as it was read', (text) => {
  expect(stringifyJson(parseJson(text))).toBe(text);
});

test('only unsafe integers become bigints', () => {
  expect(parseJson('[9007199254740991, 9007199254740993]')).toEqual([2 ** 53 - 1, 2n ** 53n + 1n]);
});

test('any value survives next to a 64-bit integer', async () => {
  const big = fc.bigInt(2n ** 53n, 2n ** 64n);
  await fc.assert(
    fc.property(fc.json(), big, (json, number) => {
      const text = `[${JSON.stringify(JSON.parse(json))},${number}]`;
      expect(stringifyJson(parseJson(text))).toBe(text);
    }),
  );
});

test('invalid JSON is rejected', () => {
  expect(() => parseJson('{12345678901234567890: 1}')).toThrow(SyntaxError);
});
