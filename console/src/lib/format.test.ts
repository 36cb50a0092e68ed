import { expect, test } from 'vitest';
import {
  formatBytes,
  formatDuration,
  formatRelative,
  taskName,
  taskSelector,
  intervalWords,
} from './format';

test.each([
  [0, '0ms'],
  [999.7, '1s'],
  [4240, '4.2s'],
  [59_900, '1m'],
  [200_000, '3m 20s'],
  [3_601_000, '1h'],
  [187_200_000, '2d 4h'],
])('%d ms is %s', (ms, text) => expect(formatDuration(ms)).toBe(text));

test('relative times point both ways', () => {
  expect([-300_500, 200, 7_200_000].map((time) => formatRelative(time, 0))).toEqual([
    '5m ago',
    'now',
    'in 2h',
  ]);
});

test('sizes use binary units', () => {
  expect([0, 1536, 2 ** 30].map(formatBytes)).toEqual(['0 B', '1.5 KiB', '1 GiB']);
});

test('a task name is unescaped', () => expect(taskName('/do/0/a~1b~01')).toBe('a/b~1'));

test('a selector names the item of each loop', () => {
  expect(taskSelector({ task: '/do/0/pay', items: [0, 3] })).toBe('/do/0/pay[0][3]');
  expect(taskSelector({ task: '/do/0/pay' })).toBe('/do/0/pay');
  expect(taskSelector({ items: [3] })).toBeUndefined();
});

test.each([
  ['PT60S', '1 minute'],
  ['PT90002S', '1 day 1 hour 2 seconds'],
  ['PT1.2096e+06S', '14 days'],
  ['PT1.25S', '1.25 seconds'],
  ['0 6 * * *', undefined],
])('the interval %s is %s', (interval, words) => expect(intervalWords(interval)).toBe(words));
