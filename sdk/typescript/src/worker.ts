import { hostname } from 'node:os';
import { basename } from 'node:path';

import { type Connection, type ConnectionOptions, resolveConnection } from './connection.js';
import { invalid } from './errors.js';
import { type Logger, Runner } from './runner.js';
import { type Handler, type Schema, validate } from './step.js';

const CONCURRENCY_MAX = 4096;
const TIMER_MS_MAX = 2 ** 31 - 1;
const STOP_SIGNALS = ['SIGTERM', 'SIGINT'] as const;

export interface WorkerOptions extends ConnectionOptions {
  /** The number of steps that run at once. Default: 16. */
  concurrency?: number;
  /** How long handlers may take to finish when the worker stops. Default: 25,000. */
  drainTimeoutMs?: number;
  /** The name and version that `pawl worker ls` shows. Default name: that of the script. */
  name?: string;
  version?: string;
  /** Receives connection problems and unexpected exceptions of handlers. Default: `console`. */
  logger?: Logger;
}

/** Executes the steps of workflows. */
export class Worker {
  readonly #options: WorkerOptions;
  readonly #handlers = new Map<string, Handler>();
  #runner: Runner | undefined;

  /** The environment is read by `run`, so a test can import a module that creates a worker. */
  constructor(options: WorkerOptions = {}) {
    const { concurrency = 1, drainTimeoutMs = 0 } = options;
    if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > CONCURRENCY_MAX) {
      throw invalid(`concurrency must be an integer from 1 to ${CONCURRENCY_MAX}`);
    }
    if (!(drainTimeoutMs >= 0)) throw invalid('drainTimeoutMs must not be negative');
    this.#options = options;
  }

  /** Registers the handler of a step type and returns it. Its input is not checked. */
  step<Input = unknown, Output = unknown>(
    type: string,
    handler: Handler<Input, Output>,
  ): Handler<Input, Output>;
  /** Registers a handler whose input must pass the schema, and returns the handler. */
  step<Input, Output>(
    type: string,
    schema: Schema<Input>,
    handler: Handler<Input, Output>,
  ): Handler<Input, Output>;
  step(type: string, first: Handler | Schema<unknown>, second?: Handler): Handler {
    const handler = second ?? first;
    if (typeof handler !== 'function') throw invalid(`the handler of ${type} is not a function`);
    if (this.#runner) throw invalid('register all handlers before the worker runs');
    if (this.#handlers.has(type)) throw invalid(`the step type ${type} already has a handler`);
    const checked: Handler = async (step) => {
      const input = await validate(first as Schema<unknown>, step.input);
      return handler(Object.assign(step, { input }));
    };
    this.#handlers.set(type, second ? checked : handler);
    return handler;
  }

  /**
   * Serves steps until SIGTERM, SIGINT or `stop`, and then drains. A second signal ends the drain.
   * With `signal`, that signal stops the worker instead, and the process's signals are left alone.
   * Rejects with a `PawlError` if the cluster rejects the worker, for example its token.
   */
  async run({ signal }: { signal?: AbortSignal } = {}): Promise<void> {
    if (this.#runner) throw invalid('the worker is already running');
    if (this.#handlers.size === 0) throw invalid('the worker has no handler; call step() first');
    const connection = resolveConnection(this.#options);
    if (signal?.aborted) return;
    const runner = (this.#runner = this.#start(connection));
    let requests = 0;
    const stop = (): void => {
      runner.drain(requests++ === 0 ? this.#drainTimeoutMs() : 0);
    };
    if (signal) signal.addEventListener('abort', stop);
    else for (const name of STOP_SIGNALS) process.on(name, stop);
    try {
      await runner.done;
    } finally {
      signal?.removeEventListener('abort', stop);
      for (const name of STOP_SIGNALS) process.off(name, stop);
      this.#runner = undefined;
    }
  }

  /** Drains the worker, and resolves when it has stopped. */
  async stop(): Promise<void> {
    this.#runner?.drain(this.#drainTimeoutMs());
    await this.#runner?.done.catch(() => undefined); // run() reports the error
  }

  #drainTimeoutMs(): number {
    return Math.min(this.#options.drainTimeoutMs ?? 25_000, TIMER_MS_MAX);
  }

  #start(connection: Connection): Runner {
    const { concurrency: slots = 16, name, version = '', logger = console } = this.#options;
    const program = name ?? basename(process.argv[1] ?? 'node');
    const identity = { program, version, host: hostname(), pid: process.pid };
    const types = [...this.#handlers.keys()];
    return new Runner({ connection, types, slots, identity }, this.#handlers, logger);
  }
}
