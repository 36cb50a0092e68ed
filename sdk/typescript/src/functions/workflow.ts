/** Declares a workflow function, and generates its definition. */
import { type Duration, membersToMs, toMs } from '../duration.js';
import { invalid } from '../errors.js';
import { stringify } from '../json.js';
import type { Definition, Fixed } from '../typed.js';
import type { Context } from './context.js';
import type { Json } from './protocol.js';
import { callerOf } from './source.js';
import type { AnyStep, RetryPolicy } from './steps.js';
import { checked, milliseconds, type Reject, type Unsupported } from './values.js';

export type Schedule<Input> = ({ cron: string; timeZone?: string } | { everyMs: Duration }) & {
  /** `skip` omits a start while the previous run is open. Default: `allow`. */
  overlap?: 'allow' | 'skip';
  /** How late a run may start. By default, the newest missed time starts. */
  catchUpMs?: Duration;
  /** An object. */
  input?: Input;
};

/** Limits the runs of a function that execute at a time. Further runs wait. */
export interface RunLimit {
  /** The limit for all keys together. */
  running?: number;
  /** A jq expression on the input, such as `.teamId`. */
  key?: string;
  /** The limit for each key. */
  eachRunning?: number;
  /** A jq expression on the input that replaces `eachRunning`. The newest start of a key counts. */
  eachRunningFrom?: string;
}

type ErrorClass = abstract new (...parameters: never[]) => Error;

export interface WorkflowOptions<Input = unknown> {
  /** Has no effect. */
  defaults?: 'safe';
  /** Older versions whose runs the function also serves. */
  also?: readonly string[];
  schedule?: Schedule<Input>;
  runLimit?: RunLimit;
  /** Exceptions that fail the run, as a `StepError` does. Any other opens an incident. */
  failOn?: readonly ErrorClass[];
  /**
   * Makes the function a job that needs no operator: a failed step fails the run, and an unknown
   * outcome is only a note. Steps with `compensate`, `atMostOnce` or `commit` are excepted.
   */
  mayFail?: boolean;
  /** The steps that the definition must describe: connector calls, and those with `arguments`. */
  calls?: readonly AnyStep[];
  /** The names of the secrets in the `arguments` of those steps. */
  secrets?: readonly string[];
  /** How long the function may clean up after a cancellation. Default: 300,000. */
  cleanUpMs?: Duration;
}

interface Internals {
  readonly body: (ctx: Context, input: never) => PromiseLike<unknown>;
  readonly versions: readonly string[];
  readonly failOn: readonly ErrorClass[];
  readonly calls: readonly AnyStep[];
  readonly source: string;
  /** The source line of each step name. */
  readonly sources: Map<string, string>;
}

const duration = (ms: Duration | undefined): Json | undefined =>
  ms === undefined ? undefined : { milliseconds: milliseconds(ms) };

function retryOf(policy: RetryPolicy): Json {
  const {
    retries,
    delayMs = 500,
    factor = 2,
    maxDelayMs = 60_000,
    jitterMs,
    totalMs,
  } = membersToMs(policy);
  const attempt = retries === undefined ? undefined : { count: retries };
  return {
    delay: duration(delayMs),
    backoff: { exponential: { factor, maxDelay: duration(maxDelayMs) } },
    jitter: jitterMs ? { from: duration(0), to: duration(jitterMs) } : undefined,
    limit: (attempt ?? totalMs) ? { attempt, duration: duration(totalMs) } : undefined,
  };
}

function callOf({ type, '~step': { options } }: AnyStep): Json {
  const other = options.compensate?.['~step'].options;
  const compensate = other && {
    call: options.compensate?.type,
    with: other.arguments ?? { input: '${ $input }', output: '${ $output }' },
    retry: other.retry && retryOf(other.retry),
  };
  const { atMostOnce } = options;
  const harmless = options.harmless || undefined;
  const compensateOn = options.compensateUnknown ? ['completed', 'unknown'] : undefined;
  const pawl = { atMostOnce, harmless, commit: options.commit, compensate, compensateOn };
  return {
    call: type,
    with: options.arguments,
    metadata: Object.values(pawl).some((value) => value !== undefined) ? { pawl } : undefined,
  };
}

/** An unknown member stays, so that the deployment rejects it. */
function runLimitOf({
  eachRunning: running,
  eachRunningFrom: runningFrom,
  ...rest
}: RunLimit): Json {
  return {
    ...rest,
    each: (running ?? runningFrom) === undefined ? undefined : { running, runningFrom },
  };
}

function generate(document: Json, options: WorkflowOptions): Json {
  const { schedule, calls = [], secrets = [], cleanUpMs } = options;
  const { cron, timeZone, everyMs } = (schedule ?? {}) as Json & { everyMs?: Duration };
  const details = schedule && {
    timeZone,
    overlap: schedule.overlap,
    catchUp: duration(schedule.catchUpMs),
    input: checked('the input of the schedule', schedule.input) ?? undefined,
  };
  const named = calls.map((each): [string, Json] => [each['~step'].name, callOf(each)]);
  const settings = {
    defaults: 'safe',
    mayFail: options.mayFail || undefined,
    cleanUpMs: toMs(cleanUpMs),
    calls: named.length > 0 ? Object.fromEntries(named) : undefined,
  };
  const unlessEmpty = (members: Json | undefined): Json | undefined =>
    Object.values(members ?? {}).some((value) => value !== undefined) ? members : undefined;

  const runLimit = options.runLimit && runLimitOf(options.runLimit);
  const metadata = { pawl: { defaults: 'safe', schedule: unlessEmpty(details), runLimit } };
  return {
    document: { dsl: '1.0.3', ...document, metadata },
    schedule: schedule && { cron, every: duration(everyMs) },
    use: secrets.length > 0 ? { secrets: [...secrets].sort() } : undefined,
    do: [{ function: { call: 'pawl.code', with: settings } }],
  };
}

/** A workflow that is written as code. Pass it to `Worker`, `client.start` or `child`. */
export class WorkflowFunction<Input, Output> implements Definition<Input, Output> {
  declare readonly '~types'?: { readonly input: Input; readonly output: Output };
  readonly name: string;
  readonly version: string;
  readonly '~function': Internals;
  readonly #options: WorkflowOptions;

  /** Use `workflow` to declare one. */
  constructor(name: string, version: string, options: WorkflowOptions, internals: Internals) {
    this.name = name;
    this.version = version;
    this['~function'] = internals;
    this.#options = options;
  }

  /** Returns the definition as JSON, for `client.deploy` or `pawl def deploy`. */
  definition(namespace = 'default'): string {
    return stringify(
      generate({ namespace, name: this.name, version: this.version }, this.#options),
    );
  }
}

export type AnyFunction = WorkflowFunction<unknown, unknown>;

/** Returns the step type of a version's turns, which has no build metadata. */
export function typeOf(name: string, version: string): string {
  return `${name}:${version.replace(/\+.*/, '')}`;
}

/** Declares an async function as a workflow. */
export function workflow<Input, Output>(
  name: string & Reject<Unsupported<Input> | Unsupported<Output>>,
  version: string,
  body: (ctx: Context, input: Input) => Promise<Output>,
  options: WorkflowOptions<Fixed<Input>> = {},
): WorkflowFunction<Input, Output> {
  if ('uses' in Object(typeof body === 'function' ? options : body)) {
    throw invalid(
      `the workflow ${name} has uses, which was removed; declare a new version as ` +
        'workflow(name, version, function, options), and let a worker with the SDK of 0.8.0 ' +
        'finish the open runs',
    );
  }
  if (typeof body !== 'function') {
    throw invalid(`the workflow ${name} needs a version and a function, and then its options`);
  }

  const { also = [], failOn = [], calls = [], defaults } = options;
  if (defaults !== undefined && defaults !== 'safe') {
    throw invalid(`defaults of ${name} must be 'safe', not ${stringify(defaults)}`);
  }
  if (!['boolean', 'undefined'].includes(typeof options.mayFail)) {
    throw invalid(`mayFail of ${name} must be true or false`);
  }

  const names = new Set(calls.map((each) => each?.['~step']?.name));
  if (names.size < calls.length || names.has(undefined as never)) {
    throw invalid(`the calls of ${name} must be declared steps with different names`);
  }

  return new WorkflowFunction(name, version, options, {
    body,
    versions: [version, ...also],
    failOn,
    calls,
    source: callerOf(workflow),
    sources: new Map(),
  });
}
