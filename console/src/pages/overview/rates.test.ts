import { expect, test } from 'vitest';
import { rateBetween } from './rates';

const sample = (time: number, ...counts: (number | undefined)[]) => ({
  time,
  nodes: counts.map((stepsCompleted, index) => ({ nodeId: String(index), stepsCompleted })),
});

test.each([
  ['a change of leader', sample(2000, 110, 30), 20],
  ['a restart', sample(2000, 4, 0), 2],
  ['a node that is down', sample(2000, undefined, 6), 3],
])('the rate is right after %s', (_, after, rate) => {
  expect(rateBetween(sample(0, 100, 0), after, 'stepsCompleted')).toBe(rate);
});
