import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { tryParseJson } from './json';
import { numberText, readNumber, spacedNumber } from './numbers';

const LOCALES = 'en en-IN en-ZA de de-AT de-CH fr fr-CH es pt-BR sv he ar ar-EG ar-MA fa bn mr ja';

test.each(LOCALES.split(' '))('%s reads what the browser and the page write', async (locale) => {
  for (const value of [0, 0.125, 1.125, 12.5, -1250.5, 12345678, 2n ** 64n - 1n, -(2n ** 63n)])
    expect(readNumber(value.toLocaleString(locale), locale)).toEqual({ value });
  await fc.assert(
    fc.property(fc.double({ noNaN: true, noDefaultInfinity: true }), (value) =>
      [numberText, spacedNumber].every(
        (show) => Number(readNumber(show(value, locale), locale).value) === value,
      ),
    ),
  );
});

test.each([
  ['de', '12.50', 12.5],
  ['de', '0.250', 0.25],
  ['de', '1.250,00', 1250],
  ['de-CH', "1'250", 1250],
  ['en', ' +1,250.00 ', 1250],
  ['en', '1e3', 1000],
  ['en', '9007199254740993.00', 9007199254740993n],
  ['ja', '１２', 12],
])('%s reads %s', (locale, text, value) => expect(readNumber(text, locale)).toEqual({ value }));

test.each([
  ['de', ['1.250'], '1250 for the thousands, or 1,25 if'],
  ['fr', ['-12.000'], 'two ways'],
  ['de', ['1,250.50', '1.25,5', '1,2,3', '1.250 000'], 'such as 1250 or 12,5'],
  ['de-CH', ['1,250.5'], 'such as 1250 or 12.5'],
  ['en', ['1,250'], '1250 for the thousands, or 1.25 if'],
  [
    'en',
    ['12,50', '0,250', '1 2', '', '.', '+-1', '0x10', '2²', '5%', 'Infinity'],
    'Enter a number',
  ],
  [
    'en',
    ['99999999999999.99', '18446744073709551617', '-9223372036854775809', '1e-400'],
    'rounded',
  ],
  ['en', ['1e400'], 'too large'],
])('%s rejects %j', (locale, texts, cause) => {
  for (const text of texts) expect(readNumber(text, locale).error, text).toContain(cause);
});

test('typed JSON is not rounded in silence', () => {
  expect(tryParseJson('[19.90, 1E3, 9007199254740993, "1e400"]').error).toBeUndefined();
  for (const number of ['1.123456789012345678', '25000000000000000001', '1e400'])
    expect(tryParseJson(`{"a": [${number}]}`).error).toContain(number);
});
