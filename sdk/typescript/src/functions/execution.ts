/** Delivers one input at a time to a function, and collects its commands. It does no I/O. */
import { types } from 'node:util';

import type { Logger } from '../caller.js';
import { messageOf, nameOf, type Problem, RejectedError, StepError } from '../errors.js';
import type { Warnings } from '../values.js';
import type { Schema, WorkerHandler } from '../worker/step.js';
import { Context } from './context.js';
import { Effects } from './effects.js';
import {
  CancelledError,
  ContinuedError,
  isCancellation,
  isMistake,
  problemOf,
  StepFailedError,
  WorkflowCodeError,
} from './errors.js';
import { runAlone, whenDrained } from './idle.js';
import { Mailbox } from './mailbox.js';
import type { Command, Input } from './protocol.js';
import { Scope } from './scope.js';
import { framesOf, listOf, type Site, sourcesOf } from './source.js';
import { checked, parsed } from './values.js';
import { Future, ignore, isUnread, Wait } from './wait.js';
import type { AnyFunction } from './workflow.js';

const FOREIGN =
  'the function awaits something that is not recorded; use ctx.sleep, and do I/O in a step';
/** The commands that do work. The others only wait. */
const WORK = new Set(['step', 'child', 'signal', 'compensate']);

/** The handler of an inline step, and its input. That is undefined if the step has none. */
export interface Inline {
  readonly closure: WorkerHandler;
  readonly input: unknown;
}

/** A command whose result has not arrived. */
export interface Operation extends Site {
  readonly kind: string;
  readonly wait: Wait;
  readonly options: OperationOptions;
}

/** Is told when the function's own code starts and stops running. */
export interface Watch {
  enter(): void;
  leave(): void;
}

/** The timeout of a wait, and the line that has set it. */
export interface Timer {
  durationMs: number;
  source: string | undefined;
}

export interface OperationOptions {
  /** Converts the result. */
  read?: (value: unknown) => unknown;
  /** When it fires, the operation is cancelled and its result is undefined. */
  timer?: Timer | undefined;
  inline?: Inline;
  waitForStopMs?: number | undefined;
  pauseOnError?: boolean | undefined;
  /** Whether `ctx.compensate` reverses its work. */
  isReversible?: boolean;
}

type Ending =
  { kind: 'return' | 'continue'; value: () => unknown } | { kind: 'throw'; error: unknown };

/** The error of an operation has just made the function fail. An operator can repair that. */
export class Uncaught extends Error {
  constructor(readonly id: number) {
    super(`the error of operation ${id} is not caught`);
  }
}

/**
 * One call of a function. Discard it after any exception.
 *
 * A worker keeps thousands, and V8 lets its heap grow to four times their size. Collections that
 * are often empty are therefore created on demand, here and in the mailbox and the scopes.
 */
export class Execution {
  readonly workflow: AnyFunction;
  readonly version: string;
  readonly warnings: Warnings;
  readonly mailbox = new Mailbox();
  readonly operations = new Map<number, Operation>();
  /** Set before the first input. Under rules 1, all commands are those that 0.5.0 would issue. */
  rules = 1;
  now = 0;
  startedBy = '';
  isReplaying = false;
  /** The last command has been issued. */
  isFinished = false;
  exposed: (() => unknown) | undefined;
  /** The step types of the worker, if there is one. */
  served: { has(type: string): boolean } | undefined;
  logger: Logger = console;
  watch: Watch | undefined;
  readonly #root = new Scope(this, 'function');
  #runId = '';
  #effects: Effects | undefined;
  #conditions: Map<Wait, () => unknown> | undefined;
  /** The commands that the current input has caused, in order. Operations have their ID as key. */
  #issued: Map<number | Command, Command> | undefined;
  /** The errors of operations since the last `compensate`. */
  #uncompensated: WeakSet<Error> | undefined;
  /** Errors that nothing had handled when they occurred. */
  #overlooked: { error: unknown; isLost: () => boolean }[] = [];
  /** The number of open inline steps without an input, by name. */
  #anonymous: Map<string, number> | undefined;
  #lastId = 0;
  #inputs = 0;
  #handlers = 0;
  /** The open shields and stops. Like handlers, they delay the end of the run. */
  #obligations = 0;
  /** `ctx.continueWith` has been called, and the function's `finally` blocks are running. */
  #isUnwinding = false;
  #hasAsyncHandler = false;
  #isActive = false;
  #isCancelled = false;
  /** The type of the current input, if that is a signal without a schema. */
  #unchecked: string | undefined;
  #ending: Ending | undefined;
  /** The first error in a clean-up that the function may never have seen. */
  #cleanUpError: Problem | undefined;
  #defect: WorkflowCodeError | undefined;

  constructor(workflow: AnyFunction, version: string, warnings: Warnings) {
    this.workflow = workflow;
    this.version = version;
    this.warnings = warnings;
  }

  /** The number of calls of `ctx.compensate()`. */
  get epoch(): number {
    return this.#effects?.epoch ?? 0;
  }

  /** Whether anything in the function is waiting for this input. */
  wants(input: Input): boolean {
    if (input.input === 'start') return this.#inputs === 0;
    if (input.input === 'cancel')
      return !this.#isCancelled && (this.rules === 1 || !this.isFinished);
    if (this.isFinished) return false;
    return input.input === 'signal'
      ? this.mailbox.wants(input.type)
      : this.operations.has(input.id);
  }

  /**
   * Runs the function until it is idle. Rejects with `Uncaught` or a `WorkflowCodeError`. The
   * function receives the input's value itself, and may change it.
   */
  async deliver(input: Input): Promise<Command[]> {
    if (this.#defect) throw this.#defect;
    this.now = Math.max(this.now, input.at);
    const issued = (this.#issued = new Map<number | Command, Command>());
    this.#inputs++;
    this.#unchecked = undefined;

    let error: StepFailedError | undefined;
    await this.#run(() => (error = this.#apply(input)));
    if (this.#isUnwinding && this.operations.size === 0) this.#stopUnwinding();
    if (this.#isStuck() && this.#ending) {
      // No signal is delivered any more, so the conditions of the handlers cannot come true.
      await this.#run(() => this.#root.interrupt(new CancelledError('scope')));
    }

    const commands = [...issued.values()];
    this.#issued = undefined;
    const last = this.#lastCommand(error, input);
    this.isFinished = last !== undefined;
    return last ? [...commands, last] : commands;
  }

  /** Returns what `ctx.expose` currently gives, or undefined. */
  state(): unknown {
    if (!this.exposed) return undefined;

    this.watch?.enter();
    try {
      return checked('the exposed state', this.exposed());
    } catch (error) {
      throw this.#describe(error);
    } finally {
      this.watch?.leave();
    }
  }

  /** Issues a command that has a result. */
  operate(scope: Scope, command: Command, options: OperationOptions = {}): Promise<unknown> {
    const { timer, inline, isReversible, waitForStopMs } = options;
    return this.#wait(scope, timer, undefined, (wait) => {
      const id = this.#open(command, wait, options);
      if (inline && inline.input === undefined) this.#noteAnonymous(command, wait);
      if (waitForStopMs !== undefined && this.#supports('waitForStopMs')) {
        wait.onCancel = (error) => this.#stop(id, waitForStopMs, error);
      }

      if (isReversible) {
        (this.#effects ??= new Effects()).noteWork(id, command, scope, wait.promise);
      } else if (command.command === 'compensate') {
        (this.#effects ??= new Effects()).noteCompensation(id, scope);
      }
    });
  }

  /** Issues a command without a result. */
  issue(command: Command): void {
    if (this.#checkActive()) this.#issued?.set(command, command);
  }

  receive(
    scope: Scope,
    type: string,
    schema: Schema<unknown> | undefined,
    timer: Timer | undefined,
  ): Promise<unknown> {
    return this.#wait(scope, timer, undefined, (wait) => {
      if (this.mailbox.hasWaiterBefore(type, this.#inputs)) {
        this.#warnOnce(
          `the signal ${type}`,
          'an earlier wait is still open and receives the next signal, also if it has lost a ' +
            'Promise.race; pass timeoutMs, or use ctx.on',
        );
      }
      // A signal without data must differ from a timeout in a condition.
      const take = (data: unknown): void => wait.resolve(data ?? true);
      const waiter = { schema, since: this.#inputs, take };
      wait.onEnd.push(this.mailbox.addWaiter(type, waiter));
    });
  }

  until(scope: Scope, predicate: () => unknown, timer: Timer | undefined): Promise<unknown> {
    return this.#wait(scope, timer, false, (wait) => {
      const conditions = (this.#conditions ??= new Map<Wait, () => unknown>());
      conditions.set(wait, predicate);
      wait.onEnd.push(() => conditions.delete(wait));
    });
  }

  /**
   * Calls `handler` for each message of a type, and replies with its result if `hasReply`. Returns
   * a function that removes the handler.
   */
  handle(
    type: string,
    schema: Schema<unknown> | undefined,
    hasReply: boolean,
    handler: (data: unknown) => unknown,
  ): () => void {
    if (!this.#checkActive() || this.#ending || this.#isCancelled) return () => undefined;
    this.#hasAsyncHandler ||= types.isAsyncFunction(handler);

    const answer = async (data: unknown, signal: string): Promise<void> => {
      const scope = new Scope(this, 'handler', this.#root);
      this.#handlers++;
      try {
        const result = await scope.run(() => handler(data));
        const value = hasReply ? checked(`the reply to ${type}`, result) : null;
        if (hasReply) this.issue({ command: 'reply', signal, value });
      } catch (error) {
        this.issue({ command: 'reject', signal, message: messageOf(error) });
        const isRefusal = error instanceof RejectedError || error instanceof CancelledError;
        if (!isRefusal) this.#endWith(error);
      }
      this.#handlers--;
      scope.close();
    };
    const take = (data: unknown, signal: string): void => void answer(data, signal);
    const remove = this.mailbox.setHandler(type, { schema, take });
    return () => {
      if (this.#checkActive()) remove();
    };
  }

  /** Calls `action` in a scope of its own, which is cancelled when the timer fires. */
  branch<Result>(
    parent: Scope,
    action: () => Result | PromiseLike<Result>,
    timer: Timer | undefined,
  ): Promise<Result> & { cancel(): void } {
    const cancel = (reason: 'scope' | 'timeout'): void => {
      if (this.#checkActive()) scope.cancel(new CancelledError(reason));
    };
    let timing: Wait | undefined;
    if (timer && this.#checkActive()) {
      timing = new Wait();
      this.#startTimer(timing, timer, () => cancel('timeout'));
    }

    const scope = new Scope(this, 'branch', parent);
    const body = scope.run(action);
    const closed = body.finally(() => {
      timing?.resolve(undefined);
      scope.close();
    });
    body.then(
      () => (scope.isForfeited = false),
      (error: unknown) => this.#noteFailedScope(scope, error),
    );

    const cancelOnRequest = (): void => {
      scope.isForfeited ||= scope.isWaiting;
      cancel('scope');
    };
    const result = (scope.promise = this.rules === 1 ? closed : Future.resolve(closed));
    return Object.assign(result, { cancel: cancelOnRequest });
  }

  /** Calls `action` in a scope that no cancellation enters. One that arrives is thrown afterwards. */
  shield<Result>(parent: Scope, action: () => Result | PromiseLike<Result>): Promise<Result> {
    if (!this.#checkActive() || !this.#supports('ctx.shield')) return parent.run(action);

    const scope = new Scope(this, 'shield', parent);
    const protect = async (): Promise<Result> => {
      this.#obligations++;
      try {
        const result = await scope.run(action);
        if (scope.cancellation) throw scope.cancellation;
        return result;
      } catch (error) {
        this.#noteFailedScope(scope, error);
        throw error;
      } finally {
        this.#obligations--;
        scope.close();
      }
    };
    return Future.resolve(protect());
  }

  /** Does not depend on the timing of signals alone, so that a test sees what production would. */
  get hasAsyncHandlers(): boolean {
    return this.#hasAsyncHandler || this.#handlers > 0;
  }

  /** Ends the run with a continuation, once the function has unwound. */
  continueWith(value: () => unknown): Promise<never> {
    const isFirst = !this.#ending;
    if (this.#isUnwinding) {
      // The function has ignored the first call, so that call's input is outdated.
      this.#stopUnwinding();
      this.#ending = undefined;
    }
    this.#end({ kind: 'continue', value });
    if (this.rules === 1 || !isFirst || !this.#isActive) return new Promise(ignore);

    // A `throw` would also enter the `catch` block around `return ctx.continueWith()`.
    this.#isUnwinding = true;
    const unwinding = new Future<never>((_, reject) => reject(new ContinuedError()));
    unwinding.silence();
    return unwinding;
  }

  noteCompensated(): void {
    this.#uncompensated = undefined;
  }

  commit(): void {
    this.#effects?.noteCommit();
    this.issue({ command: 'commit' });
  }

  noteUnhandled(error: unknown, isLost: () => boolean): void {
    if (isCancellation(error)) return;

    if (error instanceof ContinuedError) {
      this.#isUnwinding = false; // A background branch has continued the run.
    } else if (isMistake(error)) {
      this.#defect ??= this.#describe(error, 'an async function that is not awaited has failed');
    } else {
      this.#overlook(error, isLost);
      if (error instanceof StepFailedError) return; // The history shows it.
      const subject = `the ${nameOf(error)} at ${sourcesOf(error)[0] ?? 'an unknown line'}`;
      this.#warnOnce(subject, `nothing in run ${this.#runId} has awaited this error yet`);
    }
  }

  #warnOnce(subject: string, message: string): void {
    if (!this.isReplaying) this.warnings.add(`${subject} of ${this.workflow.name}`, message);
  }

  #warn(message: string | undefined): void {
    if (message && !this.isReplaying) this.warnings.addAlways(`run ${this.#runId}`, message);
  }

  #supports(feature: string): boolean {
    if (this.rules > 1) return true;
    this.#warnOnce(feature, 'it has no effect in a run that started under the rules of 0.5.0');
    return false;
  }

  /** Notes how the function ends. The run finishes when its handlers and obligations have. */
  #end(ending: Ending): void {
    if (!this.#checkActive()) return;
    const isFirstError = ending.kind === 'throw' && this.#ending?.kind !== 'throw';
    if (!this.#ending || isFirstError) this.#ending = ending;
    if (ending.kind !== 'continue') this.#isUnwinding = false;
    this.mailbox.clearHandlers(); // Further signals wait for the next run.
  }

  /** An expected exception counts as a return, so that a later error can still replace it. */
  #endWith(error: unknown): void {
    const isCancelled = this.rules > 1 && this.#isCancelled && isCancellation(error);
    const isExpected = isCancelled || error instanceof ContinuedError;
    this.#end(isExpected ? { kind: 'return', value: () => null } : { kind: 'throw', error });
  }

  #stopUnwinding(): void {
    this.#isUnwinding = false;
    this.#warn(
      'the run continues although the function has not ended after ctx.continueWith; return ' +
        'its result, and rethrow a ContinuedError',
    );
  }

  /**
   * At a cancellation, `Promise.all` rejects with one branch, and swallows the later errors of the
   * others. The function has then ended, or waits for something else.
   */
  #noteCleanUpError(error: StepError | StepFailedError): void {
    if (this.#isCancelled && (this.#hasEnded() || this.operations.size > 0)) {
      this.#cleanUpError ??= problemOf(error);
    }
  }

  /** A race swallows the error of its loser in the same way. */
  #noteFailedScope(scope: Scope, error: unknown): void {
    if (this.rules === 1 || isCancellation(error) || error instanceof ContinuedError) return;

    if (this.#isCancelled) {
      this.#noteCleanUpError(new StepError(messageOf(error), { title: nameOf(error) }));
    } else if (scope.isForfeited && !scope.isHandler && this.#hasEnded()) {
      this.#end({ kind: 'throw', error });
    } else if (scope.cancellation) {
      const what = error instanceof StepFailedError ? error.step : nameOf(error);
      this.#warn(`the clean-up of a cancelled scope has failed: ${what}`);
    }
  }

  /** A replay matches steps by position, and cannot notice that two such closures have swapped. */
  #noteAnonymous({ name = '', source }: Command, wait: Wait): void {
    const counts = (this.#anonymous ??= new Map<string, number>());
    if (counts.has(name)) {
      this.#warnOnce(
        `the step ${name}`,
        `${source}: concurrent inline steps have this name and no input, so a replay cannot tell ` +
          'them apart; pass { input }',
      );
    }

    counts.set(name, (counts.get(name) ?? 0) + 1);
    wait.onEnd.push(() => {
      const count = (counts.get(name) as number) - 1;
      if (count > 0) counts.set(name, count);
      else counts.delete(name);
    });
  }

  async #run(action: () => void): Promise<void> {
    await runAlone(async () => {
      this.watch?.enter();
      this.#isActive = true;
      try {
        action();
        do await whenDrained();
        while (this.#wakeCondition());
      } catch (error) {
        this.#defect ??= this.#describe(error);
      }
      this.#isActive = false;
      this.watch?.leave();
    });
    if (this.#defect) throw this.#defect;
  }

  /** Wakes one at a time, because the code after a condition can make the others false again. */
  #wakeCondition(): boolean {
    for (const [wait, predicate] of this.#conditions ?? []) {
      if (!predicate()) continue;
      wait.resolve(true);
      return true;
    }
    return false;
  }

  /** Returns the error that the input has thrown into the function, if any. */
  #apply(input: Input): StepFailedError | undefined {
    switch (input.input) {
      case 'start':
        this.startedBy = input.startedBy ?? '';
        return void this.#start(input.value ?? null, input.workflowId, input.run);
      case 'signal':
        return void this.#accept(input.type, input.signal, input.value ?? null);
      case 'cancel':
        return void this.#cancel();
      case 'result':
        return void this.#finish(input.id, input.value ?? null);
      case 'error':
        return this.#fail(input.id, input.error);
    }
  }

  #start(input: unknown, workflowId: string, run: string): void {
    this.#runId = run;
    const context = new Context(this, workflowId, run);
    this.#root
      .run(() => this.workflow['~function'].body(context, input as never))
      .then(
        (output) => this.#end({ kind: 'return', value: () => output }),
        (error: unknown) => this.#endWith(error),
      );
  }

  #accept(type: string, signal: string, data: unknown): void {
    const receiver = this.mailbox.receiverOf(type);
    if (!receiver.schema) this.#unchecked = type;
    const result = parsed(receiver.schema, data);
    if ('value' in result) return receiver.take(result.value, signal);

    this.issue({ command: 'reject', signal, message: result.problem });
    this.#warnOnce(
      `the signal ${type}`,
      'malformed data was dropped; the history of its run shows why',
    );
  }

  #cancel(): void {
    this.#isCancelled = true;
    if (this.rules === 1) this.operations.clear(); // The cluster has ended these.
    this.mailbox.clearHandlers();
    this.#root.interrupt(new CancelledError('run'));
  }

  #take(id: number): Operation {
    const operation = this.operations.get(id) as Operation;
    this.operations.delete(id);
    return operation;
  }

  #finish(id: number, value: unknown): void {
    const { wait, options } = this.#take(id);
    this.#effects?.noteResult(id);
    wait.resolve(options.read ? options.read(value) : value);
  }

  #fail(id: number, problem: Problem): StepFailedError {
    const { name, wait } = this.#take(id);
    this.#effects?.noteNoResult(id);

    const error = new StepFailedError(name, problem);
    (this.#uncompensated ??= new WeakSet()).add(error);
    if (isUnread(wait.promise)) this.#overlook(error, () => isUnread(wait.promise));
    this.#noteCleanUpError(error);
    wait.reject(error);
    return error;
  }

  #overlook(error: unknown, isLost: () => boolean): void {
    this.#overlooked = this.#overlooked.filter((each) => each.isLost());
    this.#overlooked.push({ error, isLost });
  }

  /** Code that a native timer or I/O has resumed would run at another point in a replay. */
  #checkActive(): boolean {
    if (!this.#isActive) this.#defect ??= this.#describe(new WorkflowCodeError(FOREIGN));
    return this.#isActive;
  }

  #wait(
    scope: Scope,
    timer: Timer | undefined,
    expired: unknown,
    register: (wait: Wait) => void,
  ): Promise<unknown> {
    if (!this.#checkActive()) return new Promise(() => undefined);

    const wait = new Wait(scope.owner());
    const cancellation = scope.takeCancellation();
    if (cancellation) {
      wait.reject(cancellation);
    } else {
      register(wait);
      if (timer) this.#startTimer(wait, timer, () => expired);

      const { epoch } = this;
      wait.onEnd.push(() => {
        if (!wait.isCancelled) this.#effects?.noteResumed(epoch);
      });
    }
    return wait.promise;
  }

  /** When the timer fires, the wait ends with the result of `expire`. */
  #startTimer(wait: Wait, { durationMs, source }: Timer, expire: () => unknown): void {
    const command = { command: 'sleep', name: 'timeout', source, until: this.now + durationMs };
    this.#open(command, wait, { read: expire });
  }

  /** Returns the operation's ID. It is cancelled if its wait ends before its result arrives. */
  #open(command: Command, wait: Wait, options: OperationOptions): number {
    const { command: kind, name = kind, source } = command;
    const id = (command.id = ++this.#lastId);
    this.operations.set(id, { kind, name, source, wait, options });
    this.#issued?.set(id, command);
    wait.onEnd.push(() => this.#withdraw(id));
    return id;
  }

  #withdraw(id: number): void {
    if (!this.operations.delete(id)) return;
    this.#effects?.noteNoResult(id);

    // The cluster need not learn of an operation that this same input has started.
    if (!this.#issued?.delete(id)) this.issue({ command: 'cancel', id });
  }

  /** Cancels a step, and throws `error` in its wait when the step's handler has stopped. */
  #stop(id: number, timeoutMs: number, error: CancelledError): void {
    const { wait, source } = this.operations.get(id) as Operation;
    if (this.#issued?.has(id)) return wait.reject(error); // The cluster never learns of it.

    this.operations.delete(id);
    this.#effects?.noteNoResult(id);
    this.#obligations++;
    wait.onEnd.push(() => this.#obligations--);

    const command = { command: 'stop', source, operation: id, timeoutMs };
    this.#open(command, wait, { read: () => wait.reject(error) });
  }

  #canResume(): boolean {
    return this.operations.size > 0 || this.mailbox.types().length > 0;
  }

  #isStuck(): boolean {
    return this.#handlers > 0 && !this.#canResume();
  }

  #hasEnded(): boolean {
    return this.#ending !== undefined && !this.#isUnwinding;
  }

  /** Returns the command that ends the run, if the function has got that far. */
  #lastCommand(thrown: StepFailedError | undefined, input: Input): Command | undefined {
    const ending = this.#ending;
    const failure = ending?.kind === 'throw' && this.#failureOf(ending.error, thrown, input);
    if (!ending || this.#isUnwinding || this.#handlers + this.#obligations > 0) {
      return this.#canResume() ? undefined : this.#commandWhenBlocked();
    }

    // Promise.all rejects with its first branch, while the others may still be cleaning up.
    if (this.#isCancelled && this.operations.size > 0) return undefined;
    if (this.#isCancelled && this.rules === 1) return { command: 'return', value: null };
    if (ending.kind === 'throw') return { command: 'fail', error: failure };
    if (this.#cleanUpError) return { command: 'fail', error: this.#cleanUpError };

    this.#checkErrors();
    return this.#isCancelled ? { command: 'return', value: null } : this.#completion(ending);
  }

  /** Decides about a function that has not finished, and that only a cancellation can resume. */
  #commandWhenBlocked(): Command | undefined {
    if (this.#isCancelled && this.rules === 1) return { command: 'return', value: null };
    this.#checkErrors(); // The branch that it waits for may have failed.

    const { source } = this.workflow['~function'];
    if (this.#conditions?.size) {
      if (!this.#ending && !this.#isCancelled) return undefined;
      throw new WorkflowCodeError(`${source}: a clean-up waits for a condition that cannot change`);
    }
    if (!this.#isCancelled || this.#obligations > 0) {
      throw new WorkflowCodeError(`${source}: ${FOREIGN}`);
    }

    this.#warn(
      'the function awaits a promise that the cancellation does not reach, so any finally block ' +
        'around it is skipped; wait with ctx.until',
    );
    return { command: 'return', value: null };
  }

  #completion(ending: Exclude<Ending, { kind: 'throw' }>): Command {
    if (!this.isReplaying) {
      this.#checkOpenOperations();
      if (ending.kind === 'return') this.#warn(this.#effects?.checkReturn());
    }

    const { ids = [], warning } = this.#effects?.losers() ?? {};
    const losers = ending.kind === 'return' && ids.length > 0 ? ids : undefined;
    this.#warn(warning);

    try {
      const subject = `the ${ending.kind === 'return' ? 'output' : 'next input'}`;
      return { command: ending.kind, value: checked(subject, ending.value()), losers };
    } catch (error) {
      throw this.#describe(error);
    }
  }

  /** Returns the problem with which an exception fails the run, or throws to open an incident. */
  #failureOf(error: unknown, thrown: StepFailedError | undefined, input: Input): Problem {
    const isListed = this.workflow['~function'].failOn.some((type) => error instanceof type);
    if (error instanceof StepError) return problemOf(error);
    if (isCancellation(error) && this.#isCancelled) return {};
    if (!(error instanceof StepFailedError)) {
      if (isListed) return problemOf(new StepError(messageOf(error), { title: nameOf(error) }));
      const advice = `if the data of ${this.#unchecked} is malformed, declare its schema and retry`;
      throw this.#describe(error, this.#unchecked && advice);
    }

    if (isListed || !this.#uncompensated?.has(error)) return problemOf(error);
    if (error === thrown && input.input === 'error') throw new Uncaught(input.id);
    throw this.#describe(
      error,
      `retry does not repeat ${error.step}, because the function went on after its error; ` +
        'cancel the run, or add StepFailedError to failOn and retry; with pauseOnError, later ' +
        'runs pause at the step itself',
    );
  }

  /** The end of the run interrupts the operations that are open, or never starts them. */
  #checkOpenOperations(): void {
    const open = [...this.operations.values()];
    const unread = open.find(({ kind, wait }) => kind !== 'sleep' && isUnread(wait.promise));
    if (unread) {
      const line = unread.source ?? this.workflow['~function'].source;
      throw new WorkflowCodeError(`${line}: ${unread.name} is not awaited; add await`);
    }

    const dropped = open.filter(({ kind }) => WORK.has(kind));
    if (dropped.length === 0) return;
    this.#warn(`the end of the function drops ${listOf(dropped)}; await or cancel every branch`);
  }

  #checkErrors(): void {
    if (this.isReplaying) return;
    const lost = this.#overlooked.find(({ isLost }) => isLost());
    if (lost) throw this.#describe(lost.error, 'nothing awaits or catches this error');
  }

  /** Returns an error whose message is a traceback with only the user's frames. */
  #describe(error: unknown, remark?: string): WorkflowCodeError {
    const source = sourcesOf(error)[0] ?? this.workflow['~function'].source;
    const kind = error instanceof WorkflowCodeError ? '' : `${nameOf(error)}: `;
    const summary = `${source}: ${kind}${messageOf(error)}${remark ? `; ${remark}` : ''}`;
    return new WorkflowCodeError([summary, ...framesOf(error)].join('\n'), { cause: error });
  }
}
