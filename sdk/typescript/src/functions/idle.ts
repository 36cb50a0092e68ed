/** Tells when workflow functions have run as far as they can, and whose promises were rejected. */
import { AsyncLocalStorage } from 'node:async_hooks';
import timers from 'node:timers';

import type { Unrecorded } from './unrecorded.js';

const KEY = Symbol.for('pawl.activity');

/** Read now, before a test can install fake timers. */
const { setImmediate } = timers;
const nextTick = process.nextTick.bind(process);

/** The part of a function that the running code belongs to. */
export interface Observer {
  readonly unrecorded?: Unrecorded;
  /** `isLost` tells whether the promise still has no handler. */
  noteUnhandled(error: unknown, isLost: () => boolean): void;
}

type Storage = AsyncLocalStorage<Observer | undefined>;
type Emit = (event: string, ...details: unknown[]) => boolean;

/** The promises of functions that had no handler when they were rejected, and have none yet. */
const unhandled = new WeakSet<object>();
/** The observer of the exception that was just raised for a rejection. */
let raisedFor: Observer | undefined;
let watchers = 0;
let restoreEmit: (() => void) | undefined;
let idle: Promise<void> | undefined;
let drained: Promise<void> | undefined;

/** One for the process, which may have loaded both the ES module and the CommonJS build. */
export function storage(): Storage {
  return ((globalThis as { [KEY]?: Storage })[KEY] ??= new AsyncLocalStorage());
}

/** Handles an event of the process if it concerns a function's promise, and then returns true. */
function intercept(event: string, [first, second]: unknown[]): boolean {
  if (event === 'rejectionHandled') return unhandled.delete(first as object);

  if (event === 'unhandledRejection') {
    // Some builds of Node.js clear the storage after an uncaught exception.
    const observer = storage().getStore() ?? raisedFor;
    raisedFor = undefined;
    if (!observer) return false;

    unhandled.add(second as object);
    observer.noteUnhandled(first, () => unhandled.has(second as object));
    return true;
  }

  // With --unhandled-rejections=strict, these two come first.
  const isException = event === 'uncaughtException' || event === 'uncaughtExceptionMonitor';
  if (!isException || second !== 'unhandledRejection') return false;
  raisedFor = storage().getStore();
  return raisedFor !== undefined;
}

/**
 * Gives the unhandled rejections of functions to their observers, until `stopWatching`. A listener
 * would not do: the application's own listeners would run too, and many of them exit.
 */
function watchRejections(): void {
  if (watchers++ > 0 || restoreEmit) return;

  const emitter = process as unknown as { emit: Emit };
  const { emit } = emitter;
  const filter: Emit = (event, ...details) =>
    (watchers > 0 && intercept(event, details)) || emit.call(process, event, ...details);
  emitter.emit = filter;
  restoreEmit = () => {
    if (emitter.emit !== filter) return; // Another library has wrapped the filter, so it stays.
    emitter.emit = emit;
    restoreEmit = undefined;
  };
}

function stopWatching(): void {
  if (--watchers === 0) restoreEmit?.();
}

/** Resolves when no promise callback is left, and Node.js has reported unhandled rejections. */
export function whenIdle(): Promise<void> {
  return (idle ??= new Promise((resolve) => {
    watchRejections();
    setImmediate(() => {
      stopWatching();
      idle = undefined;
      resolve();
    });
  }));
}

/**
 * Like `whenIdle`, but first calls `action`, which must not reject. Only the callbacks that it
 * causes run in between, because nothing separates two consecutive immediates.
 */
export function runAlone(action: () => Promise<void>): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(() => {
      watchRejections();
      void action();
    });
    setImmediate(() => {
      stopWatching();
      resolve();
    });
  });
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
