/** Explains to a candidate why the cluster rejected a decision or a claim, or closed a task. */

import { ApiError } from '../api/client';
import { answerOf } from './RequestView';

export interface Outcome {
  title: string;
  text: string;
  /** The task can no longer be completed. */
  isClosed?: boolean;
  claimedBy?: string;
}

/** The values of the reason `task-not-found`. */
interface Closure {
  cause?: string;
  user?: string;
  answer?: unknown;
  label?: string;
}

const UNNEEDED = 'Your answer is no longer needed.';

const CAUSES = new Map<unknown, string>([
  ['other-answer', 'The answer to another task has closed this one'],
  ['withdrawn', 'The requester has withdrawn the request'],
  ['cancelled', 'The process was cancelled'],
  ['operator', 'An operator has skipped or replaced this task'],
  ['deadline', 'The deadline passed without an answer'],
  ['failed', 'The process has failed'],
  ['unneeded', 'The process has continued without this task'],
]);

function decidedBy(decider: string, user: string): Outcome {
  const title = decider === user ? 'You have already decided' : `${decider} decided first`;
  return { title, text: 'That decision stands, and nothing was changed.', isClosed: true };
}

function closedBy(closure: Closure, user: string): Outcome {
  if (closure.cause === 'answered') return decidedBy(String(closure.user), user);

  const decider = closure.user === user ? 'You' : closure.user;
  const title = decider
    ? `${decider} answered another task with “${answerOf(closure)}”`
    : CAUSES.get(closure.cause);
  if (title) return { title, text: UNNEEDED, isClosed: true };

  const text = 'It is assigned to other people, or its workflow was deleted.';
  return { title: 'This task is not open for you', text, isClosed: true };
}

export function outcomeOf(error: unknown, user: string): Outcome | undefined {
  if (!(error instanceof ApiError)) return undefined;
  if (error.code === 'NOT_FOUND') return closedBy(error.values, user);
  if (error.reason === 'task-completed') return decidedBy(String(error.values.user), user);
  if (error.reason !== 'task-claimed') return undefined;
  const claimedBy = String(error.values.user);
  const text = 'Nothing was changed. You can decide after the task is released.';
  return { title: `${claimedBy} has claimed this task`, text, claimedBy };
}
