/** Runs and replays workflow functions without a cluster. */
import { invalid, StepError } from '../errors.js';
import { basicProblemOf, StepFailedError, WorkflowCodeError } from '../functions/errors.js';
import { copied } from '../functions/values.js';
import { stringify } from '../json.js';
import type { Fixed } from '../typed.js';
import type { Schemas } from '../types.js';
import { Warnings } from '../values.js';
import type { AnyWorkflow, WorkflowFunction } from './declarations.js';
import { checkCollected, type Entry, Execution, journal, type Outcome } from './execution.js';
import type { Request } from './operations.js';

const OPERATIONS_MAX = 100_000;

type Call = [name: string, input: unknown];

/** Declared as a method, so that a mock can state the type of its input. */
type Mock = { mock(input: unknown): unknown }['mock'];

export interface FinishedRun<Output> {
  output: Output;
  /** The name and arguments of each step, compensation and child, in order. */
  calls: Call[];
  elapsedMs: number;
}

function mayHaveEffect(error: unknown): boolean {
  if (!(error instanceof StepError)) return false;
  if (error.effect || error.temporary) return error.effect !== 'none';
  return /(^|\/)(timeout|communication|outcome-unknown)$/.test(error.type);
}

/** Carries an incident past the parents of its run, which cannot catch it. */
class Uncaught extends Error {}

/** Does the cluster's part for one run. `timeMs` is infinite after a wait that never ends. */
class Driver {
  readonly #entries: Entry[] = [];
  readonly #compensations: Call[] = [];
  /** The steps whose compensation needs an operator. */
  readonly #unknown: string[] = [];

  constructor(
    readonly workflow: AnyWorkflow,
    readonly version: string,
    readonly mocks: ReadonlyMap<string, Mock>,
    readonly calls: Call[],
    public timeMs: number,
    readonly warnings: Warnings,
  ) {}

  async run(input: unknown): Promise<unknown> {
    const execution = new Execution(this.workflow, this.version, this.warnings);
    this.warnings.checkValue(`the input of ${this.workflow.name}`, input);
    const start = { value: copied(input), workflowId: 'test', seed: String(this.calls.length) };
    this.#entries.push(await this.#advance(execution, start));
    for (let pending; (pending = execution.pending);) {
      const outcome = await this.#perform(pending);
      if (this.timeMs === Infinity || this.#entries.length > OPERATIONS_MAX) {
        throw new WorkflowCodeError(
          `${pending.source}: the run never finishes with these mocks; ` +
            `it is waiting for ${pending.name}`,
        );
      }
      this.#entries.push(await this.#advance(execution, outcome));
    }
    await this.#replayed();
    if (execution.failure) throw execution.failure;
    return this.#entries.at(-1)?.arguments;
  }

  #advance(execution: Execution, outcome: Outcome): Promise<Entry> {
    return execution.advance({ ...outcome, time: this.timeMs / 1000 }, 'test').catch((cause) => {
      throw new Uncaught('', { cause });
    });
  }

  async #replayed(): Promise<Execution> {
    const execution = new Execution(this.workflow, this.version);
    await execution.replay(this.#entries);
    return execution;
  }

  async #perform(request: Request): Promise<Outcome> {
    try {
      return { completed: request.name, value: copied(await this.#value(request)) };
    } catch (cause) {
      if (!(cause instanceof StepError || cause instanceof StepFailedError)) throw cause;
      if (!request.use) throw new Uncaught('', { cause });
      return { completed: request.name, error: basicProblemOf(cause) };
    }
  }

  async #value(request: Request): Promise<unknown> {
    const kind = request.use?.kind ?? request.name;
    if (kind === 'step' || kind === 'child') return this.#call(request);
    if (kind === 'all' || kind === 'race') return this.#concurrently(request);
    if (kind === 'sleep') {
      this.timeMs += request.arguments as number;
    } else if (kind === 'commit') {
      this.#compensations.length = this.#unknown.length = 0;
    } else if (kind === 'compensate') {
      for (const name of this.#unknown.splice(0)) {
        this.warnings.add(
          `ctx.compensate at ${request.source}`,
          `${name} may have taken effect, so a cluster pauses here for an operator; ` +
            'declare it with compensateUnknown',
        );
      }
      for (const [name, input] of this.#compensations.splice(0).reverse()) {
        this.calls.push([name, input]);
        await this.mocks.get(name)?.(copied(input));
      }
    } else {
      const value = (await this.mocks.get(request.name)?.(copied(request.arguments))) ?? null;
      const at = new Date(this.timeMs);
      if (value !== null) return kind === 'signal' ? [value] : { value, by: 'approver', at };
      this.timeMs += (request.arguments as { timeoutMs?: number }).timeoutMs ?? Infinity;
    }
    return null;
  }

  async #concurrently(request: Request): Promise<unknown> {
    const { name, parts, source } = request;
    const start = this.timeMs;
    const ends: number[] = [];
    const outcomes: Outcome[] = [];
    for (const part of parts) {
      this.timeMs = start;
      const outcome = await this.#perform(part);
      if (outcome.error && name === 'all') await this.#advance(await this.#replayed(), outcome);
      outcomes.push(outcome);
      ends.push(this.timeMs);
      if (name === 'race' && this.timeMs === start) break;
    }
    this.timeMs = name === 'all' ? Math.max(start, ...ends) : Math.min(...ends);
    if (name === 'all') {
      checkCollected(request, Buffer.byteLength(stringify(outcomes)), this.warnings);
      return outcomes;
    }

    const winner = ends.indexOf(this.timeMs);
    const loser = parts[1 - winner]?.use;
    if (loser?.kind === 'step' || loser?.kind === 'child') {
      this.warnings.add(
        `ctx.race at ${source}`,
        `a cluster starts the loser ${loser.name} and ends it when the race is decided, but this ` +
          'test runs all of it or none; test its effects on a cluster',
      );
    }
    return [winner, outcomes[winner]];
  }

  async #call({ name, arguments: input, use, source }: Request): Promise<unknown> {
    this.calls.push([name, input]);
    const mock = this.mocks.get(name);
    if (mock) {
      let result: unknown;
      try {
        result = await mock(copied(input));
      } catch (error) {
        if (use?.compensate && use.compensateUnknown && mayHaveEffect(error)) {
          this.#compensations.push([use.compensate.name, { input, output: null }]);
        } else if (use?.compensate && mayHaveEffect(error)) {
          if ((error as StepError).effect !== 'done') this.#unknown.push(name);
        } else if (!(error instanceof StepError || error instanceof StepFailedError)) {
          this.warnings.add(
            `the mock of ${name}`,
            'on a cluster, its exception fails the step, and the function can catch a ' +
              'StepFailedError; to test that, throw a StepError',
          );
        }
        throw error;
      }
      const output = copied(result);
      this.warnings.checkValue(`the result of ${name}`, result);
      if (use?.compensate) this.#compensations.push([use.compensate.name, { input, output }]);
      return output;
    }
    if (use?.wait === false) return null;
    const workflow = this.workflow['~code'].uses.get(name)?.['~child'];
    if (!workflow) throw new WorkflowCodeError(`${source}: ${name} has no mock`);
    const { mocks, calls, timeMs, warnings } = this;
    const child = new Driver(workflow, workflow.version, mocks, calls, timeMs, warnings);
    try {
      return await child.run(input);
    } finally {
      this.timeMs = child.timeMs;
      this.#compensations.push(...child.#compensations);
      this.#unknown.push(...child.#unknown);
    }
  }
}

/**
 * Runs a function in memory without sleeping, and then replays it to expose nondeterminism.
 *
 * `mocks` maps the names in `uses` to functions of the arguments. A mock fails its step, without
 * retries, by throwing a `StepError`. A signal or a decision does not arrive if its mock is missing
 * or returns undefined. Rejects with the error that would stop or fail the run. Warns on the
 * console where a value changes on its way, or a cluster would behave differently.
 * @deprecated For workflows with `uses`. Test a function with `Sandbox`.
 */
export async function run<Input, Output>(
  workflow: WorkflowFunction<Input, Output>,
  input: Fixed<Input>,
  mocks: Readonly<Record<string, Mock>> = {},
  options: { version?: string; now?: Date } = {},
): Promise<FinishedRun<Output>> {
  const { version = workflow.version, now = new Date('2030-01-01') } = options;
  const named = new Map(Object.entries(mocks));
  const driver = new Driver(workflow, version, named, [], now.getTime(), new Warnings(console));
  try {
    const output = (await driver.run(input)) as Output;
    return { output, calls: driver.calls, elapsedMs: driver.timeMs - now.getTime() };
  } catch (error) {
    throw error instanceof Uncaught ? error.cause : error;
  }
}

/**
 * Rejects with a `WorkflowCodeError` unless the function repeats the operations in a run's history.
 * `ctx.version` is that of the run. Pass `version` to check a migration instead.
 * @deprecated For workflows with `uses`. `replayOpenRuns` checks both kinds.
 */
export async function replay(
  workflow: AnyWorkflow,
  history: readonly Schemas['HistoryEvent'][],
  { version }: { version?: string } = {},
): Promise<void> {
  const scheduled = history.filter(
    ({ event, task }) => event === 'step-scheduled' && task?.endsWith('/pawl-code'),
  );
  // A run that waits behind another with its ID has not called the function yet.
  if (scheduled.length === 0 && history.some(({ event }) => event === 'workflow-queued')) return;
  const [name, recorded = ''] = scheduled.at(-1)?.type?.split(':') ?? [];
  if (name !== workflow.name) {
    throw invalid(`the history has no code step of the workflow "${workflow.name}"`);
  }
  if (version === undefined && !workflow['~code'].versions.includes(recorded)) {
    new Warnings(console).add(
      `${name} ${workflow.version}`,
      `it does not serve this run of version ${recorded}; declare also, or keep the older ` +
        'function registered',
    );
  }
  await new Execution(workflow, version ?? recorded).replay(journal(history));
}
