/** Serves the code steps of a worker: deployment, the cache of suspended functions, and replay. */
import type { Logger } from '../caller.js';
import type { BaseClient } from '../client.js';
import { StepError } from '../errors.js';
import { checkLatest } from '../functions/deployment.js';
import { basicProblemOf, StepFailedError, WorkflowCodeError } from '../functions/errors.js';
import { stringify } from '../json.js';
import type { Schemas } from '../types.js';
import { Warnings } from '../values.js';
import { type Step, unexpected, type WorkerHandler } from '../worker/step.js';
import type { AnyWorkflow, Registration } from './declarations.js';
import { checkCollected, type Entry, Execution, journal, type Outcome } from './execution.js';
import { durations, shortened } from './timers.js';
import { Versions } from './versions.js';

const LONG_RUN = 10_000;
const LARGE_ALL = 100;
const LATE_MS = 1000;

type CodeStep = Step<{
  context: Outcome & { sequence?: number; fence?: string };
  value?: unknown;
  time: number;
}>;

interface Journal {
  entries: Entry[];
  cursor: string | undefined;
}

export class Host {
  readonly #workflows: readonly AnyWorkflow[];
  readonly #cacheSize: number;
  readonly #connect: () => BaseClient;
  readonly #logger: Logger;
  readonly #warnings: Warnings;
  readonly #versions: Versions;
  readonly #cache = new Map<string, Execution>();
  /** Each failed part of an `all` needs the same journal. */
  #lastRead: [key: string, Journal] | undefined;
  #connected: BaseClient | undefined;

  constructor(
    workflows: readonly AnyWorkflow[],
    cacheSize: number,
    connect: () => BaseClient,
    logger: Logger,
  ) {
    this.#workflows = [...workflows];
    this.#cacheSize = cacheSize;
    this.#connect = connect;
    this.#logger = logger;
    this.#warnings = new Warnings(logger);
    this.#versions = new Versions(() => this.#client, logger);
  }

  /** Returns the types and handlers of the code steps, and of the steps that they use. */
  handlers(): Registration[] {
    const found: Registration[] = [];
    for (const workflow of this.#workflows) {
      const { versions, uses } = workflow['~code'];
      for (const version of versions) {
        const type = `${workflow.name}:${version}`;
        found.push([{ type }, (step) => this.#serve(workflow, version, step as CodeStep)]);
      }
      for (const use of uses.values()) found.push(...(use['~handlers'] ?? []));
    }
    return found
      .filter(
        (own, i) => i === found.findIndex(([{ type }, f]) => type === own[0].type && f === own[1]),
      )
      .map(([handle, handler]) => [handle, this.#checked(handle.type, handler)]);
  }

  isCodeType(type: string): boolean {
    return this.#workflows.some(({ name, '~code': { versions } }) =>
      versions.some((version) => type === `${name}:${version}`),
    );
  }

  /** Deploys the missing versions, and checks that the others have the same `uses`. */
  async deploy(
    namespace: string,
    isServed: (type: string) => boolean,
    signal: AbortSignal,
  ): Promise<void> {
    for (const workflow of this.#workflows) {
      await this.#versions.deploy(workflow, namespace, signal);
    }
    for (const workflow of new Map(this.#workflows.map((each) => [each.name, each])).values()) {
      await checkLatest(this.#client, workflow, isServed, this.#logger, signal);
    }
  }

  close(): void {
    this.#cache.clear();
    this.#connected?.close();
    this.#connected = this.#lastRead = undefined;
  }

  get #client(): BaseClient {
    return (this.#connected ??= this.#connect());
  }

  /** Returns a handler that warns if its result would not reach a function as it is. */
  #checked(type: string, handler: WorkerHandler): WorkerHandler {
    const isRead = this.#workflows.some(({ '~code': { uses } }) =>
      [...uses.values()].some(({ '~use': use }) => use.kind === 'step' && use.type === type),
    );
    if (!isRead) return handler;

    const versions = new Set(this.#workflows.flatMap((workflow) => workflow['~code'].versions));
    return async (step) => {
      const result: unknown = await handler(step);
      try {
        this.#warnings.checkValue(`the result of ${type}`, result);
        for (const version of versions) {
          const pending = this.#cache.get(`${step.run}:${version}`)?.pending;
          if (pending?.name !== 'all') continue;
          const count = pending.parts.reduce((sum, { use }) => sum + Number(use?.type === type), 0);
          checkCollected(pending, count * Buffer.byteLength(stringify(result)), this.#warnings);
        }
      } catch {
        // The worker reports a result that cannot be serialised, with the effect `done`.
      }
      return result;
    };
  }

  async #serve(workflow: AnyWorkflow, version: string, step: CodeStep): Promise<Partial<Entry>> {
    const { run, workflowId } = step;
    const { context, value, time } = step.input;
    const { sequence = 0, fence, completed, error } = context;
    const received =
      sequence > 0 ? { completed, value, error, time } : { value, time, workflowId, seed: run };
    const key = `${run}:${version}`;
    let execution = this.#cache.get(key) ?? new Execution(workflow, version, this.#warnings);
    const { cursor } = execution;
    this.#cache.delete(key);
    try {
      const isCurrent = execution.sequence === sequence && execution.fence === fence;
      if (!isCurrent && !(await this.#catchUp(execution, step))) {
        execution = new Execution(workflow, version, this.#warnings);
        if (!(await this.#catchUp(execution, step))) {
          throw new WorkflowCodeError(
            `${workflow['~code'].source}: the run's variables do not match its history; ` +
              'restore them, or fork the run',
          );
        }
      }
      const isQuestion = execution.pending && execution.pending.name !== completed;
      if (isQuestion && (execution.pending?.parts.length ?? 0) >= LARGE_ALL) {
        this.#warnings.add(
          `the failures of ctx.all at ${execution.source}`,
          'each failed part replays the whole function; return expected failures as results, or ' +
            'pass fewer operations at once',
        );
      }
      const entry = await execution.advance(received, step.fence);
      if (isQuestion) return {}; // The function catches the error, once the other parts finish.
      const { pending } = execution;
      if (pending && version !== workflow.version) {
        await this.#versions.checkOperation(workflow, version, pending, step.signal);
      }
      if (pending && Date.now() - time * 1000 >= LATE_MS && durations(pending).length > 0) {
        const lateMs = await this.#delayMs(execution, step, cursor);
        if (lateMs >= LATE_MS)
          Object.assign(entry, { arguments: shortened(pending, lateMs), lateMs });
      }
      if (sequence === LONG_RUN) {
        const advice = 'which slows its replay; continue in a new workflow';
        this.#logger.warn('pawl: workflow %j has %d operations, %s', workflowId, sequence, advice);
      }
      if (pending) this.#keep(key, execution);
      return entry;
    } catch (cause) {
      if (cause instanceof StepFailedError) {
        let detail = `${execution.source}: ${cause.detail || cause.title || cause.type}`;
        const use = workflow['~code'].uses.get(cause.step)?.['~use'];
        if (execution.isLate) {
          detail +=
            `; retry does not repeat ${cause.step}, because other operations followed it: ` +
            'fork or cancel the run';
        } else if (
          use?.kind === 'child' ||
          'effect' in cause.problem ||
          (use?.atMostOnce && cause.status === 408)
        ) {
          detail += '; retry does not repeat it: skip it with a result, or fork the run';
        }
        throw new StepError(detail, { ...basicProblemOf(cause), retryable: false, effect: 'none' });
      }
      if (!(cause instanceof WorkflowCodeError)) throw unexpected(cause, 'none');
      throw new StepError(cause.message, {
        title: 'Error in workflow code',
        retryable: false,
        effect: 'none',
        cause,
      });
    }
  }

  /** Returns the time since `ctx.now`. This machine's clock could make a timer fire early. */
  async #delayMs(execution: Execution, step: CodeStep, after: string | undefined): Promise<number> {
    const { run, input, signal } = step;
    const page: Schemas['History'] = await this.#client.request('GET', `runs/${run}/history`, {
      signal,
      query: { after },
    });
    execution.cursor = page.next ?? undefined;
    const newest = page.events.at(-1);
    return newest ? Math.floor(Date.parse(newest.time) - input.time * 1000) : 0;
  }

  #keep(key: string, execution: Execution): void {
    this.#cache.set(key, execution);
    if (this.#cache.size <= this.#cacheSize) return;
    const [oldest = key] = this.#cache.keys();
    this.#cache.delete(oldest);
  }

  /** Replays up to the step. Returns false if the cluster did not accept the cached state. */
  async #catchUp(execution: Execution, step: CodeStep): Promise<boolean> {
    const { sequence = 0, fence } = step.input.context;
    const known = execution.sequence;
    if (known < sequence) {
      const { entries, cursor } = await this.#read(step, execution.cursor);
      if (known > 0 && entries.every((entry) => entry.fence !== execution.fence)) return false;
      execution.cursor = cursor;
      await execution.replay(entries.filter((e) => known < e.sequence && e.sequence <= sequence));
    }
    return execution.sequence === sequence && execution.fence === fence;
  }

  async #read({ run, input, signal }: CodeStep, after: string | undefined): Promise<Journal> {
    const key = [run, input.context.fence, after].join();
    if (this.#lastRead?.[0] === key) return this.#lastRead[1];
    const get = (before?: string): Promise<Schemas['History']> =>
      this.#client.request('GET', `runs/${run}/history`, { signal, query: { after, before } });
    let page = await get();
    const found = { entries: journal(page.events), cursor: page.next ?? undefined };
    while (page.previous !== null) {
      page = await get(page.previous);
      found.entries = [...journal(page.events), ...found.entries];
    }
    this.#lastRead = [key, found];
    return found;
  }
}
