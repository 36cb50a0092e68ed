/** Derives what the diagram and the timeline show from a run's history. */

import type { Overlay } from '../../diagram/Diagram';
import type { HistoryEvent } from './history';

const isCompensation = (event: HistoryEvent) => event.detail === 'undo';

export function isWithin(task: string | undefined, container: string): boolean {
  return task === container || Boolean(task?.startsWith(`${container}/`));
}

const VISITS = new Set<HistoryEvent['event']>([
  'task-completed',
  'wait-started',
  'listen-started',
  'event-emitted',
  'compensation-started',
  'step-scheduled',
]);

/** `current` lists the tasks that the run is waiting at. */
export function overlayOf(events: readonly HistoryEvent[], current: readonly string[]): Overlay {
  const path: string[] = [];
  const visited = new Set<string>();
  const failed = new Set<string>();
  const compensated = new Set<string>();
  for (const event of events) {
    const { task } = event;
    if (!task) continue;
    const isVisit = VISITS.has(event.event) && !isCompensation(event);
    // A `raise`, or an expression that fails, leaves no other trace.
    if (isVisit || (event.event === 'task-faulted' && !visited.has(task))) {
      path.push(task);
      visited.add(task);
      compensated.delete(task);
    }
    if (isVisit || event.event === 'step-skipped') failed.delete(task);
    if (event.event === 'task-faulted' || event.event === 'compensation-step-failed')
      failed.add(task);
    if (event.event === 'compensation-step-completed') {
      failed.delete(task);
      compensated.add(task);
    }
  }
  return { path, current, failed: [...failed], compensated: [...compensated] };
}

export interface Span {
  kind: 'step' | 'compensation' | 'wait' | 'listen' | 'backoff' | 'incident' | 'task' | 'operator';
  state: 'open' | 'completed' | 'failed' | 'abandoned';
  first: HistoryEvent;
  /** The event that ended the span. */
  last?: HistoryEvent;
  start: number;
  /** When a worker received the step. */
  dispatched?: number;
  /** Missing while the span is open. */
  end?: number;
}

type ByEvent<T> = Partial<Record<HistoryEvent['event'], T>>;

const OPENS: ByEvent<Span['kind']> = {
  'step-scheduled': 'step',
  'wait-started': 'wait',
  'listen-started': 'listen',
  'retry-scheduled': 'backoff',
  'incident-raised': 'incident',
};

const INSTANTS: ByEvent<Span['kind']> = {
  'task-completed': 'task',
  'event-emitted': 'task',
  'operator-request': 'operator',
};

const CLOSES: ByEvent<Span['state']> = {
  'step-completed': 'completed',
  'step-failed': 'failed',
  'step-abandoned': 'abandoned',
  'step-skipped': 'abandoned',
  'timer-fired': 'completed',
  'event-consumed': 'completed',
  'incident-resolved': 'completed',
  'task-faulted': 'failed',
};

/** Returns the timeline's rows in the order of their start. */
export function spansOf(events: readonly HistoryEvent[], current: readonly string[]): Span[] {
  const spans: Span[] = [];
  const open = new Map<number | string | undefined, { span: Span; index: number }>();
  const close = (span: Span, state: Span['state'], last: HistoryEvent) =>
    Object.assign(span, { state, last, end: Date.parse(last.time) });
  // The history does not record the end of a wait that an operator or another branch cut short.
  const abandon = ({ span, index }: { span: Span; index: number }) => {
    Object.assign(span, {
      state: 'abandoned',
      end: Date.parse((events[index + 1] ?? span.first).time),
    });
  };
  events.forEach((event, index) => {
    const key = event.step ?? event.task;
    const known = open.get(key);
    const begin = (kind: Span['kind']): Span => {
      spans.push({ kind, state: 'open', first: event, start: Date.parse(event.time) });
      return spans.at(-1) as Span;
    };
    const [opens, instant, closes] = [
      OPENS[event.event],
      INSTANTS[event.event],
      CLOSES[event.event],
    ];
    if (opens) {
      if (known) abandon(known);
      open.set(key, { span: begin(isCompensation(event) ? 'compensation' : opens), index });
    } else if (instant) {
      close(begin(instant), 'completed', event);
    } else if (known && event.event === 'step-dispatched') {
      known.span.dispatched = Date.parse(event.time);
    } else if (known && closes) {
      const isTimeout = known.span.kind === 'listen' && event.event === 'timer-fired';
      close(known.span, isTimeout ? 'failed' : closes, event);
      open.delete(key);
    }
  });
  for (const known of open.values())
    if (!current.includes(known.span.first.task ?? '')) abandon(known);
  return spans;
}
