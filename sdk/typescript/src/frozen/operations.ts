/** What a function awaits, and the errors that it can meet. */
import { AsyncLocalStorage } from 'node:async_hooks';

import { brand, type Problem } from '../errors.js';
import { parse, stringify } from '../json.js';
import type { Json, Use } from './definition.js';

const STANDARD_TYPE = /^https:\/\/serverlessworkflow\.io\/spec\/1\.0\.0\/errors\//;
const OWN_TYPE = /^https:\/\/pawl\.dev\/errors\/(?=(outcome-unknown|breaker-open|quota-exceeded)$)/;
const SURROGATE = /[\ud800-\udfff]/;
const PLAIN_DEPTH_MAX = 32;
const KEY = Symbol.for('pawl.activity');

/** A step or a child workflow has failed, after its retries. */
export class StepFailedError extends Error {
  override name = 'StepFailedError';
  /** The name of the step or child. */
  readonly step: string;
  /** A URI, or the name of a standard type such as `timeout`. */
  readonly type: string;
  readonly status: number;
  readonly title: string | undefined;
  readonly detail: string;
  readonly problem: Problem;

  constructor(step: string, problem: Problem) {
    super(`${step} failed: ${problem.detail || problem.title || problem.type}`);
    this.step = step;
    this.type = (problem.type ?? 'runtime').replace(STANDARD_TYPE, '').replace(OWN_TYPE, '');
    this.status = problem.status ?? 500;
    this.title = problem.title;
    this.detail = problem.detail ?? '';
    this.problem = { ...problem };
    // The frames are the SDK's. They differ in a replay, and a function may pass them to a step.
    this.stack = `${this.name}: ${this.message}`;
  }
}

/** A function has a defect, or does not match its history. A worker raises an incident. */
export class WorkflowCodeError extends Error {
  override name = 'WorkflowCodeError';
}

brand(StepFailedError, 'StepFailedError');
brand(WorkflowCodeError, 'WorkflowCodeError');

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
export interface Activity {
  created: Request[];
  waiters: Waiter[];
  ending?: { output: unknown } | { error: unknown };
  /** The error of an async function that nothing awaits. */
  stray?: { error: unknown };
}

/** One for the process, which may have loaded both the ES module and the CommonJS build. */
function storage(): AsyncLocalStorage<Activity> {
  return ((globalThis as { [KEY]?: AsyncLocalStorage<Activity> })[KEY] ??= new AsyncLocalStorage());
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

/**
 * Records the unhandled rejections of workflow functions, until the returned function is called.
 * One run would otherwise crash each worker that receives it.
 */
export function watchRejections(): () => void {
  const others: unknown[] = [];
  const record = (error: unknown): void => {
    const activity = storage().getStore();
    if (activity) activity.stray ??= { error };
    else if (process.listenerCount('unhandledRejection') === 1) others.push(error);
  };
  process.on('unhandledRejection', record);
  return () => {
    process.off('unhandledRejection', record);
    for (const error of others) void Promise.reject(error as Error); // Node.js decides, as usual.
  };
}

/** Returns a copy, or undefined if JSON could change or reject any part of the value. */
function plainCopy(value: unknown, depth: number): unknown {
  if (value === null || typeof value === 'boolean') return value;
  if (typeof value === 'string') return SURROGATE.test(value) ? undefined : value;
  if (typeof value === 'number') {
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER ? value + 0 : undefined; // -0 + 0 is 0
  }
  if (typeof value !== 'object' || depth === PLAIN_DEPTH_MAX || 'toJSON' in value) return undefined;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Array.prototype) {
    const items = (value as unknown[]).map((item) => plainCopy(item, depth + 1));
    return items.includes(undefined) ? undefined : items;
  }
  if (prototype !== Object.prototype) return undefined;
  const copy: Json = {};
  for (const key of Object.keys(value)) {
    const member = plainCopy((value as Json)[key], depth + 1);
    if (member === undefined || key === '__proto__') return undefined;
    copy[key] = member;
  }
  return copy;
}

/** Returns a value as JSON data that shares nothing with it. */
export function copied(value: unknown): unknown {
  return plainCopy(value, 0) ?? parse(stringify(value)); // The first is several times faster.
}

export function milliseconds(duration: number, minimum = 0): number {
  if (!Number.isFinite(duration)) throw new TypeError(`${duration} is no number of milliseconds`);
  return Math.max(Math.ceil(duration), minimum);
}

/** Returns `FILE:LINE` for one frame of a stack trace. */
export function sourceLine(frame: string): string | undefined {
  const name = frame.slice(Math.max(frame.lastIndexOf('/'), frame.lastIndexOf('\\')) + 1);
  return /^(.+:\d+):\d+\)?$/.exec(name)?.[1];
}

/** Returns the line that called `callee`. */
export function callerOf(callee: (...parameters: never[]) => unknown): string {
  const holder: { stack?: unknown } = {};
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 1;
  Error.captureStackTrace(holder, callee);
  Error.stackTraceLimit = limit;
  return sourceLine(String(holder.stack)) ?? 'unknown:0';
}

export function operation<Result>(
  source: string,
  name: string,
  input: unknown,
  { read = () => undefined, use, parts = [] }: Partial<Request> = {},
): Operation<Result> {
  const activity = storage().getStore();
  if (!activity) throw new TypeError(`${name} can be called only by a workflow function`);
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
