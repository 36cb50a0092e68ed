/**
 * Finds the work of a branch that has outlived a `ctx.compensate()`.
 *
 * The cluster cannot tell such work from an alternative that the function starts on purpose. Here,
 * running code has a generation: the number of compensations that it follows. A wait passes its
 * generation on to the code that it resumes, so a branch that was already waiting keeps an older
 * one. The function is no branch of its handlers, so it follows their compensations that finish
 * while it waits.
 */
import { WorkflowCodeError } from './errors.js';
import type { Command } from './protocol.js';
import { Scope } from './scope.js';
import type { Watched } from './watched.js';

const isInHandler = (): boolean => Scope.current('an operation').isHandler;

export class LateWork {
  #generation = 0;
  #compensations = 0;
  #finished = 0;
  #lastOutsideHandlers = 0;
  #first: Command | undefined;

  /** Code follows all compensations, unless a wait then restores its own generation. */
  beginInput(): void {
    this.#generation = this.#compensations;
  }

  /** Returns a function that restores the current generation before it calls `resume`. */
  bind<Arguments extends unknown[], Result>(
    resume: (...given: Arguments) => Result,
  ): (...given: Arguments) => Result {
    const generation = this.#generation;
    const followsHandlers = generation === this.#compensations && !isInHandler();
    return (...given) => {
      const catchesUp = followsHandlers && this.#lastOutsideHandlers <= generation;
      this.#generation = catchesUp ? Math.max(generation, this.#finished) : generation;
      return resume(...given);
    };
  }

  /**
   * Returns a function to call when the wait ends. A timeout from before a compensation can end a
   * later wait, whose code is still not late. Neither is code that awaits an older promise, unless
   * an older branch awaits it too.
   */
  beginWait(promise: Watched<unknown>): () => void {
    let generation = this.#generation;
    promise.onUse = () => {
      generation = promise.uses === 1 ? this.#generation : Math.min(generation, this.#generation);
    };
    return () => {
      this.#generation = Math.max(this.#generation, generation);
    };
  }

  noteCompensation(): void {
    this.#compensations++;
    this.#first = undefined;
    if (!isInHandler()) this.#lastOutsideHandlers = this.#compensations;
  }

  noteCompensated(): void {
    this.#finished++;
  }

  noteCommit(): void {
    this.#first = undefined;
  }

  noteReversible(command: Command): void {
    if (this.#generation < this.#compensations) this.#first ??= command;
  }

  /** A return discards the pending compensations, and would keep late work in silence. */
  checkReturn(fallbackSource: string): void {
    if (!this.#first) return;

    const { name, source = fallbackSource } = this.#first;
    throw new WorkflowCodeError(
      `${source}: a branch that outlived ctx.compensate() has started ${name}; before the ` +
        'return, wait for all branches and call ctx.compensate() to reverse that work, or ' +
        'ctx.commit() to keep it',
    );
  }
}
