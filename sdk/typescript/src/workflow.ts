import { type Caller, type ReadOptions, WAIT_S, type WriteOptions } from './caller.js';
import { segment } from './connection.js';
import type { Schemas } from './types.js';

export interface ResultOptions extends ReadOptions {
  /** Keep waiting while an incident is open, instead of rejecting with `INCIDENT_OPEN`. */
  waitThroughIncidents?: boolean | undefined;
}

export type EventOptions = Omit<Schemas['CloudEvent'], 'type' | 'data'> & WriteOptions;

type Control<Request extends keyof Schemas> = Schemas[Request] & WriteOptions;
type Controlled = Promise<Schemas['ControlResult']>;

/** One run of a workflow, or the newest run with an ID if `run` is undefined. */
export class WorkflowHandle<Output = unknown> {
  readonly id: string;
  readonly run: string | undefined;
  readonly #caller: Caller;
  readonly #path: string;

  /** Use `Client.start` or `Client.workflow` to get a handle. */
  constructor(caller: Caller, id: string, run?: string) {
    this.#caller = caller;
    this.id = id;
    this.run = run;
    this.#path = run === undefined ? `workflows/${segment(id)}` : `runs/${segment(run)}`;
  }

  /** Waits for the output. Rejects with a `WorkflowFailedError` if there is none. */
  async result({ signal, waitThroughIncidents }: ResultOptions = {}): Promise<Output> {
    const call = { signal, query: { waitThroughIncidents }, waitS: WAIT_S };
    // Once the run is known, wait for that run, through an outage of any length.
    for (let path = this.#path, persistent = false; ; persistent = true) {
      const answer = await this.#caller.call<Schemas['WorkflowResult']>('GET', `${path}/result`, {
        ...call,
        persistent,
      });
      if (answer.status === 'completed') return answer.output as Output;
      path = `runs/${answer.run}`;
    }
  }

  /** Returns the state, data, steps and incidents. */
  show(options: ReadOptions = {}): Promise<Schemas['Workflow']> {
    return this.#caller.call('GET', this.#path, options);
  }

  /** Explains what the workflow is waiting for. */
  why(options: ReadOptions = {}): Promise<Schemas['Explanation']> {
    return this.#caller.call('GET', `${this.#path}/why`, options);
  }

  /** Returns all history events, oldest first. */
  async history({ signal }: ReadOptions = {}): Promise<Schemas['HistoryEvent'][]> {
    const read = (path: string, before?: string): Promise<Schemas['History']> =>
      this.#caller.call('GET', `${path}/history`, { signal, query: { before } });
    let page = await read(this.#path);
    const pages = [page.events];
    while (page.previous !== null) {
      page = await read(`runs/${page.run}`, page.previous);
      pages.push(page.events);
    }
    return pages.reverse().flat();
  }

  /** Sends an event to this workflow, which keeps it until a `listen` task consumes it. */
  signal(type: string, data?: unknown, options?: EventOptions): Promise<Schemas['EventReceipt']> {
    return this.#post('signals', { ...options, type, data });
  }

  /** Runs the compensations, and then finishes the workflow. */
  cancel(options?: Control<'ControlRequest'>): Controlled {
    return this.#post('cancel', options);
  }

  /** Finishes the workflow immediately, without compensation. */
  terminate(options?: Control<'ControlRequest'>): Controlled {
    return this.#post('terminate', options);
  }

  pause(options?: Control<'ControlRequest'>): Controlled {
    return this.#post('pause', options);
  }

  resume(options?: Control<'ControlRequest'>): Controlled {
    return this.#post('resume', options);
  }

  /** Retries a failed or blocked workflow now. */
  retry(options?: Control<'RetryRequest'>): Controlled {
    return this.#post('retry', options);
  }

  /** Skips the step, wait or compensation that blocks the workflow. */
  skip(options?: Control<'SkipRequest'>): Controlled {
    return this.#post('skip', options);
  }

  /** Resolves an incident as a failure. */
  giveUp(options?: Control<'GiveUpRequest'>): Controlled {
    return this.#post('give-up', options);
  }

  /** Changes the variables, or the input of the current task. */
  set(options: Control<'SetRequest'>): Controlled {
    return this.#post('set', options);
  }

  /** Continues at another task. */
  move(options: Control<'MoveRequest'>): Controlled {
    return this.#post('move', options);
  }

  /** Continues under another version of the definition. */
  migrate(options: Control<'MigrateRequest'>): Controlled {
    return this.#post('migrate', options);
  }

  /** Starts a new run from a step of this one. */
  fork(options?: Control<'ForkRequest'>): Promise<Schemas['ForkResult']> {
    return this.#post('fork', options);
  }

  /** Deletes a finished workflow and its history. */
  delete(options: { reason?: string; dryRun?: boolean } & WriteOptions = {}): Controlled {
    const { signal, idempotencyKey, ...query } = options;
    return this.#caller.call('DELETE', this.#path, { signal, idempotencyKey, query });
  }

  #post<Response>(action: string, options: object = {}): Promise<Response> {
    const { signal, idempotencyKey, ...body } = options as WriteOptions;
    return this.#caller.call('POST', `${this.#path}/${action}`, { signal, idempotencyKey, body });
  }
}
