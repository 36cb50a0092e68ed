/** What a handler receives, and how its result or exception becomes a report. */
import type { Baggage } from '../baggage.js';
import { dataMembers } from '../error-data.js';
import { type Effect, isError, messageOf, nameOf, statedFacts, StepError } from '../errors.js';
import { stringify } from '../json.js';

const ERROR_TEXT_BYTES_MAX = 8192;
const MESSAGE_BYTES_MAX = 2048;
const CAUSE_BYTES_MAX = 256;
const CAUSES_MAX = 8;
const FRAMES_MAX = 20;
const ARGUMENTS = Symbol.for('pawl.arguments');
/** The key of `Assigned` in a step. A step that a test has made lacks it. */
export const ASSIGNED = Symbol.for('pawl.assigned');

/** The members of a poll's step that only `once` needs. */
export interface Assigned {
  step: number;
  timeoutMs: number | null;
  atMostOnce: boolean;
}

/** One attempt at a step of a workflow. */
export interface Step<Input = unknown> {
  /** The task's `with`, or its input. An integer beyond 2^53 is a `bigint`. */
  readonly input: Input;
  readonly type: string;
  readonly namespace: string;
  readonly workflowId: string;
  readonly run: string;
  /** Starts at 1. */
  readonly attempt: number;
  /** The same for all attempts of this step, and unique to it. */
  readonly idempotencyKey: string;
  /** `partition-term-index-ordinal`; the last three parts increase with every dispatch. */
  readonly fence: string;
  /** When the enclosing timeouts expire, by the cluster clock. */
  readonly deadline: Date | undefined;
  /** The W3C trace context of this attempt. */
  readonly traceparent: string | undefined;
  /** The context from the start of the run, or of its ancestor. A worker always sets it. */
  readonly baggage?: Baggage;
  /**
   * Aborted when the step is revoked, or when the worker's drain times out. From then on, the
   * result of a handler that has taken the signal no longer completes the step.
   */
  readonly signal: AbortSignal;
}

/** The step that a worker passes to a handler. `Step` is the part that a program can construct. */
export interface WorkerStep<Input = unknown> extends Step<Input> {
  /**
   * Leaves the step open when the handler returns, and ignores the handler's result. Any process
   * can then finish it with `client.completeStep` or `client.failStep`.
   */
  readonly detach: () => void;
  /** The value that an earlier attempt saved last. */
  readonly checkpoint: unknown;
  /** Sets the value that `why` shows. Throws a `PawlError` beyond 1 KiB of JSON. */
  readonly progress: (value: unknown) => void;
  /** Appends a line to the log, of which `why` shows the last 8 KiB. */
  readonly log: (text: string) => void;
  /**
   * Saves a checkpoint for the next attempt, and resolves when it is committed. Rejects with the
   * code `LIMIT` beyond 16 KiB of JSON, and with `STALE` if the worker has lost the step.
   */
  readonly save: (value: unknown) => Promise<void>;
}

/** What every handler receives. It is a separate type because programs construct `WorkerStep`. */
export interface StreamingStep<Input = unknown> extends WorkerStep<Input> {
  /**
   * Sends text or another JSON value to the followers of the workflow, without waiting. Beyond
   * 64 KiB of JSON, a text is split, and followers get a gap for any other value.
   */
  readonly stream: (chunk: unknown) => void;
}

/** A handler that can also stream. Every `WorkerHandler` is one. */
export type StreamingHandler<Input = unknown, Output = unknown> = (
  step: StreamingStep<Input>,
) => Output | Promise<Output>;

export type Handler<Input = unknown, Output = unknown> = (
  step: Step<Input>,
) => Output | Promise<Output>;

/** A handler that can use the members of `WorkerStep`. Every `Handler` is one. */
export type WorkerHandler<Input = unknown, Output = unknown> = (
  step: WorkerStep<Input>,
) => Output | Promise<Output>;

/**
 * Returns the handler for a function that takes the step's input, and optionally the step. Bind a
 * method first, as in `plain(billing.charge.bind(billing))`.
 */
export function plain<Input = void, Output = unknown>(
  action: (input: Input, step: StreamingStep<Input>) => Output | Promise<Output>,
): WorkerHandler<Input, Output> {
  if (typeof action !== 'function') throw new TypeError('plain takes a function');
  return (step) => action(step.input, step as StreamingStep<Input>);
}

/**
 * Runs around a handler, and returns the step's output. To change the input, pass a copy of the step
 * to `next`.
 */
export type Middleware = (
  step: WorkerStep,
  next: (step?: WorkerStep) => Promise<unknown>,
) => unknown;

/** The first middleware is the outermost. */
export function withMiddleware(
  handler: WorkerHandler,
  chain: readonly Middleware[],
): WorkerHandler {
  return chain.reduceRight<WorkerHandler>(
    (inner, middleware) => (step) =>
      middleware(step, async (changed = step) => await inner(changed)),
    handler,
  );
}

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

type Verdict<Value> =
  { readonly value: Value; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

/** A validator that implements Standard Schema, as those of Zod, Valibot and ArkType do. */
export interface Schema<Value> {
  readonly '~standard': {
    readonly validate: (value: unknown) => Verdict<Value> | Promise<Verdict<Value>>;
  };
}

/** Returns the value that a schema has accepted, or its issues with their paths from `root`. */
export function validated<Value>(
  verdict: Verdict<Value>,
  root: string,
): { value: Value } | { problem: string } {
  if (!verdict.issues) return { value: verdict.value };
  const lines = verdict.issues.map(({ path = [], message }) => {
    const keys = path.map((part) => String(typeof part === 'object' ? part.key : part));
    return `${[root, ...keys].join('.')}: ${message}`;
  });
  return { problem: lines.join('; ') };
}

/** Returns the validated input, or throws a `validation` error that is not retried. */
export async function validate<Value>(schema: Schema<Value>, input: unknown): Promise<Value> {
  const result = validated(await schema['~standard'].validate(input), 'input');
  if ('problem' in result) throw invalidInput(result.problem);
  return result.value;
}

/** Replaces the input of a step with the value that its schema has returned. */
export function withValidInput(step: WorkerStep, input: unknown): WorkerStep {
  return Object.assign(step, { input, [ARGUMENTS]: argumentsOf(step) });
}

/** Returns the input without the defaults of a schema, which can differ between attempts. */
export function argumentsOf(step: Step): unknown {
  return ARGUMENTS in step ? step[ARGUMENTS] : step.input;
}

/** Fails a step whose handler has not run. */
export function invalidInput(detail: string): StepError {
  return new StepError(detail, {
    type: 'validation',
    status: 400,
    retryable: false,
    effect: 'none',
  });
}

/** How a step ended. `members` is JSON text to append to its report. */
export interface Ending<Json = string> {
  outcome: 'completed' | 'failed' | 'returned' | 'handed-over' | 'detached' | 'revoked';
  members: Json;
  /** The JSON of a turn of a function, whose host waits for the cluster's verdict. */
  turn?: Json;
}

/** Returns the JSON of a report in pieces. */
export function reportParts<Json>(
  { fence, run, step }: { fence: string; run: string; step: number },
  { outcome, members, turn }: Ending<Json>,
): (string | Json)[] {
  const head = JSON.stringify({ fence, run, step, outcome }).slice(0, -1);
  return turn ? [head, members, ',"turn":', turn, '}'] : [head, members, '}'];
}

/** Returns valid Unicode without NUL of at most `size` bytes. */
function errorText(text: string | undefined, size = ERROR_TEXT_BYTES_MAX): string | undefined {
  if (!text) return undefined;
  const bytes = Buffer.from(String(text).replaceAll('\0', '\uFFFD'));
  if (bytes.length <= size) return bytes.toString();
  return `${bytes.toString('utf8', 0, size - 6).replace(/\uFFFD$/, '')}...`;
}

/** Returns the first errors that led to this one, directly or not. */
function causesOf(thrown: unknown): unknown[] {
  const found = new Set([thrown]);
  for (const each of found) {
    if (!isError(each)) continue;
    const { cause, errors } = each as Partial<AggregateError>;
    for (const inner of [cause, ...(Array.isArray(errors) ? (errors as unknown[]) : [])]) {
      if (inner !== undefined && inner !== null && found.size <= CAUSES_MAX) found.add(inner);
    }
  }
  return [...found].slice(1);
}

/** Returns the message, the causes and the stack trace of an unexpected exception. */
function detailOf(thrown: unknown): string {
  const message = messageOf(thrown);
  const causes = causesOf(thrown).map(
    (cause) =>
      `\nCaused by: ${nameOf(cause)}: ${errorText(messageOf(cause), CAUSE_BYTES_MAX) ?? ''}`,
  );
  // The stack starts with the message, whose lines can look like frames.
  const stack = isError(thrown) ? String(thrown.stack).replace(message, '') : '';
  const frames = stack
    .match(/^ +at .*/gm)
    ?.slice(0, FRAMES_MAX)
    .join('\n');
  return `${errorText(message, MESSAGE_BYTES_MAX) ?? ''}${causes.join('')}${frames ? `\n\n${frames}` : ''}`;
}

/** Returns the step error that describes any other exception. */
export function unexpected(thrown: unknown, effect: Effect): StepError {
  return new StepError(detailOf(thrown), { status: 500, title: nameOf(thrown), effect });
}

function failure(problem: { data?: unknown; [member: string]: unknown }): Ending {
  // Only `stringify` writes the large integers of data, but it would throw on a status of NaN.
  const data = problem.data === undefined ? '' : `,"data":${stringify(problem.data)}`;
  const others = JSON.stringify({ ...problem, data: undefined }).slice(1, -1);
  return { outcome: 'failed', members: `,"error":{${others ? others + data : data.slice(1)}}` };
}

export function failed(thrown: unknown): Ending {
  const error = thrown instanceof StepError ? thrown : unexpected(thrown, 'unknown');
  const message = error === thrown ? undefined : messageOf(thrown) || nameOf(thrown);
  return failure({
    type: errorText(error.type),
    status: error.status,
    title: errorText(error.title),
    detail: errorText(error.message),
    ...statedFacts(error),
    retryAfterMs: error.retryAfterMs && Math.ceil(error.retryAfterMs),
    message: errorText(message, MESSAGE_BYTES_MAX),
    ...dataMembers(error),
  });
}

/** Returns whether an error states that its step has happened, or that it has not. */
export function provesEffect(thrown: unknown): boolean {
  return thrown instanceof StepError && (thrown.effect === 'none' || thrown.effect === 'done');
}

/** A failure that another attempt would repeat. */
export function finalError(detail: string): StepError {
  return new StepError(detail, { retryable: false, effect: 'unknown' });
}

/** Tells the cluster that the handler of a revoked step has exited. A function can wait for that. */
export function stoppedReport(): Ending {
  return failed(new StepError('the step was revoked', { status: 500, effect: 'unknown' }));
}

/** Fails a step whose handler has succeeded. An older cluster recognises the title. */
export function undeliverable(detail: string): StepError {
  return new StepError(detail, { title: 'Undeliverable result', retryable: false, effect: 'done' });
}

/** Throws a `StepError` if the output cannot be sent. */
export function completed(output: unknown): Ending {
  let text: string;
  try {
    text = stringify(output);
  } catch (error) {
    throw undeliverable(`the handler's result cannot be serialised: ${messageOf(error)}`);
  }
  return { outcome: 'completed', members: `,"output":${text}` };
}
