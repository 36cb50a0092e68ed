/** Delivers one input at a time to a function, and collects its commands. It does no I/O. */
import { types } from 'node:util';

import type { Logger } from '../caller.js';
import { messageOf, nameOf, type Problem, RejectedError } from '../errors.js';
import { stringifyRepaired } from '../json.js';
import type { Warnings } from '../values.js';
import type { Schema, WorkerHandler } from '../worker/step.js';
import { type FoundRename, renameDigest } from './changes.js';
import { Conclusion } from './conclusion.js';
import { Context } from './context.js';
import { Effects } from './effects.js';
import { CancelledError, rejectionOf, StepFailedError, WorkflowCodeError } from './errors.js';
import { checkJobInput } from './excess.js';
import { type Fields, fieldsOfValidator } from './fields.js';
import { runAlone, whenDrained } from './idle.js';
import { Mailbox } from './mailbox.js';
import type { Command, Input } from './protocol.js';
import { describeRename, type Rename, renames } from './renames.js';
import { Scope } from './scope.js';
import { callerOf, framesOf, type Site, sourcesOf } from './source.js';
import { callBody, Unrecorded } from './unrecorded.js';
import { checked, parsed } from './values.js';
import { Wait } from './wait.js';
import type { AnyFunction } from './workflow.js';

const FOREIGN =
  'the function awaits something that is not recorded; use ctx.sleep, and do I/O in a step';
/** The operations that the cancel of a run can end without listing them. */
const UNLISTED = new Set(['sleep', 'child', 'listen', 'human']);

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
  /** Declares the fields of the arguments, for a replay. */
  fields?: Fields | undefined;
  waitForStopMs?: number | undefined;
  pauseOnError?: boolean | undefined;
  /** Whether `ctx.compensate` reverses its work. */
  isReversible?: boolean;
  isHarmless?: boolean | undefined;
  /** Whether one timeout covers all attempts, because the step has no retry policy. */
  hasTotalTimeout?: boolean;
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
  /** The renames that the journal has yet to take. */
  readonly foundRenames: FoundRename[] = [];
  readonly mailbox = new Mailbox();
  readonly conclusion = new Conclusion(this);
  readonly unrecorded = new Unrecorded(() => this.#checkConditions());
  readonly operations = new Map<number, Operation>();
  now = 0;
  startedBy = '';
  /** The run's version may fail, whatever this worker declares. */
  isJob = false;
  baggage: string | undefined;
  parentId: string | undefined;
  isReplaying = false;
  /** The turn that is being replayed is from the SDK of 0.8.0. */
  isOldTurn = false;
  /** The last command has been issued. */
  isFinished = false;
  exposed: (() => unknown) | undefined;
  exposedAt = '';
  /** The step types of the worker, if there is one. */
  served: { has(type: string): boolean } | undefined;
  logger: Logger = console;
  watch: Watch | undefined;
  /** Receives a defect that has appeared between turns. */
  onDefect: ((defect: WorkflowCodeError) => Promise<void>) | undefined;
  runId = '';
  effects: Effects | undefined;
  readonly #root = new Scope(this, 'function');
  #conditions: Map<Wait, () => unknown> | undefined;
  /** The commands that the current input has caused, in order. Operations have their ID as key. */
  #issued: Map<number | Command, Command> | undefined;
  /** The number of open inline steps without an input, by name. */
  #anonymous: Map<string, number> | undefined;
  /** The operation of each error that the function has received. */
  #failedIds: WeakMap<Error, number> | undefined;
  #lastId = 0;
  #inputs = 0;
  #hasAsyncHandler = false;
  #isActive = false;
  /** A turn is under way, and will report a defect. */
  #isInTurn = false;
  #defect: WorkflowCodeError | undefined;

  constructor(workflow: AnyFunction, version: string, warnings: Warnings) {
    this.workflow = workflow;
    this.version = version;
    this.warnings = warnings;
  }

  /** The number of calls of `ctx.compensate()`. */
  get epoch(): number {
    return this.effects?.epoch ?? 0;
  }

  /** Whether anything in the function is waiting for this input. */
  wants(input: Input): boolean {
    if (input.input === 'start') return this.#inputs === 0;
    if (input.input === 'cancel') return !this.conclusion.isCancelled && !this.isFinished;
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
    this.conclusion.unchecked = undefined;

    let error: StepFailedError | undefined;
    await this.#run(() => (error = this.#apply(input)));
    this.conclusion.noteIdle();
    this.mailbox.endInput(this.#inputs);
    if (this.conclusion.isEnding && this.conclusion.handlers > 0 && !this.canResume()) {
      // No signal is delivered any more, so the conditions of the handlers cannot come true.
      await this.#run(() => this.#root.interrupt(new CancelledError('scope')));
    }

    const commands = [...issued.values()];
    this.#issued = undefined;
    const last = this.conclusion.lastCommand(error, input);
    this.isFinished = last !== undefined;
    if (this.isFinished) this.unrecorded.close();
    return last ? [...commands, last] : commands;
  }

  /** Returns what `ctx.expose` currently gives, or undefined. */
  state(): unknown {
    if (!this.exposed) return undefined;

    this.watch?.enter();
    try {
      return checked('the exposed state', this.exposed(), stringifyRepaired);
    } catch (error) {
      throw this.describe(error);
    } finally {
      this.watch?.leave();
    }
  }

  /** Issues a command that has a result. */
  operate(scope: Scope, command: Command, options: OperationOptions = {}): Promise<unknown> {
    const { timer, inline, isReversible, waitForStopMs } = options;
    if (this.isJob) checkJobInput(command);
    return this.#wait(scope, timer, undefined, (wait) => {
      const id = this.#open(command, wait, options);
      if (this.conclusion.isCancelled) this.#checkShielded(scope, command);
      if (inline && inline.input === undefined) this.#noteAnonymous(command, wait);
      if (waitForStopMs !== undefined) {
        wait.onCancel = () => this.#stop(id, waitForStopMs);
      }

      if (isReversible) {
        (this.effects ??= new Effects()).noteWork(id, command, scope);
      } else if (command.command === 'compensate') {
        (this.effects ??= new Effects()).noteCompensation(id, scope);
      }
    });
  }

  /** Issues a command without a result. */
  issue(command: Command): void {
    if (this.checkActive()) this.#issued?.set(command, command);
  }

  receive(
    scope: Scope,
    type: string,
    schema: Schema<unknown> | undefined,
    timer: Timer | undefined,
    callee: (...parameters: never[]) => unknown,
  ): Promise<unknown> {
    return this.#wait(scope, timer, undefined, (wait) => {
      if (!this.isReplaying && this.mailbox.hasWaiterBefore(type, this.#inputs)) {
        this.mailbox.noteRepetition(type, callerOf(callee));
      }
      // A signal without data must differ from a timeout in a condition.
      const take = (data: unknown): void => wait.resolve(data ?? true);
      const waiter = { schema, since: this.#inputs, take, promise: wait.promise };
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
    if (!this.checkActive() || this.conclusion.isEnding || this.conclusion.isCancelled)
      return () => undefined;
    this.#hasAsyncHandler ||= types.isAsyncFunction(handler);

    const answer = async (data: unknown, signal: string): Promise<void> => {
      const scope = new Scope(this, 'handler', this.#root);
      this.conclusion.handlers++;
      try {
        const result = await scope.run(() => handler(data));
        const value = hasReply ? checked(`the reply to ${type}`, result) : null;
        if (hasReply) this.issue({ command: 'reply', signal, value });
      } catch (error) {
        this.issue({ command: 'reject', signal, ...rejectionOf(error) });
        const isRefusal = error instanceof RejectedError || error instanceof CancelledError;
        if (!isRefusal) this.conclusion.endWith(error);
      }
      this.conclusion.handlers--;
      scope.close();
    };
    const take = (data: unknown, signal: string): void => void answer(data, signal);
    const remove = this.mailbox.setHandler(type, { schema, take, hasReply });
    return () => {
      if (this.checkActive()) remove();
    };
  }

  /** Calls `action` in a scope of its own, which is cancelled when the timer fires. */
  branch<Result>(
    parent: Scope,
    action: () => Result | PromiseLike<Result>,
    timer: Timer | undefined,
  ): Promise<Result> & { cancel(): void } {
    const cancel = (reason: 'scope' | 'timeout'): void => {
      if (this.checkActive()) scope.cancel(new CancelledError(reason));
    };
    let timing: Wait | undefined;
    if (timer && this.checkActive()) {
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
      (error: unknown) => this.conclusion.noteFailedScope(scope, error),
    );

    const cancelOnRequest = (): void => {
      scope.isForfeited ||= scope.isWaiting;
      cancel('scope');
    };
    return Object.assign(closed, { cancel: cancelOnRequest });
  }

  /** Calls `action` in a scope that no cancellation enters. One that arrives is thrown afterwards. */
  shield<Result>(parent: Scope, action: () => Result | PromiseLike<Result>): Promise<Result> {
    if (!this.checkActive()) return parent.run(action);

    const scope = new Scope(this, 'shield', parent);
    const protect = async (): Promise<Result> => {
      this.conclusion.obligations++;
      try {
        const result = await scope.run(action);
        if (scope.cancellation) throw scope.cancellation;
        return result;
      } catch (error) {
        this.conclusion.noteFailedScope(scope, error);
        throw error;
      } finally {
        this.conclusion.obligations--;
        scope.close();
      }
    };
    return protect();
  }

  /** Does not depend on the timing of signals alone, so that a test sees what production would. */
  get hasAsyncHandlers(): boolean {
    return this.#hasAsyncHandler || this.conclusion.handlers > 0;
  }

  commit(scope: Scope): void {
    this.effects?.noteCommit(scope);
    this.issue({ command: 'commit' });
  }

  settle(error: unknown, effect: string, source: string): void {
    const operation = this.#failedIds?.get(error as Error);
    if (operation === undefined) {
      throw new TypeError('ctx.settle takes the StepFailedError of a step of this run');
    }
    this.issue({ command: 'settle', operation, effect, source });
  }

  /** Code that a native timer or I/O has resumed would run at another point in a replay. */
  checkActive(): boolean {
    if (!this.#isActive) this.noteDefect(this.unrecorded.locate(new WorkflowCodeError(FOREIGN)));
    return this.#isActive;
  }

  /** Returns the defect of an idle function that only unrecorded work can resume. */
  blame(): WorkflowCodeError {
    const error = new WorkflowCodeError(FOREIGN);
    error.stack = ''; // These frames are the worker's.
    this.#defect ??= this.describe(this.unrecorded.locate(error));
    this.unrecorded.close();
    return this.#defect;
  }

  canResume(): boolean {
    return this.operations.size > 0 || this.mailbox.types().length > 0;
  }

  warnOnce(subject: string, message: string): void {
    if (!this.isReplaying) this.warnings.add(`${subject} of ${this.workflow.name}`, message);
  }

  warn(message: string | undefined): void {
    if (message && !this.isReplaying) this.warnings.addAlways(`run ${this.runId}`, message);
  }

  /** The same rename usually shows in many runs and operations, and only the first is named. */
  noteRenames(found: Rename[], subject: string, source = this.workflow['~function'].source): void {
    for (const rename of found) {
      const { prefix, lost, gained } = rename;
      const title = `${this.workflow.name} has probably renamed ${lost.join(', ')} to ${gained.join(', ')}`;
      this.foundRenames.push({
        rename,
        subject,
        fields: lost.map((name) => prefix + name),
        digest: renameDigest(subject, rename),
        message:
          `${source}: ${title} in ${subject}: ${describeRename(rename)}, and accepting ` +
          'continues the run without that value',
      });
    }
  }

  /** Returns an error whose message is a traceback with only the user's frames. */
  describe(error: unknown, remark?: string): WorkflowCodeError {
    const source = sourcesOf(error)[0] ?? this.workflow['~function'].source;
    const kind = error instanceof WorkflowCodeError ? '' : `${nameOf(error)}: `;
    const summary = `${source}: ${kind}${messageOf(error)}${remark ? `; ${remark}` : ''}`;
    return new WorkflowCodeError([summary, ...framesOf(error)].join('\n'), { cause: error });
  }

  get hasConditions(): boolean {
    return Boolean(this.#conditions?.size);
  }

  /** Fails the current turn. Between turns, it tells the host. */
  noteDefect(error: unknown, remark?: string): void {
    if (this.#defect) return;
    this.#defect = this.describe(error, remark);
    this.unrecorded.close();
    if (!this.#isInTurn) void this.onDefect?.(this.#defect);
  }

  /** Only an operation that follows a cancel is known to be a clean-up. */
  #checkShielded(scope: Scope, { command, source }: Command): void {
    if (scope.isInShield || !UNLISTED.has(command)) return;
    this.warnOnce(
      `the clean-up at ${source}`,
      'it waits outside ctx.shield; in a finally block, a cancel that arrives during this wait ' +
        'ends the clean-up, and the run does not list that; wrap the clean-up in ctx.shield',
    );
  }

  /** A replay matches steps by position, and cannot notice that two such closures have swapped. */
  #noteAnonymous({ name = '', source }: Command, wait: Wait): void {
    const counts = (this.#anonymous ??= new Map<string, number>());
    if (counts.has(name)) {
      this.warnOnce(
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
      this.#isActive = this.#isInTurn = true;
      this.unrecorded.beginTurn();
      try {
        action();
        do await whenDrained();
        while (this.#wakeCondition());
      } catch (error) {
        this.noteDefect(error);
      }
      this.#isActive = false;
      this.watch?.leave();
    });
    this.unrecorded.endTurn();
    this.#isInTurn = false;
    if (this.#defect) throw this.#defect;
  }

  /** Unrecorded work need not call the SDK. It can also make a condition true. */
  #checkConditions(): void {
    if (this.isFinished) return;
    try {
      if ([...(this.#conditions?.values() ?? [])].some((holds) => holds())) this.checkActive();
    } catch (error) {
      this.noteDefect(error);
    }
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
        this.isJob = input.mayFail ?? false;
        this.baggage = input.baggage;
        this.parentId = input.parentWorkflowId;
        return void this.#start(input.value ?? null, input.workflowId, input.run);
      case 'signal':
        return void this.#accept(input.type, input.signal, input.value ?? null);
      case 'cancel':
        return void this.#cancel();
      case 'result':
        return void this.#finish(input.id, input.value ?? null);
      case 'error':
        return this.#fail(input.id, input.error, input.mayFail);
    }
  }

  #start(input: unknown, workflowId: string, run: string): void {
    this.runId = run;
    const context = new Context(this, workflowId, run);
    this.#root
      .run(() => callBody(this.workflow['~function'].body, context, input as never))
      .then(
        (output) => this.conclusion.end({ kind: 'return', value: () => output }),
        (error: unknown) => this.conclusion.endWith(error),
      );
  }

  #accept(type: string, signal: string, data: unknown): void {
    const receiver = this.mailbox.receiverOf(type);
    if (!receiver.schema) this.conclusion.unchecked = type;
    const result = parsed(receiver.schema, data);
    if ('value' in result) {
      const fields = fieldsOfValidator(receiver.schema);
      if (fields) {
        this.noteRenames(renames(result.value, data, fields, 'received'), `the message ${type}`);
      }
      return receiver.take(result.value, signal);
    }

    this.issue({ command: 'reject', signal, message: result.problem });
    if (!receiver.hasReply && !this.isReplaying) this.mailbox.noteUnfit(type);
  }

  #cancel(): void {
    this.conclusion.isCancelled = true;
    this.mailbox.clearHandlers();
    const error = new CancelledError('run');
    if (!this.isOldTurn) this.#root.supersede(error);
    this.#root.interrupt(error);
  }

  #take(id: number): Operation {
    const operation = this.operations.get(id) as Operation;
    this.operations.delete(id);
    return operation;
  }

  #finish(id: number, value: unknown): void {
    const { wait, options } = this.#take(id);
    this.effects?.noteResult(id);
    wait.resolve(options.read ? options.read(value) : value);
  }

  #fail(id: number, problem: Problem, mayFail = false): StepFailedError {
    const { name, wait, options } = this.#take(id);
    this.effects?.noteNoResult(id);

    const error = new StepFailedError(name, problem);
    (this.#failedIds ??= new WeakMap()).set(error, id);
    if (options.hasTotalTimeout && error.type === 'timeout') {
      const advice =
        'its timeoutMs covers all attempts together; use attemptTimeoutMs to limit each attempt';
      this.warnOnce(`the timeout of ${name}`, advice);
    }
    if (options.isHarmless) this.conclusion.noteHarmless(error);
    this.conclusion.noteError(error, wait.promise, mayFail);
    wait.reject(error);
    return error;
  }

  #wait(
    scope: Scope,
    timer: Timer | undefined,
    expired: unknown,
    register: (wait: Wait) => void,
  ): Promise<unknown> {
    if (!this.checkActive()) return new Promise(() => undefined);

    const wait = new Wait(scope.owner());
    const cancellation = scope.takeCancellation();
    if (cancellation) {
      wait.reject(cancellation);
    } else {
      register(wait);
      if (timer) this.#startTimer(wait, timer, () => expired);

      const { epoch } = this;
      const wasBehind = this.effects?.noteWaitStart() ?? false;
      wait.onEnd.push(() => this.effects?.noteWaitEnd(scope, epoch, wasBehind, wait.isCancelled));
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
    this.effects?.noteNoResult(id);

    // The cluster need not learn of an operation that this same input has started.
    if (!this.#issued?.delete(id)) this.issue({ command: 'cancel', id });
  }

  /** Cancels a step, and throws the cancellation in its wait when its handler has stopped. */
  #stop(id: number, timeoutMs: number): void {
    const { wait, source } = this.operations.get(id) as Operation;
    const end = (): void => wait.reject(wait.cancellation);
    if (this.#issued?.has(id)) return end(); // The cluster never learns of it.

    this.operations.delete(id);
    this.effects?.noteNoResult(id);
    this.conclusion.obligations++;
    wait.onEnd.push(() => this.conclusion.obligations--);

    const command = { command: 'stop', source, operation: id, timeoutMs };
    this.#open(command, wait, { read: end });
  }
}
