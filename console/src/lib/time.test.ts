import { expect, test } from 'vitest';
import { formatAbsolute } from './time';

test.each([
  [0, '2026-12-31 23:30:05 UTC'],
  [600, '2027-01-01 09:30:05 UTC+10'],
  [345, '2027-01-01 05:15:05 UTC+5:45'],
  [-210, '2026-12-31 20:00:05 UTC-3:30'],
])('a time at offset %i names its zone', (offset, text) => {
  expect(formatAbsolute(Date.parse('2026-12-31T23:30:05.999Z'), offset)).toBe(text);
});
