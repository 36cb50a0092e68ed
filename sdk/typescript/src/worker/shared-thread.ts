/** Starts the session thread with the first worker of a process, and ends it with the last. */
import timers from 'node:timers';
import { MessageChannel, type MessagePort, SHARE_ENV, Worker as Thread } from 'node:worker_threads';

import { type Batch, Exchange } from './exchange.js';
import { encoded } from './reports.js';
import {
  type FromService,
  type ServiceOptions,
  Services,
  type ToService,
  type ToServices,
} from './service.js';
import { SESSION_SOURCE } from './session-source.js';
import type { Ending } from './step.js';

/** Read now, before a test can install fake timers. */
const { setImmediate } = timers;

export interface Listener {
  receive(message: FromService): void;
  /** Follows the messages of a batch, and may start handlers. */
  advance(): void;
}

/** The connection of one worker to its service. */
export interface Link {
  /** Does not wait for the event loop, which a handler may block next. */
  send(message: ToService): void;
  /** Reports a step after the promises that are ready now, before a later event can block the loop. */
  end(fence: string, ending: Ending): void;
  /** Receives what has arrived while the loop was blocked. Returns whether there was anything. */
  receiveNext(): boolean;
  close(): Promise<void>;
}

/** The workers on one port. */
export class Workers {
  readonly #listeners = new Map<number, Listener>();
  readonly #exchange: Exchange<ToServices, FromService>;
  readonly #stop: () => Promise<unknown> | void;
  /** The workers that have received a message and have yet to advance, and whether they got steps. */
  readonly #due = new Map<number, boolean>();
  #lastId = 0;

  /** `stop` is called when the last worker has closed its link. */
  constructor(port: MessagePort, stop: () => Promise<unknown> | void) {
    const schedule = (flush: () => void): void => process.nextTick(flush);
    this.#exchange = new Exchange(port, schedule, (batch) => this.#receive(batch));
    this.#stop = stop;
  }

  /** Without `open`, the options pass through the port. */
  add(options: ServiceOptions, listener: Listener, open?: (id: number) => void): Link {
    const [exchange, id] = [this.#exchange, ++this.#lastId];
    this.#listeners.set(id, listener);
    try {
      if (open) open(id);
      else exchange.send(id, { kind: 'open', options });
    } catch (error) {
      // An option cannot be cloned, for example.
      listener.receive({ kind: 'crashed', error: error as Error });
    }

    return {
      send: (message) => exchange.send(id, message),
      end: (fence, given) => {
        const ending = encoded(given);
        exchange.queue(id, { kind: 'ended', fence, ending }, [ending.members, ending.turn]);
      },
      receiveNext: () => exchange.receiveNext(),
      close: async () => {
        this.#listeners.delete(id);
        exchange.send(id, { kind: 'close' });
        if (this.#listeners.size === 0) await this.#stop();
      },
    };
  }

  fail(error: Error): void {
    for (const listener of this.#listeners.values()) listener.receive({ kind: 'crashed', error });
  }

  #receive(batch: Batch<FromService>): void {
    for (const [id, message] of batch) {
      const listener = this.#listeners.get(id);
      if (!listener) continue;
      listener.receive(message);

      // Between two immediates, finished steps report. The next worker's handler may block the loop.
      if (!this.#due.has(id)) setImmediate(() => this.#advance(id, listener));
      const hasSteps = message.kind === 'polled' && message.response !== undefined;
      this.#due.set(id, hasSteps || this.#due.get(id) === true);
    }
  }

  #advance(id: number, listener: Listener): void {
    // From a microtask, the message leaves together with the reports of steps that do not wait.
    const confirm = (): void => this.#exchange.queue(id, { kind: 'started' });
    if (this.#due.get(id)) void Promise.resolve().then(confirm);
    this.#due.delete(id);
    listener.advance();
  }
}

/** The workers of the thread that takes new ones. */
let current: Workers | undefined;

function startThread(): Workers {
  const { port1, port2 } = new MessageChannel();
  const thread = new Thread(SESSION_SOURCE, {
    eval: true,
    env: SHARE_ENV, // a later worker uses the proxy variables of its own start
    execArgv: [],
    // With less, the reports in flight outlive the young generation. An idle thread uses little of it.
    resourceLimits: { maxYoungGenerationSizeMb: 24 },
    workerData: port2,
    transferList: [port2],
  });

  const retire = (): void => {
    if (current === workers) current = undefined;
  };
  const workers = new Workers(port1, () => {
    retire();
    port1.close();
    return thread.terminate();
  });
  thread.on('error', (error: Error) => {
    retire();
    workers.fail(error);
  });
  return workers;
}

/** Starts the service of a worker. */
export function connect(options: ServiceOptions, listener: Listener): Link {
  if (!options.agent) return (current ??= startThread()).add(options, listener);

  // An agent cannot pass to another thread.
  const { port1, port2 } = new MessageChannel();
  const services = new Services(port2);
  const workers = new Workers(port1, () => port1.close());
  return workers.add(options, listener, (id) => services.open(id, options));
}
