/* eslint-disable @typescript-eslint/no-unsafe-declaration-merging -- see `derive` */
import { type Duration, toMs } from './duration.js';

/** An RFC 9457 problem object, such as the error that ended a workflow. */
export interface Problem {
  type?: string;
  status?: number;
  title?: string;
  detail?: string;
  /** The path of the task that failed. */
  instance?: string;
  [member: string]: unknown;
}

/**
 * `none`: the call changed nothing. `unknown`: the call may have taken effect. `accepted`: the call
 * started a workflow, and then the workflow or the wait for it failed.
 */
export type Outcome = 'none' | 'unknown' | 'accepted';

export interface PawlErrorDetails {
  code: string;
  outcome?: Outcome;
  retryable?: boolean;
  retryAfterMs?: number | undefined;
  response?: Problem | undefined;
  cause?: unknown;
}

/**
 * Makes `instanceof` accept the errors of the other build, in a process that has loaded both the ES
 * module and the CommonJS build.
 */
export function brand(base: abstract new (...parameters: never[]) => Error, name: string): void {
  const mark = Symbol.for(`pawl.${name}`);
  Object.defineProperty(base.prototype, mark, { value: true });
  Object.defineProperty(base, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      if (this !== base) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === 'object' && value !== null && mark in value;
    },
  });
}

/** Returns the text of an error without its causes and its stack trace. */
export function summaryOf({ message, detail, title }: Problem): string {
  return (message as string | undefined) || detail || title || '';
}

/**
 * Gives a class members that are computed until something assigns them, as Hapi does with `data`.
 * Declare their types in an interface, which a subclass can override with a field or an accessor.
 */
export function derive<Base extends Error>(
  base: abstract new (...parameters: never[]) => Base,
  members: { [Name in keyof Base]?: (error: Base) => Base[Name] },
): void {
  for (const [name, read] of Object.entries<(error: Base) => unknown>(members as never)) {
    Object.defineProperty(base.prototype, name, {
      configurable: true,
      get(this: Base) {
        return this === base.prototype ? undefined : read(this);
      },
      set(this: Base, value: unknown) {
        const plain = { value, writable: true, enumerable: true, configurable: true };
        Object.defineProperty(this, name, plain);
      },
    });
  }
}

/** A subclass may have a member `data` of its own, which is not sent. */
function attach(error: Error, data: unknown): void {
  if (data === undefined) return;
  Object.defineProperties(error, {
    '~data': { value: data },
    data: { value: data, writable: true, configurable: true }, // Loggers do not list it.
  });
}

/** A call that failed. */
export class PawlError extends Error {
  override name = 'PawlError';
  /** One of pawl's error codes, such as `NOT_FOUND`. */
  readonly code: string;
  /** A stable refinement of the code, such as `run-finished`, or else `not-found` and so on. */
  readonly reason: string;
  /** The values of the reason, such as `{ status: 'completed' }`. */
  readonly values: Record<string, unknown>;
  readonly retryable: boolean;
  readonly retryAfterMs: number | undefined;
  /** The gateway's error response, if it sent one. */
  readonly response: Problem | undefined;
  outcome: Outcome;
  /** Repeat a call whose outcome is unknown with this key; it takes effect at most once. */
  idempotencyKey: string | undefined;

  constructor(message: string, details: PawlErrorDetails) {
    super(`${details.code}: ${message}`, details.cause ? { cause: details.cause } : {});
    this.code = details.code;
    this.reason =
      (details.response?.reason as string | undefined) ??
      details.code.toLowerCase().replaceAll('_', '-');
    this.values = (details.response?.values as Record<string, unknown> | undefined) ?? {};
    this.outcome = details.outcome ?? 'none';
    this.retryable = details.retryable ?? false;
    this.retryAfterMs = details.retryAfterMs;
    this.response = details.response;
  }
}

/** The workflow faulted, or was cancelled or terminated. */
export class WorkflowFailedError extends PawlError {
  override name = 'WorkflowFailedError';
  /** The error that ended the workflow. */
  readonly problem: Problem;

  constructor(message: string, details: PawlErrorDetails) {
    super(message, details);
    this.problem = (details.response?.error as Problem | null | undefined) ?? {};
  }
}

export interface WorkflowFailedError {
  /** The text of the error that ended the workflow, without causes and a stack trace. */
  summary: string;
  /** The JSON data of that error, if it has any. */
  data: unknown;
}

derive(WorkflowFailedError, {
  summary: ({ problem, message }) => summaryOf(problem) || message,
  data: ({ problem }) => problem.data,
});

/** Whether a failed attempt did its work. */
export type Effect = 'none' | 'unknown' | 'done';

export interface StepErrorOptions {
  /** A URI, or the last segment of a standard type such as `communication`. Default: `runtime`. */
  type?: string;
  /** An HTTP-style status code. Default: that of the type. */
  status?: number;
  title?: string;
  /** False prevents another attempt, whatever the retry policy specifies. Default: true. */
  retryable?: boolean;
  /** The minimum delay before the next attempt. */
  retryAfterMs?: Duration;
  /** A step that is `done` is not retried. Default: inferred from the type and the status. */
  effect?: Effect;
  /** Another attempt can help, whatever the status. This makes `unknown` the default effect. */
  temporary?: boolean;
  /** Up to 16 KiB of JSON data for the function, the `catch` or the client. */
  data?: unknown;
  cause?: unknown;
}

/** The standard types whose default status is not retried. */
const REJECTIONS = new Map([
  ['configuration', 400],
  ['validation', 400],
  ['expression', 400],
  ['authentication', 401],
  ['authorization', 403],
]);
const warnedStatuses = new Set<number>();

function warnIfNotRetried({ type, status }: StepError): void {
  const code = status ?? REJECTIONS.get(type.replace(/^.*\/errors\//, '')) ?? 500;
  if (code >= 500 || code === 408 || code === 429 || warnedStatuses.has(code)) return;

  warnedStatuses.add(code);
  console.warn(
    `pawl: StepError: retryable: true only permits a retry, and by default the status ${code} ` +
      'gets none; pass temporary: true to request one',
  );
}

/** Thrown by a handler to fail its step with an error that a `catch` can match. */
export class StepError extends Error {
  override name = 'StepError';
  readonly type: string;
  readonly status: number | undefined;
  readonly title: string | undefined;
  readonly retryable: boolean;
  readonly retryAfterMs: number | undefined;
  readonly effect?: Effect | undefined;
  readonly temporary?: boolean;
  declare readonly '~data'?: unknown;

  constructor(detail: string, options: StepErrorOptions = {}) {
    super(detail, options.cause ? { cause: options.cause } : {});
    this.type = options.type ?? 'runtime';
    this.status = options.status;
    this.title = options.title;
    this.retryable = options.retryable ?? true;
    this.retryAfterMs = toMs(options.retryAfterMs);
    this.effect = options.effect;
    this.temporary = options.temporary ?? false;
    attach(this, options.data);
    if (![undefined, 'none', 'unknown', 'done'].includes(this.effect)) {
      throw new TypeError(`effect must be "none", "unknown" or "done", but is "${this.effect}"`);
    }
    if (options.retryable === true && !this.temporary) warnIfNotRetried(this);
  }
}

/** Returns the members of a report that state its effect, and whether a retry can help. */
export function statedFacts({ effect, retryable, temporary }: StepError): {
  effect: Effect | undefined;
  retryable: boolean | undefined;
} {
  // An older cluster ignores the effect, but must not repeat work that is done either.
  const isFinal = !retryable || effect === 'done';
  return {
    effect: effect ?? (temporary ? 'unknown' : undefined),
    retryable: isFinal ? false : temporary || undefined,
  };
}

/** Thrown by a function's handler to refuse an update, and by the client that has sent it. */
export class RejectedError extends Error {
  override name = 'RejectedError';
  declare readonly '~data'?: unknown;

  constructor(message?: string, options?: { cause?: unknown; data?: unknown }) {
    super(message, options);
    attach(this, options?.data);
  }
}

export interface RejectedError {
  /** Up to 16 KiB of JSON data for the sender. */
  data?: unknown;
}

export interface StepError {
  data?: unknown;
}

brand(RejectedError, 'RejectedError');
brand(PawlError, 'PawlError');
brand(WorkflowFailedError, 'WorkflowFailedError');
brand(StepError, 'StepError');

export function invalid(message: string, cause?: unknown): PawlError {
  return new PawlError(message, { code: 'INVALID', cause });
}

/** Under Jest, the errors of Node.js are not instances of the global `Error`. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}

export function nameOf(error: unknown): string {
  return isError(error) ? String(error.name) : 'Error';
}

export function messageOf(error: unknown): string {
  try {
    if (!isError(error)) return String(error);
    const { errors } = error as Partial<AggregateError>;
    if (!error.message && Array.isArray(errors)) return errors.map(messageOf).join('; ');
    return String(error.message);
  } catch {
    return 'a value without a string form';
  }
}
