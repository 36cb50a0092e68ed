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
    unfinished: ['/approve'],
    waitingItems: [],
    skipped: [],
    caught: [],
    consumed: {},
    stopped: [],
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

/** Each argument is one history record, a second after the one before. `!retry` is a request. */
function records(...rows: string[]): HistoryEvent[] {
  return rows
    .flatMap((row, second) => row.split(', ').map((text) => ({ second, words: text.split(' ') })))
    .map(({ second, words: [name = '', task, step, detail] }, key) => ({
      key,
      event: (name.startsWith('!') ? 'operator-request' : name) as HistoryEvent['event'],
      type: name.slice(1),
      task,
      step: step ? Number(step) : undefined,
      detail,
      time: new Date(second * 1000).toISOString(),
    }));
}

const bars = (events: HistoryEvent[], current: string[] = []) =>
  spansOf(events, current)
    .filter(({ kind }) => kind !== 'operator')
    .map(
      ({ first, kind, state, start, end }) =>
        `${first.task} ${kind} ${state} ${start / 1000}-${end === undefined ? '' : end / 1000}`,
    );

const failure = [
  'wait-started /rest, step-scheduled /find 1, step-dispatched /find 1',
  'step-failed /find 1, task-faulted /find, workflow-faulted',
];
const before = ['/rest wait abandoned 0-1', '/find step failed 0-1'];

test('a retry continues the failed step and the other branches in new spans', () => {
  const queued = records(...failure, '!retry');
  expect(overlayOf(queued, ['/find']).failed).toEqual([]);
  expect(bars(queued, ['/rest', '/find'])).toEqual([
    ...before,
    '/rest wait open 2-',
    '/find step open 2-',
  ]);
  const done = records(
    ...failure,
    '!retry',
    'step-dispatched /find 1',
    'step-completed /find 1',
    'timer-fired /rest',
  );
  expect(overlayOf(done, []).path).toEqual(['/rest', '/find', '/find']);
  expect(bars(done).slice(2)).toEqual(['/find step completed 2-4', '/rest wait completed 2-5']);
  expect(new Set(spansOf(done, []).map(({ first }) => first.key)).size).toBe(5);
});

test('a failure, and a skip or a move after it, add no attempt', () => {
  expect(bars(records(...failure, '!set'), ['/find'])).toEqual(before);
  expect(bars(records(...failure, '!skip, step-skipped /find 1'))).toEqual(before);
  const moved = records(...failure, '!move /next, step-abandoned /find 1');
  expect(bars(moved)).toEqual(before);
  expect(overlayOf(moved, []).failed).toEqual(['/find']);
});

test('a wait ends at the move, and a fork repeats an unfinished step', () => {
  expect(bars(records('wait-started /a', '!set', '!move /b', '!terminate'))).toEqual([
    '/a wait abandoned 0-2',
  ]);
  const fork = records('step-scheduled /a 1', '!fork /b', 'step-dispatched /a 1');
  expect(bars(fork, ['/a'])).toEqual(['/a step abandoned 0-1', '/a step open 1-']);
});

test('each attempt of a compensation is a span, and no visit', () => {
  const events = records(
    'step-scheduled /a 2 undo, step-dispatched /a 2',
    'step-failed /a 2, compensation-step-failed /a, incident-raised /a 2',
    '!retry, incident-resolved /a 2, step-dispatched /a 2',
    'step-completed /a 2, compensation-step-completed /a',
  );
  expect(bars(events)).toEqual([
    '/a compensation failed 0-1',
    '/a incident completed 1-2',
    '/a compensation completed 2-3',
  ]);
  expect(overlayOf(events, [])).toMatchObject({ path: [], failed: [], compensated: ['/a'] });
});

test('a listen that gathers lasts until its quiet period ends', () => {
  const events = history(
    ['listen-started', '/a'],
    ['event-consumed', '/a'],
    ['event-consumed', '/a'],
    ['timer-fired', '/a', undefined, 'gather'],
  );
  expect(bars(events)).toEqual(['/a listen completed 0-3']);
});

test('a human task has one span each time that it opens, also after a retry', () => {
  const events = history(
    ['step-scheduled', '/approve', 1],
    ['human-task-opened', '/approve', 1, 'first'],
    ['step-failed', '/approve', 1],
    ['human-task-opened', '/approve', 1, 'second'],
    ['human-task-claimed', '/approve', 1],
    ['step-completed', '/approve', 1],
  );
  expect(spansOf(events, []).map(({ opened, state }) => [opened?.detail, state])).toEqual([
    ['first', 'failed'],
    ['second', 'completed'],
  ]);
  expect(overlayOf(events, []).path).toEqual(['/approve', '/approve']);
});

test('a retry in place queues the step, and the end of a drain abandons it', () => {
  const events = history(
    ['step-scheduled', '/a', 1],
    ['step-failed', '/a', 1],
    ['retry-scheduled', '/a', 1],
    ['timer-fired', '/a', undefined, 'retry'],
    ['step-dispatched', '/a', 1],
    ['drain-started', '', undefined, 'cancel'],
    ['timer-fired', '/a', 1, 'drain'],
    ['step-abandoned', '/a', 1, 'outcome unknown'],
  );
  expect(spansOf(events, [])).toMatchObject([
    { kind: 'step', state: 'failed' },
    { kind: 'backoff', state: 'completed', end: 3000 },
    { kind: 'step', state: 'abandoned', start: 3000, dispatched: 4000, end: 7000 },
  ]);
});

test.each([
  ['retry', []],
  ['give-up', ['/a']],
])('after %s of an incident, the failed tasks are %j', (type, failed) => {
  const events = history(
    ['task-faulted', '/a'],
    ['incident-raised', '/a'],
    ['operator-request', ''],
    ['incident-resolved', '/a'],
  ).map((event) => ({ ...event, type }));
  expect(overlayOf(events, []).failed).toEqual(failed);
});

test('the loser of a race waits until the run leaves the fork', () => {
  const [loser, winner] = ['/do/0/f/fork/branches/0/a', '/do/0/f/fork/branches/1/b'];
  const events = history(
    ['listen-started', loser],
    ['wait-started', winner],
    ['timer-fired', winner, undefined, 'wait'],
    ['task-completed', '/do/1/c'],
  );
  expect(bars(events)[0]).toBe(`${loser} listen abandoned 0-3`);
  expect(overlayOf(events, []).unfinished).toEqual([loser]);
});

test.each([
  ['fault-caught', 'overdue'],
  ['workflow-faulted', 'failed'],
] as const)('a listen whose timeout leads to %s is %s', (end, state) => {
  const events = history(
    ['listen-started', '/guard/a'],
    ['timer-fired', '/guard/a', undefined, 'timeout'],
    ['task-faulted', '/guard/a'],
    [end, '/guard'],
  );
  expect(bars(events)).toEqual([`/guard/a listen ${state} 0-1`]);
});

test('a case named undo is no compensation', () => {
  const chosen = history(['task-completed', '/choose', undefined, 'undo']);
  expect(overlayOf(chosen, []).path).toEqual(['/choose']);
});
