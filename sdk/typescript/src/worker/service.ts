/**
 * A worker's traffic with the cluster. It runs on the session thread, so that a handler that blocks
 * the event loop does not lose the lease.
 *
 * The cluster identifies a worker by its credential, so each token has a session. One session takes
 * steps, and earlier ones finish theirs.
 */
import type { MessagePort } from 'node:worker_threads';

import { messageOf, PawlError, type PawlErrorDetails } from '../errors.js';
import { Gateways, Retries } from '../gateways.js';
import type { ConnectionOptions } from '../node/options.js';
import { nodePlatform } from '../node/transport.js';
import { codesOf, sleep } from '../platform.js';
import { Exchange } from './exchange.js';
import type { Progress } from './progress.js';
import type { EncodedEnding } from './reports.js';
import { type Polled, Session, type SessionOptions } from './session.js';
import { Ticks } from './ticks.js';
import { Watchdog, type WatchdogOptions } from './watchdog.js';

const DELIVERY_CHECK_MS = 10;
const RECOVERY_CHECK_MS = 100;

export interface ServiceOptions extends SessionOptions, Pick<ConnectionOptions, 'tls' | 'agent'> {
  urls: string[];
  token: string;
  canRotate: boolean;
  slots: number;
  /** Only a worker with functions has one. */
  watchdog?: WatchdogOptions | undefined;
}

export type ToService =
  | { kind: 'ended'; fence: string; ending: EncodedEnding }
  | { kind: 'progress'; fence: string; progress: Progress }
  | { kind: 'chunk'; fence: string; chunk: string }
  | { kind: 'save'; fence: string; sequence: number; value: string }
  | { kind: 'read'; fence: string; sequence: number; after: number }
  | { kind: 'fetch'; fence: string; sequence: number; reference: string | undefined }
  | { kind: 'wake'; run: string; fence: string }
  | { kind: 'token'; token: string }
  | { kind: 'drain' }
  | { kind: 'deliver' }
  | { kind: 'leave'; running: string[] };

export type ToServices =
  | ToService
  | { kind: 'open'; options: ServiceOptions }
  // The worker has started the steps that it has received, or has no slots for them.
  | { kind: 'started' }
  | { kind: 'close' };

/** A `PawlError` in a form that can pass between threads. */
export interface SentError extends PawlErrorDetails {
  message: string;
  cause: { message: string; code: string | undefined } | undefined;
}

export type FromService =
  | ({ kind: 'polled' } & Polled)
  | { kind: 'revoked'; revoked: string[] }
  | { kind: 'rotated' | 'delivered' | 'left' }
  | { kind: 'answered'; sequence: number; answer?: unknown; error?: SentError }
  | { kind: 'settled'; fence: string; isAccepted: boolean }
  | { kind: 'crashed'; error: Error }
  | { kind: 'warning'; message: string }
  | { kind: 'unanswered' | 'rejected'; error: SentError };

function sent(error: PawlError): SentError {
  const { code, retryable, response, cause } = error;
  const message = error.message.slice(`${code}: `.length);
  const plain = cause ? { message: messageOf(cause), code: codesOf(cause)[0] } : undefined;
  return { message, code, retryable, response, cause: plain };
}

/** Whether the cluster would reject further polls in the same way. */
function isFinal(error: PawlError): boolean {
  return !error.retryable && error.code !== 'STALE' && error.code !== 'INTERNAL';
}

/** Returns what two tokens of one credential share: a JWT's issuer and subject, or the token. */
function identityOf(token: string): string {
  try {
    const payload = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString();
    const { iss, sub } = JSON.parse(payload) as { iss?: string; sub?: string };
    return iss && sub ? JSON.stringify([iss, sub]) : token;
  } catch {
    return token;
  }
}

export class Service {
  readonly #options: ServiceOptions;
  readonly #post: (message: FromService) => void;
  readonly #gateways: Gateways;
  readonly #retired = new Set<Session>();
  readonly #hasPeers: () => boolean;
  readonly #ticks: Ticks;
  readonly #watchdog: Watchdog | undefined;
  #current: Session;
  #token: string;
  #interrupt = new AbortController();
  #isDraining = false;

  constructor(
    options: ServiceOptions,
    post: (message: FromService) => void,
    hasPeers: () => boolean,
    ticks: Ticks,
  ) {
    this.#ticks = ticks;
    this.#hasPeers = hasPeers;
    this.#options = options;
    this.#post = post;
    this.#gateways = new Gateways(options.urls, nodePlatform(options));
    this.#token = options.token;
    this.#current = this.#newSession();
    this.#watchdog =
      options.watchdog &&
      new Watchdog(options.watchdog, (fence, ending) => this.#holder(fence).end(fence, ending));
  }

  receive(message: ToService): void {
    if (message.kind === 'ended') {
      const { fence, ending } = message;
      const session = this.#holder(fence);
      if (ending.turn && !session.holds(fence)) this.#settle(fence, false);
      session.end(fence, ending);
    } else if (message.kind === 'progress') {
      this.#holder(message.fence).progress(message.fence, message.progress);
    } else if (message.kind === 'chunk') {
      this.#holder(message.fence).streams.append(message.fence, message.chunk);
    } else if (message.kind === 'save') {
      const { fence, sequence, value } = message;
      void this.#answer(sequence, this.#holder(fence).save(fence, sequence, value));
    } else if (message.kind === 'read') {
      const { fence, sequence, after } = message;
      void this.#answer(sequence, this.#holder(fence).readTurns(fence, after));
    } else if (message.kind === 'fetch') {
      const { fence, sequence, reference } = message;
      void this.#answer(sequence, this.#holder(fence).fetchInput(fence, reference));
    } else if (message.kind === 'wake') {
      void this.#current.wake(message.run, message.fence);
    } else if (message.kind === 'token') {
      this.#token = message.token;
      for (const session of [this.#current, ...this.#retired]) {
        if (identityOf(session.token) === identityOf(this.#token)) session.token = this.#token;
      }
    } else if (message.kind === 'drain') {
      this.#isDraining = true;
      this.#interrupt.abort(); // so that the cluster learns of the drain immediately
    } else if (message.kind === 'deliver') {
      void this.#awaitDelivery();
    } else {
      const leaves = [this.#current, ...this.#retired].map((each) => each.leave(message.running));
      void Promise.all(leaves).then(() => this.#post({ kind: 'left' }));
    }
  }

  #holder(fence: string): Session {
    for (const session of this.#retired) if (session.holds(fence)) return session;
    return this.#current;
  }

  async #answer(sequence: number, request: Promise<unknown>): Promise<void> {
    const answer = await request;
    const error = answer instanceof PawlError && { ...sent(answer), outcome: answer.outcome };
    this.#post({ kind: 'answered', sequence, ...(error ? { error } : { answer }) });
  }

  #settle(fence: string, isAccepted: boolean): void {
    this.#post({ kind: 'settled', fence, isAccepted });
  }

  close(): void {
    for (const session of [this.#current, ...this.#retired]) session.close();
    this.#interrupt.abort();
    this.#watchdog?.close();
    this.#gateways.close();
  }

  /** Polls until the worker has left or is rejected. */
  async run(): Promise<void> {
    let retries = new Retries(this.#gateways);
    let [hasServed, isServing] = [false, false];
    while (this.#current.isOpen) {
      if (this.#watchdog?.state === 'abandoned') {
        await sleep(RECOVERY_CHECK_MS, this.#current.closed);
        continue;
      }
      if (this.#token !== this.#current.token && !this.#isDraining) this.#rotate();
      if (this.#interrupt.signal.aborted) this.#interrupt = new AbortController();
      const { signal } = this.#interrupt;
      try {
        const polled = await this.#current.poll(this.#slots(), isServing, signal);
        this.#post({ kind: 'polled', ...polled });
        [retries, hasServed, isServing] = [new Retries(this.#gateways), true, true];
        await this.#current.yieldToReport(polled);
      } catch (error) {
        if (signal.aborted || !this.#current.isOpen) continue;
        if (!(error instanceof PawlError)) throw error;
        const pauseMs = this.#current.limitPause(retries.pauseAfter(error));
        const isDenied = error.code === 'UNAUTHENTICATED' || error.code === 'FORBIDDEN';
        const mayBeRotated = isDenied && this.#options.canRotate;
        if ((isFinal(error) && !mayBeRotated) || (retries.isUntrusted && !hasServed)) {
          return this.#post({ kind: 'rejected', error: sent(error) });
        }
        if (retries.isOutage) {
          isServing = false;
          this.#post({ kind: 'unanswered', error: sent(error) });
        }
        await sleep(pauseMs, signal);
      }
    }
  }

  async #awaitDelivery(): Promise<void> {
    for (const session of [this.#current, ...this.#retired]) {
      while (session.isOpen && session.holdsSteps) await sleep(DELIVERY_CHECK_MS, session.closed);
    }
    this.#post({ kind: 'delivered' });
  }

  #slots(): number {
    if (this.#watchdog?.state === 'stalled') return 0;
    let slots = this.#isDraining ? 0 : this.#options.slots;
    for (const session of this.#retired) slots -= session.unfinished().length;
    return Math.max(slots, 0);
  }

  #newSession(): Session {
    return new Session(this.#options, this.#token, this.#gateways, {
      warn: (message) => this.#post({ kind: 'warning', message }),
      settle: (fence, isAccepted) => this.#settle(fence, isAccepted),
      hasPeers: this.#hasPeers,
      ticks: this.#ticks,
    });
  }

  #rotate(): void {
    const old = this.#current;
    this.#current = this.#newSession();
    this.#post({ kind: 'rotated' });
    this.#retired.add(old);
    void this.#finish(old).then(() => this.#retired.delete(old));
  }

  /** Keeps the lease of a session that takes no more steps while it holds any, and then leaves. */
  async #finish(session: Session): Promise<void> {
    for (let retries = new Retries(this.#gateways); session.isOpen && session.holdsSteps;) {
      try {
        const { fences, revoked } = await session.poll(0, true, session.closed);
        for (const fence of fences) session.end(fence, { outcome: 'returned', members: '' });
        if (revoked.length > 0) this.#post({ kind: 'revoked', revoked });
        retries = new Retries(this.#gateways);
      } catch (error) {
        if (!(error instanceof PawlError)) throw error;
        if (isFinal(error)) {
          const message = `cannot finish the steps that have started: ${error.message}`;
          this.#post({ kind: 'warning', message });
          this.#post({ kind: 'revoked', revoked: session.unfinished() });
          return session.close();
        }
        await sleep(session.limitPause(retries.pauseAfter(error)), session.closed);
      }
    }
    await session.leave([]);
  }
}

/** Serves the workers at the other end of a port. */
export class Services {
  readonly #all = new Map<number, Service>();
  readonly #exchange: Exchange<FromService, ToServices>;
  readonly #ticks = new Ticks();

  constructor(port: MessagePort) {
    // A batch has what all gateways have answered in one iteration of the event loop.
    this.#exchange = new Exchange(port, setImmediate, (batch) => {
      for (const [id, message] of batch) this.#receive(id, message);
    });
  }

  open(id: number, options: ServiceOptions): void {
    const post = (message: FromService): void => {
      const steps = message.kind === 'polled' && message.response;
      if (steps) this.#ticks.noteReceived(id);
      this.#exchange.queue(id, message, [steps]);
    };
    const run = async (): Promise<void> => {
      const service = new Service(options, post, () => this.#all.size > 1, this.#ticks);
      this.#all.set(id, service);
      await service.run();
    };

    // An unhandled rejection would end the thread, and with it the other workers.
    run().catch((error: unknown) => post({ kind: 'crashed', error: error as Error }));
  }

  #receive(id: number, message: ToServices): void {
    if (message.kind === 'open') return this.open(id, message.options);
    if (message.kind === 'started') return this.#ticks.noteStarted(id);
    if (message.kind !== 'close') return this.#all.get(id)?.receive(message);

    this.#all.get(id)?.close();
    this.#all.delete(id);
    this.#ticks.noteStarted(id);
  }
}
