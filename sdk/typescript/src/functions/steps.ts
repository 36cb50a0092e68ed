/** Declared steps, and the options that they share with inline steps. */
import { type Duration, membersToMs, toMs } from '../duration.js';
import { invalid, messageOf } from '../errors.js';
import type { StepType } from '../typed.js';
import { checkNotStopped } from '../worker/cancellation.js';
import { type StreamingHandler, undeliverable, type WorkerHandler } from '../worker/step.js';
import type { Execution, OperationOptions } from './execution.js';
import { checkFields, type Fields, fieldsOfCheck } from './fields.js';
import type { Json } from './protocol.js';
import { Scope } from './scope.js';
import { callerOf } from './source.js';
import { checked, milliseconds, type Reject, type Unsupported } from './values.js';

const NAME = /^[^/~\p{Control}]{1,128}$/u;
const SOURCES_MAX = 1000;
const RETURNS_COPY = Symbol('returnsCopy');

/** Applies to errors with the status 408, 429 or 5xx, and to unexpected exceptions. */
export interface RetryPolicy {
  /** The number of attempts after the first. Default: no limit. */
  retries?: number;
  /** The first delay. Default: 500. */
  delayMs?: Duration;
  /** Multiplies the delay after each attempt. Default: 2. */
  factor?: number;
  /** Default: 60,000. */
  maxDelayMs?: Duration;
  /** The largest random addition to a delay. Default: 0. */
  jitterMs?: Duration;
  /** Limits the time of all attempts together. */
  totalMs?: Duration;
}

export interface InlineStepOptions {
  /** Default: 10 attempts. */
  retry?: RetryPolicy;
  /** Limits each attempt from its dispatch to a worker. */
  attemptTimeoutMs?: Duration;
  /** Also counts the wait for a worker. Without `retry`, it limits all attempts together. */
  timeoutMs?: Duration;
  /** Never repeats a step that may have run. A connector's write needs `false` to be repeated. */
  atMostOnce?: boolean;
  /** It does not matter whether the step has run, so an unknown outcome needs no operator. */
  harmless?: boolean;
  /** The point of no return: its success makes the earlier work final, and a cancel too late. */
  commit?: 'workflow';
  /** The step that reverses this one. It receives `{ input, output }`. */
  compensate?: AnyStep;
  /** Also compensates a step that may have taken effect. Its `output` is then null. */
  compensateUnknown?: boolean;
  /** Delays the step's `CancelledError` until its handler has stopped, for at most this long. */
  waitForStopMs?: Duration;
  /** Pauses the run at the step when it fails, before any `catch` or `finally` block runs. */
  pauseOnError?: boolean;
  /**
   * The schema of the input, whose properties can then be added and removed while runs are open.
   * It validates nothing.
   */
  fields?: Fields;
}

export interface StepOptions extends InlineStepOptions {
  /** Shown in the history. Default: the step type. */
  name?: string;
  /** The `with` of a call, in whose expressions `.` is the input. List such a step in `calls`. */
  arguments?: Json;
}

export interface AnyStep {
  readonly type: string;
  readonly '~step': {
    readonly name: string;
    readonly options: StepOptions;
    readonly handle: StepType<unknown, unknown>;
    readonly handler: WorkerHandler | undefined;
  };
}

export interface DeclaredStep<Input, Output> extends AnyStep {
  (input: Input): Promise<Output>;
  readonly handler: WorkerHandler<Input, Output> | undefined;
}

export function checkName(kind: string, name: string): void {
  if (typeof name === 'string' && NAME.test(name) && Buffer.byteLength(name) <= 128) return;
  throw invalid(`a ${kind} cannot be named "${name}"; use 1 to 128 bytes, without / and ~`);
}

/** Whether only the definition can describe the step. */
function needsCall({ arguments: template, compensate }: StepOptions): boolean {
  const other = compensate?.['~step'].options;
  return Boolean(template ?? other?.arguments ?? other?.retry);
}

/** Returns the members of a command that apply to any step. */
function limitsOf({ retry, timeoutMs, attemptTimeoutMs }: InlineStepOptions): Json {
  return {
    retry: retry && membersToMs(retry),
    timeoutMs: timeoutMs === undefined ? undefined : milliseconds(timeoutMs, 1),
    attemptTimeoutMs: attemptTimeoutMs && milliseconds(attemptTimeoutMs),
  };
}

/** Returns the members of the command of a step that is not in `calls`. */
export function membersOf(name: string, options: InlineStepOptions): Json {
  if (needsCall(options)) {
    throw new TypeError(
      `${name} has arguments, or a compensation with arguments or retry; declare it with step(), ` +
        'and add it to the option calls of the workflow',
    );
  }

  const { retry, timeoutMs, attemptTimeoutMs } = limitsOf(options);
  return {
    retry,
    timeoutMs,
    attemptTimeoutMs,
    atMostOnce: options.atMostOnce || undefined,
    harmless: options.harmless || undefined,
    commit: options.commit,
    compensate: options.compensate?.type,
    compensateUnknown: options.compensateUnknown || undefined,
  };
}

/** Returns the options that the SDK implements itself. */
export function handlingOf(options: InlineStepOptions): OperationOptions {
  const { compensate, waitForStopMs, pauseOnError, timeoutMs, retry, atMostOnce } = options;
  return {
    hasTotalTimeout: timeoutMs !== undefined && !retry && !atMostOnce && !options.attemptTimeoutMs,
    fields: options.fields,
    isReversible: compensate !== undefined,
    isHarmless: options.harmless,
    waitForStopMs: waitForStopMs === undefined ? undefined : milliseconds(waitForStopMs, 1),
    pauseOnError,
  };
}

export function checkOptions(name: string, options: InlineStepOptions): void {
  checkName('step', name);
  const { compensate, compensateUnknown, retry = {} } = options;
  limitsOf(options);
  checkFields(name, options.fields);
  if (options.attemptTimeoutMs !== undefined && !(toMs(options.attemptTimeoutMs) > 0)) {
    throw invalid(`attemptTimeoutMs of the step ${name} must be positive`);
  }
  if ('retries' in options) throw invalid(`the step ${name} has retries; pass retry: { retries }`);
  for (const [key, value] of Object.entries(membersToMs(retry))) {
    const isValid = key === 'factor' ? value >= 1 : Number.isSafeInteger(value) && value >= 0;
    if (!isValid) throw invalid(`the step ${name} has an invalid retry.${key}: ${value}`);
  }

  if (compensateUnknown && !compensate) {
    throw invalid(`the step ${name} has compensateUnknown, but no compensate`);
  }
  if (!['boolean', 'undefined'].includes(typeof options.harmless)) {
    throw invalid(`harmless of the step ${name} must be true or false`);
  }
  if (options.harmless && (compensate || options.atMostOnce)) {
    throw invalid(`the step ${name} is harmless, so it cannot have compensate or atMostOnce`);
  }
  if (![undefined, 'workflow'].includes(options.commit)) {
    throw invalid(`commit of the step ${name} can only be 'workflow'`);
  }
  if (options.commit && (compensate || options.harmless)) {
    throw invalid(`the step ${name} commits, so it cannot have compensate or harmless`);
  }

  if (!compensate) return;
  const other = compensate['~step']?.options;
  if (
    !other ||
    other.harmless ||
    other.commit ||
    other.attemptTimeoutMs ||
    (other.timeoutMs ?? other.atMostOnce ?? other.compensate)
  ) {
    throw invalid(`the compensation of ${name} must be a step with only retry and arguments`);
  }
}

/** Returns the line of the first call with this name, because a stack trace is expensive. */
export function sourceOf(
  { workflow }: Execution,
  name: string,
  callee: (...parameters: never[]) => unknown,
): string {
  const { sources } = workflow['~function'];
  let source = sources.get(name);
  if (source === undefined) {
    if (sources.size === SOURCES_MAX) sources.clear(); // The names of inline steps can be data.
    sources.set(name, (source = callerOf(callee)));
  }
  return source;
}

/** Warns about steps that nobody may serve: their runs would only wait. */
export function checkServed(
  { warnings, served }: Execution,
  ...steps: (AnyStep | undefined)[]
): void {
  for (const each of steps) {
    if (!each?.['~step'].handler || !served || served.has(each.type)) continue;
    const advice = 'this worker does not serve its handler; add it to the option steps';
    warnings.add(`the step ${each.type}`, `${advice}, unless another worker has it`);
  }
}

/** Returns a handler that fails its step if the result would arrive as another value. */
export function withCheckedResult(name: string, handler: WorkerHandler): WorkerHandler {
  const checking: WorkerHandler = async (step) => {
    const result: unknown = await handler(step);
    try {
      return checked(`the result of ${name}`, result);
    } catch (error) {
      checkNotStopped(step); // An undeliverable result would state that the work is done.
      throw undeliverable(messageOf(error));
    }
  };
  return Object.assign(checking, { [RETURNS_COPY]: true });
}

/** Whether the result of a handler is JSON data that no code of the program has seen. */
export function returnsCopy(handler: WorkerHandler): boolean {
  return RETURNS_COPY in handler;
}

type Named<Input, Output> = (string | StepType<Input, Output>) &
  Reject<Unsupported<Input> | Unsupported<Output>>;

/** Declares a step with its handler. Pass the result to the `steps` of a worker. */
export function step<Input = void, Output = unknown>(
  type: Named<Input, Output>,
  handler: StreamingHandler<Input, Output>,
  options?: StepOptions,
): DeclaredStep<Input, Output>;
/** Declares a step that a connector or another worker serves. */
export function step<Input = unknown, Output = unknown>(
  type: Named<Input, Output>,
  options?: StepOptions,
): DeclaredStep<Input, Output>;
export function step(
  given: string | StepType<unknown, unknown>,
  second?: StreamingHandler | StepOptions,
  third?: StepOptions,
): DeclaredStep<unknown, unknown> {
  const handle = typeof given === 'string' ? { type: given } : given;
  const { type } = handle;
  if (typeof third === 'function') throw invalid(`pass the handler of ${type} before its options`);
  const [handler, options = {}] =
    typeof second === 'function' ? [second as WorkerHandler, third] : [undefined, second];
  const { name = type } = options;
  checkOptions(name, options);
  const handling = handlingOf(options);
  // With a template, the step type describes the template's result instead of the input.
  if (handle['~check'] && !options.arguments) handling.fields ??= fieldsOfCheck(handle['~check']);

  const call = (input: unknown): Promise<unknown> => {
    const scope = Scope.current(name);
    const { execution } = scope;
    const isListed = execution.workflow['~function'].calls.includes(declared);
    checkServed(execution, declared, options.compensate);
    const command = {
      command: 'step',
      name,
      source: sourceOf(execution, name, call),
      arguments: checked(`the input of ${name}`, input),
      call: isListed ? name : undefined,
      type: isListed ? undefined : type,
    };
    Object.assign(command, isListed ? limitsOf(options) : membersOf(name, options));
    return execution.operate(scope, command, handling);
  };
  const wrapped = handler && withCheckedResult(name, handler);
  const declared: DeclaredStep<unknown, unknown> = Object.assign(call, {
    type,
    handler,
    '~step': { name, options, handle, handler: wrapped },
  });
  return declared;
}

/** Returns the steps that have a handler, with their compensations, each handler once. */
export function withHandlers(steps: readonly AnyStep[]): AnyStep[] {
  const found: AnyStep[] = [];
  for (const given of steps) {
    if (!given?.['~step']) throw invalid('steps must be the results of step()');
    for (const each of [given, given['~step'].options.compensate]) {
      const { handler } = (each ?? {}) as Partial<DeclaredStep<unknown, unknown>>;
      const isKnown = (other: AnyStep): boolean =>
        other.type === each?.type && (other as DeclaredStep<unknown, unknown>).handler === handler;
      if (each && handler && !found.some(isKnown)) found.push(each);
    }
  }
  return found;
}
