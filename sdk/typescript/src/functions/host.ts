/** Serves the functions of a worker: the cache of suspended ones, their turns and their closures. */
import type { Logger } from '../caller.js';
import { invalid, StepError } from '../errors.js';
import { LARGE_BODY_BYTES } from '../platform.js';
import { Warnings } from '../values.js';
import { type Ending, failed, unexpected } from '../worker/step.js';
import type { TurnMarker } from '../worker/watchdog.js';
import { WorkflowCodeError } from './errors.js';
import { Execution, type Inline } from './execution.js';
import { Journal, type TurnText } from './journal.js';
import {
  type Assignment,
  CODE_ERROR,
  type InlineRequest,
  runtime,
  type TurnPage,
  type TurnRequest,
} from './protocol.js';
import { copied } from './values.js';
import { type AnyFunction, typeOf } from './workflow.js';

const LONG_RUN_TURNS = 10_000;
/** How long the result of a step waits for the verdict on the turn that started the step. */
const VERDICT_WAIT_MS = 50;
const DEFECTS_MAX = 1000;

/** Reads one page of the turns of an assignment's run. */
export type TurnReader = (assigned: Assignment, after: number) => Promise<TurnPage>;

/** A run that the worker knows. One user at a time can change its journal. */
interface Entry {
  journal: Journal | undefined;
  isBusy: boolean;
  waiting: (() => void)[];
}

/** Forgets a function that has failed, or whose last turn does not count. */
function discard(entry: Entry): void {
  if (entry.journal) entry.journal.execution.onDefect = undefined;
  entry.journal = undefined;
}

/** Returns the error of a step that could not resume its function. */
function stepErrorOf(cause: unknown, type?: string): StepError {
  if (!(cause instanceof WorkflowCodeError)) return unexpected(cause, 'none');
  const details = { title: 'Error in workflow code', retryable: false, effect: 'none' } as const;
  return new StepError(cause.message, {
    ...details,
    ...(type && { type }),
    cause,
    data: { ...(cause['~data'] as object | undefined), runtime: runtime() },
  });
}

export class FunctionHost {
  /** Tells the worker's watchdog which function is running. */
  marker: TurnMarker | undefined;
  /** Asks for a turn step of a run, unless it has taken a turn since the one with this fence. */
  wake: ((run: string, fence: string, defect: WorkflowCodeError) => void) | undefined;
  /** Tells whether a cached function is to be replayed all the same. A sandbox sets it. */
  wantsReplay: ((journal: Journal) => boolean) | undefined;
  readonly #functions = new Map<string, [AnyFunction, version: string]>();
  readonly #cacheSize: number;
  readonly #logger: Logger;
  readonly #warnings: Warnings;
  readonly #served: Execution['served'];
  readonly #busy = new Map<string, Entry>();
  /** The other runs, least recently used first. */
  readonly #cache = new Map<string, Entry>();
  /** The reports whose turn has no verdict yet, by fence. */
  readonly #inFlight = new Map<string, { run: string; entry: Entry; isReusable: boolean }>();
  /** The defects that wait for a turn step, by their run and the fence of its last turn. */
  readonly #defects = new Map<string, WorkflowCodeError>();

  constructor(
    functions: readonly AnyFunction[],
    cacheSize: number,
    logger: Logger,
    served?: Execution['served'],
  ) {
    for (const each of new Set(functions)) {
      for (const version of each['~function'].versions) {
        const type = typeOf(each.name, version);
        if (this.#functions.has(type)) throw invalid(`two functions serve ${type}`);
        this.#functions.set(type, [each, version]);
      }
    }
    this.#cacheSize = cacheSize;
    this.#logger = logger;
    this.#warnings = new Warnings(logger);
    this.#served = served;
  }

  types(): string[] {
    return [...this.#functions.keys()];
  }

  serves(type: string): boolean {
    return this.#functions.has(type);
  }

  isTurn({ type, input }: Assignment): boolean {
    return this.serves(type) && (input as Partial<InlineRequest> | null)?.inline === undefined;
  }

  /** Returns the report of a turn step. If it has a turn, `settle` must follow. */
  async turn(assigned: Assignment, read: TurnReader): Promise<Ending> {
    const { run } = assigned;
    const { turn, fence, inputs } = assigned.input as TurnRequest;
    const entry = await this.#acquire(run);
    try {
      const defect = this.#defects.get(`${run} ${fence}`);
      if (this.#defects.delete(`${run} ${fence}`)) throw defect as WorkflowCodeError;

      const journal = await this.#catchUp(entry, assigned, read, turn, fence);
      // An older signal, which an outdated assignment does not have, may have to come first.
      const next = journal.gainedAt > turn ? undefined : await journal.next(inputs);
      if (next) return this.#withTurn(assigned, entry, next, { outcome: 'completed', members: '' });

      this.#release(run, entry);
      return { outcome: 'completed', members: '' };
    } catch (error) {
      discard(entry);
      this.#release(run, entry);
      if (error instanceof WorkflowCodeError) {
        this.#logger.warn('pawl: function failed: run=%s: %s', run, error.message);
      }
      return failed(stepErrorOf(error));
    }
  }

  /** Returns the closure of an inline step. Rejects with the `StepError` that fails the step. */
  async inline(assigned: Assignment, read: TurnReader): Promise<Inline & { name: string }> {
    const { run } = assigned;
    const { inline, name, turn } = assigned.input as InlineRequest;
    // Each attempt gets a copy, because a closure can change its input.
    const attemptOf = ({ closure, input }: Inline): Inline & { name: string } => ({
      name,
      closure,
      input: copied(input ?? null),
    });

    const known = this.#entryOf(run)?.journal;
    const cached = known && known.lastId >= inline && known.execution.operations.get(inline);
    // A replay in progress may have passed a changed input, which it reports only at its end.
    if (cached && cached.options.inline && !known.hasChanges)
      return attemptOf(cached.options.inline);

    const entry = await this.#acquire(run);
    let found;
    try {
      const journal = await this.#catchUp(entry, assigned, read, turn);
      found = journal.execution.operations.get(inline)?.options.inline;
    } catch (error) {
      discard(entry);
      throw stepErrorOf(error, CODE_ERROR);
    } finally {
      this.#release(run, entry);
    }
    if (found) return attemptOf(found);
    throw new StepError(`the function has cancelled ${name}`, { retryable: false, effect: 'none' });
  }

  /**
   * Resumes a cached function with the result of its step, and adds that turn to the report. If the
   * report has a turn, `settle` must follow. `at` is the time by the cluster clock. `isCopy` means
   * that the function can have `output` itself.
   */
  async carry(
    assigned: Assignment,
    report: Ending,
    output: unknown,
    at: number,
    isCopy = false,
  ): Promise<Ending> {
    const { run, operation: id = 0 } = assigned;
    const known = this.#entryOf(run);
    if (!known || Buffer.byteLength(report.members) > LARGE_BODY_BYTES) return report;
    // A handler or a middleware may still hold the original, and change it.
    const value = isCopy ? output : copied(output);
    if (known.isBusy && known.journal && known.journal.lastId < id) {
      // The assignment has overtaken the verdict on the turn that started it.
      await this.#whenReleased(known, VERDICT_WAIT_MS);
    }

    const entry = this.#cache.get(run);
    const journal = entry?.journal;
    if (!entry || !journal?.execution.operations.has(id) || journal.hasUnsent) return report;
    // Only one of several workers' turns is accepted, and the others must replay from the start.
    if (!journal.tookLastTurn) return report;

    this.#take(run, entry);
    this.#watch(journal.execution, assigned, report.members);
    try {
      const next = await journal.next([{ input: 'result', id, value, at }], true);
      if (next) return this.#withTurn(assigned, entry, next, report);
    } catch {
      discard(entry); // A turn step meets the same defect, and reports it.
    }
    this.#release(run, entry);
    return report;
  }

  /** Takes the cluster's verdict on the turn in a report. */
  settle(fence: string, isAccepted: boolean): void {
    const sent = this.#inFlight.get(fence);
    if (!sent) return;
    this.#inFlight.delete(fence);

    const { run, entry, isReusable } = sent;
    if (!isAccepted || !isReusable) discard(entry);
    const { journal } = entry;
    journal?.accept(fence);
    if (journal?.turn === LONG_RUN_TURNS) {
      const advice = 'which slows its replay; use ctx.continueWith';
      this.#logger.warn('pawl: run %s has %d turns, %s', run, journal.turn, advice);
    }
    const isSpent = journal?.execution.isFinished && !journal.hasUnsent;
    if (isSpent || (journal && this.wantsReplay?.(journal))) entry.journal = undefined;
    this.#release(run, entry);
  }

  /** Forgets all runs. No verdict will arrive any more. */
  close(): void {
    for (const fence of [...this.#inFlight.keys()]) this.settle(fence, false);
    this.#cache.clear();
    this.#busy.clear();
  }

  /** Keeps a defect for a turn step, and asks for one. The function may have left the cache. */
  async #noteDefect(run: string, journal: Journal, defect: WorkflowCodeError): Promise<void> {
    const entry = await this.#acquire(run); // The fence of a turn in flight is not yet known.
    const isValid = journal.execution.onDefect !== undefined;
    if (entry.journal === journal) discard(entry);
    if (isValid) this.#defects.set(`${run} ${journal.fence}`, defect);
    if (this.#defects.size > DEFECTS_MAX) {
      const [oldest] = this.#defects.keys();
      this.#defects.delete(oldest as string);
    }

    this.#release(run, entry);
    if (isValid) this.wake?.(run, journal.fence, defect);
  }

  #withTurn({ fence, run }: Assignment, entry: Entry, turn: TurnText, report: Ending): Ending {
    this.#inFlight.set(fence, { run, entry, isReusable: turn.isReusable });
    return { outcome: report.outcome, members: report.members, turn: turn.text };
  }

  #watch(execution: Execution, { fence, run }: Assignment, members = ''): void {
    const { marker } = this;
    if (!marker) return;

    const occasion = {
      fence,
      run,
      members,
      type: `${execution.workflow.name} ${execution.version}`,
    };
    execution.watch = { enter: () => marker.enter(occasion), leave: () => marker.leave() };
  }

  #entryOf(run: string): Entry | undefined {
    return this.#busy.get(run) ?? this.#cache.get(run);
  }

  #take(run: string, entry: Entry): Entry {
    entry.isBusy = true;
    this.#cache.delete(run);
    this.#busy.set(run, entry);
    return entry;
  }

  #whenReleased(entry: Entry, timeoutMs?: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = timeoutMs === undefined ? undefined : setTimeout(resolve, timeoutMs);
      entry.waiting.push(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  async #acquire(run: string): Promise<Entry> {
    let entry = this.#entryOf(run);
    while (entry?.isBusy) {
      await this.#whenReleased(entry);
      // With a full cache, the entry that was just released is known only here.
      entry = this.#entryOf(run) ?? entry;
    }
    return this.#take(run, entry ?? { journal: undefined, isBusy: false, waiting: [] });
  }

  #release(run: string, entry: Entry): void {
    if (entry.journal) entry.journal.execution.watch = undefined; // It holds a step's result.
    entry.isBusy = false;
    this.#busy.delete(run);
    if (entry.journal) this.#cache.set(run, entry);
    if (this.#cache.size > this.#cacheSize) {
      const [oldest] = this.#cache.keys();
      this.#cache.delete(oldest as string);
    }
    for (const wake of entry.waiting.splice(0)) wake();
  }

  /** Returns the function at turn `turn` or later, and replays the turns that it has missed. */
  async #catchUp(
    entry: Entry,
    assigned: Assignment,
    read: TurnReader,
    turn: number,
    fence?: string,
  ): Promise<Journal> {
    let { journal } = entry;
    if (journal?.turn === turn && journal.fence !== (fence ?? journal.fence)) journal = undefined;
    if (!journal) {
      const [workflow, version] = this.#functions.get(assigned.type) as [AnyFunction, string];
      journal = new Journal(new Execution(workflow, version, this.#warnings));
      journal.execution.onDefect = this.#noteDefect.bind(this, assigned.run, journal);
      journal.execution.served = this.#served;
      journal.execution.logger = this.#logger;
    }
    this.#watch(journal.execution, assigned);

    // The cache holds only accepted turns, so the recorded ones continue it.
    entry.journal = journal;
    for (let count = turn; journal.turn < count;) {
      const page = await read(assigned, journal.turn);
      if (page.turns.length === 0) throw new Error(`turn ${journal.turn + 1} cannot be read`);
      await journal.replay(page.turns, page);
      count = Math.max(count, page.count);
    }
    return journal;
  }
}
