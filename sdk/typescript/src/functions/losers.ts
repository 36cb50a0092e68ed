/** Finds the work that completes after it has lost a race, if nothing awaits it later. */
import type { Wait } from './scope.js';
import type { Watched } from './watched.js';

/** A run holds no more compensations. */
const LOSERS_MAX = 1024;

export class Losers {
  readonly #found: { id: number; promise: Watched<unknown>; uses: number }[] = [];

  /** Notes that a reversible operation is about to get its result. */
  noteResult(id: number, wait: Wait): void {
    const promise = wait.promise.hasLost ? wait.promise : wait.scope?.lostPromise();
    if (promise) this.#found.push({ id, promise, uses: promise.uses });
  }

  /** Returns what the command `return` says about them. */
  members(): { losers?: number[] } {
    const unused = this.#found.filter(({ promise, uses }) => promise.uses === uses);
    return unused.length > 0 ? { losers: unused.slice(-LOSERS_MAX).map(({ id }) => id) } : {};
  }
}
