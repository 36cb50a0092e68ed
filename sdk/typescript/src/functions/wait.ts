/** The promises that the SDK gives to a function. */
import type { CancelledError } from './errors.js';
import { storage } from './idle.js';
import type { Scope } from './scope.js';
import { recorded } from './unrecorded.js';

export const ignore = (): void => undefined;

/**
 * A promise that knows whether the function has awaited it, combined it or added a callback.
 *
 * The language specifies that `await`, `then` and the combinators read a promise's `constructor`.
 * They wrap the promise unless that is `Promise`, which would change the winner of a race.
 */
export class Future<Result> extends Promise<Result> {
  isRead = false;

  static {
    Reflect.defineProperty(this.prototype, 'constructor', {
      get(this: Future<unknown>) {
        this.isRead = true;
        return Promise;
      },
    });
  }

  /** Keeps Node.js from reporting a rejection, without reading it. */
  silence(): void {
    const { isRead } = this;
    this.catch(ignore);
    this.isRead = isRead;
  }
}

export function isUnread(promise: Promise<unknown> | undefined): boolean {
  return (promise as Partial<Future<unknown>> | undefined)?.isRead === false;
}

/** Something that a function can await: an operation, a signal or a condition. */
export class Wait {
  readonly promise: Future<unknown>;
  /** The scope whose cancellation ends the wait. */
  scope: Scope | undefined;
  /** Called once when the wait ends, for any reason. */
  readonly onEnd: (() => void)[] = [];
  /** Replaces the immediate rejection at a cancellation. */
  onCancel: (() => void) | undefined;
  /** The error with which a cancelled wait ends. */
  cancellation: CancelledError | undefined;
  #resolve: (result: unknown) => void = ignore;
  #reject: (error: unknown) => void = ignore;

  constructor(scope?: Scope) {
    this.scope = scope;
    this.promise = recorded(
      () =>
        new Future<unknown>((resolve, reject) => {
          this.#resolve = resolve;
          this.#reject = reject;
        }),
    );
    scope?.waits.add(this);
  }

  get isCancelled(): boolean {
    return this.cancellation !== undefined;
  }

  resolve(result: unknown): void {
    this.#end();
    this.#resolve(result);
  }

  reject(error: unknown): void {
    this.#end();
    this.promise.silence(); // It may be awaited later.
    // Node.js reports an unhandled rejection in the context that has rejected the promise.
    storage().run(this.scope, this.#reject, error);
  }

  cancel(error: CancelledError): void {
    if (this.isCancelled) return;
    this.cancellation = error;
    if (this.onCancel) this.onCancel();
    else this.reject(error);
  }

  #end(): void {
    this.scope?.waits.delete(this);
    for (const action of this.onEnd.splice(0)) action();
  }
}
