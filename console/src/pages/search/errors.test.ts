import { expect, test } from 'vitest';
import { groupsBeside, groupsOf } from './errors';

const error = (cause: string, detail: string, task = '/do/0/pay') => ({
  cause,
  detail,
  task,
  status: 500,
  effect: 'none',
});
const run = (...errors: ReturnType<typeof error>[]) => ({ definition: 'order', errors });

test('a group is the one that the node names, and lists its distinct messages', () => {
  const runs = [
    run(error('b', 'down')),
    ...['no 1', 'no 2', 'no 2'].map((detail) => run(error('a', detail))),
  ];
  expect(groupsOf(runs)).toEqual([
    {
      id: 'a',
      count: 3,
      label: '500 · no effect · such as no 1',
      messages: [
        { detail: 'no 1', count: 1 },
        { detail: 'no 2', count: 2 },
      ],
    },
    {
      id: 'b',
      count: 1,
      label: '500 · no effect · down',
      messages: [{ detail: 'down', count: 1 }],
    },
  ]);
});

test('equal errors at two tasks are told apart, and a choice names the other one', () => {
  const runs = [run(error('a', 'down'), error('b', 'down', '/do/1/ship')), run(error('c', 'gone'))];
  expect(groupsOf(runs)[1]?.label).toBe('order › ship · 500 · no effect · down');
  expect(groupsBeside('a', runs).map(({ id, count }) => [id, count])).toEqual([['b', 1]]);
});
