import { expect, test } from 'vitest';
import { toCsv, type Cell } from './csv';

const written = (value: Cell) => toCsv([{ value }]).slice('\uFEFF"value"\r\n'.length, -2);

test('text cannot become a formula', () => {
  expect(written('=1+1')).toBe(`"'=1+1"`);
  expect(written(' @SUM(A1)')).toBe(`"' @SUM(A1)"`);
  expect(written('a;-2\n+3')).toBe(`"a;'-2\n'+3"`);
  expect(written('a;"=1')).toBe(`"a;'""=1"`);
  expect(toCsv([{ '=name': 1 }])).toContain(`"'=name"`);
});

test('other values are unchanged', () => {
  expect(written('say "a-b", twice')).toBe('"say ""a-b"", twice"');
  expect([-5, 2n ** 63n, true, null].map(written)).toEqual(['-5', `${2n ** 63n}`, 'true', '']);
});
