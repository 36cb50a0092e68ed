/** Derives how tasks ended. The history has no event for the end of a container or a `listen`. */

import { DETAIL } from '../../../api/details';
import type { Overlay } from '../../../diagram/Diagram';
import { isCompensation, type HistoryEvent } from './history';

export const VISITS = new Set<HistoryEvent['event']>([
  'task-completed',
  'wait-started',
  'listen-started',
  'event-emitted',
  'compensation-started',
  'step-scheduled',
]);

export const isEnd = (event: string) =>
  /^workflow-(completed|faulted|cancelled|terminated)/.test(event);

export function isWithin(task: string | undefined, container: string): boolean {
  return task === container || Boolean(task?.startsWith(`${container}/`));
}

/** Removes a task and its containers. */
export function deleteAround(tasks: Set<string>, task: string): void {
  for (const each of tasks) if (isWithin(task, each)) tasks.delete(each);
}

const isVisit = (entry: HistoryEvent) => VISITS.has(entry.event) && !isCompensation(entry);

const isStart = (entry: HistoryEvent) =>
  isVisit(entry) && /^(step-scheduled|wait-started|listen-started)/.test(entry.event);

const isCompletion = ({ event, detail, isSettled }: HistoryEvent) =>
  event === 'step-completed' ||
  isSettled === true ||
  event === 'event-consumed' ||
  (event === 'timer-fired' && detail === DETAIL.TIMER_WAIT);

/** Finds where the items of loops still waited. Another item may have completed the same task. */
function waitingItemsOf(events: readonly HistoryEvent[]): string[] {
  const waiting = new Map<number, string>();
  for (const entry of events) {
    const { event, task = '', items: [item] = [] } = entry;
    if (item === undefined) continue;
    if (isStart(entry)) waiting.set(item, task);
    else if (isVisit(entry) || isCompletion(entry) || /^(task-|step-skipped)/.test(event))
      waiting.delete(item);
  }
  return [...new Set(waiting.values())];
}

const CONTINUES = /^(task-|workflow-completed|drain-started|decision-continued)/;

/** Counts the events of each `listen` that nothing followed directly. */
function consumedOf(events: readonly HistoryEvent[]): Record<string, number> {
  const counts = new Map<string, number>();
  let previous: string | undefined;
  for (const entry of events) {
    const { event, task = '', type } = entry;
    if (['workflow-resumed', 'event-received', 'event-dropped'].includes(event)) continue;
    if (event === 'operator-request' && type === 'resume') continue;
    if (isVisit(entry) || CONTINUES.test(event))
      for (const listen of counts.keys())
        if (isWithin(previous, listen) && !isWithin(task, listen)) counts.delete(listen);
    if (event === 'listen-started') counts.delete(task);
    if (event === 'event-consumed') counts.set(task, (counts.get(task) ?? 0) + 1);
    previous = event === 'step-abandoned' ? undefined : task;
  }
  return Object.fromEntries(counts);
}

function stoppedOf(events: readonly HistoryEvent[]): string[] {
  const incidents = new Map<string, number>();
  for (const { event, task = '' } of events) {
    if (event.startsWith('incident-'))
      incidents.set(task, (incidents.get(task) ?? 0) + (event === 'incident-raised' ? 1 : -1));
    if (isEnd(event)) incidents.clear();
  }
  return [...incidents].flatMap(([task, count]) => (count > 0 ? [task] : []));
}

export function endingsOf(events: readonly HistoryEvent[]): Overlay {
  const unfinished = new Set<string>();
  const skipped = new Set<string>();
  const caught = new Set<string>();
  const compensable = new Set<string>();
  for (const entry of events) {
    const { event, task = '' } = entry;
    if (isVisit(entry) || event === 'task-faulted')
      for (const tasks of [skipped, caught]) deleteAround(tasks, task);
    if (isVisit(entry)) compensable.delete(task);
    if (isStart(entry)) unfinished.add(task);
    if (isCompletion(entry)) unfinished.delete(task);
    if (event === 'fault-caught') caught.add(task);
    // From here on, a skip concerns the compensation or the result, and not the task's work.
    const isDone = event === 'step-completed' || entry.isSettled;
    if (isDone || event === 'compensation-captured' || isCompensation(entry)) compensable.add(task);
    if (event === 'step-skipped' && !compensable.has(task)) skipped.add(task);
  }
  return {
    unfinished: [...new Set([...unfinished, ...skipped])],
    waitingItems: waitingItemsOf(events),
    skipped: [...skipped],
    caught: [...caught],
    consumed: consumedOf(events),
    stopped: stoppedOf(events),
  };
}
