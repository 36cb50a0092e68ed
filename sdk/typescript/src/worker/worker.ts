import { hostname } from 'node:os';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import type { Logger } from '../caller.js';
import { resolveConnection } from '../connection.js';
import { type Duration, toMs } from '../duration.js';
import { invalid, PawlError } from '../errors.js';
import { checkLatest, checkOlderVersions, deploy } from '../functions/deployment.js';
import { FunctionHost } from '../functions/host.js';
import { watchOrphans } from '../functions/orphans.js';
import {
  type AnyStep,
  type DeclaredStep,
  withCheckedResult,
  withHandlers,
} from '../functions/steps.js';
import type { AnyFunction } from '../functions/workflow.js';
import { Client } from '../node/client.js';
import type { ConnectionOptions } from '../node/options.js';
import { nodePlatform } from '../node/transport.js';
import { type Check, mismatch } from '../shapes.js';
import type { Fixed, StepType } from '../typed.js';
import { isFunction } from '../workflow.js';
import { Runner, type RunnerOptions } from './runner.js';
import {
  type Handler,
  invalidInput,
  type Middleware,
  type Schema,
  type StreamingHandler,
  validate,
  withMiddleware,
  withValidInput,
  type WorkerHandler,
} from './step.js';
import { TurnMarker } from './watchdog.js';

const CONCURRENCY_MAX = 4096;
const TIMER_MS_MAX = 2 ** 31 - 1;
const DEPLOY_INTERVAL_MS = 1000;
const STOP_SIGNALS = ['SIGTERM', 'SIGINT'] as const;

export interface WorkerOptions extends ConnectionOptions {
  /** The number of steps that run at once. Default: 16. */
  concurrency?: number;
  /** How long handlers may take to finish when the worker stops. Default: 25,000. */
  drainTimeoutMs?: Duration;
  /** The name and version that `pawl worker ls` shows. Default name: that of the script. */
  name?: string;
  version?: string;
  /** Receives connection problems and the failures of steps. Default: `console`. */
  logger?: Logger;
  /** Functions that the worker deploys and serves, with the handlers in their `calls`. */
  workflows?: readonly AnyFunction[];
  /** Declared steps whose handlers the worker serves, with those of their compensations. */
  steps?: readonly AnyStep[];
  /** The number of suspended functions that it keeps. Default: 2,000. */
  cacheSize?: number;
  /**
   * How long a function may block the event loop before the worker reports it and takes no new
   * steps. After six times as long, its turn fails. Default: 10,000.
   */
  turnTimeoutMs?: Duration;
}

/** Only `serving` means ready. */
export type WorkerState =
  'starting' | 'serving' | 'reconnecting' | 'draining' | 'stopped' | 'failed';

function withCheck(handler: WorkerHandler, check: Check | undefined): WorkerHandler {
  if (!check) return handler;
  return (step) => {
    const found = mismatch(step.input, check.shape, check.records);
    if (!found) return handler(step);
    throw invalidInput(`input${found}`);
  };
}

/** Listens to `signal`, or else to the process's signals. The result removes the listener. */
function onStopRequest(signal: AbortSignal | undefined, action: () => void): () => void {
  if (signal) signal.addEventListener('abort', action);
  else for (const name of STOP_SIGNALS) process.on(name, action);

  return () => {
    signal?.removeEventListener('abort', action);
    for (const name of STOP_SIGNALS) process.off(name, action);
  };
}

/** Executes the steps of workflows. */
export class Worker {
  readonly #options: WorkerOptions;
  readonly #handlers = new Map<string, WorkerHandler>();
  readonly #middleware: Middleware[] = [];
  readonly #functions: readonly AnyFunction[];
  readonly #functionHost: FunctionHost;
  #deployment: AbortController | undefined;
  #runner: Runner | undefined;
  #failure: Error | undefined;

  /** The environment is read by `run`, so a test can import a module that creates a worker. */
  constructor(options: WorkerOptions = {}) {
    const { concurrency = 1, drainTimeoutMs = 0, turnTimeoutMs = 10 } = options;
    if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > CONCURRENCY_MAX) {
      throw invalid(`concurrency must be an integer from 1 to ${CONCURRENCY_MAX}`);
    }
    if (!(toMs(drainTimeoutMs) >= 0)) throw invalid('drainTimeoutMs must not be negative');
    if (!(toMs(turnTimeoutMs) >= 10)) throw invalid('turnTimeoutMs must be at least 10');
    const { workflows = [], steps = [], cacheSize = 2000, logger = console } = options;
    if (!(cacheSize >= 0)) throw invalid('cacheSize must not be negative');
    if (!workflows.every(isFunction)) throw invalid('workflows must be the results of workflow()');
    this.#options = options;
    this.#functions = workflows;
    this.#functionHost = new FunctionHost(this.#functions, cacheSize, logger, this.#handlers);
    if (this.#functions.length > 0) this.#functionHost.marker = new TurnMarker();

    const calls = this.#functions.flatMap((each) => each['~function'].calls);
    for (const { '~step': each } of withHandlers([...steps, ...calls])) {
      this.step(each.handle, each.handler as WorkerHandler);
    }
  }

  /** For a health check. */
  get state(): WorkerState {
    if (this.#deployment) return 'starting';
    return this.#runner?.state ?? (this.#failure ? 'failed' : 'stopped');
  }

  /** The reason for `failed`, or the error of the last poll while `starting` or `reconnecting`. */
  get error(): Error | undefined {
    return this.#runner?.error ?? this.#failure;
  }

  /** Adds middleware around each handler. The first is the outermost. */
  use(middleware: Middleware): this {
    if (typeof middleware !== 'function') throw invalid('the middleware is not a function');
    if (this.#runner ?? this.#deployment)
      throw invalid('add all middleware before the worker runs');
    this.#middleware.push(middleware);
    return this;
  }

  /** Registers a handler that must fit the types of its step type or declared step, and returns it. */
  step<Input, Output>(
    type: StepType<Input, Output> | DeclaredStep<Input, Output>,
    handler: StreamingHandler<Fixed<Input>, Fixed<Output>>,
  ): Handler<Input, Output>;
  /**
   * Registers the handler of a step type and returns it. Its input is not checked. The result
   * accepts any `Step`; if the handler needs a `WorkerStep`, call it with one from `makeStep`.
   */
  step<Input = unknown, Output = unknown>(
    type: string,
    handler: StreamingHandler<Input, Output>,
  ): Handler<Input, Output>;
  /** Registers a handler whose input must pass the schema, and returns the handler. */
  step<Input, Output>(
    type: string,
    schema: Schema<Input>,
    handler: StreamingHandler<Input, Output>,
  ): Handler<Input, Output>;
  step(
    given: string | StepType<unknown, unknown>,
    first: StreamingHandler | Schema<unknown>,
    second?: StreamingHandler,
  ): WorkerHandler {
    const declared = (given as Partial<AnyStep> | undefined)?.['~step'];
    const stepType = declared?.handle ?? given;
    const type = typeof stepType === 'object' ? stepType.type : stepType;
    if (typeof type !== 'string') {
      throw invalid('pass the name of a step type, or a declared step');
    }
    const handler = (second ?? first) as WorkerHandler | Schema<unknown>;
    if (typeof handler !== 'function') throw invalid(`the handler of ${type} is not a function`);
    if (this.#runner ?? this.#deployment)
      throw invalid('register all handlers before the worker runs');
    if (this.#handlers.has(type) || this.#functionHost.serves(type)) {
      throw invalid(`the step type ${type} already has a handler`);
    }
    const checked: WorkerHandler = async (step) => {
      const input = await validate(first as Schema<unknown>, step.input);
      return handler(withValidInput(step, input));
    };
    const check = typeof stepType === 'object' ? stepType['~check'] : undefined;
    const served = second ? checked : withCheck(handler, check);
    this.#handlers.set(type, declared ? withCheckedResult(declared.name, served) : served);
    return handler;
  }

  /**
   * Serves steps until SIGTERM, SIGINT or `stop`, and then drains. A second signal ends the drain.
   * With `signal`, that signal stops the worker instead, and the process's signals are left alone.
   * Rejects with a `PawlError` if the cluster rejects the worker, for example its token.
   */
  async run({ signal }: { signal?: AbortSignal } = {}): Promise<void> {
    if (this.#runner ?? this.#deployment) throw invalid('the worker is already running');
    this.#failure = undefined;
    let options;
    try {
      options = this.#resolve();
    } catch (error) {
      throw (this.#failure = error as Error);
    }
    if (signal?.aborted) return;
    if (this.#options.workflows?.length) {
      const deployment = (this.#deployment = new AbortController());
      const abort = (): void => deployment.abort();
      const unsubscribe = onStopRequest(signal, abort);
      try {
        await this.#deploy(options.namespace, deployment.signal);
      } finally {
        this.#deployment = undefined;
        unsubscribe();
      }
      if (deployment.signal.aborted) return;
    }
    const handlers = new Map(this.#handlers);
    for (const [type, each] of handlers) {
      handlers.set(type, withMiddleware(each, this.#middleware));
    }
    const served = { handlers, functions: this.#functionHost, middleware: this.#middleware };
    const runner = (this.#runner = new Runner(options, served, this.#options.logger ?? console));
    let requests = 0;
    const stop = (): void => {
      runner.drain(requests++ === 0 ? this.#drainTimeoutMs() : 0);
    };
    const unsubscribe = onStopRequest(signal, stop);
    const endChecks = this.#options.workflows?.length
      ? watchOrphans(() => new Client(this.#options), this.#options.logger ?? console)
      : undefined;
    try {
      await runner.done;
    } catch (error) {
      throw (this.#failure = error as Error);
    } finally {
      endChecks?.();
      this.#runner = undefined;
      unsubscribe();
    }
  }

  /** Drains the worker, and resolves when it has stopped. */
  async stop(): Promise<void> {
    this.#deployment?.abort();
    this.#runner?.drain(this.#drainTimeoutMs());
    await this.#runner?.done.catch(() => undefined); // run() reports the error
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #deploy(namespace: string, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        await this.#deployOnce(namespace, signal);
        break;
      } catch (error) {
        if (signal.aborted) break;
        this.#failure = error as Error;
        if (!(error instanceof PawlError && error.retryable)) throw error;
        const { logger = console } = this.#options;
        logger.warn(`pawl: cannot deploy the workflows, retrying: ${error.message}`);
        await sleep(DEPLOY_INTERVAL_MS);
      }
    }
    this.#failure = undefined;
  }

  async #deployOnce(namespace: string, signal: AbortSignal): Promise<void> {
    const isServed = (type: string): boolean => this.#functionHost.serves(type);
    const client = new Client(this.#options);
    try {
      for (const each of this.#functions) await checkOlderVersions(client, each, signal);
      for (const each of this.#functions) await deploy(client, each, namespace, signal);
      for (const each of new Map(this.#functions.map((each) => [each.name, each])).values()) {
        await checkLatest(client, each, isServed, this.#options.logger ?? console, signal);
      }
    } finally {
      client.close();
    }
  }

  #drainTimeoutMs(): number {
    return Math.min(toMs(this.#options.drainTimeoutMs) ?? 25_000, TIMER_MS_MAX);
  }

  #resolve(): RunnerOptions {
    const types = [...this.#handlers.keys(), ...this.#functionHost.types()];
    if (types.length === 0) throw invalid('the worker has no handler; call step() first');
    const { concurrency: slots = 16, name, version = '', tls = {}, agent } = this.#options;
    const platform = nodePlatform(this.#options);
    const connection = resolveConnection(this.#options, platform);
    for (const url of connection.urls) platform.transport(url); // checks the proxy variables
    const program = name ?? basename(process.argv[1] ?? 'node');
    const identity = { program, version, host: hostname(), pid: process.pid };
    const { marker } = this.#functionHost;
    const timeoutMs = Math.min(toMs(this.#options.turnTimeoutMs) ?? 10_000, TIMER_MS_MAX);
    const watchdog = marker && { memory: marker.memory, timeoutMs };
    return { ...connection, tls, ...(agent && { agent }), types, slots, identity, watchdog };
  }
}
