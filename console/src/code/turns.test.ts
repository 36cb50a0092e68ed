import { expect, test } from 'vitest';
import { operationsOf } from './turns';

const turn = (...events: unknown[]) => ({ event: 'turn-accepted', time: 't', value: { events } });
const step = (id: number) => ({ command: 'step', id, name: `s${id}`, source: `order.py:${id}` });

test('each operation has its line and the outcome that the function received', () => {
  const operations = operationsOf([
    turn({ input: 'start' }, step(1), step(2), step(3), { command: 'sleep', id: 4 }),
    { event: 'step-completed', time: 't', value: { events: [step(9)] } },
    turn({ input: 'error', id: 2, error: { status: 402 } }, { command: 'cancel', id: 3 }),
    turn({ input: 'result', id: 1, value: 7 }, { command: 'commit' }),
    turn({ input: 'cancel' }, step(5)),
  ]);
  expect(operations.map(({ name, line, state, outcome }) => [name, line, state, outcome])).toEqual([
    ['s1', 'order.py:1', 'completed', 7],
    ['s2', 'order.py:2', 'failed', { status: 402 }],
    ['s3', 'order.py:3', 'cancelled', undefined],
    ['sleep', undefined, 'cancelled', undefined],
    ['s5', 'order.py:5', 'open', undefined],
  ]);
});

test('a step is completed although the function failed before it received the result', () => {
  const operations = operationsOf([
    turn({ input: 'start' }, step(1), step(2)),
    { event: 'step-completed', time: 't', step: 2, items: [1], value: { id: 7 } },
    { event: 'step-failed', time: 't', step: 4 },
    { event: 'step-scheduled', time: 't', step: 5, items: [1], detail: 'undo' },
    { event: 'step-completed', time: 't', step: 5, items: [1], value: 'refunded' },
  ]);
  expect(operations).toMatchObject([{ state: 'completed', outcome: { id: 7 } }, { state: 'open' }]);
});

test('an open operation counts its failed attempts', () => {
  const turn = { events: [{ id: 1, command: 'step', name: 'charge' }] };
  const failure = (detail: string) => ({
    event: 'step-failed',
    time: '',
    items: [1],
    value: { detail },
  });
  const history = [
    { event: 'turn-accepted', time: '', value: turn },
    failure('first'),
    failure('last'),
  ];

  expect(operationsOf(history)).toMatchObject([
    { state: 'open', failures: { count: 2, error: { detail: 'last' } } },
  ]);
});

test('a step whose compensation has completed is compensated', () => {
  const events = [1, 2].map((id) => ({ command: 'step', id, name: 'book' }));
  const operations = operationsOf([
    { event: 'turn-accepted', time: '', value: { events } },
    ...[1, 2].map((id) => ({ event: 'step-completed', time: '', items: [id], step: id })),
    { event: 'compensation-step-completed', time: '', items: [2] },
  ]);
  expect(operations.map(({ state }) => state)).toEqual(['completed', 'compensated']);
});
