/** The first argument of a workflow function. */
import { createHash } from 'node:crypto';

import { callerOf } from '../functions/source.js';
import { milliseconds } from '../functions/values.js';
import { type Operation, operation } from './operations.js';

type Results<Parts> = { -readonly [Index in keyof Parts]: Awaited<Parts[Index]> };

function combined<Result>(source: string, name: string, given: unknown[]): Operation<Result> {
  const parts = given.map((part) => {
    const request = (part as Partial<Operation<unknown>> | undefined)?.['~request'];
    if (request) return request;
    throw new TypeError(
      `ctx.${name} takes single operations as separate arguments; ` +
        'put a sequence of steps into a child workflow',
    );
  });
  const input = parts.map((part) => ({ operation: part.name, arguments: part.arguments }));
  return operation(source, name, input, { parts });
}

function sleep(ms: number): Operation<void> {
  return operation(callerOf(sleep), 'sleep', milliseconds(ms));
}

function compensate(): Operation<void> {
  return operation(callerOf(compensate), 'compensate', null);
}

function commit(): Operation<void> {
  return operation(callerOf(commit), 'commit', null);
}

function all<Parts extends Operation<unknown>[]>(...parts: Parts): Operation<Results<Parts>> {
  return combined(callerOf(all), 'all', parts);
}

function race<A, B>(...parts: [Operation<A>, Operation<B>]): Operation<[0, A] | [1, B]> {
  if (parts.length !== 2) throw new TypeError('ctx.race takes two operations');
  return combined(callerOf(race), 'race', parts);
}

/** Gives a function timers, concurrency and values that are the same in every replay. */
export class Context {
  readonly version: string;
  readonly workflowId: string;
  /** Waits for a number of milliseconds. */
  readonly sleep = sleep;
  /** Runs the pending compensations, in reverse order of completion. */
  readonly compensate = compensate;
  /** Discards the pending compensations. */
  readonly commit = commit;
  /** Runs operations, 64 at a time, until all have finished. Throws the leftmost error. */
  readonly all = all;
  /** Returns the position and result of the first to finish, and ends the other operation. */
  readonly race = race;
  readonly #seed: string;
  readonly #clock: () => number;
  #count = 0;

  constructor(version: string, workflowId: string, seed: string, clock: () => number) {
    this.version = version;
    this.workflowId = workflowId;
    this.#seed = seed;
    this.#clock = clock;
  }

  /** When the last operation finished, or the run started, by the cluster clock. */
  get now(): Date {
    return new Date(Math.round(this.#clock() * 1e6) / 1000);
  }

  /** Returns a number from 0 to less than 1. It is not secret. */
  random(): number {
    const digest = createHash('sha256').update(`${this.#seed}:${++this.#count}`).digest();
    return digest.readUIntBE(0, 6) / 2 ** 48;
  }
}
