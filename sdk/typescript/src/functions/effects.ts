/**
 * Finds the reversible work that the end of a function would keep in silence. The cluster cannot,
 * because it does not know the function's scopes.
 *
 * - A *loser* is completed work whose scope the function has cancelled or left running.
 * - *Late work* is started after a `ctx.compensate()` by a branch that has not waited for it. It
 *   stops the return. Work that only may be late is listed like a loser.
 */
import { WorkflowCodeError } from './errors.js';
import type { Command } from './protocol.js';
import type { Scope } from './scope.js';
import { listOf, type Site } from './source.js';

/** A run holds no more compensations. */
const LOSERS_MAX = 1024;
const LATE_REMEDY =
  'before the return, wait for all branches and call ctx.compensate() to reverse that work, or ' +
  'ctx.commit() to keep it';

/** A step with a compensation, or a child. */
interface Work extends Site {
  readonly id: number;
  readonly scope: Scope;
  isCompleted: boolean;
  /** It was running or completed at a `ctx.commit()`. */
  isCommitted: boolean;
  /** The scope that has committed it after its completion, and so means to keep it. */
  keeper?: Scope;
  mayBeLate: boolean;
}

export class Effects {
  /** The number of calls of `ctx.compensate()`. Waits and scopes note it when they start. */
  epoch = 0;
  /** By ID, unless the work has failed or was cancelled. */
  readonly #works = new Map<number, Work>();
  /** The work since the last compensation or commit. */
  #recent: Work[] = [];
  #firstLate: Work | undefined;
  /** The IDs of the compensations that have not finished. */
  readonly #unfinished = new Set<number>();
  #compensator: Scope | undefined;
  /** The scopes whose waits from before the last compensation have ended since. */
  readonly #resumed = new Set<Scope>();
  /** Whether a wait from before the last compensation has led to the running code. */
  #isBehind = false;
  /** The open waits that other code has started since that compensation. */
  #laterWaitCount = 0;

  noteWork(id: number, command: Command, scope: Scope): void {
    const { name = command.command, source } = command;
    const state = { isCompleted: false, isCommitted: false, mayBeLate: false };
    const work = { id, name, source, scope, ...state };
    this.#works.set(id, work);
    this.#recent.push(work);
    if (!this.#compensator) return;

    // A message that has arrived since the compensation started is a new request.
    const outlived = scope.outlived(this.#compensator, this.epoch);
    const hasOutlived = outlived.length > 0;
    if (scope.isHandler && !hasOutlived && scope.handler !== this.#compensator.handler) return;

    // A function and its handlers cannot await each other, so their scopes prove nothing.
    const areBranches = !scope.isHandler && !this.#compensator.isHandler;
    const isLateScope = areBranches && outlived.some((each) => this.#resumed.has(each));
    if (this.#unfinished.size > 0 || isLateScope) this.#firstLate ??= work;
    else work.mayBeLate = hasOutlived || (this.#isBehind && !this.#mayFollow(scope));
  }

  /**
   * Returns whether code that an older wait has resumed may be the sequel of the compensation. A
   * function follows its handlers. The code that has compensated may have awaited an older promise,
   * unless it waits for something newer.
   */
  #mayFollow(scope: Scope): boolean {
    if (this.#compensator?.isHandler && !scope.isHandler) return true;
    return scope === this.#compensator && this.#laterWaitCount === 0;
  }

  noteCompensation(id: number, scope: Scope): void {
    this.epoch++;
    this.#unfinished.add(id);
    this.#compensator = scope;
    this.#resumed.clear();
    this.#recent = [];
    this.#firstLate = undefined;
    this.#isBehind = false;
    this.#laterWaitCount = 0;
  }

  noteCommit(scope: Scope): void {
    for (const work of this.#recent.splice(0)) {
      work.isCommitted = true;
      work.mayBeLate = false;
      if (work.isCompleted) work.keeper = scope;
    }
    this.#firstLate = undefined;
  }

  /** Notes that a wait starts. Returns the value of `wasBehind` for its end. */
  noteWaitStart(): boolean {
    if (this.#compensator && !this.#isBehind) this.#laterWaitCount++;
    return this.#isBehind;
  }

  /** Notes that a wait that started in `epoch` has ended. */
  noteWaitEnd(scope: Scope, epoch: number, wasBehind: boolean, isCancelled: boolean): void {
    if (this.#compensator && !wasBehind && epoch === this.epoch) this.#laterWaitCount--;
    if (isCancelled) return;

    this.#isBehind = wasBehind || epoch !== this.epoch;
    if (!this.#compensator || epoch === this.epoch) return;
    this.#resumed.add(scope);
    for (const each of scope.outlived(this.#compensator, this.epoch)) this.#resumed.add(each);
  }

  noteResult(id: number): void {
    this.#unfinished.delete(id);
    const work = this.#works.get(id);
    if (work) work.isCompleted = true;
  }

  /** The cluster accounts for work that has failed or was cancelled. */
  noteNoResult(id: number): void {
    this.#unfinished.delete(id);
    this.#works.delete(id);
  }

  /**
   * Returns the IDs of the completed losers, for the cluster to list. It finds the running ones
   * itself. A continuation cannot name them, and gives the warning instead.
   */
  losers(): { ids: number[]; warning: string | undefined } {
    const losers = [...this.#works.values()].filter(
      ({ scope, keeper, mayBeLate }) => mayBeLate || scope.isAbandoned(keeper),
    );
    const completed = losers.filter(({ isCompleted }) => isCompleted);
    const ids = completed.slice(-LOSERS_MAX).map(({ id }) => id);

    const committed = losers.filter(({ isCommitted }) => isCommitted);
    if (committed.length === 0) return { ids, warning: undefined };

    const warning =
      `ctx.commit() may have kept the effect of ${listOf(committed)}, which the function ` +
      "has not waited for; await the loser's result, or race children and cancel the loser";
    return { ids, warning };
  }

  /** Throws if a return would keep late work. */
  checkReturn(): void {
    if (!this.#firstLate) return;

    const { name, source } = this.#firstLate;
    throw new WorkflowCodeError(
      `${source}: a branch that outlived ctx.compensate() has started ${name}; ${LATE_REMEDY}`,
    );
  }
}
