/** Declarations of the signals, events, human tasks and children that a function can await. */
import type { Duration } from '../duration.js';
import { invalid } from '../errors.js';
import { checkedOutput } from '../shapes.js';
import type { Definition, Message } from '../typed.js';
import type { Schema } from '../worker/step.js';
import type { Execution, Timer } from './execution.js';
import { checkFields, type Fields } from './fields.js';
import type { Json } from './protocol.js';
import { Scope } from './scope.js';
import { callerOf } from './source.js';
import { checkName, sourceOf } from './steps.js';
import { checked, milliseconds, type Reject, type Unsupported } from './values.js';

const CORRELATIONS_MAX = 4;

interface Timeout {
  timeoutMs: Duration;
}

export interface MessageOptions<Data> {
  /** Refuses malformed data before the function sees it. Without it, data is not checked. */
  schema?: Schema<Data>;
}

/** Waits for the signal. Returns its data, true if it has none, or undefined after the timeout. */
export interface DeclaredSignal<Data> extends Message<Data, void> {
  (): Promise<Data>;
  (options: Timeout): Promise<Data | undefined>;
  readonly '~message': { readonly hasReply: false; readonly schema: Schema<unknown> | undefined };
}

/** A signal whose sender waits for the reply of a handler. */
export interface DeclaredUpdate<Data, Reply> extends Message<Data, Reply> {
  readonly '~message': { readonly hasReply: true; readonly schema: Schema<unknown> | undefined };
}

/** Maps paths in a CloudEvent, such as `subject` or `data.order.id`, to the required values. */
export type Correlation = Readonly<Record<string, string | number | boolean>>;

export interface EventDeclarationOptions {
  /**
   * By default, a wait pauses its run at an event that an earlier run of the function has taken.
   * With `any` it takes such an event, and with `run` it ignores all from before its run.
   */
  since?: 'any' | 'run';
}

/** Waits for a published event. Returns its data, true if it has none, or undefined after the timeout. */
export interface DeclaredEvent<Data> {
  (correlation: Correlation): Promise<Data>;
  (correlation: Correlation, options: Timeout): Promise<Data | undefined>;
}

/** The result of a human task. `by` is null if an operator skipped the task. */
export interface Decision<Value> {
  value: Value;
  by: string | null;
  at: string;
}

export interface HumanOptions {
  users?: readonly string[];
  groups?: readonly string[];
  exceptUsers?: readonly string[];
  show?: unknown;
  timeoutMs?: Duration;
}

/** Opens the task. Returns the decision, or undefined after the timeout. */
export interface DeclaredHuman<Value> {
  (title: string, options: HumanOptions & { timeoutMs?: never }): Promise<Decision<Value>>;
  (title: string, options: HumanOptions): Promise<Decision<Value> | undefined>;
}

export interface ChildOptions {
  /** Shown in the history. Default: the name of the workflow. */
  name?: string;
  /** Default: the latest. */
  version?: string;
  /** The child's workflow ID. If an open run has it, the call fails with the status 409. */
  id?: string;
  /** The schema of the input, whose properties can then be added and removed while runs are open. */
  fields?: Fields;
  timeoutMs?: Duration;
  /** Makes the child's point of no return that of its parent too. */
  commit?: 'workflow';
}

/** A wait has few calls, so each gets its own line. A replay sends no command and needs none. */
export function lineOf(
  { isReplaying }: Execution,
  callee: (...parameters: never[]) => unknown,
): string | undefined {
  return isReplaying ? undefined : callerOf(callee);
}

export function timerOf(
  execution: Execution,
  options: Timeout | undefined,
  callee: (...parameters: never[]) => unknown,
): Timer | undefined {
  if (options === undefined) return undefined;
  return { durationMs: milliseconds(options.timeoutMs), source: lineOf(execution, callee) };
}

type Null<Data> = unknown extends Data ? never : null extends Data ? 'null' : never;

/** Declares a signal, which a client or a function sends to one workflow. */
export function signal<Data = unknown>(
  type: string & Reject<Unsupported<Data> | Null<Data>>,
  { schema }: MessageOptions<Data> = {},
): DeclaredSignal<Data> {
  checkName('signal', type.replace(/[/~]/g, '.'));
  const call = (options?: Timeout): Promise<unknown> => {
    const scope = Scope.current(type);
    const timer = timerOf(scope.execution, options, call);
    return scope.execution.receive(scope, type, schema, timer, call);
  };
  const message = { hasReply: false, schema } as const;
  return Object.assign(call as () => Promise<Data>, { type, '~message': message });
}

/** Declares an update. Answer it with `ctx.on`. */
export function update<Data = unknown, Reply = unknown>(
  type: string & Reject<Unsupported<Data> | Unsupported<Reply>>,
  { schema }: MessageOptions<Data> = {},
): DeclaredUpdate<Data, Reply> {
  checkName('update', type.replace(/[/~]/g, '.'));
  return { type, '~message': { hasReply: true, schema } };
}

/** Declares a published event. Its data is not checked. */
export function event<Data = unknown>(
  type: string & Reject<Unsupported<Data> | Null<Data>>,
  { since }: EventDeclarationOptions = {},
): DeclaredEvent<Data> {
  const name = type.replace(/[/~]/g, '.');
  checkName('event', name);
  if (![undefined, 'any', 'run'].includes(since)) {
    throw invalid(`since of the event ${type} must be 'any' or 'run'`);
  }
  const call = (correlation: Correlation, options?: Timeout): Promise<unknown> => {
    const scope = Scope.current(name);
    const values = Object.values(correlation ?? {});
    const isScalar = (value: unknown): boolean => /^(string|number|boolean)$/.test(typeof value);
    if (values.length === 0 || values.length > CORRELATIONS_MAX || !values.every(isScalar)) {
      throw new TypeError(
        `${type} needs a correlation of 1 to ${CORRELATIONS_MAX} strings, numbers or booleans, ` +
          "such as { subject: 'order-1' }",
      );
    }

    const source = lineOf(scope.execution, call);
    const command = { command: 'listen', name, source, type, correlate: { ...correlation }, since };
    const read = (received: unknown): unknown => (received as Json | null)?.data ?? true;
    const timer = timerOf(scope.execution, options, call);
    return scope.execution.operate(scope, command, { read, timer });
  };
  return call as DeclaredEvent<Data>;
}

/** Declares a human task. `form` is the JSON Schema of its decision. */
export function human<Value = unknown>(
  name: string & Reject<Unsupported<Value>>,
  { form, exceptStarter }: { form?: Json; exceptStarter?: boolean } = {},
): DeclaredHuman<Value> {
  checkName('human task', name);
  const call = (title: string, options: HumanOptions): Promise<unknown> => {
    const scope = Scope.current(name);
    const { execution } = scope;
    const { users, groups, exceptUsers = [], show, timeoutMs } = options;
    const timer = timeoutMs === undefined ? undefined : timerOf(execution, { timeoutMs }, call);
    const starter = exceptStarter && execution.startedBy ? [execution.startedBy] : [];
    const given = { title, users, groups, except: [...exceptUsers, ...starter], show, form };

    const source = lineOf(execution, call);
    const command = { command: 'human', name, source, arguments: checked(name, given) };
    return execution.operate(scope, command, { timer });
  };
  return call as DeclaredHuman<Value>;
}

type Target<Input, Output> = (string | Definition<Input, Output>) &
  Reject<Unsupported<Input> | Unsupported<Output>>;

/** Declares a child workflow. */
export function child<Input = unknown, Output = unknown>(
  target: Target<Input, Output>,
  options?: ChildOptions & { wait?: true },
): (input: Input) => Promise<Output>;
/** Declares an independent workflow, which the function only starts. */
export function child<Input = unknown>(
  target: Target<Input, unknown>,
  options: ChildOptions & { wait: false },
): (input: Input) => Promise<{ workflowId: string }>;
export function child(
  target: string | Definition<unknown, unknown>,
  options: ChildOptions & { wait?: boolean } = {},
): (input: unknown) => Promise<unknown> {
  const handle = typeof target === 'string' ? { name: target } : target;
  const { name = handle.name, version, id, fields, wait = true } = options;
  checkName('child', name);
  checkFields(name, fields);
  if (id !== undefined && (typeof id !== 'string' || id === '')) {
    throw invalid(`the id of the child ${name} must be a string that is not empty`);
  }
  if (![undefined, 'workflow'].includes(options.commit) || (options.commit && !wait)) {
    throw invalid(`commit of the child ${name} can only be 'workflow', and excludes wait: false`);
  }
  const timeoutMs =
    options.timeoutMs === undefined ? undefined : milliseconds(options.timeoutMs, 1);
  const members = {
    workflow: handle.name,
    version,
    workflowId: id,
    detach: !wait || undefined,
    commit: options.commit,
    timeoutMs,
  };
  const read = (output: unknown): unknown =>
    wait ? checkedOutput(output, handle['~check'], 'none') : output;

  const call = (input: unknown): Promise<unknown> => {
    const scope = Scope.current(name);
    const source = sourceOf(scope.execution, name, call);
    const given = checked(`the input of ${name}`, input);
    const command = { command: 'child', name, source, arguments: given, ...members };
    return scope.execution.operate(scope, command, { read, fields, isReversible: wait });
  };
  return call;
}
