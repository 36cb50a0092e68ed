import { expect, test } from 'vitest';
import { buildGraph } from '../../../diagram/graph';
import type { HistoryEvent } from './history';
import { alignHistory } from './migrations';

const call = { call: 'x' };
const graphs = new Map([
  ['2', buildGraph({ do: [{ added: call }, { all: { do: [{ pay: call }] } }, { book: call }] })],
  ['3', buildGraph({ do: [{ book: call }, { safe: { try: [{ pay: call }] } }] })],
]);

const event = (event: HistoryEvent['event'], members: Partial<HistoryEvent>): HistoryEvent => ({
  key: 0,
  time: '',
  event,
  ...members,
});

test('paths follow names and task maps through a migration and a fork', () => {
  const history = [
    event('compensation-captured', { task: '/do/0/book' }),
    event('task-completed', { task: '/do/1/gone' }),
    event('step-scheduled', { task: '/do/2/all/do/0/charge', step: 2 }),
    event('operator-request', { type: 'migrate', value: { to: '2', map: { charge: 'pay' } } }),
    event('task-completed', { task: '/do/0/added' }),
    event('task-completed', { task: '/do/2/book' }),
    event('operator-request', {
      type: 'fork',
      task: '/do/1/all/do/0/pay',
      value: { to: '3', map: { '/do/1/all/do/0/pay': '/do/1/safe/try/0/pay' } },
    }),
    event('task-completed', { task: '/use/functions/f' }),
  ];
  expect(alignHistory(history, [], graphs).events.map(({ task }) => task)).toEqual([
    '/do/0/book',
    'Removed from the definition: /do/1/gone',
    '/do/1/safe/try/0/pay',
    undefined,
    'Removed from the definition: /do/0/added',
    '/do/0/book',
    '/do/1/safe/try/0/pay',
    '/use/functions/f',
  ]);
});

test('a compensation after a migration belongs to the task that it was captured for', () => {
  const task = '/do/0/book';
  const history = [
    event('compensation-captured', { task }),
    event('operator-request', { type: 'migrate', value: { to: '2' } }),
    event('step-scheduled', { task, step: 2, detail: 'undo' }),
    event('compensation-step-failed', { task }),
  ];
  const { events, current } = alignHistory(history, [task], graphs);
  expect([...events.slice(2).map(({ task }) => task), ...current]).toEqual(
    Array(3).fill('/do/2/book'),
  );
});
