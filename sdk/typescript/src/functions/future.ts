/**
 * The promises that the SDK gives to a function. They know whether the function has read them, from
 * two things that the language specifies:
 *
 * - `await`, `then` and the combinators read a promise's `constructor`. They wrap the promise unless
 *   that is `Promise`, which would change the winner of a race.
 * - `Promise.race` and `Promise.any` pass one resolve function to the `then` of all their promises,
 *   and that function ignores every call but the first.
 */
export const ignore = (): void => undefined;

/** By their resolve functions, the races that a result has decided. */
const resolved = new WeakSet<object>();
/** The reject function that was called instead. In `Promise.any`, each promise has its own. */
const rejected = new WeakMap<object, object>();

/** A function of the program can use every call, and a bound one has a name. */
function isBuiltIn(callback: (value: never) => unknown): boolean {
  return callback.name === '' && String(callback).endsWith('{ [native code] }');
}

/** Counts the readers of a promise. It does not keep the result in memory. */
export class Readers {
  count = 0;
  /** The readers that are races, and that another promise had decided when this one settled. */
  lostRaces = 0;
  /** The last reader has only read `constructor`. A combinator calls `then` next. */
  mayCallThen = false;

  /** Whether the outcome has reached no code of the function. */
  get isDiscarded(): boolean {
    return this.count === this.lostRaces;
  }
}

export class Future<Result> extends Promise<Result> {
  readers = new Readers();

  static {
    Reflect.defineProperty(this.prototype, 'constructor', {
      get(this: Promise<unknown>) {
        const readers = readersOf(this); // The prototype itself has none.
        if (readers) {
          readers.count++;
          readers.mayCallThen = true;
        }
        return Promise;
      },
    });
  }

  /** Converts the promise itself, because a wrapper would settle later. */
  static adopt<Result>(promise: Promise<Result>): Future<Result> {
    const future = Object.setPrototypeOf(promise, Future.prototype) as Future<Result>;
    future.readers = new Readers();
    return future;
  }

  override then<Value = Result, Fallback = never>(
    onResult?: ((result: Result) => Value | PromiseLike<Value>) | null,
    onError?: ((error: unknown) => Fallback | PromiseLike<Fallback>) | null,
  ): Promise<Value | Fallback> {
    const { readers } = this;
    if (typeof onResult !== 'function' || typeof onError !== 'function' || !isBuiltIn(onResult)) {
      const next = super.then(onResult, onError);
      readers.mayCallThen = false;
      return next;
    }

    const countIfLost = (): void => {
      if (resolved.has(onResult) || rejected.get(onResult) === onError) readers.lostRaces++;
    };
    if (readers.mayCallThen) readers.count--; // `super.then` counts the same reader again.
    const next = super.then(
      (result) => {
        countIfLost();
        resolved.add(onResult);
        return onResult(result);
      },
      (error: unknown) => {
        countIfLost();
        rejected.set(onResult, onError);
        return onError(error);
      },
    );
    readers.mayCallThen = false;
    return next;
  }

  /** Keeps Node.js from reporting a rejection, without reading it. */
  silence(): void {
    this.catch(ignore);
    this.readers.count--;
  }
}

/** Runs under rules 1 get native promises, and all of those count as read. */
export function readersOf(promise: Promise<unknown> | undefined): Readers | undefined {
  return (promise as Partial<Future<unknown>> | undefined)?.readers;
}

export function isUnread(promise: Promise<unknown>): boolean {
  return readersOf(promise)?.count === 0;
}
