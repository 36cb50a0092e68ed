/** The work under one credential and worker ID: polls, reports and the final leave. */
import { randomUUID } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';

import { ForeignResponse, isInput, isPoll, isResultOf, type Recogniser } from '../answers.js';
import { segment } from '../connection.js';
import { PawlError } from '../errors.js';
import { type Assignment, RULES } from '../functions/protocol.js';
import { type Attempt, type Gateways, Retries } from '../gateways.js';
import { type HeaderMap, LARGE_BODY_BYTES, sleep } from '../platform.js';
import type { Schemas } from '../types.js';
import { type Outline, parseFetched, parsePoll } from './inputs.js';
import type { Progress } from './progress.js';
import { type EncodedEnding, type Report, reportsBody } from './reports.js';
import { failed, finalError, stoppedReport, undeliverable } from './step.js';
import { Streams } from './streams.js';
import type { Ticks } from './ticks.js';

const LEASE_MS_DEFAULT = 10_000;
const REPORTS_MAX = 256;
const BATCH_BYTES_MAX = LARGE_BODY_BYTES - (64 << 10);
const REPORT_REQUESTS_MAX = 2;
const REPORT_TIMEOUT_MS = 10_000;
/** A gateway reads whole values before it answers. */
const INPUT_SILENCE_MS = 30_000;
const TURNS_SILENCE_MS = 10_000;
const QUICK_STEP_MS = 5;
const FLUSH_MS = 3000;
const LEAVE_MS = 2000;
const PERSIST_MS = 30_000;
const PROGRESS_STEPS_MAX = 64;
const PROGRESS_SEND_MS = 1000;
/** A new leader knows no progress until it is repeated. */
const PROGRESS_REPEAT_MS = 5000;

export interface SessionOptions {
  namespace: string;
  headers: HeaderMap;
  types: string[];
  identity: { program: string; version: string; host: string; pid: number };
}

export interface Polled {
  /** The steps that are new. */
  fences: string[];
  /** The response that has those steps, if there are any. It can also have others. */
  response: Uint8Array | undefined;
  revoked: string[];
  leaseUntil: number;
}

/** Monotonic milliseconds that are comparable between threads. */
export function now(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1000 + nanoseconds / 1e6;
}

interface Held {
  fence: string;
  run: string;
  step: number;
  /** The rules of the function that the step belongs to. Such a step reports its stop. */
  rules: number | undefined;
  type: string;
  workflowId: string;
  /** Set once the step has ended and awaits the acknowledgement of its report. */
  ending?: EncodedEnding | undefined;
  awaitsVerdict?: boolean;
  replaced?: boolean;
  revoked?: boolean;
  /** Abandons the request for an omitted input. */
  fetching?: AbortController;
  progress?: Progress;
  progressDueAt?: number;
}

function progressEntry({ fence, progress: { value, log } = {} }: Held): string {
  const head = JSON.stringify({ fence, log });
  return value === undefined ? head : `${head.slice(0, -1)},"progress":${value}}`;
}

function sizeOf({ ending }: Held): number {
  return Buffer.byteLength(ending?.members ?? '') + Buffer.byteLength(ending?.turn ?? '');
}

function isRejection(error: PawlError | undefined): boolean {
  return error?.code === 'INVALID' || error?.code === 'LIMIT';
}

/** Returns a rejected report without a part that may be at fault, if its result needs none. */
function withoutExtras({ outcome, members, turn }: EncodedEnding): EncodedEnding | undefined {
  if (turn === undefined) return undefined;

  // A turn step has no other result than its turn, so it must fail instead.
  const hasOwnResult = members !== '';
  return hasOwnResult ? { outcome, members } : undefined;
}

export interface SessionListener {
  warn(message: string): void;
  /** Called once for each report with a turn. */
  settle(fence: string, isAccepted: boolean): void;
  /** Whether the process has other workers, with which polls and reports can share a request. */
  hasPeers(): boolean;
  ticks: Ticks;
}

export class Session {
  token: string;
  readonly streams = new Streams({
    holds: (fence) => this.isOpen && this.holds(fence),
    send: (body, isAnswer) => this.#try('progress', body, { isAnswer }),
    warn: (message) => this.#listener.warn(message),
  });
  readonly #options: SessionOptions;
  readonly #gateways: Gateways;
  readonly #listener: SessionListener;
  readonly #path: string;
  readonly #held = new Map<string, Held>();
  /** Released since the current poll was sent; its response may still contain them. */
  readonly #released = new Set<string>();
  readonly #unsent: Held[] = [];
  /** Reports that are large, or that a proxy has rejected. Each is sent alone. */
  readonly #aside: Held[] = [];
  /** The fences whose reports have been in a request that failed. */
  readonly #delayed = new Set<string>();
  readonly #senders = new Set<Promise<void>>();
  readonly #closing = new AbortController();
  #singleSender: Promise<void> | undefined;
  #onReport: (() => void) | undefined;
  #isSendingProgress = false;
  #progressWarning: string | undefined;
  #leaving: Promise<void> | undefined;
  #leaseMs = LEASE_MS_DEFAULT;
  #leaseUntil = 0;
  #sequence = 0;

  constructor(
    options: SessionOptions,
    token: string,
    gateways: Gateways,
    listener: SessionListener,
  ) {
    this.token = token;
    this.#options = options;
    this.#gateways = gateways;
    this.#listener = listener;
    this.#path = `/v1/namespaces/${segment(options.namespace)}/workers/${randomUUID()}`;
  }

  get #headers(): HeaderMap {
    const own = {
      Authorization: `Bearer ${this.token}`,
      'Content-Type': 'application/json',
      'Pawl-Large-Values': 'true',
    };
    return { ...this.#options.headers, ...own };
  }

  /** Aborted once the session sends no more polls and reports. */
  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  get isOpen(): boolean {
    return !this.closed.aborted;
  }

  get holdsSteps(): boolean {
    return this.#held.size > 0;
  }

  close(): void {
    this.#closing.abort();
    for (const held of this.#held.values()) {
      held.fetching?.abort();
      this.#settle(held, false);
    }
  }

  /** Returns the fences of the steps that have not ended. */
  unfinished(): string[] {
    return [...this.#held.values()].filter(({ ending }) => !ending).map(({ fence }) => fence);
  }

  /** Shortens the pause after a failed poll, so that it does not cost the lease of held steps. */
  limitPause(pauseMs: number): number {
    return this.holdsSteps ? Math.min(pauseMs, this.#leaseMs / 3) : pauseMs;
  }

  async poll(slots: number, waits: boolean, signal: AbortSignal): Promise<Polled> {
    try {
      return await this.#poll(slots, waits, signal);
    } catch (error) {
      // The leader has seen the poll twice, as after a combined request that a proxy held back.
      const wasRepeated = error instanceof PawlError && error.code === 'STALE';
      if (!wasRepeated || !this.isOpen || signal.aborted) throw error;
      return this.#poll(slots, false, signal);
    }
  }

  async #poll(slots: number, waits: boolean, signal: AbortSignal): Promise<Polled> {
    const { types, identity } = this.#options;
    this.#released.clear();
    const sentAt = now();
    // The bounds leave time to abandon a silent gateway and renew the lease through another.
    const waitMs = waits ? Math.floor(this.#gateways.allowedWaitMs(this.#leaseMs / 5)) : 0;
    const held = [...this.#held.keys()];
    const body = { sequence: ++this.#sequence, types, slots, held, waitMs, ...identity };
    const attempt = this.#post('poll', JSON.stringify(body), this.#leaseMs * 0.45, isPoll);
    const response = (await this.#gateways.send({
      ...attempt,
      waitMs,
      signal,
      isHeartbeat: true,
      parse: parsePoll,
    })) as Outline;
    const steps = response.steps.filter(
      ({ fence }) => !this.#held.has(fence) && !this.#released.has(fence),
    );
    for (const assigned of steps) {
      const { fence, run, step, type, workflowId } = assigned;
      const { rules }: Assignment = assigned;
      this.#held.set(fence, { fence, run, step, type, workflowId, rules });
    }

    const { revoked, leaseMs } = response;
    for (const fence of revoked) this.#revoke(fence);
    this.#leaseMs = leaseMs;
    this.#leaseUntil = sentAt + leaseMs;
    return {
      fences: steps.map(({ fence }) => fence),
      // Only a copy can move to the other thread, because the buffer also has other responses.
      response: steps.length > 0 ? new Uint8Array(response.bytes) : undefined,
      revoked,
      leaseUntil: this.#leaseUntil,
    };
  }

  #revoke(fence: string): void {
    const held = this.#held.get(fence);
    if (!held || held.revoked) return;
    held.revoked = true;

    // A step that has ended is also revoked if only the answer to its report was lost.
    if (held.ending || now() < this.#leaseUntil) return;
    const seconds = Math.round((now() - this.#leaseUntil + this.#leaseMs) / 1000);
    this.#listener.warn(
      `lost the lease on the step ${held.type} of the workflow ${held.workflowId} ` +
        `after ${seconds} s without contact with the leader`,
    );
  }

  /**
   * Holds back the next poll until the steps of the last one start to report, if they are quick.
   * A poll ahead of the report delays it in this thread, in the gateway and in the leader, which
   * asks its followers to confirm a poll that arrives without a write.
   */
  async yieldToReport({ fences }: Polled): Promise<void> {
    if (fences.length === 0) return;

    const hasSlowSteps = this.unfinished().length > fences.length;
    if (!hasSlowSteps) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, QUICK_STEP_MS);
        this.#onReport = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    await this.#listener.ticks.next('polls');
  }

  /** Reports how a step ended, if it belongs to this session. */
  end(fence: string, ending: EncodedEnding): void {
    const held = this.#held.get(fence);
    if (!held) return;
    if (held.ending) return this.#listener.settle(fence, false); // The watchdog has reported it.
    held.fetching?.abort();
    if (ending.outcome === 'revoked') {
      if (!held.rules) return this.#release(fence);
      ending = stoppedReport();
    }
    held.ending = ending;
    held.awaitsVerdict = ending.turn !== undefined;

    // Followers get the last chunk of a step before whatever its report causes.
    if (held.revoked || ending.outcome === 'handed-over') this.#enqueue(held);
    else this.streams.end(fence, () => this.#enqueue(held));
  }

  #enqueue(held: Held): void {
    if (sizeOf(held) > LARGE_BODY_BYTES) {
      this.#aside.push(held);
      this.#singleSender ??= this.#sendSingly();
      return;
    }

    this.#onReport?.();
    // A sender takes the queue in the next tick, so only the first entry needs to start one.
    if (this.#unsent.push(held) > 1 || this.#senders.size >= REPORT_REQUESTS_MAX) return;
    const sender: Promise<void> = this.#sendUnsent(() => this.#senders.delete(sender));
    this.#senders.add(sender);
  }

  holds(fence: string): boolean {
    return this.#held.has(fence);
  }

  progress(fence: string, progress: Progress): void {
    Object.assign(this.#held.get(fence) ?? {}, { progress, progressDueAt: 0 });
    if (!this.#isSendingProgress) void this.#sendProgress();
  }

  /** Returns the error, unless the checkpoint is committed. `value` is JSON text. */
  async save(fence: string, sequence: number, value: string): Promise<PawlError | undefined> {
    const held = this.#held.get(fence);
    if (!held) return new PawlError('this worker no longer holds the step', { code: 'STALE' });
    const head = JSON.stringify({ fence, run: held.run, step: held.step, sequence });
    const answer = await this.#persist('checkpoint', `${head.slice(0, -1)},"value":${value}}`);
    return answer instanceof PawlError ? answer : undefined;
  }

  /** Returns a page of the turns of a step's run, or the error. */
  async readTurns(fence: string, after: number): Promise<unknown> {
    const held = this.#held.get(fence);
    if (!held) return new PawlError('this worker no longer holds the step', { code: 'STALE' });
    const { run, step } = held;
    const body = JSON.stringify({ fence, run, step, after, rules: RULES });
    return this.#persist('turns', body, { timeoutMs: TURNS_SILENCE_MS });
  }

  /** Returns the response with an omitted input as text, or the error. It ends with the step. */
  async fetchInput(fence: string, reference: string | undefined): Promise<unknown> {
    const held = this.#held.get(fence);
    if (!held || held.ending || !this.isOpen) {
      return new PawlError('this worker no longer holds the step', { code: 'STALE' });
    }

    const { run, step, type, workflowId } = held;
    const { signal } = (held.fetching = new AbortController());
    const body = JSON.stringify({ fence, run, step, reference });
    const options = { isAnswer: isInput, parse: parseFetched, timeoutMs: INPUT_SILENCE_MS, signal };
    for (let retries = new Retries(this.#gateways), hasWarned = false; !signal.aborted;) {
      const answer = await this.#try('input', body, options);
      if (!(answer instanceof PawlError)) return (answer as { input: string }).input;
      if (!answer.retryable) return answer;

      const pauseMs = retries.pauseAfter(answer);
      if (retries.isOutage && !hasWarned && answer.code !== 'CANCELLED') {
        const subject = `the input of the step ${type} of the workflow ${workflowId}`;
        this.#listener.warn(`cannot fetch ${subject}, retrying: ${answer.message}`);
        hasWarned = true;
      }
      await sleep(pauseMs, signal);
    }
    return new PawlError('the step will not start', { code: 'STALE' });
  }

  /** Asks for a turn step. If that fails, the run's next input brings one. */
  async wake(run: string, fence: string): Promise<void> {
    await this.#persist('turns', JSON.stringify({ fence, run, step: 0 }));
  }

  /** Like `#try`, but repeats a request that may succeed later. */
  async #persist(route: string, body: string, options?: Partial<Attempt>): Promise<unknown> {
    const end = now() + PERSIST_MS;
    for (const retries = new Retries(this.#gateways); ;) {
      const answer = await this.#try(route, body, options);
      const isTransient = answer instanceof PawlError && answer.retryable;
      if (!isTransient || !this.isOpen || now() >= end) return answer;
      await sleep(retries.pauseAfter(answer), this.closed);
    }
  }

  /** Returns the answer or the `PawlError`. */
  async #try(route: string, body: string, options?: Partial<Attempt>): Promise<unknown> {
    try {
      return await this.#gateways.send({
        ...this.#post(route, body, this.#leaseMs * 0.45),
        ...options,
      });
    } catch (error) {
      if (error instanceof PawlError) return error;
      throw error;
    }
  }

  /** An update that fails is repeated with the others. */
  async #sendProgress(): Promise<void> {
    this.#isSendingProgress = true;
    await setImmediate();
    while (this.isOpen) {
      const all = [...this.#held.values()].filter(({ progress, ending }) => progress && !ending);
      if (all.length === 0) break;
      const due = all.filter(({ progressDueAt = 0 }) => progressDueAt <= now());
      while (due.length > 0) {
        const batch = due.splice(0, PROGRESS_STEPS_MAX);
        for (const held of batch) held.progressDueAt = now() + PROGRESS_REPEAT_MS;
        const error = await this.#try('progress', `{"steps":[${batch.map(progressEntry).join()}]}`);
        if (!(error instanceof PawlError && error.response)) continue;
        if (error.code === this.#progressWarning) continue;
        this.#progressWarning = error.code;
        this.#listener.warn(`cannot report progress: ${error.message}`);
      }
      await sleep(PROGRESS_SEND_MS, this.closed);
    }
    this.#isSendingProgress = false;
  }

  /** Ends the session, so that its remaining steps go to other workers and cost no attempt. */
  leave(running: string[]): Promise<void> {
    return (this.#leaving ??= this.#leave(new Set(running)));
  }

  #post(route: string, body: Attempt['body'], timeoutMs: number, isAnswer?: Recogniser): Attempt {
    const [path, headers, signal] = [`${this.#path}/${route}`, this.#headers, this.closed];
    const hasPeers = this.#listener.hasPeers();
    return {
      method: 'POST',
      path,
      headers,
      body,
      timeoutMs,
      signal,
      waitMs: 0,
      isAnswer,
      hasPeers,
    };
  }

  #settle(held: Held | undefined, isAccepted: boolean): void {
    if (!held?.awaitsVerdict) return;
    held.awaitsVerdict = false;
    this.#listener.settle(held.fence, isAccepted);
  }

  #release(fence: string, isTurnAccepted = false): void {
    const held = this.#held.get(fence);
    this.#settle(held, isTurnAccepted);
    // The discarded tables of a `Map` keep their entries until V8's next full collection.
    if (held) held.ending = undefined;
    this.#held.delete(fence);
    this.#delayed.delete(fence);
    this.#released.add(fence);
  }

  async #sendUnsent(done: () => void): Promise<void> {
    while (this.#unsent.length > 0) {
      await this.#listener.ticks.next('reports');
      let count = 0;
      let size = 0;
      for (const held of this.#unsent) {
        size += sizeOf(held);
        if (count === REPORTS_MAX || (count > 0 && size > BATCH_BYTES_MAX)) break;
        count++;
      }
      await this.#deliver(this.#unsent.splice(0, count));
    }
    done();
  }

  /** Sends reports until each is acknowledged or set aside. */
  async #deliver(reports: Held[]): Promise<void> {
    for (const retries = new Retries(this.#gateways); reports.length > 0 && this.isOpen;) {
      const error = await this.#sendReports(reports);
      reports = reports.filter(({ fence }) => this.#held.has(fence));
      const isObjection = error instanceof ForeignResponse && Math.floor(error.status / 100) === 4;
      if (isObjection && !error.retryAfterMs) {
        this.#aside.unshift(...reports); // before those that have failed alone
        this.#singleSender ??= this.#sendSingly();
        return;
      } else if (isRejection(error) && reports.length > 1) {
        // One report spoils the request. Find it.
        await this.#deliver(reports.splice(0, reports.length >> 1));
      } else if (reports.length > 0) {
        await sleep(retries.pauseAfter(error), this.closed);
      }
    }
  }

  /** Neither a long upload nor a report to which a proxy objects may hold back other reports. */
  async #sendSingly(): Promise<void> {
    await setImmediate();
    let retries = new Retries(this.#gateways);
    for (let report; this.isOpen && (report = this.#aside.shift());) {
      if (report.revoked && this.#delayed.has(report.fence)) {
        this.#release(report.fence);
        continue;
      }
      const error = await this.#sendReports([report]);
      if (this.#held.has(report.fence)) {
        this.#aside.push(report);
        await sleep(retries.pauseAfter(error), this.closed);
      } else {
        retries = new Retries(this.#gateways);
      }
    }
    this.#singleSender = undefined;
  }

  /** Releases the fences that the cluster acknowledges. Returns the error of the request. */
  async #sendReports(reports: Held[]): Promise<PawlError | undefined> {
    const body = reportsBody(reports as Report[]);
    try {
      const attempt = this.#post('reports', body, REPORT_TIMEOUT_MS, isResultOf(reports));
      // A single worker shares no request, so waiting would only leave its slots empty.
      const count = attempt.hasPeers ? reports.length : 0;
      const answer = this.#listener.ticks.track(count, this.#gateways.send(attempt));
      const { results } = (await answer) as Schemas['ReportsResponse'];
      for (const [index, { fence, run }] of reports.entries()) {
        const { code, detail, retryable, turn } = results[index] as (typeof results)[number];
        if (code === 'OK' && detail) this.#listener.warn(`step failed: run=${run}: ${detail}`);
        if (!retryable) this.#release(fence, turn === 'accepted');
      }
      return undefined;
    } catch (error) {
      if (!(error instanceof PawlError)) throw error;
      if (!isRejection(error)) {
        const isFirst = this.#delayed.size === 0 && this.isOpen;
        if (isFirst) this.#listener.warn(`cannot report results, retrying: ${error.message}`);
        for (const { fence } of reports) this.#delayed.add(fence);
        return error;
      }
      if (reports.length > 1) return error; // The caller finds the one that is at fault.

      const [rejected] = reports as [Held];
      const plainer = withoutExtras(rejected.ending as EncodedEnding);
      if (plainer) {
        rejected.ending = plainer;
        return this.#sendReports(reports);
      }
      if (!rejected.replaced) this.#replaceWithFailure(rejected, error);
      return error;
    }
  }

  #replaceWithFailure(held: Held, rejection: PawlError): void {
    const detail = `the handler's result was rejected: ${rejection.message}`;
    this.#listener.warn(`step failed: run=${held.run}: ${detail}`);

    const hasCompleted = held.ending?.outcome === 'completed';
    held.ending = failed(hasCompleted ? undeliverable(detail) : finalError(detail));
    held.replaced = true;
  }

  async #leave(running: Set<string>): Promise<void> {
    const flushed = Promise.all(this.#senders).then(() => this.#singleSender);
    await Promise.race([flushed, sleep(FLUSH_MS, this.closed)]);
    if (!this.isOpen) return;
    this.close();
    const started = [...this.#held.values()]
      .filter(({ fence, ending }) => (ending ? ending.outcome !== 'returned' : running.has(fence)))
      .map(({ fence }) => fence);
    const end = now() + LEAVE_MS;
    for (const retries = new Retries(this.#gateways); now() < end;) {
      try {
        const body = JSON.stringify({ sequence: ++this.#sequence, started });
        await this.#gateways.send({
          ...this.#post('leave', body, LEAVE_MS / 2),
          signal: undefined,
        });
        break;
      } catch (error) {
        if (!(error instanceof PawlError && error.retryable)) break;
        await sleep(Math.min(retries.pauseAfter(error), LEAVE_MS / 10));
      }
    }
  }
}
