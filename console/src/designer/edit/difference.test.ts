import { expect, test } from 'vitest';
import { difference } from './difference';

test.each([0, 1, 31, 32, 1023, 1024, 2100])('common ends of %i characters stay', (length) => {
  const end = 'a'.repeat(length);

  expect(difference(`${end}x${end}`, `${end}yz${end}`)).toEqual({
    from: length,
    to: length + 1,
    insert: 'yz',
  });
  expect(difference(end, `${end}a`)).toEqual({ from: length, to: length, insert: 'a' });
  expect(difference(`${end}a`, end)).toEqual({ from: length, to: length + 1, insert: '' });
});
