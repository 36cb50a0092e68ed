/** Loads a run's history incrementally: the newest page first, then earlier and later ones. */

import type { Schemas } from '../../../api/client';
import { DETAIL } from '../../../api/details';

export type HistoryEvent = Schemas['HistoryEvent'] & {
  /** Identifies the event in this tab; it does not change when earlier events are loaded. */
  key: number;
  /** The words for the branch that a block has chosen, in place of `detail`. */
  chosen?: string;
  /** Of `step-skipped`: an operator has stated that the step happened, and given its result. */
  isSettled?: boolean;
};

/** Whether the event schedules a compensation. A case of a `switch` can have the same detail. */
export const isCompensation = ({ event, detail }: Pick<HistoryEvent, 'event' | 'detail'>) =>
  event === 'step-scheduled' && detail === DETAIL.COMPENSATION;

/** Returns the detail for display. The stored ones of a compensation say "undo" and "2 undone". */
export function detailOf({
  event,
  detail,
  chosen,
}: Pick<HistoryEvent, 'event' | 'detail' | 'chosen'>) {
  if (chosen !== undefined) return chosen;
  if (isCompensation({ event, detail })) return 'compensation';
  return event === 'compensation-completed' ? detail?.replace(/ .*/, ' compensated') : detail;
}

/** An exit is an error that a definition raises and catches to leave a part of itself. */
export const isExit = ({ event, detail }: Pick<HistoryEvent, 'event' | 'detail'>) =>
  event === 'task-faulted' && detail === DETAIL.EXIT;

export interface History {
  events: HistoryEvent[];
  /** The cursor of the events that are not loaded yet. */
  previous: string | null;
  next: string | null;
  truncated: boolean;
  /** The status of the run after the last of these events. */
  status: Schemas['WorkflowStatus'];
}

type ReadPage = (range: { before?: string; after?: string }) => Promise<Schemas['History']>;

/** Bounds the memory of a tab. The page says so if it omits events. */
export const EVENTS_MAX = 200_000;

export function hasEarlier(history: History | undefined): boolean {
  return Boolean(history?.previous && history.events.length < EVENTS_MAX);
}

function numbered(events: Schemas['HistoryEvent'][], first: number): HistoryEvent[] {
  // Only an operator's request skips a step, and the events of one request are on one page.
  let isSettling = false;
  return events.map((event, index) => {
    if (event.event === 'operator-request') isSettling = event.type === 'settle';
    const isSettled = isSettling && event.event === 'step-skipped';
    return { ...event, key: first + index, ...(isSettled && { isSettled }) };
  });
}

async function withLater(known: History, read: ReadPage): Promise<History> {
  const after = known.next ?? undefined;
  let page = await read({ after });
  const { next, status } = page;
  let later = page.events;
  while (page.previous) {
    page = await read({ after, before: page.previous });
    later = page.events.concat(later);
  }
  if (later.length === 0) return known;
  const first = (known.events.at(-1)?.key ?? -1) + 1;
  return { ...known, next, status, events: known.events.concat(numbered(later, first)) };
}

/** Returns `known` with all later events and one more earlier page; itself if nothing is new. */
export async function extendHistory(known: History | undefined, read: ReadPage): Promise<History> {
  if (!known?.next) {
    const { events, previous, next, truncated, status } = await read({});
    return { events: numbered(events, 0), previous, next, truncated, status };
  }
  const history = await withLater(known, read);
  if (!history.previous || !hasEarlier(history)) return history;
  const { events, previous, truncated } = await read({ before: history.previous });
  const earlier = numbered(events, (history.events[0]?.key ?? 0) - events.length);
  return { ...history, previous, truncated, events: earlier.concat(history.events) };
}
