/** Derives what the diagram and the timeline show from a run's history. */

import { DETAIL } from '../../../api/details';
import type { Overlay } from '../../../diagram/Diagram';
import { deleteAround, endingsOf, isEnd, isWithin, VISITS } from './endings';
import { isCompensation, isExit, type HistoryEvent } from './history';

export { isWithin };

const isDispatch = ({ event }: HistoryEvent) =>
  event === 'step-dispatched' || event === 'human-task-opened';

const isRequest = ({ event, type = '' }: HistoryEvent, ...operations: string[]) =>
  event === 'operator-request' && operations.includes(type);

/** The operations with which a failed run continues. */
const REOPENING = ['retry', 'skip', 'move', 'cancel'];

/** Returns whether an event shows that the run has left the fork around a task. */
function leavesFork(task = '', { event, task: next = '' }: HistoryEvent): boolean {
  if (!task.includes('/fork/branches/')) return false;
  if (!VISITS.has(event)) return isEnd(event);
  const [own, other] = [task.split('/'), next.split('/')];
  const parting = own.findIndex((segment, index) => segment !== other[index]);
  return parting > 1 && parting < own.lastIndexOf('branches') && own[parting - 1] !== 'branches';
}

/** `current` lists the tasks that the run is waiting at. */
export function overlayOf(events: readonly HistoryEvent[], current: readonly string[]): Overlay {
  const path: string[] = [];
  const visited = new Set<string>();
  const failed = new Set<string>();
  const compensated = new Set<string>();
  const scheduled = new Map<number | undefined, HistoryEvent>();
  let [lastFault, fatal] = ['', ''];
  let isRetrying = false;
  for (const event of events) {
    const { task, step } = event;
    if (event.event === 'task-faulted') lastFault = task ?? '';
    if (event.event === 'workflow-faulted') fatal = lastFault;
    if (isRequest(event, 'retry')) failed.delete(fatal);
    if (isRequest(event, ...REOPENING)) fatal = '';
    if (event.event === 'operator-request') isRetrying = isRequest(event, 'retry');
    if (!task) continue;
    if (isRetrying && event.event === 'incident-resolved') failed.delete(task);
    // An operator's retry dispatches the step without scheduling it again.
    const isRepeated = isDispatch(event) && !scheduled.has(step);
    if (isRepeated || event.event === 'step-scheduled') scheduled.set(step, event);
    else if (CLOSES[event.event] && scheduled.get(step)?.detail !== DETAIL.COMPENSATION)
      scheduled.delete(step);
    const isVisit = isRepeated || (VISITS.has(event.event) && !isCompensation(event));
    const place = `${task} ${event.items?.join() ?? ''}`;
    // A `raise`, or an expression that fails, leaves no other trace.
    if (isVisit || (event.event === 'task-faulted' && !visited.has(place))) {
      path.push(task);
      visited.add(place);
      compensated.delete(task);
    }
    if (isVisit) deleteAround(failed, task);
    if (event.event === 'step-skipped') failed.delete(task);
    const isFailure = event.event === 'task-faulted' && !isExit(event);
    if (isFailure || event.event === 'compensation-step-failed') failed.add(task);
    if (event.event === 'compensation-step-completed') {
      failed.delete(task);
      compensated.add(task);
    }
  }
  return {
    path,
    current,
    failed: [...failed],
    compensated: [...compensated],
    ...endingsOf(events),
  };
}

export interface Span {
  kind: 'step' | 'compensation' | 'wait' | 'listen' | 'backoff' | 'incident' | 'task' | 'operator';
  state: 'open' | 'completed' | 'failed' | 'abandoned' | 'overdue' | 'settled';
  first: HistoryEvent;
  /** The event that ended the span. */
  last?: HistoryEvent;
  start: number;
  /** When a worker received the step. */
  dispatched?: number;
  /** The event that opened the step as a human task. */
  opened?: HistoryEvent;
  /** The latest event that changed its candidates. */
  reassigned?: HistoryEvent;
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

const timeOf = ({ time }: HistoryEvent) => Date.parse(time);

const distance = ({ first }: Span, timer: HistoryEvent) =>
  Math.abs(Date.parse(first.dueAt ?? first.time) - timeOf(timer));

const isGathering = ({ event, detail }: HistoryEvent) =>
  event === 'event-consumed' || (event === 'timer-fired' && detail === DETAIL.TIMER_GATHER);

interface OpenSpan {
  span: Span;
  /** The event after its first one. */
  next?: HistoryEvent;
  /** The first later event that can have cut it short. */
  cutBy?: HistoryEvent;
}

/** The history records neither the end of a wait that is cut short, nor that a task resumes. */
class SpanList {
  readonly spans: Span[] = [];
  private readonly open = new Map<number | string | undefined, OpenSpan>();
  private readonly compensations = new Set<number | undefined>();
  /** By task, the spans that a failure or a fork has ended, and that may continue. */
  private readonly interrupted = new Map<string | undefined, Span>();
  private resumedBy?: HistoryEvent;
  private lastRequest?: HistoryEvent;
  private timedOut?: Span;

  add(event: HistoryEvent, next?: HistoryEvent): void {
    this.followRun(event);
    this.followDeadline(event);
    if (event.event === 'timer-fired' && event.detail === DETAIL.TIMER_DRAIN) return; // The step is abandoned next.
    if (event.event === 'timer-fired' && event.detail === DETAIL.TIMER_RETRY && this.requeue(event))
      return;
    const [opens, instant, closes] = [
      OPENS[event.event],
      INSTANTS[event.event],
      CLOSES[event.event],
    ];
    const key = event.step ?? event.task;
    if (event.isSettled) return this.settle(event);

    const known = this.open.get(key);
    if (known && event.event === 'human-task-reassigned') known.span.reassigned = event;
    if (opens) {
      const isByRequest = this.lastRequest?.time === event.time;
      if (known) this.abandon(known, isByRequest ? event : undefined);
      if (isCompensation(event)) this.compensations.add(event.step);
      this.interrupted.delete(event.task);
      const span = this.begin(isCompensation(event) ? 'compensation' : opens, event);
      this.open.set(key, { span, next });
    } else if (instant) {
      this.close(this.begin(instant, event), 'completed', event);
    } else if (isDispatch(event)) {
      this.dispatch(event, known?.span);
    } else if (!known && isGathering(event)) {
      this.prolong(event);
    } else if (closes) {
      // A skip or a move of a failed run ends the task in the moment in which it resumes.
      const isResumed = this.resumedBy && this.resumedBy.time !== event.time;
      const span = known?.span ?? (isResumed ? this.resume(event.task) : undefined);
      const isTimeout = span?.kind === 'listen' && event.event === 'timer-fired';
      if (span) this.close(span, isTimeout ? 'failed' : closes, event);
      if (this.resumedBy) this.interrupted.delete(event.task);
      this.open.delete(key);
    }
  }

  finish(current: readonly string[]): Span[] {
    for (const known of this.open.values())
      if (!current.includes(known.span.first.task ?? '')) this.abandon(known);
    for (const task of current) this.resume(task);
    return this.spans.sort((a, b) => a.start - b.start);
  }

  private begin(kind: Span['kind'], first: HistoryEvent, start = timeOf(first)): Span {
    const span: Span = { kind, state: 'open', first, start };
    this.spans.push(span);
    return span;
  }

  private close(span: Span, state: Span['state'], last: HistoryEvent): void {
    Object.assign(span, { state, last, end: timeOf(last) });
  }

  /** The last attempt has happened after all, whatever its worker reported. */
  private settle(event: HistoryEvent): void {
    const key = event.step ?? event.task;
    const known = this.open.get(key);
    if (known) this.close(known.span, 'completed', event);
    this.open.delete(key);
    this.interrupted.delete(event.task);

    // After a final failure, the event has a new step number.
    const attempt = this.spans.findLast(
      ({ first: { task, items }, kind }) =>
        (kind === 'step' || kind === 'compensation') &&
        task === event.task &&
        items?.join() === event.items?.join(),
    );
    if (attempt) Object.assign(attempt, { state: 'settled', last: event });
  }

  /** Queues the next attempt of a step that is retried in place. Its timer names only the task. */
  private requeue(event: HistoryEvent): boolean {
    const [delay] = [...this.open.values()]
      .map(({ span }) => span)
      .filter(({ kind, first }) => kind === 'backoff' && first.step && first.task === event.task)
      .filter(({ first }) => !this.compensations.has(first.step))
      .sort((a, b) => distance(a, event) - distance(b, event));
    if (!delay) return false;
    this.close(delay, 'completed', event);
    const first = { ...delay.first, key: event.key, time: event.time, dueAt: undefined };
    this.open.set(first.step, { span: this.begin('step', first) });
    return true;
  }

  /** A listen that takes several events lasts beyond the first. */
  private prolong(event: HistoryEvent): void {
    const span =
      this.resume(event.task) ?? this.spans.findLast(({ first }) => first.task === event.task);
    if (span?.kind === 'listen') this.close(span, 'completed', event);
  }

  private abandon({ span, next, cutBy }: OpenSpan, by?: HistoryEvent): void {
    Object.assign(span, { state: 'abandoned', end: timeOf(cutBy ?? by ?? next ?? span.first) });
  }

  /** Continues the interrupted span of a task in a new one, from the operator's request on. */
  private resume(task: string | undefined): Span | undefined {
    const span = this.interrupted.get(task);
    if (!span || !this.resumedBy) return undefined;
    this.interrupted.delete(task);
    const { attempt } = span.first;
    return this.begin(span.kind, {
      ...span.first,
      key: this.resumedBy.key + 1 / (this.interrupted.size + 2),
      time: this.resumedBy.time,
      attempt: attempt && attempt + Number(span.dispatched !== undefined),
    });
  }

  /** Only a step's first dispatch, and a retry by its definition, follow a `step-scheduled`. */
  private dispatch(event: HistoryEvent, known?: Span): void {
    let span = known;
    if (span?.kind !== 'step' && span?.kind !== 'compensation') {
      if (known) this.close(known, 'completed', event);
      const kind = this.compensations.has(event.step) ? 'compensation' : 'step';
      span = this.resume(event.task) ?? this.begin(kind, event);
      span.first = { ...span.first, step: event.step, attempt: event.attempt };
      this.open.set(event.step, { span });
    }
    span.dispatched = timeOf(event);
    if (event.event === 'human-task-opened') span.opened = event;
  }

  /** A human task or a `listen` has not failed if the run catches its timeout. */
  private followDeadline({ event, task = '', detail }: HistoryEvent): void {
    if (event === 'timer-fired' && detail === DETAIL.TIMER_TIMEOUT) {
      const waiting = [...this.open.values()].map(({ span }) => span);
      this.timedOut = waiting.find(
        ({ kind, first, opened }) => first.task === task && (kind === 'listen' || opened),
      );
    }
    if (event === 'fault-caught' && this.timedOut?.last && isWithin(this.timedOut.first.task, task))
      this.timedOut.state = 'overdue';
    if (['fault-caught', 'incident-raised', 'workflow-faulted'].includes(event))
      this.timedOut = undefined;
  }

  private followRun(event: HistoryEvent): void {
    const [isFailure, isFork] = [event.event === 'workflow-faulted', isRequest(event, 'fork')];
    const isCut = isRequest(event, 'move', 'cancel', 'terminate', 'give-up');
    if (event.event === 'operator-request') this.lastRequest = event;
    if (isFailure || isFork) this.interrupted.clear();
    if (isFailure) this.resumedBy = undefined;
    if (isFork) this.resumedBy = event;
    if (isRequest(event, ...REOPENING)) this.resumedBy ??= event;
    for (const [key, known] of this.open) {
      const { kind, first } = known.span;
      const isTimedOut = event.event === 'task-faulted' && isWithin(first.task, event.task ?? '');
      if (isCut || isTimedOut || leavesFork(first.task, event)) known.cutBy ??= event;
      if (!isFailure && !(isFork && kind === 'step')) continue;
      this.abandon(known, event);
      this.open.delete(key);
    }
    if (!isFailure && !isFork) return;
    for (const span of this.spans)
      if (span.end === timeOf(event) && span.state !== 'completed' && span.kind !== 'incident')
        this.interrupted.set(span.first.task, span);
  }
}

/** Returns the timeline's rows in the order of their start. */
export function spansOf(events: readonly HistoryEvent[], current: readonly string[]): Span[] {
  const list = new SpanList();
  events.forEach((event, index) => list.add(event, events[index + 1]));
  return list.finish(current);
}
