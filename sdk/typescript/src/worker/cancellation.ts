/** The cancellation of one attempt, and whether its handler can have seen it. */
import { StepError } from '../errors.js';

/** The key of the `Cancellation` in a step. A step that a test has made lacks it. */
const CANCELLATION = Symbol.for('pawl.cancellation');

export class Cancellation {
  /** Created on demand: most handlers never read their signal, and a controller is expensive. */
  #controller: AbortController | undefined;
  #isSignalTaken = false;
  #isLossSeen = false;

  /** Whether the handler has an aborted signal, or has learned that the step is lost. */
  get isSeen(): boolean {
    return this.#isLossSeen || (this.#isSignalTaken && this.#controller?.signal.aborted === true);
  }

  takeSignal(): AbortSignal {
    this.#isSignalTaken = true;
    return (this.#controller ??= new AbortController()).signal;
  }

  noteLossSeen(): void {
    this.#isLossSeen = true;
  }

  abort(reason?: unknown): void {
    (this.#controller ??= new AbortController()).abort(reason);
  }
}

// All steps share one getter. A getter per step lives in V8's old generation, where it keeps the
// step's data alive until a full collection.
const SIGNAL = {
  enumerable: true,
  configurable: true,
  get(this: { [CANCELLATION]: Cancellation }): AbortSignal {
    return this[CANCELLATION].takeSignal();
  },
};

/** Gives a step its `signal`. A copy of the step keeps the cancellation. */
export function withCancellation<Members extends object>(
  step: Members,
  cancellation: Cancellation,
): Members & { signal: AbortSignal } {
  Object.assign(step, { [CANCELLATION]: cancellation });
  return Object.defineProperty(step, 'signal', SIGNAL) as Members & { signal: AbortSignal };
}

/** Throws if the handler may have returned early because of its cancellation. */
export function checkNotStopped(step: object): void {
  if (!(step as { [CANCELLATION]?: Cancellation })[CANCELLATION]?.isSeen) return;
  throw new StepError('the handler has seen its cancellation, so its work may be incomplete', {
    status: 500,
    title: 'Step cancelled',
    effect: 'unknown',
  });
}
