import { expect, test, vi } from 'vitest';
import { readAll, type ReadPage } from './export';
import { parseViews } from './views';

const pages =
  (...sizes: number[]): ReadPage<number> =>
  ({ after }) => {
    const at = Number(after ?? 0);
    const next = at + 1 < sizes.length ? String(at + 1) : null;
    return Promise.resolve({ rows: Array<number>(sizes[at] ?? 0).fill(at), next });
  };

test('an export continues after an empty page, and is never cut short', async () => {
  const abort = new AbortController();
  const most = Array<number>(100).fill(1000);
  expect(await readAll(pages(2, 0, 1), abort.signal, vi.fn())).toEqual([0, 0, 2]);
  expect(await readAll(pages(...most), abort.signal, vi.fn())).toHaveLength(100_000);
  await expect(readAll(pages(...most, 1), abort.signal, vi.fn())).rejects.toThrow('100,000');
  await expect(readAll(pages(1, 1), abort.signal, () => abort.abort())).rejects.toThrow('abort');
});

test('stored views open, whatever else the storage holds', () => {
  for (const text of [null, '', '[{', '7', '{}']) expect(parseViews(text)).toEqual([]);
  expect(parseViews('[null, {"name": 1}, {"name": "a", "search": "q=b"}]')).toEqual([
    { name: 'a', search: 'q=b' },
  ]);
});
