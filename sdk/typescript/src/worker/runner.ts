/** One run of a worker: attaches to the session thread and calls the handlers. */
import { AsyncResource } from 'node:async_hooks';

import { readBaggage } from '../baggage.js';
import type { Logger } from '../caller.js';
import { messageOf, PawlError, StepError } from '../errors.js';
import type { FunctionHost, TurnReader } from '../functions/host.js';
import type { TurnPage } from '../functions/protocol.js';
import { returnsCopy } from '../functions/steps.js';
import { parse } from '../json.js';
import type { Token } from '../token.js';
import type { Schemas } from '../types.js';
import { Cancellation, checkNotStopped, withCancellation } from './cancellation.js';
import { withLogFields } from './context.js';
import { stepsOf } from './inputs.js';
import { appendLine, checkpointText, chunker, type Progress, progressText } from './progress.js';
import type { FromService, SentError, ServiceOptions, ToService } from './service.js';
import { now } from './session.js';
import { connect, type Link } from './shared-thread.js';
import {
  type Assigned,
  ASSIGNED,
  completed,
  type Ending,
  failed,
  type Middleware,
  provesEffect,
  type StreamingStep,
  withMiddleware,
  type WorkerHandler,
  type WorkerStep,
} from './step.js';

/** How long cancelled handlers have to return before the worker leaves without them. */
const CANCEL_GRACE_MS = 1000;
/** The shortest time between two updates of one step that pass to the session thread. */
const PROGRESS_MS = 250;

type AssignedStep = Schemas['AssignedStep'];
export type RunnerOptions = Omit<ServiceOptions, 'token' | 'canRotate'> & { token: Token };

/** What a worker serves. */
export interface Served {
  handlers: ReadonlyMap<string, WorkerHandler>;
  functions: FunctionHost;
  /** For inline steps. The handlers already have it. */
  middleware: readonly Middleware[];
}

interface Waiting {
  assigned: AssignedStep;
  receivedAt: number;
  /** The step cannot start before its omitted input has arrived. */
  isFetching?: boolean;
}

interface Running {
  isDetached?: boolean;
  cancellation: Cancellation;
  cancelled?: 'revoked' | 'handed-over';
  /** The step was revoked, and its handler's error is evidence of its effect. */
  hasLateFailure?: boolean;
  progress?: Progress;
  progressSentAt?: number;
  progressTimer?: NodeJS.Timeout | undefined;
}

type Reporting = Pick<StreamingStep, 'progress' | 'log' | 'stream' | 'save'>;

function stepOf(assigned: AssignedStep, running: Running, reporting: Reporting): WorkerStep {
  const { input, type, namespace, workflowId, run, attempt, idempotencyKey, fence } = assigned;
  const step: Omit<StreamingStep, 'signal'> & { [ASSIGNED]?: Assigned } = {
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
    baggage: readBaggage(assigned.baggage),
    detach: () => {
      running.isDetached = true;
    },
    checkpoint: assigned.checkpoint,
    progress: reporting.progress,
    log: reporting.log,
    stream: reporting.stream,
    save: reporting.save,
    [ASSIGNED]: {
      step: assigned.step,
      timeoutMs: assigned.timeoutMs,
      atMostOnce: assigned.atMostOnce,
    },
  };
  return withCancellation(step, running.cancellation);
}

function cancel(running: Running, reason: 'revoked' | 'handed-over'): void {
  running.cancelled = reason;
  const message = reason === 'revoked' ? 'the step was revoked' : 'the worker is stopping';
  running.cancellation.abort(new DOMException(message, 'AbortError'));
}

/** The cluster rejects a late result, but keeps it as evidence. A turn step has no result. */
function afterRevocation({ outcome, members }: Ending): Ending {
  const hasResult = outcome === 'completed' && members !== '';
  return hasResult ? { outcome, members } : { outcome: 'revoked', members: '' };
}

/** Returns the report of a step whose input cannot be fetched. */
function withoutInput(error: unknown): Ending {
  const isLost = error instanceof PawlError && error.code === 'STALE';
  if (isLost) return { outcome: 'returned', members: '' };

  return failed(
    new StepError(`cannot fetch the input: ${messageOf(error)}`, {
      status: 503,
      title: 'Undeliverable input',
      effect: 'none',
      temporary: true,
    }),
  );
}

function received({ message, cause, ...details }: SentError): PawlError {
  const inner = cause && Object.assign(new Error(cause.message), { code: cause.code });
  return new PawlError(message, { ...details, cause: inner });
}

function stopped(): PawlError {
  return new PawlError('the worker has stopped', { code: 'CANCELLED', outcome: 'unknown' });
}

export class Runner {
  /** Settles when the worker has left, or was rejected. */
  readonly done: Promise<void>;
  readonly #served: Served;
  readonly #logger: Logger;
  readonly #slots: number;
  readonly #source: Token;
  /** The context variables of the code that started the worker. Each step starts with a copy. */
  readonly #context = new AsyncResource('pawl.worker');
  readonly #waiting = new Map<string, Waiting>();
  readonly #running = new Map<string, Running>();
  readonly #requests = new Map<number, (error?: PawlError, answer?: unknown) => void>();
  readonly #readTurns: TurnReader = ({ fence }, after) =>
    this.#request((sequence) => ({ kind: 'read', fence, sequence, after })) as Promise<TurnPage>;
  #requestCount = 0;
  /** The running steps that resume a function. They take no slot from the handlers. */
  #turnCount = 0;
  #leaseUntil = 0;
  #state: 'serving' | 'draining' | 'cancelling' | 'leaving' = 'serving';
  #timer: NodeJS.Timeout | undefined;
  #finish: (error?: Error) => void = () => undefined;
  /** Both are undefined until the first token has been read and the service has started. */
  #link: Link | undefined;
  #token: string | undefined;
  #isReadingToken = false;
  #isSourceFailing = false;
  #hasServed = false;
  #hasStopped = false;
  #isDelivering = false;
  #pollError: PawlError | undefined;

  constructor(options: RunnerOptions, served: Served, logger: Logger) {
    this.#served = served;
    served.functions.wake = (run, fence, { message }) => {
      this.#warn(`run ${run}: the function cannot continue: ${message}`);
      this.#send({ kind: 'wake', run, fence });
    };
    this.#logger = logger;
    this.#slots = options.slots;
    this.#source = options.token;
    this.done = new Promise<void>((resolve, reject) => {
      this.#finish = (error) => {
        this.#state = 'leaving';
        if (error) reject(error);
        else resolve();
      };
    }).finally(async () => {
      clearTimeout(this.#timer);
      for (const running of this.#running.values()) cancel(running, 'revoked');
      this.#hasStopped = true;
      for (const settle of this.#requests.values()) settle(stopped());
      served.functions.close();
      await this.#link?.close();
    });
    this.#start(options).catch(this.#finish);
  }

  get state(): 'starting' | 'serving' | 'reconnecting' | 'draining' {
    if (this.#state !== 'serving') return 'draining';
    if (!this.#hasServed) return 'starting';
    return this.#pollError ? 'reconnecting' : 'serving';
  }

  /** The error of the last poll, while polls fail on every gateway. */
  get error(): PawlError | undefined {
    return this.#state === 'serving' ? this.#pollError : undefined;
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
      this.#advance();
    }, timeoutMs);
    this.#advance();
  }

  async #start(given: RunnerOptions): Promise<void> {
    const source = this.#source;
    const token = typeof source === 'string' ? source : await source();
    if (this.#state === 'leaving') return;
    this.#token = token;
    const options = { ...given, token, canRotate: typeof source !== 'string' };
    // The port is shared, so its events have the context of another worker.
    this.#link = connect(options, {
      receive: (message) => this.#context.runInAsyncScope(() => this.#receive(message)),
      advance: () => this.#context.runInAsyncScope(() => this.#advance()),
    });
  }

  /** The source belongs to this thread, so the service polls on with its token in the meantime. */
  async #readToken(source: () => Promise<string>): Promise<void> {
    this.#isReadingToken = true;
    try {
      const token = await source();
      if (token !== this.#token) this.#send({ kind: 'token', token });
      [this.#token, this.#isSourceFailing] = [token, false];
    } catch (error) {
      if (!this.#isSourceFailing) this.#warn(`the worker keeps its token: ${messageOf(error)}`);
      this.#isSourceFailing = true;
    }
    this.#isReadingToken = false;
  }

  #send(message: ToService): void {
    this.#link?.send(message);
  }

  #warn(message: string): void {
    this.#logger.warn(`pawl: ${message}`);
  }

  #receive(message: FromService): void {
    switch (message.kind) {
      case 'polled':
        this.#leaseUntil = message.leaseUntil;
        if (message.response) this.#accept(message.fences, message.response);
        this.#revoke(message.revoked);
        return this.#notePoll(undefined);
      case 'unanswered':
        return this.#notePoll(received(message.error));
      case 'revoked':
        return this.#revoke(message.revoked);
      case 'rotated': // The polls of the next session do not renew the lease of these steps.
        for (const fence of this.#waiting.keys())
          this.#end(fence, { outcome: 'returned', members: '' });
        return this.#waiting.clear();
      case 'answered': {
        const { sequence, error, answer } = message;
        return this.#requests.get(sequence)?.(error && received(error), answer);
      }
      case 'settled':
        return this.#served.functions.settle(message.fence, message.isAccepted);
      case 'warning':
        return this.#warn(message.message);
      case 'rejected':
        return this.#finish(received(message.error));
      case 'crashed':
        return this.#finish(message.error);
      case 'delivered':
        return this.#leave();
      case 'left':
        return this.#finish();
    }
  }

  #accept(fences: string[], response: Uint8Array): void {
    let steps;
    try {
      steps = stepsOf(response);
    } catch {
      this.#warn(`returning ${fences.length} steps: an input arrived corrupt`);
      for (const fence of fences) this.#end(fence, { outcome: 'returned', members: '' });
      return;
    }

    const [wanted, receivedAt] = [new Set(fences), now()];
    for (const assigned of steps) {
      if (!wanted.has(assigned.fence)) continue;
      if (assigned.inputOmitted) void this.#fetchInput(assigned);
      else this.#waiting.set(assigned.fence, { assigned, receivedAt });
    }
  }

  async #fetchInput(assigned: AssignedStep): Promise<void> {
    const { fence, inputReference: reference } = assigned;
    const waiting = { assigned, receivedAt: now(), isFetching: true };
    this.#waiting.set(fence, waiting);
    try {
      const text = await this.#request((sequence) => ({
        kind: 'fetch',
        fence,
        sequence,
        reference,
      }));
      assigned.input = (parse(text as string) as { input: unknown }).input;
      waiting.isFetching = false;
    } catch (error) {
      if (this.#waiting.delete(fence)) this.#end(fence, withoutInput(error));
    }
    this.#advance();
  }

  #notePoll(error: PawlError | undefined): void {
    if (error && !this.#pollError) this.#warn(`cannot poll, retrying: ${error.message}`);
    if (!error && this.#pollError) this.#warn('the worker has reconnected');
    this.#pollError = error;
    this.#hasServed ||= !error;
    const source = this.#source;
    if (typeof source !== 'string' && !this.#isReadingToken) void this.#readToken(source);
  }

  #revoke(fences: string[]): void {
    for (const fence of fences) {
      const running = this.#running.get(fence);
      // A transfer can outlast the step's timeout. Its return proves that the step has not started.
      const outcome = this.#waiting.get(fence)?.assigned.inputOmitted ? 'returned' : 'revoked';
      if (running) cancel(running, 'revoked');
      else if (this.#waiting.delete(fence)) this.#end(fence, { outcome, members: '' });
    }
  }

  /** Starts or returns the steps that wait, and leaves once a drain is complete. */
  #advance(): void {
    while (this.#waiting.size > 0 && this.#state !== 'leaving') {
      // A handler may have blocked the loop. Read the revocations that arrived meanwhile.
      if (this.#link?.receiveNext()) continue;
      const time = now();
      const next = this.#nextWaiting(time);
      if (!next) break;
      const { assigned, receivedAt } = next;
      const isUnwanted = this.#isUnwanted(next, time);
      this.#waiting.delete(assigned.fence);
      // The discarded tables of a `Map` keep their entries until V8's next full collection.
      Object.assign(next, { assigned: undefined });
      if (isUnwanted) this.#end(assigned.fence, { outcome: 'returned', members: '' });
      else if (this.#served.functions.isTurn(assigned)) void this.#resume(assigned);
      else void this.#execute(assigned, receivedAt);
    }
    if (this.#state === 'serving' || this.#running.size > 0) return;
    if (this.#state === 'draining' && this.#token !== undefined) this.#deliver();
    else this.#leave();
  }

  #isUnwanted({ assigned, receivedAt }: Waiting, time: number): boolean {
    return this.#state !== 'serving' || time >= receivedAt + (assigned.timeoutMs ?? Infinity);
  }

  /** Returns the first step that can start or must be returned. A turn needs no free slot. */
  #nextWaiting(time: number): Waiting | undefined {
    const hasSlot = this.#running.size - this.#turnCount < this.#slots;
    for (const each of this.#waiting.values()) {
      if (this.#isUnwanted(each, time)) return each;
      if (time >= this.#leaseUntil || each.isFetching) continue;
      if (hasSlot || this.#served.functions.isTurn(each.assigned)) return each;
    }
    return undefined;
  }

  /** Gives the last reports the rest of the drain, so that an outage does not lose their results. */
  #deliver(): void {
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    this.#send({ kind: 'deliver' });
  }

  async #resume(assigned: AssignedStep): Promise<void> {
    const running: Running = { cancellation: new Cancellation() };
    this.#running.set(assigned.fence, running);
    this.#turnCount++;
    const ending = await this.#served.functions.turn(assigned, this.#readTurns);
    this.#turnCount--;
    this.#complete(assigned.fence, running, ending);
  }

  async #execute(assigned: AssignedStep, receivedAt: number): Promise<void> {
    const { handlers, functions, middleware } = this.#served;
    const running: Running = { cancellation: new Cancellation() };
    let ending: Ending;
    this.#running.set(assigned.fence, running);
    try {
      let handler = handlers.get(assigned.type);
      if (!handler) {
        const inline = await functions.inline(assigned, this.#readTurns);
        if (running.cancelled) throw stopped();
        handler = withMiddleware(inline.closure, middleware);
        assigned = { ...assigned, type: inline.name, input: inline.input };
      }
      const step = stepOf(assigned, running, this.#reporting(assigned.fence, running));
      const output = await this.#call(handler, step);
      if (!running.isDetached) checkNotStopped(step);
      ending = running.isDetached ? { outcome: 'detached', members: '' } : completed(output);
      if (assigned.now !== undefined && !running.isDetached && !running.cancelled) {
        const at = assigned.now + Math.floor(now() - receivedAt);
        ending = await functions.carry(assigned, ending, output, at, returnsCopy(handler));
      }
    } catch (error) {
      running.hasLateFailure = running.cancelled === 'revoked' && provesEffect(error);
      const dropped = running.hasLateFailure ? undefined : running.cancelled;
      ending = dropped ? { outcome: dropped, members: '' } : failed(error);
      if (!running.cancelled) this.#logFailure(assigned, error);
    }
    this.#complete(assigned.fence, running, ending);
  }

  #complete(fence: string, running: Running, ending: Ending): void {
    const isRevoked = running.cancelled === 'revoked';
    if (isRevoked) this.#served.functions.settle(fence, false);
    this.#running.delete(fence);
    this.#end(fence, isRevoked && !running.hasLateFailure ? afterRevocation(ending) : ending);
    this.#advance();
  }

  #reporting(fence: string, running: Running): Reporting {
    return {
      progress: (value) => this.#update(fence, running, { value: progressText(value) }),
      log: (text) => this.#update(fence, running, { log: appendLine(running.progress?.log, text) }),
      stream: chunker((chunk) => this.#send({ kind: 'chunk', fence, chunk })),
      save: (value) => this.#save(fence, running, value),
    };
  }

  /** Sends without the timer if it can, because a handler that computes lets no timer run. */
  #update(fence: string, running: Running, change: Progress): void {
    const progress = Object.assign((running.progress ??= {}), change);
    const send = (): void => {
      clearTimeout(running.progressTimer);
      [running.progressTimer, running.progressSentAt] = [undefined, now()];
      this.#send({ kind: 'progress', fence, progress });
    };
    if (now() - (running.progressSentAt ?? -Infinity) >= PROGRESS_MS) send();
    else running.progressTimer ??= setTimeout(send, PROGRESS_MS).unref();
  }

  async #save(fence: string, running: Running, value: unknown): Promise<void> {
    try {
      await this.#request((sequence) => ({
        kind: 'save',
        fence,
        sequence,
        value: checkpointText(value),
      }));
    } catch (error) {
      if (error instanceof PawlError && error.code === 'STALE') running.cancellation.noteLossSeen();
      throw error;
    }
  }

  #request(compose: (sequence: number) => ToService): Promise<unknown> {
    const sequence = ++this.#requestCount;
    return new Promise((resolve, reject) => {
      if (this.#hasStopped) throw stopped();
      this.#send(compose(sequence));
      this.#requests.set(sequence, (error, answer) => {
        this.#requests.delete(sequence);
        if (error) reject(error);
        else resolve(answer);
      });
    });
  }

  /** Calls a handler in a context of its own. It never throws, so #advance is not re-entered. */
  #call(handler: WorkerHandler, step: WorkerStep): Promise<unknown> {
    const { workflowId, run, type: stepType, attempt } = step;
    const call = async (): Promise<unknown> => await handler(step);
    const own = this.#context.runInAsyncScope(() => new AsyncResource('pawl.step'));
    return own.runInAsyncScope(() => withLogFields({ workflowId, run, stepType, attempt }, call));
  }

  #logFailure({ workflowId, run, type, attempt }: AssignedStep, error: unknown): void {
    const format = 'pawl: step failed: workflowId=%j run=%s stepType=%s attempt=%d: %s';
    const trace = error instanceof StepError ? [] : [error];
    this.#logger.warn(format, workflowId, run, type, attempt, messageOf(error), ...trace);
  }

  #end(fence: string, ending: Ending): void {
    this.#link?.end(fence, ending);
  }

  #leave(): void {
    if (this.#state === 'leaving') return;
    this.#state = 'leaving';
    clearTimeout(this.#timer);
    if (this.#token === undefined) return this.#finish();
    this.#send({ kind: 'leave', running: [...this.#running.keys()] });
  }
}
