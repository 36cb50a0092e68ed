import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { explicitQuery, readingsOf } from './values';

beforeAll(() => void vi.stubEnv('TZ', 'Asia/Kolkata'));
afterAll(() => void vi.unstubAllEnvs());

test.each([
  ['@startedAt < 2026-12-29T06:00', '@startedAt < 2026-12-29T06:00+05:30'],
  ['not(@finishedAt>=2026-12-29)or a=1', 'not(@finishedAt>=2026-12-29T00:00+05:30)or a=1'],
  ["@startedAt > '2026-1-2 6:00:01.5'", '@startedAt > 2026-01-02T06:00:01.500+05:30'],
  ['@finishedAt < 20261229T0600', '@finishedAt < 2026-12-29T06:00+05:30'],
  [
    '@finishedAt < 2026-12-29 06:33:05 UTC+5:30 AND a > 1,5',
    '@finishedAt < 2026-12-29T06:33:05+05:30 AND a > 1.5',
  ],
  ['a > 1.250,50 or b = 1,125 or c < ١٢', 'a > 1250.5 or b = 1.1250 or c < 12'],
  ['@startedAt > 1,5h ago', '@startedAt > 1.5h ago'],
])('%s becomes %s, and stays so', (typed, explicit) => {
  expect(explicitQuery(typed, 'local', 'de')).toBe(explicit);
  expect(explicitQuery(explicit, 'utc', 'de')).toBe(explicit);
});

test.each([
  'note = "a \\" @startedAt > 2026-12-29" and b in ("a) > 1.250", 1,2)',
  'version = 1.250 and ip = 192.168.100.200 and zip = 01234 and due < 2026-12-29',
  '@startedAt > "2h" ago and @finishedAt < 2026-12-29T06:00:00.123456Z',
  'account = 123456789012345678901234 and n > 9007199254740993',
  'release >= 1.10.2 and code = "1.250.000"',
  '1.250',
])('%s is not changed', (query) => expect(explicitQuery(query, 'local', 'de')).toBe(query));

test.each([
  ['total > 1.250', 'Write 1250, or 1.2500'],
  ['total > 1.250.000', 'Write 1250000'],
  ['total = 1.250.000', 'Write 1250000'],
  ['total < 1.200.000.000', 'Write 1200000000'],
  ['total not in (3, 1.250)', 'two ways'],
  ['total = 1.123456789012345678', 'would be rounded'],
  ['@startedAt > 01/02/2026', 'year first'],
  ['due < 31.12.2026', 'compared as text'],
])('%s is rejected', (query, cause) => {
  expect(() => explicitQuery(query, 'local', 'de')).toThrow(cause);
});

test('a page in UTC reads UTC, and so does a saved query without a zone', () => {
  expect(explicitQuery('@startedAt > 2026-12-29', 'utc')).toBe('@startedAt > 2026-12-29T00:00Z');
  expect(readingsOf('@startedAt > 2026-12-29 and a in (1,250)', 'local')).toEqual([
    expect.stringMatching(/^@startedAt: .*, 05:30:00 UTC\+5:30$/),
    'a: 1',
    'a: 250',
  ]);
});

test.each(['31.12.26', '"100"'])('%s is shown to be compared as text', (text) => {
  expect(readingsOf(`a > ${text}`, 'utc')).toEqual([`a: the text ${text}`]);
});
