import { expect, test } from 'vitest';
import type { HistoryEvent } from './history';
import { overlayOf, spansOf } from './progress';

/** One event per second. */
function history(...rows: [HistoryEvent['event'], string, number?, string?][]): HistoryEvent[] {
  return rows.map(([event, task, step, detail], key) => ({
    key,
    event,
    task,
    step,
    detail,
    time: new Date(key * 1000).toISOString(),
  }));
}

const saga = history(
  ['step-scheduled', '/reserve', 1],
  ['step-dispatched', '/reserve', 1],
  ['step-completed', '/reserve', 1],
  ['step-scheduled', '/pay/charge', 2],
  ['step-failed', '/pay/charge', 2],
  ['task-faulted', '/pay/charge'],
  ['retry-scheduled', '/pay'],
  ['timer-fired', '/pay'],
  ['step-scheduled', '/pay/charge', 2],
  ['step-completed', '/pay/charge', 2],
  ['task-faulted', '/reject'],
  ['step-scheduled', '/reserve', 3, 'undo'],
  ['step-completed', '/reserve', 3],
  ['compensation-step-completed', '/reserve'],
  ['listen-started', '/approve'],
);

test('the overlay has retries in its path, and only failures that remain', () => {
  expect(overlayOf(saga, ['/approve'])).toEqual({
    path: ['/reserve', '/pay/charge', '/pay/charge', '/reject', '/approve'],
    current: ['/approve'],
    failed: ['/reject'],
    compensated: ['/reserve'],
  });
});

test('each attempt and each wait is a span', () => {
  const spans = spansOf(saga, ['/approve']);
  expect(
    spans.map(({ kind, state, start, dispatched, end }) => [kind, state, start, dispatched, end]),
  ).toEqual([
    ['step', 'completed', 0, 1000, 2000],
    ['step', 'failed', 3000, undefined, 4000],
    ['backoff', 'completed', 6000, undefined, 7000],
    ['step', 'completed', 8000, undefined, 9000],
    ['compensation', 'completed', 11_000, undefined, 12_000],
    ['listen', 'open', 14_000, undefined, undefined],
  ]);
});

test('a wait that the run has left does not stay open', () => {
  const [wait] = spansOf(history(['wait-started', '/a'], ['operator-request', '/b']), []);
  expect(wait).toMatchObject({ state: 'abandoned', end: 1000 });
});
