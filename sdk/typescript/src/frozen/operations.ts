/** What a function awaits. */
import { type Observer, storage } from '../functions/idle.js';
import { copied } from '../functions/values.js';
import type { Use } from './definition.js';

/** A step, a wait or a child workflow. It starts when the function awaits it. */
export interface Operation<Result> extends PromiseLike<Result> {
  readonly '~request': Request;
}

export interface Request {
  readonly name: string;
  readonly arguments: unknown;
  /** The arguments as the function passed them. */
  readonly value?: unknown;
  readonly source: string;
  readonly read: (value: unknown) => unknown;
  readonly use: Use | undefined;
  readonly parts: readonly Request[];
}

/** Returns the operations of `all` or `race`, or else the operation itself. */
export function partsOf(request: Request): readonly Request[] {
  return request.parts.length > 0 ? request.parts : [request];
}

export interface Waiter {
  request: Request;
  resolve: (result: never) => void;
  reject: (error: unknown) => void;
}

/** What a function has done since it was resumed. */
export interface Activity extends Observer {
  created: Request[];
  waiters: Waiter[];
  ending?: { output: unknown } | { error: unknown };
  /** The error of an async function that nothing awaits. */
  stray?: { error: unknown };
}

/** Calls a workflow function, and records in `activity` what it does from then on. */
export function observe(activity: Activity, action: () => PromiseLike<unknown>): void {
  void storage().run(activity, async () => {
    try {
      activity.ending = { output: await action() };
    } catch (error) {
      activity.ending = { error };
    }
  });
}

export function operation<Result>(
  source: string,
  name: string,
  input: unknown,
  { read = () => undefined, use, parts = [] }: Partial<Request> = {},
): Operation<Result> {
  const activity = storage().getStore() as Activity | undefined;
  if (!activity) throw new TypeError(`${name} can be called only by a workflow function`);
  if (!activity.created) {
    throw new TypeError(`${name} is declared with 'pawl-sdk'; import from 'pawl-sdk/functions'`);
  }
  const request = { name, arguments: copied(input), value: input, source, read, use, parts };
  activity.created.push(request);
  return {
    '~request': request,
    then: (onResult, onError) =>
      new Promise<Result>((resolve, reject) => {
        activity.waiters.push({ request, resolve, reject });
      }).then(onResult, onError),
  };
}
