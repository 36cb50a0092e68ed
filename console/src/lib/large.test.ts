import { expect, test } from 'vitest';
import { describeSummary, replaceSummaries, summariesIn } from './large';

const id = 'a'.repeat(64);
const rows = { $large: { type: 'array', length: 200, bytes: 3 << 20, id } };

test('summaries are found at any depth, and similar data is none', () => {
  const similar = [{ $large: true }, { ...rows, more: 1 }, { $large: { ...rows.$large, id: 'a' } }];
  const found = summariesIn({ data: { rows }, pages: [null, rows], similar });

  expect(found.map(([path, summary]) => `${path}: ${describeSummary(summary)}`)).toEqual([
    'data.rows: array of 200 items, 3 MiB',
    'pages[1]: array of 200 items, 3 MiB',
  ]);
  expect(replaceSummaries([{ rows, n: 1n }, similar], () => 7)).toEqual([
    { rows: 7, n: 1n },
    similar,
  ]);
});
