/** Serves the code steps of a worker: deployment, the cache of suspended functions, and replay. */
import { isDeepStrictEqual } from 'node:util';

import type { Logger } from '../caller.js';
import type { BaseClient } from '../client.js';
import { segment } from '../connection.js';
import { PawlError, StepError } from '../errors.js';
import { parse } from '../json.js';
import type { Schemas } from '../types.js';
import { type Step, unexpected } from '../worker/step.js';
import type { AnyWorkflow, Registration } from './declarations.js';
import { type Entry, Execution, journal, type Outcome, problemOf } from './execution.js';
import { StepFailedError, WorkflowCodeError } from './operations.js';

const LONG_RUN = 10_000;

type CodeStep = Step<{
  context: Outcome & { sequence?: number; fence?: string };
  value?: unknown;
  time: number;
}>;

interface Journal {
  entries: Entry[];
  cursor: string | undefined;
}

function markerOf(definition: unknown): unknown {
  const { document } = definition as { document: { metadata?: Record<string, unknown> } };
  return document.metadata?.['pawl-code'];
}

export class Host {
  readonly #workflows: readonly AnyWorkflow[];
  readonly #cacheSize: number;
  readonly #connect: () => BaseClient;
  readonly #logger: Logger;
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
    return found.filter(
      (own, i) => i === found.findIndex(([{ type }, f]) => type === own[0].type && f === own[1]),
    );
  }

  isCodeType(type: string): boolean {
    return this.#workflows.some(({ name, '~code': { versions } }) =>
      versions.some((version) => type === `${name}:${version}`),
    );
  }

  /** Deploys the missing versions, and checks that the others have the same `uses`. */
  async deploy(namespace: string, signal: AbortSignal): Promise<void> {
    for (const workflow of this.#workflows) {
      const { name, version } = workflow;
      const text = workflow.definition(namespace);
      const path = `definitions/${segment(name)}/versions/${segment(version)}`;
      let deployed: Schemas['Definition'];
      try {
        deployed = await this.#client.request('GET', path, { signal });
      } catch (error) {
        if (!(error instanceof PawlError && error.code === 'NOT_FOUND')) throw error;
        await this.#client.deploy(text, { signal });
        continue;
      }
      if (!isDeepStrictEqual(markerOf(deployed.definition), markerOf(parse(text)))) {
        const problem = `${name} ${version} is already deployed with other uses`;
        throw new PawlError(`${problem}; nothing was changed; raise the version`, {
          code: 'CONFLICT',
        });
      }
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

  async #serve(workflow: AnyWorkflow, version: string, step: CodeStep): Promise<Partial<Entry>> {
    const { run, workflowId } = step;
    const { context, value, time } = step.input;
    const { sequence = 0, fence, completed, error } = context;
    const received =
      sequence > 0 ? { completed, value, error, time } : { value, time, workflowId, seed: run };
    const key = `${run}:${version}`;
    let execution = this.#cache.get(key) ?? new Execution(workflow, version);
    this.#cache.delete(key);
    try {
      const isCurrent = execution.sequence === sequence && execution.fence === fence;
      if (!isCurrent && !(await this.#catchUp(execution, step))) {
        execution = new Execution(workflow, version);
        if (!(await this.#catchUp(execution, step))) {
          throw new WorkflowCodeError(
            `${workflow['~code'].source}: the run's variables do not match its history; ` +
              'restore them, or fork the run',
          );
        }
      }
      const isQuestion = execution.pending && execution.pending.name !== completed;
      const entry = await execution.advance(received, step.fence);
      if (isQuestion) return {}; // The function catches the error, once the other parts finish.
      if (sequence === LONG_RUN) {
        const advice = 'which slows its replay; continue in a new workflow';
        this.#logger.warn('pawl: workflow %j has %d operations, %s', workflowId, sequence, advice);
      }
      if (execution.pending) this.#keep(key, execution);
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
        throw new StepError(detail, { ...problemOf(cause), retryable: false, effect: 'none' });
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
