import { expect, test, vi } from 'vitest';
import { errorsBeside, narrowTo, readStopped } from './errors';

const get = vi.hoisted(() => vi.fn());
vi.mock('../../api/client', () => ({ api: { get } }));

test('each error of a matching run counts once', async () => {
  const [long, cut] = ['€'.repeat(200), '€'.repeat(166)];
  const incidents = (run: string, ...details: string[]) =>
    details.map((detail) => ({ run, detail }));
  for (const page of [
    { workflows: [{ run: 'a', definition: 'pay', errorMessage: cut }] },
    { causes: [{ definition: 'other' }], next: '1' },
    { causes: [{ definition: 'pay' }] },
    { incidents: [...incidents('a', long), ...incidents('unmatched', 'stolen')], next: '1' },
    { incidents: incidents('a', 'down', 'down') },
  ])
    get.mockResolvedValueOnce(page);
  const runs = await readStopped('shop', 'q', new AbortController().signal);
  expect(runs.map(({ errors }) => [...errors])).toEqual([[cut, 'down']]);
  expect(errorsBeside('down', runs)).toEqual([cut]);
});

test('a choice names the runs that @error would miss, or is rejected', () => {
  const run = { run: 'a', listed: 'first', errors: new Set(['first', 'second']) };
  const many = Array.from({ length: 51 }, () => run);
  expect(narrowTo('second', 'q', [run])).toBe('q and (@error = "second" or @run in (a))');
  expect(narrowTo('first', 'q', many)).toBe('q and (@error = "first")');
  expect(narrowTo('second', 'q', many)).toBeUndefined();
});
