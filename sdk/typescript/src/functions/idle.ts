/** Tells when workflow functions have run as far as they can, and whose promises were rejected. */
import { AsyncLocalStorage } from 'node:async_hooks';
import timers from 'node:timers';

const KEY = Symbol.for('pawl.activity');

/** Read now, before a test can install fake timers. */
const { setImmediate } = timers;
const nextTick = process.nextTick.bind(process);

/** The part of a function that the running code belongs to. */
export interface Observer {
  noteUnhandled(error: unknown, promise: Promise<unknown>): void;
}

/** The promises of functions that had no handler when they were rejected, and have none yet. */
const unhandled = new WeakSet<Promise<unknown>>();
let idle: Promise<void> | undefined;
let drained: Promise<void> | undefined;

/** One for the process, which may have loaded both the ES module and the CommonJS build. */
export function storage(): AsyncLocalStorage<Observer> {
  return ((globalThis as { [KEY]?: AsyncLocalStorage<Observer> })[KEY] ??= new AsyncLocalStorage());
}

export function isUnhandled(promise: Promise<unknown>): boolean {
  return unhandled.has(promise);
}

/**
 * Gives the unhandled rejections of functions to their observers, until the returned function is
 * called. One run would otherwise crash each worker that receives it.
 */
function watchRejections(): () => void {
  const others: unknown[] = [];
  const record = (error: unknown, promise: Promise<unknown>): void => {
    const observer = storage().getStore();
    if (observer) {
      unhandled.add(promise);
      observer.noteUnhandled(error, promise);
    } else if (process.listenerCount('unhandledRejection') === 1) {
      others.push(error);
    }
  };
  const forget = (promise: Promise<unknown>): void => void unhandled.delete(promise);

  process.on('unhandledRejection', record).on('rejectionHandled', forget);
  return () => {
    process.off('unhandledRejection', record).off('rejectionHandled', forget);
    for (const error of others) void Promise.reject(error as Error); // Node.js decides, as usual.
  };
}

/** Resolves when no promise callback is left, and Node.js has reported unhandled rejections. */
export function whenIdle(): Promise<void> {
  return (idle ??= new Promise((resolve) => {
    const stopWatching = watchRejections();
    setImmediate(() => {
      stopWatching();
      idle = undefined;
      resolve();
    });
  }));
}

/** Resolves when no promise callback is left, before any timer or I/O can run. */
export function whenDrained(): Promise<void> {
  // A tick that a promise callback schedules runs after all other promise callbacks.
  return (drained ??= new Promise((resolve) => {
    void Promise.resolve().then(() => {
      drained = undefined; // Callers can share the tick only until it is scheduled.
      nextTick(resolve);
    });
  }));
}
