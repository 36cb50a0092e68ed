/** Declarations of workflow functions, and of the steps, signals and children that they use. */
import { invalid } from '../errors.js';
import { callerOf } from '../functions/source.js';
import { copied, milliseconds } from '../functions/values.js';
import { stringify } from '../json.js';
import { checkedOutput } from '../shapes.js';
import type { Definition, StepType } from '../typed.js';
import type { WorkerHandler } from '../worker/step.js';
import type { Context } from './context.js';
import { generate, type Json, RESERVED, type Use } from './definition.js';
import { type Operation, operation } from './operations.js';

export type Registration = [StepType<unknown, unknown>, WorkerHandler];

/** An item of `uses`. */
export interface Declaration {
  readonly name: string;
  readonly '~use': Use;
  /** The handlers of a step and its compensation. */
  readonly '~handlers'?: readonly Registration[];
  readonly '~child'?: AnyWorkflow;
}

export interface DeclaredStep<Input, Output> extends Declaration {
  (input: Input): Operation<Output>;
  readonly handler: WorkerHandler<Input, Output> | undefined;
}

export interface DeclaredChild<Input, Output> extends Declaration {
  (input: Input): Operation<Output>;
}

/** Waits for the signal. Returns its data, true if it has none, or undefined after the timeout. */
export interface DeclaredSignal<Data> extends Declaration {
  (): Operation<Data>;
  (options: { timeoutMs: number }): Operation<Data | undefined>;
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
  timeoutMs?: number;
}

/** Opens the task. Returns the decision, or undefined after the timeout. */
export interface DeclaredHuman<Value> extends Declaration {
  (title: string, options: HumanOptions & { timeoutMs?: never }): Operation<Decision<Value>>;
  (title: string, options: HumanOptions): Operation<Decision<Value> | undefined>;
}

export interface StepOptions {
  /** Default: the step type. */
  name?: string;
  retries?: number;
  timeoutMs?: number;
  /** The step that reverses this one. It receives `{ input, output }`. */
  compensate?: string | Declaration;
  /** Also compensates a step that may have taken effect. Its `output` is then null. */
  compensateUnknown?: boolean;
  atMostOnce?: boolean;
  /** The `with` of the task, in whose expressions `.` is the value that the function passes. */
  arguments?: Json;
}

export interface WorkflowOptions {
  /** What the function can await. */
  uses?: readonly Declaration[];
  /** Older versions whose runs the function also serves. */
  also?: readonly string[];
  /** The names of the secrets in the `arguments` of its steps. */
  secrets?: readonly string[];
}

export interface AnyWorkflow {
  readonly name: string;
  readonly version: string;
  /** Returns the generated definition as JSON, for `client.deploy` or `pawl def deploy`. */
  definition(namespace?: string): string;
  readonly '~code': {
    readonly body: (ctx: Context, input: never) => PromiseLike<unknown>;
    readonly uses: ReadonlyMap<string, Declaration>;
    readonly versions: readonly string[];
    readonly source: string;
  };
}

/** A workflow that is written as code. Pass it to `Worker`, `client.start` or `child`. */
export interface WorkflowFunction<Input, Output> extends AnyWorkflow, Definition<Input, Output> {}

const OTHER_API = "or import workflow and its declarations from 'pawl-sdk/functions'";

const same = (value: unknown): unknown => value;
const timeout = (ms?: number): number | undefined => (ms === undefined ? ms : milliseconds(ms, 1));

function declare<Parameters extends unknown[]>(
  given: Use,
  inputOf: (...parameters: Parameters) => unknown,
  read: (value: unknown) => unknown,
): Declaration & ((...parameters: Parameters) => Operation<never>) {
  const { kind, name } = given;
  if (typeof name !== 'string' || RESERVED.test(name) || !/^[\w.:-]+$/.test(name)) {
    throw invalid(`a ${kind} cannot be named "${name}"; pass another name in the options`);
  }
  const details = { read, use: copied(given) as Use };
  const call = (...parameters: Parameters): Operation<never> =>
    operation(callerOf(call), name, inputOf(...parameters), details);
  Object.defineProperty(call, 'name', { value: name });
  return Object.assign(call, { '~use': details.use });
}

/**
 * Declares a step. Any worker can serve one that has no handler.
 * @deprecated Import `step` from 'pawl-sdk/functions' for new workflows.
 */
export function step<Input = unknown, Output = unknown>(
  stepType: string | StepType<Input, Output>,
  options: StepOptions = {},
  handler?: WorkerHandler<Input, Output>,
): DeclaredStep<Input, Output> {
  const handle = typeof stepType === 'string' ? { type: stepType } : stepType;
  if (typeof options !== 'object')
    throw invalid(`pass options before the handler of ${handle.type}, ${OTHER_API}`);
  const { name = handle.type, retries, compensate: given } = options;
  const other = typeof given === 'string' ? step(given) : given;
  const compensate = other?.['~use'];
  const extra = compensate?.timeoutMs ?? compensate?.atMostOnce ?? compensate?.compensate;
  if (compensate && (compensate.kind !== 'step' || extra)) {
    throw invalid(`the compensation of ${name} must be a step with only retries and arguments`);
  }
  if (options.compensateUnknown && !compensate) {
    throw invalid(`the step ${name} has compensateUnknown, but no compensate`);
  }
  const use: Use = {
    kind: 'step',
    name,
    type: handle.type,
    retries,
    timeoutMs: timeout(options.timeoutMs),
    arguments: options.arguments,
    compensate,
    atMostOnce: options.atMostOnce || undefined,
    compensateUnknown: options.compensateUnknown || undefined,
  };
  const handlers = [...(other?.['~handlers'] ?? [])];
  if (handler) handlers.push([handle, handler as WorkerHandler]);
  return Object.assign(declare(use, same, same), { handler, '~handlers': handlers });
}

/**
 * Declares a signal. Its data is not checked.
 * @deprecated Import `signal` from 'pawl-sdk/functions' for new workflows.
 */
export function signal<Data = unknown>(
  type: string,
  { name = type }: { name?: string } = {},
): DeclaredSignal<Data> {
  const inputOf = (options?: { timeoutMs: number }): unknown => ({
    timeoutMs: options === undefined ? undefined : milliseconds(options.timeoutMs, 1),
  });
  return declare({ kind: 'signal', name, type }, inputOf, (value) => {
    if (value === null) return undefined;
    if (Array.isArray(value) && value.length === 1) return (value[0] as unknown) ?? true;
    throw new TypeError('value must be an array with the data of one signal');
  });
}

/**
 * Declares a human task. `form` is the JSON Schema of its decision.
 * @deprecated Import `human` from 'pawl-sdk/functions' for new workflows.
 */
export function human<Value = unknown>(
  name: string,
  { form, exceptStarter }: { form?: Json; exceptStarter?: boolean } = {},
): DeclaredHuman<Value> {
  const inputOf = (title: string, options: HumanOptions): unknown => {
    const { users = [], groups = [], exceptUsers: except = [], show = null } = options;
    return { title, users, groups, except, show, timeoutMs: timeout(options.timeoutMs) };
  };
  const use: Use = { kind: 'human', name, form, exceptStarter: exceptStarter || undefined };
  return declare(use, inputOf, (value) => value ?? undefined);
}

/**
 * Declares a child workflow.
 * @deprecated Import `child` from 'pawl-sdk/functions' for new workflows.
 */
export function child<Input = unknown, Output = unknown>(
  target: string | Definition<Input, Output>,
  options?: { name?: string; version?: string; wait?: true },
): DeclaredChild<Input, Output>;
/**
 * Declares an independent workflow, which the function only starts.
 * @deprecated Import `child` from 'pawl-sdk/functions' for new workflows.
 */
export function child<Input = unknown>(
  target: string | Definition<Input, unknown>,
  options: { name?: string; version?: string; wait: false },
): DeclaredChild<Input, void>;
export function child(
  target: string | Definition<unknown, unknown>,
  options: { name?: string; version?: string; wait?: boolean } = {},
): DeclaredChild<unknown, unknown> {
  const handle = typeof target === 'string' ? { name: target } : target;
  const { name = handle.name, version = 'latest', wait = true } = options;
  const use: Use = { kind: 'child', name, workflow: handle.name, version, wait };
  const read = (value: unknown): unknown =>
    wait ? checkedOutput(value, handle['~check'], 'none') : undefined;
  return Object.assign(declare(use, same, read), '~code' in handle && { '~child': handle });
}

/**
 * Declares an async function as a workflow.
 * @deprecated Import `workflow` from 'pawl-sdk/functions' for new workflows.
 */
export function workflow<Input, Output>(
  name: string,
  version: string,
  { uses: given = [], also = [], secrets = [] }: WorkflowOptions,
  body: (ctx: Context, input: Input) => PromiseLike<Output>,
): WorkflowFunction<Input, Output> {
  if (typeof body !== 'function')
    throw invalid(`the workflow ${name} needs options and a function; pass both, ${OTHER_API}`);
  const uses = new Map<string, Declaration>();
  for (const use of given) {
    if (!use?.['~use']) {
      throw invalid(
        `uses has an item that is no step, signal, human or child; remove it, ${OTHER_API}`,
      );
    }
    if ((uses.get(use.name) ?? use) !== use) {
      throw invalid(`uses has two items named "${use.name}"; pass another name to one`);
    }
    uses.set(use.name, use);
  }
  const recorded = [...uses.values()].map((use) => use['~use']);
  return {
    name,
    version,
    definition: (namespace = 'default') =>
      stringify(generate({ namespace, name, version }, recorded, secrets)),
    '~code': { body, uses, versions: [version, ...also], source: callerOf(workflow) },
  };
}
