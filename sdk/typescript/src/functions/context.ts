/** The first argument of a workflow function. */
import { createHash } from 'node:crypto';

import { type Baggage, readBaggage } from '../baggage.js';
import { type Duration, toMs } from '../duration.js';
import type { Effect } from '../errors.js';
import type { DataOf, Message } from '../typed.js';
import type { StreamingStep, WorkerHandler } from '../worker/step.js';
import { type DeclaredSignal, type DeclaredUpdate, lineOf, timerOf } from './declarations.js';
import type { StepFailedError } from './errors.js';
import type { Execution } from './execution.js';
import { fieldsOfValidator } from './fields.js';
import { storage } from './idle.js';
import { type FunctionLogger, functionLogger } from './logger.js';
import { Scope } from './scope.js';
import { callerOf } from './source.js';
import {
  checkOptions,
  checkServed,
  handlingOf,
  type InlineStepOptions,
  membersOf,
  sourceOf,
  withCheckedResult,
} from './steps.js';
import { checked, milliseconds, type Reject, type Unsupported } from './values.js';

/** The result of `ctx.scope`. */
export interface CancellableScope<Result> extends Promise<Result> {
  /** Throws a `CancelledError` wherever the scope waits. It can then clean up. */
  cancel(): void;
}

const noResult = (): void => undefined;

function step<Output, Input = null>(
  name: string & Reject<Unsupported<Output> | Unsupported<Input>>,
  closure: (step: StreamingStep<Input>) => Output | Promise<Output>,
  options: InlineStepOptions & { input?: Input } = {},
): Promise<Output> {
  const scope = Scope.current('ctx.step');
  const { execution } = scope;
  if (typeof closure !== 'function') throw new TypeError('ctx.step takes a name and a function');
  checkOptions(name, options);
  checkServed(execution, options.compensate);

  const source = sourceOf(execution, name, step);
  const input =
    options.input === undefined ? undefined : checked(`the input of ${name}`, options.input);
  const command = {
    command: 'step',
    name,
    source,
    arguments: input,
    ...membersOf(name, options),
  };
  const inline = { closure: withCheckedResult(name, closure as WorkerHandler), input };
  return execution.operate(scope, command, { inline, ...handlingOf(options) }) as Promise<Output>;
}

function sleep(duration: Duration | Date): Promise<void> {
  return startSleep(Scope.current('ctx.sleep'), toMs(duration), sleep);
}

function sleepUntil(time: Date): Promise<void> {
  const scope = Scope.current('ctx.sleepUntil');
  if (typeof time !== 'object' || !Number.isFinite(time?.getTime?.())) {
    throw new TypeError('ctx.sleepUntil takes a valid Date, as in new Date(input.endsAt)');
  }
  return startSleep(scope, time, sleepUntil);
}

function startSleep(
  scope: Scope,
  duration: number | Date,
  callee: typeof sleepUntil,
): Promise<void> {
  const { execution } = scope;
  const isTime = typeof duration === 'object';
  const until = execution.now + milliseconds(isTime ? +duration - execution.now : duration);
  const command = { command: 'sleep', source: lineOf(execution, callee), until };
  return execution.operate(scope, command, { read: noResult }) as Promise<void>;
}

function until(predicate: () => unknown, options?: { timeoutMs: Duration }): Promise<boolean> {
  const scope = Scope.current('ctx.until');
  if (typeof predicate !== 'function') throw new TypeError('ctx.until takes a function');
  const timer = timerOf(scope.execution, options, until);
  return scope.execution.until(scope, predicate, timer) as Promise<boolean>;
}

function scope<Result>(
  action: () => Promise<Result>,
  options?: { timeoutMs: Duration },
): CancellableScope<Result> {
  const parent = Scope.current('ctx.scope');
  const timer = timerOf(parent.execution, options, scope);
  return parent.execution.branch(parent, action, timer);
}

function shield<Result>(action: () => Promise<Result>): Promise<Result> {
  const parent = Scope.current('ctx.shield');
  if (typeof action !== 'function') {
    throw new TypeError('ctx.shield takes a function, as in ctx.shield(() => release(id))');
  }
  return parent.execution.shield(parent, action);
}

function on<Data>(signal: DeclaredSignal<Data>, handler: (data: Data) => unknown): () => void;
function on<Data, Reply>(
  update: DeclaredUpdate<Data, Reply>,
  handler: (data: Data) => Reply | Promise<Reply>,
): () => void;
function on(
  message: DeclaredSignal<unknown> | DeclaredUpdate<unknown, unknown>,
  handler: (data: unknown) => unknown,
): () => void {
  const { execution } = Scope.current('ctx.on');
  if (!message?.['~message'] || typeof handler !== 'function') {
    throw new TypeError('ctx.on takes a declared signal or update, and a function');
  }
  const { schema, hasReply } = message['~message'];
  return execution.handle(message.type, schema, hasReply, handler);
}

function expose<State>(read: (() => State) & Reject<Unsupported<State>>): void {
  if (typeof read !== 'function') throw new TypeError('ctx.expose takes a function');
  const { execution } = Scope.current('ctx.expose');
  execution.exposed = read;
  execution.exposedAt = callerOf(expose);
}

function setAttributes(values: Readonly<Record<string, string | number | boolean | null>>): void {
  const command = { command: 'attributes', values: checked('the attributes', values) };
  Scope.current('ctx.setAttributes').execution.issue(command);
}

function signal<Data>(
  workflowId: string,
  message: string | Message<Data, unknown>,
  ...[data]: DataOf<Data>
): Promise<void> {
  const current = Scope.current('ctx.signal');
  const type = typeof message === 'string' ? message : message.type;
  const source = lineOf(current.execution, signal);
  const given = checked(`the data of ${type}`, data);
  const command = { command: 'signal', source, workflowId, type, arguments: given };
  const fields = fieldsOfValidator((message as Partial<DeclaredSignal<Data>>)['~message']?.schema);
  return current.execution.operate(current, command, { read: noResult, fields }) as Promise<void>;
}

function compensate(): Promise<void> {
  const current = Scope.current('ctx.compensate');
  const { execution } = current;
  const command = { command: 'compensate', source: lineOf(execution, compensate) };
  const read = (): void => execution.conclusion.noteCompensated();
  return execution.operate(current, command, { read }) as Promise<void>;
}

function commit(): void {
  const scope = Scope.current('ctx.commit');
  scope.execution.commit(scope);
}

function settle(error: StepFailedError, effect: Effect): void {
  const { execution } = Scope.current('ctx.settle');
  if (!['done', 'none', 'unknown'].includes(effect)) {
    throw new TypeError(`the effect must be 'done', 'none' or 'unknown', not ${String(effect)}`);
  }
  execution.settle(error, effect, callerOf(settle));
}

function continueWith(input: unknown, ...removed: []): Promise<never> {
  const { execution, isHandler } = Scope.current('ctx.continueWith');
  if (isHandler) throw new TypeError('call ctx.continueWith from the function, not from a handler');

  if ((removed as unknown[]).some((each) => each !== undefined)) {
    // A `throw` would enter the function's error path.
    const remedy = 'it always runs the finally blocks; remove the option unwind, and retry';
    execution.noteDefect(new TypeError(`ctx.continueWith takes no options: ${remedy}`));
  }

  const isLate = typeof input === 'function';
  if (!isLate && execution.hasAsyncHandlers) {
    throw new TypeError(
      'a handler that is still running could change the state after this call; ' +
        'pass a function, as in ctx.continueWith(() => state)',
    );
  }
  const value = isLate ? (input as () => unknown) : () => input;
  return execution.conclusion.continueWith(value, callerOf(continueWith));
}

/** Gives a function its operations, and values that are the same in every replay. */
export class Context {
  readonly workflowId: string;
  readonly run: string;
  /** The version of the run, which differs from the function's if that has `also`. */
  readonly version: string;
  /** The context that the caller has passed to the start of this run, or of its ancestor. */
  readonly baggage: Baggage;
  /** The ID of the workflow that has started this one as its child. */
  readonly parentId: string | undefined;
  /**
   * Runs a closure as a step. A replay skips it, so it must return whatever it changes. The option
   * `input` is recorded, compared in replays, and passed to the closure.
   */
  readonly step = step;
  /** Waits for a duration from `now`, or until a time. */
  readonly sleep = sleep;
  /** Waits until a time. One in the past ends the wait as soon as possible. */
  readonly sleepUntil = sleepUntil;
  /** Waits until a predicate over the function's variables holds. False after the timeout. */
  readonly until = until;
  /** Starts an async function whose waits can be cancelled together, or after a timeout. */
  readonly scope = scope;
  /** Runs an async function to its end. A cancellation in the meantime is thrown afterwards. */
  readonly shield = shield;
  /**
   * Handles every signal or update of a type. Throw a `RejectedError` to refuse one. Returns a
   * function that removes the handler; further messages then wait.
   */
  readonly on = on;
  /** Publishes up to 16 KiB of state, which clients read without a worker. */
  readonly expose = expose;
  /** Changes the attributes by which the run can be found. Null removes one. */
  readonly setAttributes = setAttributes;
  /** Sends a signal to another workflow of the namespace. */
  readonly signal = signal;
  /** Runs the pending compensations, in reverse order of completion. */
  readonly compensate = compensate;
  /** Discards the pending compensations. */
  readonly commit = commit;
  /**
   * States what the step of a caught error has done, so that no operator has to. `unknown` declares
   * that the function has dealt with the doubt.
   */
  readonly settle = settle;
  /**
   * Ends the run once its handlers have finished, and starts the next with the same ID and the
   * waiting signals. A function is called at that point, and returns the input.
   *
   * The result rejects with a `ContinuedError`, and the run waits for the function's `finally`
   * blocks.
   */
  readonly continueWith = continueWith;
  readonly #execution: Execution;
  #count = 0;

  constructor(execution: Execution, workflowId: string, run: string) {
    this.workflowId = workflowId;
    this.run = run;
    this.version = execution.version;
    this.baggage = readBaggage(execution.baggage);
    this.parentId = execution.parentId;
    this.#execution = execution;
  }

  /** When the last result or signal arrived, or the run started, by the cluster clock. */
  get now(): Date {
    return new Date(this.#execution.now);
  }

  /** Whether the running code repeats recorded turns. Never let it decide about an operation. */
  get isReplaying(): boolean {
    return this.#execution.isReplaying && storage().getStore() !== undefined; // Not in a closure.
  }

  /** Writes to the worker's logger, with the workflow's ID. It is silent in replays. */
  get logger(): FunctionLogger {
    return functionLogger(this.#execution.logger, this);
  }

  /** Returns a number from 0 to less than 1. It is not secret. */
  random(): number {
    return this.#bytes().readUIntBE(0, 6) / 2 ** 48;
  }

  /** Returns a UUID of version 4. It is not secret. */
  uuid(): string {
    const hex = this.#bytes().toString('hex');
    return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, '$1-$2-4$3-8$4-$5');
  }

  #bytes(): Buffer {
    Scope.current('ctx.random or ctx.uuid'); // A replay skips closures, and would count fewer calls.
    return createHash('sha256').update(`${this.run}:${++this.#count}`).digest();
  }
}
