/** Decides when a function has finished, and which command or incident ends its run. */
import { messageOf, nameOf, type Problem, StepError } from '../errors.js';
import { CutTextError } from '../json.js';
import {
  ContinuedError,
  isCancellation,
  isMistake,
  problemOf,
  StepFailedError,
  WorkflowCodeError,
} from './errors.js';
import { outputMembers, undeliverableInput } from './excess.js';
import type { Execution } from './execution.js';
import type { Command, Input } from './protocol.js';
import type { Scope } from './scope.js';
import { sourcesOf } from './source.js';
import { recorded } from './unrecorded.js';
import { checked } from './values.js';
import { Future, ignore, isUnread } from './wait.js';

type Ending =
  | { kind: 'return' | 'continue'; value: () => unknown; source?: string }
  | { kind: 'throw'; error: unknown };

/** The error of an operation has just made the function fail. An operator can repair that. */
export class Uncaught extends Error {
  constructor(readonly id: number) {
    super(`the error of operation ${id} is not caught`);
  }
}

export class Conclusion {
  /** The calls of handlers that are running. */
  handlers = 0;
  /** The open shields and stops. Like handlers, they delay the end of the run. */
  obligations = 0;
  isCancelled = false;
  /** The type of the current input, if that is a signal without a schema. */
  unchecked: string | undefined;
  #ending: Ending | undefined;
  /** `ctx.continueWith` has been called, and the function's `finally` blocks are running. */
  #isUnwinding = false;
  /** The first error in a clean-up that the function may never have seen. */
  #cleanUpError: Problem | undefined;
  /** The errors of operations since the last `compensate`. */
  #uncompensated: WeakSet<Error> | undefined;
  /** The errors to which the cluster has applied `mayFail`. */
  #tolerated: WeakSet<Error> | undefined;
  /** The errors of harmless steps, which need not be read. */
  #harmless: WeakSet<Error> | undefined;
  /** Errors that nothing had handled when they occurred. */
  #overlooked: { error: unknown; isLost: () => boolean }[] = [];
  readonly #execution: Execution;

  constructor(execution: Execution) {
    this.#execution = execution;
  }

  /** Whether the function has returned, thrown or called `ctx.continueWith`. */
  get isEnding(): boolean {
    return this.#ending !== undefined;
  }

  /** Notes how the function ends. The run finishes when its handlers and obligations have. */
  end(ending: Ending): void {
    if (!this.#execution.checkActive()) return;
    const isFirstError = ending.kind === 'throw' && this.#ending?.kind !== 'throw';
    if (!this.#ending || isFirstError) this.#ending = ending;
    if (ending.kind !== 'continue') this.#isUnwinding = false;
    this.#execution.mailbox.clearHandlers(); // Further signals wait for the next run.
  }

  /** An expected exception counts as a return, so that a later error can still replace it. */
  endWith(error: unknown): void {
    const endsCancel = isCancellation(error) || this.#mayFail(error);
    const isCancelled = this.isCancelled && endsCancel;
    const isExpected = isCancelled || error instanceof ContinuedError;
    this.end(isExpected ? { kind: 'return', value: () => null } : { kind: 'throw', error });
  }

  /** Ends the run with a continuation. A rejection is the only way into a `finally` block. */
  continueWith(value: () => unknown, source: string): Promise<never> {
    const isFirst = !this.#ending;
    if (this.#isUnwinding) {
      // The function has ignored the first call, so that call's input is outdated.
      this.#stopUnwinding();
      this.#ending = undefined;
    }
    this.end({ kind: 'continue', value, source });
    if (!isFirst || !this.#execution.checkActive()) {
      return recorded(() => new Promise(ignore));
    }

    // A `throw` would also enter the `catch` block around `return ctx.continueWith()`.
    this.#isUnwinding = true;
    const unwinding = new Future<never>((_, reject) => reject(new ContinuedError()));
    unwinding.silence();
    return unwinding;
  }

  noteCompensated(): void {
    this.#uncompensated = undefined;
  }

  /** Notes the error of an operation, before the function gets it. */
  noteError(error: StepFailedError, promise: Promise<unknown>, mayFail: boolean): void {
    if (mayFail) (this.#tolerated ??= new WeakSet()).add(error);
    (this.#uncompensated ??= new WeakSet()).add(error);
    if (isUnread(promise)) this.#overlook(error, () => isUnread(promise));
    if (!mayFail) this.#noteCleanUpError(error);
  }

  noteHarmless(error: StepFailedError): void {
    (this.#harmless ??= new WeakSet()).add(error);
  }

  /** An unwinding function that has no open operation cannot get further. */
  noteIdle(): void {
    if (this.#isUnwinding && this.#execution.operations.size === 0) this.#stopUnwinding();
  }

  noteUnhandled(error: unknown, isLost: () => boolean): void {
    if (isCancellation(error)) return;

    if (error instanceof ContinuedError) {
      this.#isUnwinding = false; // A background branch has continued the run.
    } else if (isMistake(error)) {
      this.#execution.noteDefect(error, 'an async function that is not awaited has failed');
    } else {
      this.#overlook(error, isLost);
      if (error instanceof StepFailedError) return; // The history shows it.
      const subject = `the ${nameOf(error)} at ${sourcesOf(error)[0] ?? 'an unknown line'}`;
      this.#execution.warnOnce(
        subject,
        `nothing in run ${this.#execution.runId} has awaited this error yet`,
      );
    }
  }

  /** Notes the error of a scope or shield, which a race or `Promise.all` may swallow. */
  noteFailedScope(scope: Scope, error: unknown): void {
    if (isCancellation(error) || error instanceof ContinuedError) {
      return;
    }

    if (this.isCancelled) {
      if (this.#mayFail(error)) return;
      this.#noteCleanUpError(new StepError(messageOf(error), { title: nameOf(error) }));
    } else if (scope.isForfeited && !scope.isHandler && this.#hasEnded()) {
      this.end({ kind: 'throw', error });
    } else if (scope.cancellation) {
      const what = error instanceof StepFailedError ? error.step : nameOf(error);
      this.#execution.warn(`the clean-up of a cancelled scope has failed: ${what}`);
    }
  }

  /** Returns the command that ends the run, if the function has got that far. */
  lastCommand(thrown: StepFailedError | undefined, input: Input): Command | undefined {
    const ending = this.#ending;
    const failure = ending?.kind === 'throw' && this.#failureOf(ending.error, thrown, input);
    if (!ending || this.#isUnwinding || this.handlers + this.obligations > 0) {
      return this.#execution.canResume() ? undefined : this.#commandWhenBlocked();
    }

    // Promise.all rejects with its first branch, while the others may still be cleaning up.
    if (this.isCancelled && this.#execution.operations.size > 0) return undefined;
    if (ending.kind === 'throw') return { command: 'fail', error: failure };
    if (this.#cleanUpError) return { command: 'fail', error: this.#cleanUpError };

    if (this.isCancelled) this.#checkErrors();
    return this.isCancelled ? { command: 'return', value: null } : this.#completion(ending);
  }

  #stopUnwinding(): void {
    this.#isUnwinding = false;
    this.#execution.warn(
      'the run continues although the function has not ended after ctx.continueWith; return ' +
        'its result, and rethrow a ContinuedError',
    );
  }

  #overlook(error: unknown, isLost: () => boolean): void {
    this.#overlooked = this.#overlooked.filter((each) => each.isLost());
    this.#overlooked.push({ error, isLost });
  }

  /**
   * At a cancellation, `Promise.all` rejects with one branch, and swallows the later errors of the
   * others. The function has then ended, or waits for something else.
   */
  #noteCleanUpError(error: StepError | StepFailedError): void {
    if (this.isCancelled && (this.#hasEnded() || this.#execution.operations.size > 0)) {
      this.#cleanUpError ??= problemOf(error);
    }
  }

  #mayFail(error: unknown): boolean {
    return this.#tolerated?.has(error as Error) ?? false;
  }

  #hasEnded(): boolean {
    return this.#ending !== undefined && !this.#isUnwinding;
  }

  /** Decides about a function that has not finished, and that only a cancellation can resume. */
  #commandWhenBlocked(): Command | undefined {
    this.#checkErrors(); // The branch that it waits for may have failed.

    const { source } = this.#execution.workflow['~function'];
    if (this.#execution.hasConditions) {
      if (!this.#ending && !this.isCancelled) return undefined;
      throw new WorkflowCodeError(`${source}: a clean-up waits for a condition that cannot change`);
    }
    if (!this.isCancelled || this.obligations > 0) throw this.#execution.blame();

    this.#execution.warn(
      'the function awaits a promise that the cancellation does not reach, so any finally block ' +
        'around it is skipped; wait with ctx.until',
    );
    return { command: 'return', value: null };
  }

  #completion(ending: Exclude<Ending, { kind: 'throw' }>): Command {
    if (!this.#execution.isReplaying) {
      this.#checkOpenOperations();
      if (ending.kind === 'return') this.#execution.effects?.checkReturn();
    }

    const { ids = [], warning } = this.#execution.effects?.losers() ?? {};
    const losers = ending.kind === 'return' && ids.length > 0 ? ids : undefined;
    if (ending.kind !== 'return') this.#execution.warn(warning);
    const unread = this.#reportUnread();

    try {
      const members =
        ending.kind === 'return'
          ? outputMembers(ending.value())
          : { value: checked('the next input', ending.value()) };
      return { command: ending.kind, ...members, source: ending.source, losers, unread };
    } catch (error) {
      if (error instanceof CutTextError && this.#execution.isJob) {
        return { command: 'fail', error: problemOf(undeliverableInput(error.message)) };
      }
      throw this.#execution.describe(error);
    }
  }

  /** Returns the problem with which an exception fails the run, or throws to open an incident. */
  #failureOf(error: unknown, thrown: StepFailedError | undefined, input: Input): Problem {
    const isListed = this.#execution.workflow['~function'].failOn.some(
      (type) => error instanceof type,
    );
    if (error instanceof StepError) return problemOf(error);
    if (error instanceof CutTextError && this.#execution.isJob) {
      return problemOf(undeliverableInput(error.message));
    }
    if (isCancellation(error) && this.isCancelled) return {};
    if (!(error instanceof StepFailedError)) {
      if (isListed) return problemOf(new StepError(messageOf(error), { title: nameOf(error) }));
      const advice = `if the data of ${this.unchecked} is malformed, declare its schema and retry`;
      throw this.#execution.describe(error, this.unchecked && advice);
    }

    if (isListed || this.#mayFail(error)) return problemOf(error);
    if (!this.#uncompensated?.has(error)) return problemOf(error);
    if (error === thrown && input.input === 'error') throw new Uncaught(input.id);
    const title = error.title && error.detail ? `the step's error is ${error.title}; ` : '';
    throw this.#execution.describe(
      error,
      title +
        `retry does not repeat ${error.step}, because the function went on after its error; ` +
        'cancel the run, or add StepFailedError to failOn and retry; with pauseOnError, later ' +
        'runs pause at the step itself',
    );
  }

  /** The cluster stops the run for any other work that is still open. */
  #checkOpenOperations(): void {
    const open = [...this.#execution.operations.values()];
    const unread = open.find(({ kind, wait }) => kind !== 'sleep' && isUnread(wait.promise));
    if (unread) {
      const line = unread.source ?? this.#execution.workflow['~function'].source;
      throw new WorkflowCodeError(`${line}: ${unread.name} is not awaited; add await`);
    }
  }

  /** Names the first unread error that matters, for which the cluster stops the run. */
  #reportUnread(): string | undefined {
    const errors = this.#overlooked
      .filter(({ error, isLost }) => isLost() && !this.#harmless?.has(error as Error))
      .map(({ error }) => error);
    for (const error of new Set(errors)) {
      if (error instanceof StepFailedError) continue; // The history shows it.
      const { message } = this.#execution.describe(error, 'await its promise before the end');
      this.#execution.warn(`the function ends with an unread error: ${message}`);
    }

    if (errors.length === 0) return undefined;
    return errors[0] instanceof StepFailedError ? errors[0].step : 'branch';
  }

  #checkErrors(): void {
    if (this.#execution.isReplaying) return;
    const lost = this.#overlooked.find(({ error, isLost }) => isLost() && !this.#mayFail(error));
    if (lost) throw this.#execution.describe(lost.error, 'nothing awaits or catches this error');
  }
}
