/** Drives a function from one operation to the next. This module does no I/O. */
import { isDeepStrictEqual } from 'node:util';

import { messageOf, nameOf, type Problem, StepError } from '../errors.js';
import { basicProblemOf, StepFailedError, WorkflowCodeError } from '../functions/errors.js';
import { whenIdle } from '../functions/idle.js';
import { sourcesOf } from '../functions/source.js';
import { copied } from '../functions/values.js';
import { stringify } from '../json.js';
import type { Schemas } from '../types.js';
import { isCompatible, type Warnings } from '../values.js';
import { Context } from './context.js';
import type { AnyWorkflow } from './declarations.js';
import { type Activity, observe, partsOf, type Request, type Waiter } from './operations.js';
import { shortened } from './timers.js';

/** Tells a Python worker how it must convert the values of an entry. */
const REVISION = 2;
const COLLECTED_BYTES_MAX = 1 << 20;
const FOREIGN =
  'after this line, the function awaits something other than an operation; ' +
  'use ctx.sleep, and do I/O in a step';
const CONCURRENT = 'use ctx.all or ctx.race instead of Promise, and await each async function';

export interface Outcome {
  completed?: string | undefined;
  value?: unknown;
  error?: Problem | undefined;
}

export interface Received extends Outcome {
  time: number;
  workflowId?: string;
  seed?: string;
}

interface Choice {
  operation: string;
  arguments: unknown;
}

/** The output of a code step. */
export interface Entry extends Choice {
  sequence: number;
  fence: string;
  source: string;
  received: Received;
  revision?: number;
  /** By how much the timers in `arguments` were shortened. */
  lateMs?: number;
}

/** Returns the outputs of the code steps that resumed the function. */
export function journal(history: readonly Schemas['HistoryEvent'][]): Entry[] {
  return history
    .filter(
      ({ event, task }) => event === 'step-completed' && /\/pawl-(code|catch)$/.test(task ?? ''),
    )
    .map(({ value }) => value as Entry)
    .filter((entry) => entry?.received);
}

/** Warns if the results of `all`, of about `size` bytes, cannot reach the function. */
export function checkCollected({ source }: Request, size: number, warnings: Warnings): void {
  if (size <= COLLECTED_BYTES_MAX) return;
  warnings.add(
    `the results of ctx.all at ${source}`,
    `about ${size} bytes exceed the 1 MiB that they share, which raises incidents that the ` +
      'function cannot catch; return references, or pass fewer operations at once',
  );
}

/** Returns an operation as a call, with the part of its arguments that differs from `other`. */
function shown(choice: Choice, other: Choice): string {
  const [own, others] = [stringify(choice.arguments), stringify(other.arguments)];
  let common = 0;
  while (common < own.length && own[common] === others[common]) common++;
  const text = common > 100 ? `...${own.slice(common - 100)}` : own;
  return `${choice.operation}(${text.length > 200 ? `${text.slice(0, 200)}...` : text})`;
}

/** One call of a function. Discard it after any error. */
export class Execution {
  sequence = 0;
  fence: string | undefined;
  cursor: string | undefined;
  source: string;
  failure: Error | undefined;
  /** The uncaught error is that of an earlier operation. */
  isLate = false;
  readonly #code: AnyWorkflow['~code'];
  readonly #name: string;
  readonly #version: string;
  readonly #warnings: Warnings | undefined;
  readonly #activity: Activity = {
    created: [],
    waiters: [],
    noteUnhandled: (error) => (this.#activity.stray ??= { error }),
  };
  #waiter: Waiter | undefined;
  /** The source lines of the errors since the last `compensate`. */
  #uncompensated: WeakMap<Error, string> | undefined;
  #time = 0;

  constructor(workflow: AnyWorkflow, version: string, warnings?: Warnings) {
    this.#code = workflow['~code'];
    this.#name = workflow.name;
    this.#warnings = warnings;
    this.#version = version;
    this.source = this.#code.source;
  }

  get pending(): Request | undefined {
    return this.#waiter?.request;
  }

  /**
   * Gives the function its input or a result, and returns the next entry of the journal. Rejects
   * with a `StepFailedError` if the function neither catches nor compensates the error of a step.
   */
  async advance(received: Received, fence: string): Promise<Entry> {
    const entry = await this.#advance(received, fence);

    const { ending } = this.#activity;
    if (ending && 'output' in ending) {
      this.#warnings?.checkValue(`the output of ${this.#name}`, ending.output);
    }
    for (const { name, use, value } of this.pending ? partsOf(this.pending) : []) {
      if (use) this.#warnings?.checkValue(`the input of ${name}`, value);
    }
    return entry;
  }

  async #advance(received: Received, fence: string): Promise<Entry> {
    this.#time = received.time;
    const result = this.sequence === 0 ? this.#start(received) : this.#resume(received);
    await whenIdle();
    const { operation, arguments: input } = this.#choice(result);
    this.fence = fence;
    const sequence = ++this.sequence;
    const { source } = this;
    return { sequence, fence, source, operation, arguments: input, received, revision: REVISION };
  }

  /** Advances through recorded entries, and checks that the function repeats each of them. */
  async replay(entries: readonly Entry[]): Promise<void> {
    for (const recorded of entries) {
      if (recorded.sequence !== this.sequence + 1) {
        throw this.#defect(`the history is missing operation ${this.sequence + 1}`);
      }
      const choice: Choice = await this.#advance(recorded.received, recorded.fence).catch(
        (error) => {
          if (!(error instanceof StepFailedError)) throw error;
          return { operation: 'fail', arguments: error.message };
        },
      );
      if (this.pending && recorded.lateMs) {
        choice.arguments = shortened(this.pending, recorded.lateMs);
      }
      const isSame = isCompatible(choice.arguments, copied(recorded.arguments));
      if (!isSame || choice.operation !== recorded.operation) {
        throw this.#defect(
          `operation ${recorded.sequence} is now ${shown(choice, recorded)}, but the history has ` +
            `${shown(recorded, choice)} from ${recorded.source}; restore the code or make it ` +
            'deterministic, and retry',
        );
      }
    }
  }

  #defect(message: string, source = this.source, cause?: unknown): WorkflowCodeError {
    return new WorkflowCodeError(`${source}: ${message}`, cause ? { cause } : {});
  }

  #start({ value, workflowId = '', seed = '' }: Received): void {
    const context = new Context(this.#version, workflowId, seed, () => this.#time);
    observe(this.#activity, () => this.#code.body(context, copied(value) as never));
  }

  #resume(received: Received): unknown {
    if (!this.#waiter) {
      throw this.#defect('the function has already finished; fork the run to repeat a step');
    }
    const { created, ending } = this.#activity;
    if (ending || created.length > 0) throw this.#defect(FOREIGN);
    const { request, resolve, reject } = this.#waiter;
    // One part of `all` or `race` can ask whether its error is caught.
    const part = received.error && request.parts.find(({ name }) => name === received.completed);
    let result;
    try {
      result = this.#outcome(part ?? request, received);
    } catch (error) {
      if (error instanceof WorkflowCodeError) throw error;
      throw this.#defect(
        `the result of ${request.name} is invalid: ${messageOf(error)}; correct it with ` +
          `\`pawl wf set ID --input '{"value": ...}'\`, and retry`,
      );
    }
    this.#waiter = undefined;
    if (result instanceof StepFailedError) {
      (this.#uncompensated ??= new WeakMap()).set(result, request.source);
      reject(result);
    } else {
      if (request.name === 'compensate') this.#uncompensated = undefined;
      resolve(result as never);
    }
    return result;
  }

  /** Returns the result of an operation, or its `StepFailedError`. */
  #outcome({ name, source, parts, read }: Request, { completed, error, value }: Outcome): unknown {
    if (completed !== name) {
      throw this.#defect(
        `${name} has no result, because the run was moved or version ${this.#version} does not ` +
          'use it; fork or cancel the run',
        source,
      );
    }
    if (error) return new StepFailedError(name, error);
    let results;
    if (name === 'all') {
      results = parts.map((part, i) => this.#outcome(part, (value as unknown[])[i] as Outcome));
    } else if (name === 'race') {
      const [index, outcome] = value as [number, Outcome];
      results = [index, this.#outcome(parts[index] as Request, outcome)];
    } else {
      return read(copied(value));
    }
    return results.find((result) => result instanceof StepFailedError) ?? results;
  }

  #choice(result: unknown): Choice {
    const { ending, stray } = this.#activity;
    if (ending && 'error' in ending) return this.#failed(ending.error, result);
    if (stray) {
      const message = `an async function is not awaited, and failed: ${messageOf(stray.error)}`;
      throw this.#defect(message, sourcesOf(stray.error)[0], stray.error);
    }
    if (ending) {
      this.#checkAwaited([]);
      try {
        return { operation: 'return', arguments: copied(ending.output) };
      } catch (error) {
        const message = `the output cannot be serialised: ${messageOf(error)}`;
        throw this.#defect(message, this.#code.source);
      }
    }
    const [waiter, second] = this.#activity.waiters.splice(0);
    if (!waiter) throw this.#defect(FOREIGN);
    const { request } = waiter;
    this.source = request.source;
    if (second) {
      const names = `${request.name} and ${second.request.name}`;
      throw this.#defect(`${names} are awaited concurrently; ${CONCURRENT}`);
    }
    this.#checkAwaited([...request.parts, request]);
    for (const { use, name } of request.parts) {
      const kind = use?.kind ?? name;
      if (!(use || kind === 'sleep') || (request.name === 'all' && kind === 'signal')) {
        throw this.#defect(`ctx.${request.name} cannot contain ${kind}; await it separately`);
      }
    }
    this.#waiter = waiter;
    return { operation: request.name, arguments: request.arguments };
  }

  #failed(error: unknown, result: unknown): Choice {
    const own = sourcesOf(error);
    if (!(error instanceof StepFailedError)) this.source = own[0] ?? this.source;
    if (!(error instanceof StepError || error instanceof StepFailedError)) {
      const lines = [`${nameOf(error)}: ${messageOf(error)}`, ...own.slice(1)];
      throw this.#defect(lines.join(', called from '), this.source, error);
    }
    this.#checkAwaited([]);
    const source = this.#uncompensated?.get(error);
    if (source) {
      this.source = source;
      this.isLate = error !== result;
      throw error;
    }
    this.failure = error;
    return { operation: 'fail', arguments: basicProblemOf(error) };
  }

  #checkAwaited(awaited: Request[]): void {
    const unused = new Set(this.#activity.created.splice(0));
    for (const request of awaited) {
      const { name, source, use } = request;
      if (!unused.delete(request)) {
        throw this.#defect(`${name} is awaited twice; call it again`, source);
      }
      if (use && !isDeepStrictEqual(use, this.#code.uses.get(name)?.['~use'])) {
        throw this.#defect(
          `${name} is not in the workflow's uses; add it in a new version`,
          source,
        );
      }
    }
    for (const { name, source } of unused) {
      throw this.#defect(`${name} is not awaited; add await, or pass it to ctx.all`, source);
    }
  }
}
