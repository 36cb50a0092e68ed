/** One run of a worker: starts the session thread and calls the handlers. */
import { MessageChannel, receiveMessageOnPort, Worker as Thread } from 'node:worker_threads';

import { PawlError, StepError } from './errors.js';
import { type FromSession, now, type SessionOptions, type ToSession } from './session.js';
import { completed, type Ending, failed, type Handler, type Step } from './step.js';
import type { Schemas } from './types.js';

/** How long cancelled handlers have to return before the worker leaves without them. */
const CANCEL_GRACE_MS = 1000;

type AssignedStep = Schemas['AssignedStep'];
export type Logger = Pick<Console, 'warn'>;

interface Running {
  /** Created on demand: most handlers never read their signal, and a controller is expensive. */
  controller?: AbortController;
  cancelled?: 'revoked' | 'handed-over';
}

const RUNNING = Symbol('running');

// All steps share one getter. A getter per step lives in V8's old generation, where it keeps the
// step's data alive until a full collection.
const SIGNAL = {
  enumerable: true,
  configurable: true,
  get(this: { [RUNNING]: Running }): AbortSignal {
    return (this[RUNNING].controller ??= new AbortController()).signal;
  },
};

function stepOf(assigned: AssignedStep, running: Running): Step {
  const { input, type, namespace, workflowId, run, attempt, idempotencyKey, fence } = assigned;
  const step: Omit<Step, 'signal'> = {
    input,
    type,
    namespace,
    workflowId,
    run,
    attempt,
    idempotencyKey,
    fence,
    deadline: assigned.deadline ? new Date(assigned.deadline) : undefined,
    traceparent: assigned.traceparent,
  };
  Object.defineProperty(step, RUNNING, { value: running });
  return Object.defineProperty(step, 'signal', SIGNAL) as Step;
}

function cancel(running: Running, reason: 'revoked' | 'handed-over'): void {
  running.cancelled = reason;
  const message = reason === 'revoked' ? 'the step was revoked' : 'the worker is stopping';
  (running.controller ??= new AbortController()).abort(new DOMException(message, 'AbortError'));
}

export class Runner {
  /** Settles when the worker has left, or was rejected. */
  readonly done: Promise<void>;
  readonly #handlers: ReadonlyMap<string, Handler>;
  readonly #logger: Logger;
  readonly #slots: number;
  readonly #port;
  readonly #waiting = new Map<string, { assigned: AssignedStep; expiresAt: number }>();
  readonly #running = new Map<string, Running>();
  #endings: [string, Ending][] = [];
  #leaseUntil = 0;
  #state: 'serving' | 'draining' | 'cancelling' | 'leaving' = 'serving';
  #timer: NodeJS.Timeout | undefined;
  #finish: (error?: Error) => void = () => undefined;

  constructor(options: SessionOptions, handlers: ReadonlyMap<string, Handler>, logger: Logger) {
    this.#handlers = handlers;
    this.#logger = logger;
    this.#slots = options.slots;
    const { port1, port2: port } = new MessageChannel();
    this.#port = port1;
    const thread = new Thread(new URL('./session-thread.js', import.meta.url), {
      workerData: { options, port },
      transferList: [port],
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: 6 },
    });
    this.done = new Promise<void>((resolve, reject) => {
      this.#finish = (error) => {
        this.#state = 'leaving';
        if (error) reject(error);
        else resolve();
      };
    }).finally(async () => {
      clearTimeout(this.#timer);
      for (const running of this.#running.values()) cancel(running, 'revoked');
      port1.close();
      await thread.terminate();
    });
    thread.on('error', this.#finish);
    port1.on('message', (message: FromSession) => {
      this.#receive(message);
      this.#advance();
    });
  }

  /** Takes no new steps, and cancels the handlers that still run after `timeoutMs`. */
  drain(timeoutMs: number): void {
    if (this.#state !== 'serving' && this.#state !== 'draining') return;
    if (this.#state === 'serving') this.#send({ kind: 'drain' });
    this.#state = 'draining';
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#state = 'cancelling';
      for (const running of this.#running.values()) {
        cancel(running, running.cancelled ?? 'handed-over');
      }
      this.#timer = setTimeout(() => {
        this.#leave();
      }, CANCEL_GRACE_MS);
    }, timeoutMs);
    this.#advance();
  }

  #send(message: ToSession): void {
    this.#port.postMessage(message);
  }

  #receive(message: FromSession): void {
    if (message.kind === 'polled') {
      this.#leaseUntil = message.sentAt + message.leaseMs;
      for (const assigned of message.steps) {
        const expiresAt = now() + (assigned.timeoutMs ?? Infinity);
        this.#waiting.set(assigned.fence, { assigned, expiresAt });
      }
      for (const fence of message.revoked) {
        const running = this.#running.get(fence);
        if (running) cancel(running, 'revoked');
        else if (this.#waiting.delete(fence)) this.#end(fence, { outcome: 'revoked', members: '' });
      }
    } else if (message.kind === 'warning') {
      this.#logger.warn(`pawl: ${message.message}`);
    } else {
      const rejected = message.kind === 'rejected';
      this.#finish(rejected ? new PawlError(message.message, { code: message.code }) : undefined);
    }
  }

  /** Starts or returns the steps that wait, and leaves once a drain is complete. */
  #advance(): void {
    while (this.#waiting.size > 0 && this.#state !== 'leaving') {
      // A handler may have blocked the loop. Read the revocations that arrived meanwhile.
      const queued = receiveMessageOnPort(this.#port);
      if (queued) {
        this.#receive(queued.message as FromSession);
        continue;
      }
      const [next] = this.#waiting.values();
      if (!next) break;
      const time = now();
      const unwanted = this.#state !== 'serving' || time >= next.expiresAt;
      if (!unwanted && (time >= this.#leaseUntil || this.#running.size >= this.#slots)) break;
      this.#waiting.delete(next.assigned.fence);
      if (unwanted) this.#end(next.assigned.fence, { outcome: 'returned', members: '' });
      else void this.#execute(next.assigned);
    }
    if (this.#state !== 'serving' && this.#running.size === 0) this.#leave();
  }

  async #execute(assigned: AssignedStep): Promise<void> {
    const running: Running = {};
    let ending: Ending;
    this.#running.set(assigned.fence, running);
    try {
      const handler = this.#handlers.get(assigned.type) as Handler;
      // The wrapper turns a synchronous exception into a rejection, so #advance is not re-entered.
      const call = async (): Promise<unknown> => await handler(stepOf(assigned, running));
      ending = completed(await call());
    } catch (error) {
      ending = running.cancelled ? { outcome: running.cancelled, members: '' } : failed(error);
      if (!running.cancelled && !(error instanceof StepError)) {
        this.#logger.warn('pawl: step %s of %j failed:', assigned.type, assigned.workflowId, error);
      }
    }
    if (running.cancelled === 'revoked') ending = { outcome: 'revoked', members: '' };
    this.#running.delete(assigned.fence);
    this.#end(assigned.fence, ending);
    this.#advance();
  }

  #end(fence: string, ending: Ending): void {
    if (this.#endings.push([fence, ending]) > 1) return;
    // After the promises that are ready now, and before any other handler can block the loop.
    process.nextTick(() => {
      this.#flush();
    });
  }

  #flush(): void {
    if (this.#endings.length > 0) this.#send({ kind: 'ended', endings: this.#endings });
    this.#endings = [];
  }

  #leave(): void {
    if (this.#state === 'leaving') return;
    this.#state = 'leaving';
    clearTimeout(this.#timer);
    this.#flush();
    this.#send({ kind: 'leave', running: [...this.#running.keys()] });
  }
}
