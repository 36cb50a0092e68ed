/** The promises of operations and scopes, which know how the function uses them. */

/** The callbacks of combinators that have received a result. */
const called = new WeakSet<object>();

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
  #combinators: object[] | undefined;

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
    const callbacks = this.#combinators;
    return callbacks?.length === this.uses && callbacks.every((each) => called.has(each));
  }

  override then<Value = Result, Fallback = never>(
    onResult?: ((result: Result) => Value | PromiseLike<Value>) | null,
    onError?: ((error: unknown) => Fallback | PromiseLike<Fallback>) | null,
  ): Promise<Value | Fallback> {
    const isCombinator = this.#isLookedUp && onResult?.name === '';
    this.#isLookedUp = false;

    if (isCombinator) {
      (this.#combinators ??= []).push(onResult);
      this.observe(() => called.add(onResult));
    } else {
      this.#noteUse();
    }
    return this.#unnoticed(() => super.then(onResult, onError));
  }

  /** Adds a callback that is no use by the function, and marks a rejection as handled. */
  observe(onResult?: () => unknown): void {
    void this.#unnoticed(() => super.then(onResult, () => undefined));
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
