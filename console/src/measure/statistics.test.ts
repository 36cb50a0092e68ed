import { expect, test } from 'vitest';
import { formatShare, linkTo, successRate } from './statistics';

const counts = { started: 100, completed: 3, faulted: 1, cancelled: 5, terminated: 7, open: 84 };

test('the success rate counts only completed and failed runs', () => {
  expect(successRate(counts)).toBe(0.75);
  expect(successRate({ ...counts, completed: 0 })).toBe(0);
  expect(successRate({ ...counts, completed: 0, faulted: 0 })).toBeUndefined();
});

test('a share is 0% or 100% only if that is exact', () => {
  expect([0, 1e-9, 1 - 1e-9, 1].map(formatShare)).toEqual(['0%', '0.1%', '99.9%', '100%']);
});

test('a link searches for exactly the runs of its figure', () => {
  const range = { from: '2026-01-01T00:00:00.000Z', until: '2026-01-02T00:00:00.000Z' };
  const link = linkTo({ namespace: 'shop', name: 'order', version: '1.0.0', ...range }, 'a = 1');
  expect(new URL(link, 'http://localhost').searchParams.get('q')?.replaceAll('"', '')).toBe(
    'definition = order and version = 1.0.0 and a = 1 and ' +
      '@startedAt >= 2026-01-01T00:00Z and @startedAt < 2026-01-02T00:00Z',
  );
});
