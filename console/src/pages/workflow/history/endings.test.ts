import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { buildGraph } from '../../../diagram/graph';
import { traceProgress } from '../../../diagram/overlay';
import type { HistoryEvent } from './history';
import { overlayOf } from './progress';

/** Each event is `TYPE TASK ITEM`. Returns the reached tasks that have no tick. */
function marks(source: string, history: string): string {
  const graph = buildGraph(parse(`do: [${source}]`));
  const pointers = new Map([...graph.tasks.values()].map(({ name, pointer }) => [name, pointer]));
  const events = history.split(/,\s+/).map((text, key) => {
    const [event, name, item] = text.split(' ');
    const task = name?.replace(/^\w+/, (first) => pointers.get(first) ?? '');
    return { key, time: '', event, task, items: item ? [Number(item)] : undefined } as HistoryEvent;
  });
  return [...traceProgress(graph, overlayOf(events, [])).states]
    .flatMap(([{ name }, state]) => (state === 'visited' ? [] : `${name} ${state}`))
    .sort()
    .join(', ');
}

const CALLS = 'a: {call: f}, b: {call: g}';
const loop = (tasks: string) => `loop: {for: {in: .}, do: [${tasks}]}`;

test.each(['all: [{}, {}]', 'any: [{}], until: .done'])('a listen to %s can be cut short', (to) => {
  const source = `a: {listen: {to: {${to}}}}`;
  const first = 'listen-started a, event-consumed a';
  expect(marks(source, `${first}, workflow-cancelled`)).toBe('a abandoned');
  expect(marks(source, `${first}, event-consumed a, workflow-completed`)).toBe('');
});

test('an ignored or tolerated error does not fail its containers', () => {
  const ignoring = loop(`guard: {try: [${CALLS}], catch: {}}`);
  expect(marks(ignoring, 'task-faulted a 0, fault-caught guard 0')).toBe('a failed');
  const tolerated = 'task-faulted a 0, fault-caught loop 0';
  expect(marks(loop(CALLS), tolerated)).toBe('a failed');
  expect(marks(loop(CALLS), `${tolerated}, task-faulted a 1`)).toBe('a failed, loop failed');
});

test('a skipped task has no tick, but its container has', () => {
  for (const start of ['step-scheduled', 'task-faulted'])
    expect(marks(`group: {do: [${CALLS}]}`, `${start} b, step-skipped b`)).toBe('b abandoned');
});

test('the last iteration decides the marks of containers', () => {
  const source = loop(`guard: {try: [timed: {do: [${CALLS}]}], catch: {do: [c: {set: {}}]}}`);
  const again = `step-scheduled a 0, task-faulted timed 0, fault-caught guard 0,
    task-completed c 0, step-scheduled a 1`;
  expect(marks(source, `${again}, step-completed a 1`)).toBe('');
  expect(marks(source, again)).toBe(
    'a abandoned, guard abandoned, loop abandoned, timed abandoned',
  );
  expect(marks(loop(CALLS), 'task-completed a 0, task-completed b 0, task-faulted a 1')).toBe(
    'a failed, loop failed',
  );
});

test('one completed item does not complete a concurrent loop', () => {
  const history = 'step-scheduled a 0, step-scheduled a 1, step-completed a 1, task-completed b 1';
  expect(marks(loop(CALLS), history)).toBe('a abandoned, loop abandoned');
});

test('a call completes if its function catches an error', () => {
  const guard = 'a/call/0/f/do/0/guard';
  const fault = `task-faulted ${guard}/try/0/x`;
  expect(marks(CALLS, fault)).toBe('a failed');
  expect(marks(CALLS, `${fault}, fault-caught ${guard}`)).toBe('');
});

const onTimeout = (name: string, tried: string, handler = 'late: {set: {}}') =>
  `${name}: {try: [${tried}], catch: {errors: {with: {type: timeout}}, do: [${handler}]}}`;

test.each([
  ['listen: {}', 'listen-started', 'overdue'],
  ['call: pawl.human', 'step-scheduled', 'overdue'],
  ['call: f', 'step-scheduled', 'failed'],
])('after a handled timeout, {%s} with %s is %s', (body, start, state) => {
  const source = onTimeout('guard', `a: {${body}}`);
  const fault = `${start} a, task-faulted a`;
  const handled = `${fault}, fault-caught guard, task-completed late`;
  expect(marks(source, handled)).toBe(`a ${state}`);
  expect(marks(source, `${handled}, ${fault}`)).toBe('a failed, guard failed');
});

test('an escalation has a deadline of its own', () => {
  const source = onTimeout(
    'guard',
    onTimeout('both', 'a: {call: pawl.human}', 'b: {call: pawl.human}'),
  );
  const faults = `step-scheduled a, task-faulted a, fault-caught both,
    step-scheduled b, task-faulted b`;
  expect(marks(source, faults)).toBe('a overdue, b failed, both failed, guard failed');
  expect(marks(source, `${faults}, fault-caught guard, task-completed late`)).toBe(
    'a overdue, b overdue, both overdue',
  );
});
