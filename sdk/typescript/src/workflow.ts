import { isFollowToken, isReceipt, isState, isWorkflow } from './answers.js';
import { type BaggageOption, writeBaggage } from './baggage.js';
import {
  type Caller,
  type CallOptions,
  type ReadOptions,
  type Route,
  WAIT_S,
  type WriteOptions,
} from './caller.js';
import { segment } from './connection.js';
import { type Duration, toMs } from './duration.js';
import { invalid, PawlError, RejectedError } from './errors.js';
import { explained } from './explanation.js';
import { follow, type FollowOptions, type FollowTokenOptions } from './following.js';
import { Pacer } from './pacer.js';
import { type Check, checkedOutput } from './shapes.js';
import type { Definition, Fixed, Message } from './typed.js';
import type { Schemas } from './types.js';
import { requireUnchanged } from './values.js';

export interface ResultOptions extends ReadOptions {
  /** Keep waiting while an incident is open, instead of rejecting with `INCIDENT_OPEN`. */
  waitThroughIncidents?: boolean | undefined;
}

export interface StateOptions extends ReadOptions {
  /** First wait until the function has taken the messages that it can take now. */
  fresh?: boolean | undefined;
  /** A fresh read then rejects with `TIMEOUT`, and a reason such as `no-worker`. Default: 30,000. */
  timeoutMs?: Duration | undefined;
}

interface Exposed {
  state?: unknown;
  oversizedState?: number;
}

export type EventOptions = Omit<Schemas['CloudEvent'], 'type' | 'data'> & WriteOptions;

export type SignalWithStartOptions = Omit<Schemas['SignalWithStartRequest'], 'event' | 'baggage'> &
  BaggageOption &
  Pick<Schemas['CloudEvent'], 'id' | 'source'> &
  WriteOptions;

/** The workflow to start if no run has the ID. It needs an input unless that can be undefined. */
export type UpdateWithStartOptions<Input> = WriteOptions &
  BaggageOption & {
    definition: string | Definition<Input, unknown>;
    version?: string;
    /** The policy if a run with this ID has finished. Default: `allow`. */
    onReuse?: Schemas['SignalWithStartRequest']['onReuse'];
  } & (undefined extends Input ? { input?: Fixed<Input> } : { input: Fixed<Input> });

/** The data of a message, which is optional if the message needs none, and the options. */
type Sent<Data> = undefined extends Data
  ? [data?: Fixed<Data>, options?: EventOptions]
  : [data: Fixed<Data>, options?: EventOptions];

type Control<Request extends keyof Schemas> = Schemas[Request] & WriteOptions;
type Controlled = Promise<Schemas['ControlResult']>;

const SIGNAL = { operation: 'signal', method: 'POST', isAnswer: isReceipt };
const FOLLOW_TOKEN = { operation: 'follow-token', method: 'POST', isAnswer: isFollowToken };
const FRESH_STATE = { operation: 'fresh-state', method: 'GET', isAnswer: isState };

function route(operation: string, method = 'GET'): Route {
  return { operation, method, isAnswer: isWorkflow };
}

/** Whether a definition is a function. */
export function isFunction(definition: unknown): definition is { version: string } {
  return typeof definition === 'object' && definition !== null && '~function' in definition;
}

function typeOf(message: string | Message<unknown, unknown>, data: unknown): string {
  if (typeof message === 'string') return message;
  requireUnchanged(`the data of ${message.type}`, data);
  return message.type;
}

function throwRefusal(error: unknown): never {
  if (!(error instanceof PawlError && error.reason === 'signal-rejected')) throw error;
  throw new RejectedError(error.response?.detail, { cause: error, data: error.values.data });
}

/** One run of a workflow, or the newest run with an ID if `run` is undefined. */
export class WorkflowHandle<Output = unknown> {
  readonly id: string;
  readonly run: string | undefined;
  /**
   * The status when `start` returned, and undefined in other handles. It is `faulted` if the run
   * failed immediately.
   */
  readonly status: Schemas['WorkflowStatus'] | undefined;
  /** The error of a run that had failed when `start` returned. */
  readonly error: Schemas['WorkflowError'] | undefined;
  /** True if `use-existing` made `start` return an open workflow. */
  readonly existing: boolean;
  readonly #caller: Caller;
  readonly #path: string;
  readonly #resultPath: string;
  /** Excludes other starts under the same ID. */
  readonly #startedRun: string | undefined;
  readonly #check: Check | undefined;

  /** Use `Client.start` or `Client.workflow` to get a handle. */
  constructor(
    caller: Caller,
    id: string,
    run?: string,
    started?: Schemas['StartedWorkflow'],
    check?: Check,
    canContinue = false,
  ) {
    this.#check = check;
    this.#caller = caller;
    this.id = id;
    this.run = run;
    this.status = started?.status;
    this.error = started?.error;
    this.existing = started?.existing ?? false;
    this.#resultPath = run === undefined ? `workflows/${segment(id)}` : `runs/${segment(run)}`;
    // A function can continue in a new run, which its signals and cancellation must then reach.
    this.#path = canContinue ? `workflows/${segment(id)}` : this.#resultPath;
    this.#startedRun = canContinue ? run : undefined;
  }

  /**
   * Waits for the output, through an outage of any length. Rejects with a `WorkflowFailedError` if
   * there is none. After an `AbortSignal.timeout`, the error states what the run is waiting for.
   */
  async result(options: ResultOptions = {}): Promise<Output> {
    return explained(this.#caller, this.why.bind(this), options.signal, this.#awaitResult(options));
  }

  async #awaitResult({ signal, waitThroughIncidents }: ResultOptions): Promise<Output> {
    const call = { signal, query: { waitThroughIncidents }, waitS: WAIT_S, persistent: true };
    let pacer: Pacer | undefined;
    // Once the run is known, wait for that run.
    for (let path = this.#resultPath; ;) {
      const answer = await this.#caller.call<Schemas['WorkflowResult']>(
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
    return this.#caller.call(route('show'), this.#path, {
      ...options,
      startedRun: this.#startedRun,
    });
  }

  /** Explains what the workflow is waiting for. */
  why(options: ReadOptions = {}): Promise<Schemas['Explanation']> {
    const call = { ...options, startedRun: this.#startedRun };
    return this.#caller.call(route('why'), `${this.#path}/why`, call);
  }

  /** Returns all history events, oldest first. */
  async history({ signal }: ReadOptions = {}): Promise<Schemas['HistoryEvent'][]> {
    const read = (path: string, call: CallOptions): Promise<Schemas['History']> =>
      this.#caller.call(route('history'), `${path}/history`, { signal, ...call });
    let page = await read(this.#path, { startedRun: this.#startedRun });
    const pages = [page.events];
    while (page.previous !== null) {
      page = await read(`runs/${page.run}`, { query: { before: page.previous } });
      pages.push(page.events);
    }
    return pages.reverse().flat();
  }

  /**
   * Returns what a function has published with `ctx.expose`, or undefined. Only a fresh read can need
   * a worker.
   */
  async state<State = unknown>(options: StateOptions = {}): Promise<State | undefined> {
    const shown = await (options.fresh
      ? this.#freshState(options)
      : this.#caller.call<Exposed>(route('show'), this.#path, {
          ...options,
          startedRun: this.#startedRun,
        }));
    if (!shown.oversizedState) return shown.state as State | undefined;

    const problem = `the state of ${this.id} has ${shown.oversizedState} bytes`;
    throw new PawlError(`${problem}; expose at most 16 KiB`, { code: 'LIMIT' });
  }

  /**
   * Iterates over the status, the state, the steps' progress and chunks, and the result. The
   * iteration reconnects through an outage of any length, and misses and repeats no chunk.
   */
  follow(options: FollowOptions = {}): AsyncGenerator<Schemas['FollowEvent'], void> {
    return follow(this.#caller, `${this.#resultPath}/follow`, options);
  }

  /** Issues a token with which a browser can follow this workflow, and do nothing else. */
  async followToken(options: FollowTokenOptions = {}): Promise<Schemas['FollowToken']> {
    const { ttlMs, progress, children, ...call } = options;
    const path = `workflows/${segment(this.id)}/follow-tokens`;
    const body = { ttlMs: toMs(ttlMs), progress, children: children || undefined, run: this.run };
    return this.#caller.call(FOLLOW_TOKEN, path, { ...call, body });
  }

  /** Sends a declared signal to a function. */
  signal<Data>(signal: Message<Data, void>, ...sent: Sent<Data>): Promise<Schemas['EventReceipt']>;
  /** Sends an event to this workflow, which keeps it until a `listen` task consumes it. */
  signal(type: string, data?: unknown, options?: EventOptions): Promise<Schemas['EventReceipt']>;
  async signal(
    message: string | Message<unknown, void>,
    data?: unknown,
    options?: EventOptions,
  ): Promise<Schemas['EventReceipt']> {
    return this.#post('signals', { ...options, type: typeOf(message, data), data }, SIGNAL);
  }

  /** Sends an update to a function, and waits for its reply. A refusal is a `RejectedError`. */
  async update<Data, Reply>(
    update: string | Message<Data, Reply>,
    ...[data, options]: Sent<Data>
  ): Promise<Reply> {
    return this.signalAndWait<Reply>(typeOf(update, data), data, options).catch(throwRefusal);
  }

  /** Like `update`, but first starts a workflow with this ID if none is open. */
  async updateWithStart<Data, Reply, Input>(
    update: string | Message<Data, Reply>,
    data: Fixed<Data>,
    options: UpdateWithStartOptions<Input>,
  ): Promise<Reply> {
    const { signal, idempotencyKey, definition, input, version, onReuse } = options;
    const name = typeof definition === 'string' ? definition : definition.name;
    if (isFunction(definition)) requireUnchanged(`the input of ${name}`, input);

    const event = { type: typeOf(update, data), data };
    const baggage = writeBaggage(options.baggage);
    const body = { definition: name, version, input, onReuse, event, baggage };
    const path = `workflows/${segment(this.id)}/signal-with-start`;
    const call = { signal, idempotencyKey };
    return this.#awaitReply<Reply>('update-with-start', path, body, call).catch(throwRefusal);
  }

  /** Like `signal`, but first starts a workflow with this ID if none is open. */
  signalWithStart<Data, Input>(
    signal: string | Message<Data, void>,
    data: Fixed<Data>,
    options: Omit<SignalWithStartOptions, 'definition' | 'input'> & UpdateWithStartOptions<Input>,
  ): Promise<Schemas['EventReceipt']>;
  /**
   * Sends an event to the open run of this ID, or starts `definition` with it. A run that completes
   * or fails before it consumes the event passes it to a new run.
   */
  signalWithStart(
    type: string,
    data: unknown,
    options: SignalWithStartOptions,
  ): Promise<Schemas['EventReceipt']>;
  async signalWithStart(
    message: string | Message<unknown, void>,
    data: unknown,
    options: Omit<SignalWithStartOptions, 'definition'> & UpdateWithStartOptions<unknown>,
  ): Promise<Schemas['EventReceipt']> {
    const { signal, idempotencyKey, id, source, definition, ...rest } = options;
    const name = typeof definition === 'object' ? definition.name : definition;
    if (isFunction(definition)) requireUnchanged(`the input of ${name}`, rest.input);

    const type = typeOf(message, data);
    const start = { definition: name, ...rest, baggage: writeBaggage(rest.baggage) };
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
    const { signal, idempotencyKey, ...event } = options as WriteOptions;
    const [path, body] = [`${this.#path}/signals`, { ...event, type, data }];
    const call = { signal, idempotencyKey };
    return this.#awaitReply('signal-and-wait', path, body, call, this.#startedRun);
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

  /** Deletes a finished workflow and its history. It is rejected if a child would remain. */
  delete(
    options: { reason?: string; dryRun?: boolean; children?: boolean } & WriteOptions = {},
  ): Controlled {
    const { signal, idempotencyKey, ...query } = options;
    return this.#caller.call(route('delete', 'DELETE'), this.#path, {
      signal,
      idempotencyKey,
      query,
      startedRun: this.#startedRun,
    });
  }

  async #freshState({ signal, timeoutMs: timeout = 30_000 }: StateOptions): Promise<Exposed> {
    const timeoutMs = toMs(timeout);
    if (!(timeoutMs >= 0)) throw invalid('timeoutMs must not be negative');

    const deadline = performance.now() + timeoutMs;
    for (const pacer = new Pacer(); ; await pacer.pause(signal)) {
      // The gateway waits for whole seconds only.
      const waitS = Math.min(
        Math.max(Math.round((deadline - performance.now()) / 1000), 0),
        WAIT_S,
      );
      const answer = await this.#caller.call<Exposed & { fresh: boolean; detail: string }>(
        FRESH_STATE,
        `${this.#path}/state`,
        { signal, waitS, startedRun: this.#startedRun },
      );
      if (answer.fresh) return answer;

      if (performance.now() >= deadline) {
        const message = `no fresh state of ${this.id} after ${timeoutMs} ms: ${answer.detail}`;
        const response = { ...answer, state: undefined }; // Errors end up in logs.
        throw new PawlError(message, { code: 'TIMEOUT', retryable: true, response });
      }
    }
  }

  async #awaitReply<Reply>(
    operation: string,
    path: string,
    body: unknown,
    { signal, idempotencyKey = this.#caller.newKey() }: WriteOptions,
    startedRun?: string,
  ): Promise<Reply> {
    const query = { reply: true };
    const call = { signal, idempotencyKey, body, query, waitS: WAIT_S, startedRun };
    const poll = async (): Promise<Reply> => {
      for (const pacer = new Pacer(); ; await pacer.pause(signal)) {
        const via = { ...SIGNAL, operation };
        const answer: Schemas['EventReceipt'] = await this.#caller.call(via, path, call);
        if (answer.replied) return answer.reply as Reply;
      }
    };
    return explained(this.#caller, this.why.bind(this), signal, poll());
  }

  #post<Response>(
    action: string,
    options: object = {},
    via = route(action, 'POST'),
  ): Promise<Response> {
    const { signal, idempotencyKey, ...body } = options as WriteOptions;
    const call = { signal, idempotencyKey, body, startedRun: this.#startedRun };
    return this.#caller.call(via, `${this.#path}/${action}`, call);
  }
}
