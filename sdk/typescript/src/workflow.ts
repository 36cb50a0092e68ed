import { isReceipt, isWorkflow } from './answers.js';
import { type Caller, type ReadOptions, type Route, WAIT_S, type WriteOptions } from './caller.js';
import { segment } from './connection.js';
import { Pacer } from './pacer.js';
import { type Check, checkedOutput } from './shapes.js';
import type { Schemas } from './types.js';

export interface ResultOptions extends ReadOptions {
  /** Keep waiting while an incident is open, instead of rejecting with `INCIDENT_OPEN`. */
  waitThroughIncidents?: boolean | undefined;
}

export type EventOptions = Omit<Schemas['CloudEvent'], 'type' | 'data'> & WriteOptions;

export type SignalWithStartOptions = Omit<Schemas['SignalWithStartRequest'], 'event'> &
  Pick<Schemas['CloudEvent'], 'id' | 'source'> &
  WriteOptions;

type Control<Request extends keyof Schemas> = Schemas[Request] & WriteOptions;
type Controlled = Promise<Schemas['ControlResult']>;

const SIGNAL = { operation: 'signal', method: 'POST', isAnswer: isReceipt };

function route(operation: string, method = 'GET'): Route {
  return { operation, method, isAnswer: isWorkflow };
}

/** One run of a workflow, or the newest run with an ID if `run` is undefined. */
export class WorkflowHandle<Output = unknown> {
  readonly id: string;
  readonly run: string | undefined;
  /**
   * The status when `start` returned, and undefined in other handles. It is `faulted` if the run
   * failed immediately, for example because its input violates the schema.
   */
  readonly status: Schemas['WorkflowStatus'] | undefined;
  /** The error of a run that had failed when `start` returned. */
  readonly error: Schemas['WorkflowError'] | undefined;
  /** True if `use-existing` made `start` return an open workflow. */
  readonly existing: boolean;
  readonly #caller: Caller;
  readonly #path: string;
  readonly #check: Check | undefined;

  /** Use `Client.start` or `Client.workflow` to get a handle. */
  constructor(
    caller: Caller,
    id: string,
    run?: string,
    started?: Schemas['StartedWorkflow'],
    check?: Check,
  ) {
    this.#check = check;
    this.#caller = caller;
    this.id = id;
    this.run = run;
    this.status = started?.status;
    this.error = started?.error;
    this.existing = started?.existing ?? false;
    this.#path = run === undefined ? `workflows/${segment(id)}` : `runs/${segment(run)}`;
  }

  /**
   * Waits for the output, through an outage of any length. Rejects with a `WorkflowFailedError` if
   * there is none.
   */
  async result({ signal, waitThroughIncidents }: ResultOptions = {}): Promise<Output> {
    const call = { signal, query: { waitThroughIncidents }, waitS: WAIT_S, persistent: true };
    let pacer: Pacer | undefined;
    // Once the run is known, wait for that run.
    for (let path = this.#path; ;) {
      const answer: Schemas['WorkflowResult'] = await this.#caller.call(
        route('result'),
        `${path}/result`,
        call,
      );
      if (answer.status === 'completed') {
        return checkedOutput(answer.output, this.#check, 'none') as Output;
      }
      path = `runs/${answer.run}`;
      await (pacer ??= new Pacer()).pause(signal);
    }
  }

  /** Returns the state, data, steps and incidents. */
  show(options: ReadOptions = {}): Promise<Schemas['Workflow']> {
    return this.#caller.call(route('show'), this.#path, options);
  }

  /** Explains what the workflow is waiting for. */
  why(options: ReadOptions = {}): Promise<Schemas['Explanation']> {
    return this.#caller.call(route('why'), `${this.#path}/why`, options);
  }

  /** Returns all history events, oldest first. */
  async history({ signal }: ReadOptions = {}): Promise<Schemas['HistoryEvent'][]> {
    const read = (path: string, before?: string): Promise<Schemas['History']> =>
      this.#caller.call(route('history'), `${path}/history`, { signal, query: { before } });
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
    return this.#post('signals', { ...options, type, data }, SIGNAL);
  }

  /**
   * Sends an event to the open run of this ID, or starts `definition` with it. A run that completes
   * or fails before it consumes the event passes it to a new run.
   */
  signalWithStart(
    type: string,
    data: unknown,
    options: SignalWithStartOptions,
  ): Promise<Schemas['EventReceipt']> {
    const { signal, idempotencyKey, id, source, ...start } = options;
    return this.#caller.call(
      { ...SIGNAL, operation: 'signal-with-start' },
      `workflows/${segment(this.id)}/signal-with-start`,
      { signal, idempotencyKey, body: { ...start, event: { type, data, id, source } } },
    );
  }

  /**
   * Sends an event to this workflow, and waits for its `pawl.reply`. Rejects with `CONFLICT` if the
   * run finishes first. A call with the same `idempotencyKey` reads the same reply.
   */
  async signalAndWait<Reply = unknown>(
    type: string,
    data?: unknown,
    options: EventOptions = {},
  ): Promise<Reply> {
    const { signal, idempotencyKey = this.#caller.newKey(), ...event } = options as WriteOptions;
    const body = { ...event, type, data };
    const call = { signal, idempotencyKey, body, query: { reply: true }, waitS: WAIT_S };
    for (const pacer = new Pacer(); ; await pacer.pause(signal)) {
      const answer: Schemas['EventReceipt'] = await this.#caller.call(
        { ...SIGNAL, operation: 'signal-and-wait' },
        `${this.#path}/signals`,
        call,
      );
      if (answer.replied) return answer.reply as Reply;
    }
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

  /** States whether a step with an unknown outcome happened. */
  settle(options: Control<'SettleRequest'>): Controlled {
    return this.#post('settle', options);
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
    return this.#caller.call(route('delete', 'DELETE'), this.#path, {
      signal,
      idempotencyKey,
      query,
    });
  }

  #post<Response>(
    action: string,
    options: object = {},
    via = route(action, 'POST'),
  ): Promise<Response> {
    const { signal, idempotencyKey, ...body } = options as WriteOptions;
    return this.#caller.call(via, `${this.#path}/${action}`, { signal, idempotencyKey, body });
  }
}
