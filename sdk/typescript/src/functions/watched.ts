/** The promises of operations and scopes, which know how the function uses them. */

/** The callbacks of combinators that have received a result. */
const called = new WeakSet<object>();
/** For each such callback, the one beside it that has received an error. */
const failed = new WeakMap<object, object>();

interface Combinator {
  onResult: object;
  onError: object;
}

/** An error ends a race, whose promises share both callbacks, but not `Promise.any`. */
const isOver = ({ onResult, onError }: Combinator): boolean =>
  called.has(onResult) || failed.get(onResult) === onError;

/**
 * `await` only reads the `constructor` of a promise. A combinator reads it, and then calls `then`
 * with an anonymous callback. Only `Promise.race` and `Promise.any` give the same callback to all
 * their promises, so a promise has lost if another one has called its callback.
 */
export class Watched<Result> extends Promise<Result> {
  /** How often the function has awaited the promise, combined it or added a callback. */
  uses = 0;
  onUse: (() => void) | undefined;
  #isLookedUp = false;
  #isInternal = false;
  #combinators: Combinator[] | undefined;

  static {
    // With any other constructor, a combinator would wrap the promise and hide its callback.
    void Object.defineProperty(this.prototype, 'constructor', {
      get(this: object): PromiseConstructor {
        if (#isInternal in this && !this.#isInternal) {
          this.#isLookedUp = true;
          this.#noteUse();
        }
        return Promise;
      },
    });
  }

  get isAwaited(): boolean {
    return this.uses > 0;
  }

  /** Whether only races that are over wait for this pending promise. */
  get hasLost(): boolean {
    return this.#combinators?.length === this.uses && this.#combinators.every(isOver);
  }

  override then<Value = Result, Fallback = never>(
    onResult?: ((result: Result) => Value | PromiseLike<Value>) | null,
    onError?: ((error: unknown) => Fallback | PromiseLike<Fallback>) | null,
  ): Promise<Value | Fallback> {
    const isCombinator = this.#isLookedUp && onResult?.name === '';
    this.#isLookedUp = false;

    if (isCombinator && onError) {
      (this.#combinators ??= []).push({ onResult, onError });
      this.observe(
        () => called.add(onResult),
        () => failed.set(onResult, onError),
      );
    } else {
      this.#noteUse();
    }
    return this.#unnoticed(() => super.then(onResult, onError));
  }

  /** Adds callbacks that are no use by the function, and marks a rejection as handled. */
  observe(onResult?: () => unknown, onError: () => unknown = () => undefined): void {
    void this.#unnoticed(() => super.then(onResult, onError));
  }

  /** The native `then` reads the constructor too. */
  #unnoticed<Value>(action: () => Value): Value {
    this.#isInternal = true;
    const value = action();
    this.#isInternal = false;
    return value;
  }

  #noteUse(): void {
    this.uses++;
    this.onUse?.();
  }
}
