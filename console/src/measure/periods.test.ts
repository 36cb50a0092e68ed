import { afterEach, expect, test, vi } from 'vitest';
import { formatRange, rangeOf, zoneName, zoneOffset, type Period } from './periods';

afterEach(() => vi.unstubAllEnvs());

function range(period: Period, now = '2026-03-29T22:30Z') {
  const found = rangeOf(period, new Date(now));
  return found && [found.from, found.until].map((date) => date?.toISOString().slice(0, 16));
}

test('calendar periods follow the local clock over a change to summer time', () => {
  vi.stubEnv('TZ', 'Europe/Zurich'); // it is Monday there, and still Sunday in UTC
  expect(range({ id: 'today' })).toEqual(['2026-03-29T22:00', '2026-03-30T22:00']);
  expect(range({ id: 'yesterday' })).toEqual(['2026-03-28T23:00', '2026-03-29T22:00']);
  expect(range({ id: 'week' })).toEqual(['2026-03-29T22:00', '2026-04-05T22:00']);
  expect(range({ id: 'last-week' })).toEqual(['2026-03-22T23:00', '2026-03-29T22:00']);
  expect(range({ id: 'month' })).toEqual(['2026-02-28T23:00', '2026-03-31T22:00']);
  expect(range({ id: 'last-month' }, '2026-01-31T12:00Z')).toEqual([
    '2025-11-30T23:00',
    '2025-12-31T23:00',
  ]);
});

test('a custom period includes its last day, and needs two days in order', () => {
  vi.stubEnv('TZ', 'Asia/Kolkata');
  const custom = (first: string, last?: string) => range({ id: 'custom', first, last });
  expect(custom('2026-02-28', '2026-02-28')).toEqual(['2026-02-27T18:30', '2026-02-28T18:30']);
  for (const last of ['2026-02-27', '2026-02-30', 'soon', '', undefined])
    expect(custom('2026-02-28', last)).toBeUndefined();
  expect([zoneName(), zoneOffset(new Date())]).toEqual(['Asia/Kolkata', '+05:30']);
});

test('a range shows times unless it has whole days', () => {
  vi.stubEnv('TZ', 'UTC');
  const text = (until: string) =>
    formatRange(new Date('2026-12-01T00:00Z'), new Date(until)).replace(/\s/g, ' ');
  expect(text('2027-01-01T00:00Z')).toBe('Dec 1 – 31, 2026');
  expect(text('2026-12-01T09:30Z')).toBe('Dec 1, 2026, 00:00 – 09:30');
});
