/**
 * A worker's session with the cluster: polls, reports and the final leave. It runs on a thread of
 * its own, so that a handler that blocks the event loop does not lose the lease.
 */
import { randomUUID } from 'node:crypto';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';

import { type Connection, segment } from './connection.js';
import { messageOf, PawlError } from './errors.js';
import { Gateways } from './gateways.js';
import { type Ending, failedFinally, REPORT_BYTES_MAX } from './step.js';
import type { Schemas } from './types.js';

const LEASE_MS_DEFAULT = 10_000;
const REPORTS_MAX = 256;
const REPORT_REQUESTS_MAX = 2;
const REPORT_TIMEOUT_MS = 10_000;
const FLUSH_MS = 3000;
const LEAVE_MS = 2000;

export interface SessionOptions {
  connection: Connection;
  types: string[];
  slots: number;
  identity: { program: string; version: string; host: string; pid: number };
}

export type ToSession =
  | { kind: 'ended'; endings: [fence: string, ending: Ending][] }
  | { kind: 'drain' }
  | { kind: 'leave'; running: string[] };

export type FromSession =
  | {
      kind: 'polled';
      steps: Schemas['AssignedStep'][];
      revoked: string[];
      sentAt: number;
      leaseMs: number;
    }
  | { kind: 'warning'; message: string }
  | { kind: 'rejected'; code: string; message: string }
  | { kind: 'left' };

/** Monotonic milliseconds that are comparable between threads. */
export function now(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1000 + nanoseconds / 1e6;
}

interface Held {
  fence: string;
  run: string;
  step: number;
  /** Set once the step has ended and awaits the acknowledgement of its report. */
  ending?: Ending;
  replaced?: boolean;
}

function reportText({ fence, run, step, ending }: Held): string {
  const head = JSON.stringify({ fence, run, step, outcome: ending?.outcome });
  return `${head.slice(0, -1)}${ending?.members ?? ''}}`;
}

export class Session {
  readonly #options: SessionOptions;
  readonly #post: (message: FromSession) => void;
  readonly #gateways: Gateways;
  readonly #path: string;
  readonly #held = new Map<string, Held>();
  /** Released since the current poll was sent; its response may still contain them. */
  readonly #released = new Set<string>();
  readonly #unsent: Held[] = [];
  readonly #senders = new Set<Promise<void>>();
  #poll = new AbortController();
  #sequence = 0;
  #state: 'serving' | 'draining' | 'closed' = 'serving';

  constructor(options: SessionOptions, post: (message: FromSession) => void) {
    this.#options = options;
    this.#post = post;
    this.#gateways = new Gateways(options.connection);
    this.#path = `/v1/namespaces/${segment(options.connection.namespace)}/workers/${randomUUID()}`;
  }

  receive(message: ToSession): void {
    if (message.kind === 'ended') {
      for (const [fence, ending] of message.endings) this.#end(fence, ending);
    } else if (message.kind === 'drain') {
      this.#state = 'draining';
      this.#poll.abort();
    } else {
      void this.#leave(message.running);
    }
  }

  /** Polls until the session is closed or rejected. */
  async run(): Promise<void> {
    let leaseMs = LEASE_MS_DEFAULT;
    let failures = 0;
    while (this.#state !== 'closed') {
      try {
        leaseMs = await this.#pollOnce(leaseMs);
        if (failures > 2) this.#post({ kind: 'warning', message: 'the worker has reconnected' });
        failures = 0;
      } catch (error) {
        if (this.#poll.signal.aborted) continue;
        if (!(error instanceof PawlError)) throw error;
        // A proxy in front of restarting gateways may answer with any status for a while.
        const transient = error.retryable || ['STALE', 'NETWORK', 'INTERNAL'].includes(error.code);
        if (!transient) {
          this.#post({ kind: 'rejected', code: error.code, message: error.response?.detail ?? '' });
          return;
        }
        if (++failures === 3) {
          this.#post({ kind: 'warning', message: `cannot poll, retrying: ${error.message}` });
        }
        await sleep(Math.min(this.#gateways.backoffMs(failures), leaseMs / 10));
      }
    }
  }

  async #pollOnce(leaseMs: number): Promise<number> {
    const { types, slots, identity } = this.#options;
    if (this.#poll.signal.aborted) this.#poll = new AbortController();
    this.#released.clear();
    const sentAt = now();
    // The bounds leave time to abandon a silent gateway and renew the lease through another.
    const response = (await this.#gateways.send({
      method: 'POST',
      path: `${this.#path}/poll`,
      body: JSON.stringify({
        sequence: ++this.#sequence,
        types,
        slots: this.#state === 'serving' ? slots : 0,
        held: [...this.#held.keys()],
        waitMs: Math.floor(leaseMs / 5),
        ...identity,
      }),
      timeoutMs: leaseMs * 0.45,
      signal: this.#poll.signal,
    })) as Schemas['PollResponse'];
    const steps = response.steps.filter(
      ({ fence }) => !this.#held.has(fence) && !this.#released.has(fence),
    );
    for (const { fence, run, step } of steps) this.#held.set(fence, { fence, run, step });
    const { revoked } = response;
    this.#post({ kind: 'polled', steps, revoked, sentAt, leaseMs: response.leaseMs });
    return response.leaseMs;
  }

  #release(fence: string): void {
    this.#held.delete(fence);
    this.#released.add(fence);
  }

  #end(fence: string, ending: Ending): void {
    const held = this.#held.get(fence);
    if (!held) return;
    if (ending.outcome === 'revoked') {
      this.#release(fence);
      return;
    }
    held.ending = ending;
    // A sender takes the queue on its next turn, so only the first entry needs to start one.
    if (this.#unsent.push(held) > 1 || this.#senders.size >= REPORT_REQUESTS_MAX) return;
    const sender: Promise<void> = this.#sendUnsent(() => this.#senders.delete(sender));
    this.#senders.add(sender);
  }

  async #sendUnsent(done: () => void): Promise<void> {
    await setImmediate();
    while (this.#unsent.length > 0) {
      let count = 0;
      let size = 0;
      for (const { ending } of this.#unsent) {
        size += Buffer.byteLength(ending?.members ?? '');
        if (count === REPORTS_MAX || (count > 0 && size > REPORT_BYTES_MAX)) break;
        count++;
      }
      await this.#deliver(this.#unsent.splice(0, count));
    }
    done();
  }

  /** Sends reports until each is acknowledged. Only an acknowledgement releases a fence. */
  async #deliver(reports: Held[]): Promise<void> {
    for (let failures = 0; reports.length > 0; failures++) {
      if (failures > 0) await sleep(this.#gateways.backoffMs(failures));
      try {
        const { results } = (await this.#gateways.send({
          method: 'POST',
          path: `${this.#path}/reports`,
          body: `{"reports":[${reports.map(reportText).join()}]}`,
          timeoutMs: REPORT_TIMEOUT_MS,
        })) as Schemas['ReportsResponse'];
        reports = reports.filter(({ fence }, index) => {
          const again = results[index]?.retryable ?? true;
          if (!again) this.#release(fence);
          return again;
        });
      } catch (error) {
        if (!(error instanceof PawlError) || !['INVALID', 'LIMIT'].includes(error.code)) continue;
        // One report spoils the request. Find it, and fail its step instead.
        const [first] = reports as [Held];
        if (reports.length > 1) {
          await this.#deliver(reports.splice(0, reports.length >> 1));
        } else if (!first.replaced) {
          first.ending = failedFinally(`the handler's result was rejected: ${messageOf(error)}`);
          first.replaced = true;
        }
        failures = first.replaced ? failures : -1;
      }
    }
  }

  async #leave(running: string[]): Promise<void> {
    await Promise.race([Promise.all(this.#senders), sleep(FLUSH_MS)]);
    this.#state = 'closed';
    this.#poll.abort();
    const unacknowledged = [...this.#held.values()]
      .filter(({ ending }) => ending && ending.outcome !== 'returned')
      .map(({ fence }) => fence);
    const started = [...new Set([...running, ...unacknowledged])];
    const end = now() + LEAVE_MS;
    for (let failures = 1; now() < end; failures++) {
      try {
        await this.#gateways.send({
          method: 'POST',
          path: `${this.#path}/leave`,
          body: JSON.stringify({ sequence: ++this.#sequence, started }),
          timeoutMs: LEAVE_MS / 2,
        });
        break;
      } catch (error) {
        if (!(error instanceof PawlError && error.retryable)) break;
        await sleep(Math.min(this.#gateways.backoffMs(failures), LEAVE_MS / 10));
      }
    }
    this.#post({ kind: 'left' });
  }
}
