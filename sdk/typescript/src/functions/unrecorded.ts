/**
 * Follows the promises that a function has made itself, and left pending.
 *
 * A promise that a handler will resolve looks just like that of a query. Only the query settles
 * while the function is idle, and its stack then has the line that an incident must name.
 */
import { createHook, executionAsyncId } from 'node:async_hooks';
import timers from 'node:timers';
import { types } from 'node:util';

import { storage, whenDrained, whenIdle } from './idle.js';
import { sourcesOf } from './source.js';

/** Read now, before a test can install fake timers. */
const { setTimeout } = timers;

const TICK_MS = 10;
const SANDBOX_PATIENCE_MS = 1000;
const FRAMES_MAX = 16;
/** A stack is slow to read, so only the first and the last promises of a fan-out are examined. */
const EXAMINED_AT_EACH_END = 32;

const HOOK_FRAME = /node:internal\/(async|promise)_hooks/;
/** Other promises belong to async functions and combinators, which only wait for these. */
const ORIGINAL = /^ +at (new Promise |\w+\.withResolvers |.*\bnode:)/;

/** A promise that a function has made. */
class Candidate {
  declare readonly stack: string;

  constructor(readonly owner: WeakRef<Unrecorded>) {
    const limit = Error.stackTraceLimit;
    Error.stackTraceLimit = FRAMES_MAX;
    Error.captureStackTrace(this, noteResource);
    Error.stackTraceLimit = limit;
  }

  /** False if only other promises can settle it. */
  get isOriginal(): boolean {
    const frames: string[] = String(this.stack).match(/^ +at .*/gm) ?? [];
    return ORIGINAL.test(frames.find((frame) => !HOOK_FRAME.test(frame)) ?? '');
  }

  get line(): string | undefined {
    return sourcesOf(Object.assign(new Error(), { stack: this.stack }))[0];
  }
}

/** By async ID, for all functions of the process. */
const pending = new Map<number, Candidate>();
const collected = new FinalizationRegistry<Set<number>>((ids) => {
  for (const id of ids) pending.delete(id);
  switchHook();
});
const quietLines = new Set<string | undefined>();
let watchers = 0;
/** Which new promises are known not to be candidates. */
let exempt: 'none' | 'next' | 'all' = 'none';

function noteResource(id: number, type: string, triggerId: number): void {
  if (type !== 'PROMISE') return;
  const isExempt = exempt !== 'none';
  if (exempt === 'next') exempt = 'none';

  const isChained = triggerId !== executionAsyncId();
  if (watchers === 0 || isChained || isExempt) return;
  storage().getStore()?.unrecorded?.notePromise(id);
}

const hook = createHook({
  init: noteResource,
  promiseResolve: (id) => pending.get(id)?.owner.deref()?.noteSettled(id),
});

/** The hook slows all promises of the process. */
function switchHook(): void {
  if (watchers > 0 || pending.size > 0) hook.enable();
  else hook.disable();
}

/** Makes a promise that a recorded input will settle. */
export function recorded<Made>(make: () => Made): Made {
  exempt = 'all';
  try {
    return make();
  } finally {
    exempt = 'none';
  }
}

/**
 * Calls a function's body. The first promise of an async function is its result, which is never
 * original. Reading its stack to learn that would take a tenth of a worker's time.
 */
export function callBody<Arguments extends unknown[], Result>(
  body: (...given: Arguments) => Result,
  ...given: Arguments
): Result {
  exempt = types.isAsyncFunction(body) ? 'next' : 'none';
  try {
    return body(...given);
  } finally {
    exempt = 'none';
  }
}

/**
 * Waits briefly for the pending promises, because a sandbox's clock would overtake real work. A line
 * whose promise has stayed pending is not waited for again.
 */
export async function whenQuiet(): Promise<void> {
  const lines = (): (string | undefined)[] =>
    [...pending.values()].map(({ line }) => line).filter((line) => !quietLines.has(line));

  for (
    let waitedMs = 0;
    waitedMs < SANDBOX_PATIENCE_MS && lines().length > 0;
    waitedMs += TICK_MS
  ) {
    await new Promise((resolve) => setTimeout(resolve, TICK_MS));
  }
  for (const line of lines()) quietLines.add(line);
  await whenIdle();
}

/** The promises of one call of a function that something outside it could settle. */
export class Unrecorded {
  readonly #onSettled: () => void;
  #self: WeakRef<Unrecorded> | undefined;
  /** Its keys in `pending`. */
  readonly #ids = new Set<number>();
  /** The promises up to this ID have been examined. */
  #examinedId = 0;
  #watches = 0;
  #isInTurn = false;
  #isClosed = false;
  /** The last promise with a line that has settled since the function became idle. */
  #settled: Candidate | undefined;

  /** Calls `onSettled` after the callbacks of a promise that has settled between turns. */
  constructor(onSettled: () => void) {
    this.#onSettled = onSettled;
  }

  beginTurn(): void {
    this.#isInTurn = true;
    this.#settled = undefined;
    this.#startWatching();
  }

  endTurn(): void {
    this.#isInTurn = false;
    this.#stopWatching();
  }

  /** The function has ended, so its promises no longer matter. */
  close(): void {
    this.#isClosed = true;
    for (const id of this.#ids) this.#forget(id);
    switchHook();
  }

  notePromise(id: number): void {
    if (this.#watches === 0 || this.#isClosed) return;
    if (!this.#self) collected.register(this, this.#ids);
    this.#ids.add(id);
    pending.set(id, new Candidate((this.#self ??= new WeakRef(this))));
  }

  noteSettled(id: number): void {
    const candidate = pending.get(id) as Candidate;
    this.#forget(id);
    if (this.#isInTurn || id > this.#examinedId) return;

    if (candidate.line) this.#settled = candidate;
    quietLines.delete(candidate.line);

    // Its callbacks may start further work.
    this.#startWatching();
    void whenDrained().then(() => {
      this.#stopWatching();
      if (!this.#isInTurn) this.#onSettled();
    });
  }

  /** Gives an error the stack of the promise that the function has most likely awaited. */
  locate(error: Error): Error {
    const isLocated = sourcesOf(error).length > 0; // by the call that followed the `await`
    const open = isLocated ? [] : [...this.#ids].reverse().map((id) => pending.get(id));
    const found = this.#settled ?? open.find((each) => each?.isOriginal && each.line);
    return found ? Object.assign(error, { stack: found.stack }) : error;
  }

  #startWatching(): void {
    this.#watches++;
    watchers++;
    switchHook();
  }

  /** Reading a stack also releases its frames, which would keep the function alive. */
  #stopWatching(): void {
    const fresh = [...this.#ids].filter((id) => id > this.#examinedId);
    this.#examinedId = fresh.at(-1) ?? this.#examinedId;
    const skipped = fresh.splice(EXAMINED_AT_EACH_END, fresh.length - 2 * EXAMINED_AT_EACH_END);
    for (const id of skipped) this.#forget(id);
    for (const id of fresh) if (!pending.get(id)?.isOriginal) this.#forget(id);

    this.#watches--;
    watchers--;
    switchHook();
  }

  #forget(id: number): void {
    this.#ids.delete(id);
    pending.delete(id);
  }
}
