/**
 * Notices that a function waits for work that its history does not record.
 *
 * A worker can open an incident only while it holds a turn step. If I/O resumes the function later,
 * the run may never get another input, so the defect must be found before the turn is sent. A
 * promise that a handler will resolve looks just like that of a query, so the turn waits briefly to
 * see which it is. A line that has stayed quiet never delays a turn of this process again.
 */
import { createHook, executionAsyncId } from 'node:async_hooks';
import timers from 'node:timers';

import { storage } from './idle.js';
import { sourcesOf } from './source.js';

/** Read now, before a test can install fake timers. */
const { setTimeout } = timers;

const TICK_MS = 10;
const PATIENCE_MS = 1000;
/** For a promise that has started a timer or a request. */
const IO_PATIENCE_MS = 10_000;
const FRAMES_MAX = 16;
/** A stack is slow to read, so only the first and the last promises of a fan-out are examined. */
const EXAMINED_AT_EACH_END = 32;

const HOOK_FRAME = /node:internal\/(async|promise)_hooks/;
/** Other promises belong to async functions and combinators, which only wait for these. */
const ORIGINAL = /^ +at (new Promise |\w+\.withResolvers |.*\bnode:)/;

/** A promise that the function has made, and that has not settled. */
class Candidate {
  declare readonly stack: string;
  hasStartedIo = false;
  #line: string | null | undefined;

  constructor(readonly id: number) {
    const limit = Error.stackTraceLimit;
    Error.stackTraceLimit = FRAMES_MAX;
    Error.captureStackTrace(this, noteResource);
    Error.stackTraceLimit = limit;
  }

  /** Identifies the code that has made the promise. Null if only other promises can settle it. */
  get line(): string | null {
    if (this.#line !== undefined) return this.#line;

    const frames: string[] = String(this.stack).match(/^ +at .*/gm) ?? [];
    const [first = '', second = ''] = frames.filter((frame) => !HOOK_FRAME.test(frame));
    if (!ORIGINAL.test(first)) return (this.#line = null);

    this.hasStartedIo ||= second.includes('undici'); // `fetch` connects only later.
    return (this.#line = [second, ...this.sources.slice(0, 2)].join());
  }

  get sources(): string[] {
    return sourcesOf(Object.assign(new Error(), { stack: this.stack }));
  }
}

const quietLines = new Set<string>();
const watching = new Set<Unrecorded>();
let isOwnPromise = false;

function noteResource(id: number, type: string, triggerId: number): void {
  const isPromise = type === 'PROMISE';
  const isChained = triggerId !== executionAsyncId();
  if (isPromise ? isChained || isOwnPromise : type === 'TickObject' || type === 'Microtask') return;

  const owner = storage().getStore()?.unrecorded;
  if (!owner || !watching.has(owner)) return;
  if (isPromise) owner.notePromise(id);
  else owner.noteIo();
}

const hook = createHook({
  init: noteResource,
  promiseResolve(id) {
    for (const each of watching) each.noteSettled(id);
  },
});

/** Makes a promise that a recorded input will settle. */
export function recorded<Made>(make: () => Made): Made {
  isOwnPromise = true;
  try {
    return make();
  } finally {
    isOwnPromise = false;
  }
}

/** The promises of one call of a function that something outside it could settle. */
export class Unrecorded {
  /** By async ID. They are not yet checked. */
  #open: Map<number, Candidate> | undefined;
  #latestId = 0;
  /** The promises up to this ID are from earlier turns. */
  #postponedId = 0;
  /** The lines of all checked promises. */
  #lines: Set<string> | undefined;
  #isHolding = false;
  /** The promises that have settled during `hold`. */
  #settled: Candidate[] | undefined;

  startWatching(): void {
    if (watching.add(this).size === 1) hook.enable();
  }

  stopWatching(): void {
    if (watching.delete(this) && watching.size === 0) hook.disable();
  }

  notePromise(id: number): void {
    this.#latestId = id;
    (this.#open ??= new Map()).set(id, new Candidate(id));
  }

  /** A logger also starts timers and writes, but not in the executor of a promise. */
  noteIo(): void {
    const latest = this.#open?.get(this.#latestId);
    if (latest && String(new Candidate(0).stack).includes(' at new Promise ')) {
      latest.hasStartedIo = true;
    }
  }

  noteSettled(id: number): void {
    const candidate = this.#open?.get(id);
    if (!candidate) return;

    this.#open?.delete(id);
    if (this.#isHolding && candidate.line) (this.#settled ??= []).push(candidate);
  }

  /** Notes that something has resumed the idle function, so its lines are not quiet after all. */
  noteResumed(): void {
    for (const line of this.#lines ?? []) quietLines.delete(line);
  }

  /** Gives an error the stack of the promise that the function has most likely awaited. */
  locate(error: Error): Error {
    const isLocated = sourcesOf(error).length > 0; // by the call that followed the `await`
    const open = isLocated ? [] : this.#suspects().reverse();
    const found = [...(this.#settled ?? []), ...open].find(({ sources }) => sources.length > 0);
    return found ? Object.assign(error, { stack: found.stack }) : error;
  }

  get isEmpty(): boolean {
    return !this.#open?.size;
  }

  get hasSettled(): boolean {
    return this.#settled !== undefined;
  }

  /** Whether `hold` would wait. */
  get needsHold(): boolean {
    return this.#patienceMs() > 0;
  }

  /** Waits until the open promises have settled, or `hasFailed` is true, or they count as quiet. */
  async hold(hasFailed: () => boolean): Promise<void> {
    this.#isHolding = true;
    this.startWatching();
    const seen = new Set<string>();
    for (let waitedMs = 0; !hasFailed() && waitedMs < this.#patienceMs(); waitedMs += TICK_MS) {
      for (const { line } of this.#suspects()) seen.add(line as string);
      await new Promise((resolve) => setTimeout(resolve, TICK_MS));
    }
    this.stopWatching();
    this.#isHolding = false;

    if (hasFailed()) return;
    for (const line of seen) {
      quietLines.add(line);
      (this.#lines ??= new Set()).add(line);
    }
  }

  /** Leaves the open promises to a later turn. By then, one may have lost a race with a step. */
  postpone(): void {
    this.#postponedId = this.#latestId;
  }

  /** Forgets the open promises, except for their lines. */
  clear(): void {
    for (const { line } of this.#suspects()) (this.#lines ??= new Set()).add(line as string);
    this.#open = this.#settled = undefined;
  }

  #suspects(): Candidate[] {
    const open = [...(this.#open?.values() ?? [])];
    open.splice(EXAMINED_AT_EACH_END, open.length - 2 * EXAMINED_AT_EACH_END);
    return open.filter(({ line }) => line);
  }

  #patienceMs(): number {
    const unknown = this.#suspects().filter(({ line }) => !quietLines.has(line as string));
    if (unknown.length === 0) return 0;

    const hasIo = unknown.some(({ id, hasStartedIo }) => hasStartedIo && id > this.#postponedId);
    return hasIo ? IO_PATIENCE_MS : PATIENCE_MS;
  }
}
