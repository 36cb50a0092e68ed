import {
  isDeployment,
  isFinishedStep,
  isHumanTask,
  isHumanTaskChange,
  isHumanTaskPage,
  isReceipt,
  isSchedulePage,
  isSearchPage,
  isStart,
} from './answers.js';
import { type BaggageOption, writeBaggage } from './baggage.js';
import {
  Caller,
  type ClientMiddleware,
  type Logger,
  type ReadOptions,
  type RequestOptions,
  WAIT_S,
  type WriteOptions,
} from './caller.js';
import { type BaseConnectionOptions, segment } from './connection.js';
import { type Duration, toMs } from './duration.js';
import { dataMembers } from './error-data.js';
import { invalid, PawlError, statedFacts, type StepError } from './errors.js';
import { explained } from './explanation.js';
import { Feed, type FeedOptions } from './feed.js';
import { download, type FileReference, upload, type UploadOptions } from './files.js';
import { type StartAtOption, writeStartAt } from './instant.js';
import type { Platform } from './platform.js';
import { ScheduleHandle } from './schedule.js';
import { type Check, checkedOutput } from './shapes.js';
import type { Definition, Fixed } from './typed.js';
import type { Schemas } from './types.js';
import { requireUnchanged, Warnings } from './values.js';
import { type EventOptions, isFunction, WorkflowHandle } from './workflow.js';

const DEPLOY = { operation: 'deploy', method: 'POST', isAnswer: isDeployment };
const START = { operation: 'start', method: 'POST', isAnswer: isStart };
const EXECUTE = { operation: 'execute', method: 'POST', isAnswer: isStart };
const PUBLISH = { operation: 'publish', method: 'POST', isAnswer: isReceipt };
const COMPLETE_STEP = { operation: 'completeStep', method: 'POST', isAnswer: isFinishedStep };
const FAIL_STEP = { operation: 'failStep', method: 'POST', isAnswer: isFinishedStep };
const HUMAN_TASKS = { operation: 'humanTasks', method: 'GET', isAnswer: isHumanTaskPage };
const HUMAN_TASK = { operation: 'humanTask', method: 'GET', isAnswer: isHumanTask };
const DECIDE = { operation: 'completeHumanTask', method: 'POST', isAnswer: isHumanTaskChange };
const SCHEDULES = { operation: 'schedules', method: 'GET', isAnswer: isSchedulePage };
const SEARCH = { operation: 'search', method: 'GET', isAnswer: isSearchPage };

export interface BaseClientOptions extends BaseConnectionOptions {
  /** The time for one call, including its retries. Default: 30,000. */
  timeoutMs?: Duration;
  /** Receives warnings, such as that of a run that fails as it starts. Default: `console`. */
  logger?: Logger;
}

export interface StartOptions
  extends
    Omit<Schemas['StartRequest'], 'definition' | 'workflowId' | 'baggage' | 'startAt'>,
    BaggageOption,
    StartAtOption,
    WriteOptions {
  /** The workflow ID. Default: generated. */
  id?: string | undefined;
  /** The caller's W3C trace context. */
  traceparent?: string | undefined;
}

/** The options for a typed `Definition`. They need an input unless it can be null. */
export type TypedStartOptions<Input> = Omit<StartOptions, 'input'> &
  (null extends Input ? { input?: Input } : { input: Input });

function checkOf(definition: string | Definition<unknown, unknown>): Check | undefined {
  return typeof definition === 'string' ? undefined : definition['~check'];
}

/** The methods of a client in any runtime. */
export class BaseClient {
  readonly #caller: Caller;
  readonly #warnings: Warnings;

  constructor(options: BaseClientOptions, platform: Platform) {
    const { logger = console } = options;
    const timeoutMs = options.timeoutMs === undefined ? 30_000 : toMs(options.timeoutMs);
    if (!(timeoutMs > 0)) throw invalid('timeoutMs must be positive');
    this.#caller = new Caller(options, platform, timeoutMs, logger);
    this.#warnings = new Warnings(logger);
  }

  /** Adds middleware around each call. The first is the outermost. */
  use(middleware: ClientMiddleware): this {
    if (typeof middleware !== 'function') throw invalid('the middleware is not a function');
    this.#caller.middleware.push(middleware);
    return this;
  }

  /** Deploys the YAML or JSON text of a definition. */
  deploy(source: string, options: ReadOptions = {}): Promise<Schemas['Deployment']> {
    return this.#caller.call(DEPLOY, 'definitions', { ...options, yaml: source });
  }

  /**
   * Starts a workflow with the input and output types of its definition. A workflow function starts
   * its own version if that is deployed.
   */
  start<Input, Output>(
    definition: Definition<Input, Output>,
    options: TypedStartOptions<Fixed<Input>>,
  ): Promise<WorkflowHandle<Output>>;
  /**
   * Starts a workflow. The promise resolves once the start is durable. The run may have failed
   * already, so check the handle's `status`.
   */
  start<Output = unknown>(
    definition: string,
    options?: StartOptions,
  ): Promise<WorkflowHandle<Output>>;
  async start<Output>(
    definition: string | Definition<unknown, Output>,
    options: StartOptions = {},
  ): Promise<WorkflowHandle<Output>> {
    const started = await this.#start(definition, options, 0);
    if (started.status === 'faulted') {
      const subject = `workflow ${JSON.stringify(started.workflowId)}`;
      this.#warnings.addAlways(subject, 'it failed immediately; its handle has the error');
    }
    return new WorkflowHandle(
      this.#caller,
      started.workflowId,
      started.run,
      started,
      checkOf(definition),
      isFunction(definition),
    );
  }

  /** Executes a workflow with the input and output types of its definition. */
  execute<Input, Output>(
    definition: Definition<Input, Output>,
    options: TypedStartOptions<Fixed<Input>>,
  ): Promise<Output>;
  /** Starts a workflow and waits for its output, in one request if it finishes soon. */
  execute<Output = unknown>(definition: string, options?: StartOptions): Promise<Output>;
  async execute<Output>(
    definition: string | Definition<unknown, Output>,
    options: StartOptions = {},
  ): Promise<Output> {
    // This wait is not cut short to learn a generated ID: `result` needs the permission to read.
    const { id, signal } = options;
    const start = this.#start(definition, options, WAIT_S);
    const { workflowId, run, status, output } = await (id && signal
      ? explained(this.#caller, async (call) => this.workflow(id).why(call), signal, start)
      : start);
    const check = checkOf(definition);
    if (status === 'completed') return checkedOutput(output, check, 'accepted') as Output;
    try {
      const result = await this.workflow(workflowId, run).result({ signal: options.signal });
      return checkedOutput(result, check, 'accepted') as Output;
    } catch (error) {
      if (error instanceof PawlError) error.outcome = 'accepted';
      throw error;
    }
  }

  /** Returns a handle of the newest run with this ID, or of the given run. */
  workflow<Output = unknown>(id: string, run?: string): WorkflowHandle<Output> {
    return new WorkflowHandle(this.#caller, id, run);
  }

  /** Returns a handle of the schedule with this key, or else of the definition's own. */
  schedule<Input = unknown, Output = unknown>(
    definition: string | Definition<Input, Output>,
    key?: string,
  ): ScheduleHandle<Input, Output> {
    const name = typeof definition === 'string' ? definition : definition.name;
    return new ScheduleHandle(this.#caller, key === undefined ? name : `${name}:${key}`);
  }

  /** Yields the schedules of a definition, or of the namespace. */
  async *schedules(
    definition?: string | { name: string },
    { signal, pageSize: limit }: ReadOptions & { pageSize?: number } = {},
  ): AsyncGenerator<Schemas['Schedule'], void> {
    const name = typeof definition === 'object' ? definition.name : definition;
    let after: string | undefined;
    do {
      const page: Schemas['ScheduleList'] = await this.#caller.call(SCHEDULES, 'schedules', {
        signal,
        query: { definition: name, limit, after },
      });
      yield* page.schedules;
      after = page.next;
    } while (after !== undefined);
  }

  /** Publishes an event to all workflows that listen for it. */
  publish(
    type: string,
    data?: unknown,
    options: EventOptions & { ttlMs?: Duration } = {},
  ): Promise<Schemas['EventReceipt']> {
    const { signal, idempotencyKey, ttlMs, ...attributes } = options;
    const body = { ...attributes, type, data };
    const query = { ttlMs: toMs(ttlMs) };
    return this.#caller.call(PUBLISH, 'events', { signal, idempotencyKey, query, body });
  }

  /** Completes the detached step whose `idempotencyKey` is `key`. */
  completeStep(
    key: string,
    output?: unknown,
    options: WriteOptions = {},
  ): Promise<Schemas['FinishedStep']> {
    const body = { key, output };
    return this.#caller.call(COMPLETE_STEP, 'steps/complete', { ...options, body });
  }

  /** Fails a detached step, as if its handler had thrown `thrown`. */
  failStep(
    key: string,
    thrown: StepError,
    options: WriteOptions = {},
  ): Promise<Schemas['FinishedStep']> {
    const { type, status, title, message: detail } = thrown;
    const retryAfterMs = thrown.retryAfterMs && Math.ceil(thrown.retryAfterMs);
    const problem = { type, status, title, detail, retryAfterMs, ...statedFacts(thrown) };
    return this.#caller.call<Schemas['FinishedStep']>(FAIL_STEP, 'steps/fail', {
      ...options,
      body: { key, error: { ...problem, ...dataMembers(thrown) } },
    });
  }

  /** Yields the caller's open human tasks by due time, without `show` and `form`. */
  async *humanTasks(
    options: ReadOptions & { workflowId?: string; pageSize?: number } = {},
  ): AsyncGenerator<Schemas['HumanTask'], void> {
    const { signal, workflowId, pageSize: limit } = options;
    let after: string | undefined;
    do {
      const page: Schemas['HumanTaskList'] = await this.#caller.call(HUMAN_TASKS, 'tasks', {
        signal,
        query: { workflowId, limit, after },
      });
      yield* page.tasks;
      after = page.next ?? undefined;
    } while (after !== undefined);
  }

  /** Returns an open human task with its `show` and its `form`. */
  humanTask(id: string, options: ReadOptions = {}): Promise<Schemas['HumanTask']> {
    return this.#caller.call(HUMAN_TASK, `tasks/${segment(id)}`, options);
  }

  /**
   * Completes a human task with the values for its form. With the `revision` of `humanTask`, the
   * call fails if the task shows other values by now.
   */
  completeHumanTask(
    id: string,
    data?: unknown,
    { revision, ...options }: WriteOptions & { revision?: string | undefined } = {},
  ): Promise<Schemas['HumanTaskChange']> {
    const path = `tasks/${segment(id)}/complete`;
    return this.#caller.call(DECIDE, path, { ...options, body: { data, revision } });
  }

  /** Stores a file, and returns the reference that stands for it in the data of a run. */
  upload(content: Uint8Array, options: UploadOptions = {}): Promise<FileReference> {
    return upload(this.#caller, content, options);
  }

  /** Returns the content of a stored file. */
  download(reference: FileReference, options: ReadOptions = {}): Promise<Uint8Array> {
    return download(this.#caller, reference, options);
  }

  /** Yields the runs that match a query, newest first. */
  async *search(
    query = '',
    { signal, pageSize: limit }: ReadOptions & { pageSize?: number } = {},
  ): AsyncGenerator<Schemas['WorkflowSummary'], void> {
    let after: string | undefined;
    do {
      const page: Schemas['WorkflowList'] = await this.#caller.call(SEARCH, 'workflows', {
        signal,
        query: { q: query, limit, after },
      });
      yield* page.workflows;
      after = page.next ?? undefined;
    } while (after !== undefined);
  }

  /** Returns the event feed of the namespace. */
  events(options: FeedOptions = {}): Feed {
    return new Feed(this.#caller, options);
  }

  /**
   * Calls any route of the HTTP API, with retries and failover. `path` is percent-encoded, and
   * relative to the namespace unless it starts with a slash.
   */
  request<Response = unknown>(
    method: 'GET' | 'POST' | 'PUT' | 'DELETE',
    path: string,
    options: RequestOptions = {},
  ): Promise<Response> {
    return this.#caller.call({ operation: 'request', method }, path, options);
  }

  /** Closes the idle connections. They do not keep a process alive, so this is optional. */
  close(): void {
    this.#caller.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #start(
    definition: string | Definition<unknown, unknown>,
    options: StartOptions,
    waitS: number,
  ): Promise<Schemas['StartedWorkflow']> {
    const { signal, idempotencyKey, traceparent, id, ...members } = options;
    const baggage = writeBaggage(options.baggage);
    const startAt = writeStartAt(options.startAt);
    const name = typeof definition === 'object' ? definition?.name : definition;
    if (typeof options === 'number' || typeof options === 'boolean') {
      // Other misplaced inputs have members, which the gateway rejects.
      const advice =
        'its second argument is not an object, so the run has no input; pass { input }';
      this.#warnings.add(`the start of ${name}`, advice);
    }

    const send = (version: string | undefined): Promise<Schemas['StartedWorkflow']> => {
      const body = { definition: name, workflowId: id, ...members, version, baggage, startAt };
      const call = { signal, idempotencyKey, traceparent, body, waitS };
      return this.#caller.call(waitS ? EXECUTE : START, 'workflows', call);
    };

    const ownVersion = isFunction(definition) ? definition.version : undefined;
    if (ownVersion) requireUnchanged(`the input of ${name}`, members.input);
    if (!ownVersion || members.version !== undefined) return send(members.version);

    // After a rollback, no worker serves the latest version of a function.
    return send(ownVersion).catch((error: unknown) => {
      if (!(error instanceof PawlError && error.outcome === 'none')) throw error;
      // An earlier request with this key may have named no version.
      if (error.code === 'NOT_FOUND' || error.reason === 'request-id-reused')
        return send(undefined);
      throw error;
    });
  }
}
