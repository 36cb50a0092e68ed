/** Explains to a candidate why the cluster rejected a decision or a claim. */

import { ApiError } from '../api/client';

export interface Outcome {
  title: string;
  text: string;
  /** The task can no longer be completed. */
  isClosed?: boolean;
  claimedBy?: string;
}

export function outcomeOf(error: unknown, user: string): Outcome | undefined {
  if (!(error instanceof ApiError)) return undefined;
  if (error.code === 'NOT_FOUND') {
    const text = 'It was completed or cancelled, its time ran out, or it is not assigned to you.';
    return { title: 'This task is not open', text, isClosed: true };
  }
  if (error.reason === 'task-completed') {
    const decider = String(error.values.user);
    const title = decider === user ? 'You have already decided' : `${decider} decided first`;
    return { title, text: 'That decision stands, and nothing was changed.', isClosed: true };
  }
  if (error.reason !== 'task-claimed') return undefined;
  const claimedBy = String(error.values.user);
  const text = 'Nothing was changed. You can decide after the task is released.';
  return { title: `${claimedBy} has claimed this task`, text, claimedBy };
}
