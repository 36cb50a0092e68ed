/**
 * Decides when the workers of a process send their reports and polls.
 *
 * A tick releases the reports of all workers, and after them their polls, which share one request
 * to each gateway. The leader answers such a poll after the commit of the reports, so the response
 * has all steps that follow from them. A poll that leaves earlier splits these steps into smaller
 * batches, which cost every process more.
 *
 * A tick therefore waits until the handlers' thread has started the steps that it has received. In
 * a busy process, it also waits until the cluster has acknowledged most of the earlier reports.
 */

/** A handler can block its thread, and a gateway can be silent. */
const WAIT_MS_MAX = 50;
/** A process with this many unacknowledged reports is busy. */
const BUSY_REPORTS = 16;

export class Ticks {
  /** The workers with steps that the handlers' thread has yet to start. */
  readonly #starting = new Set<number>();
  readonly #waiting = { reports: [] as (() => void)[], polls: [] as (() => void)[] };
  #unacknowledged = 0;
  #timer: NodeJS.Timeout | undefined;
  #isImminent = false;

  noteReceived(worker: number): void {
    this.#starting.add(worker);
  }

  noteStarted(worker: number): void {
    this.#starting.delete(worker);
    this.#schedule();
  }

  /** Counts reports as unacknowledged until their request has succeeded or failed. */
  async track<Answer>(reports: number, request: Promise<Answer>): Promise<Answer> {
    this.#unacknowledged += reports;
    try {
      return await request;
    } finally {
      this.#unacknowledged -= reports;
      this.#schedule();
    }
  }

  /** Resolves in the next tick. */
  next(kind: 'reports' | 'polls'): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting[kind].push(resolve);
      this.#schedule();
    });
  }

  get #isHeld(): boolean {
    return this.#starting.size > 0 || this.#unacknowledged >= BUSY_REPORTS;
  }

  #schedule(): void {
    const { reports, polls } = this.#waiting;
    if (this.#isImminent || reports.length + polls.length === 0) return;
    if (this.#isHeld) {
      this.#timer ??= setTimeout(() => {
        this.#starting.clear(); // A blocked thread holds back only one tick.
        this.#tick();
      }, WAIT_MS_MAX);
      return;
    }

    // The rest of a response, or of a message, can add calls or bring further steps.
    this.#isImminent = true;
    setImmediate(() => {
      this.#isImminent = false;
      if (this.#isHeld) this.#schedule();
      else this.#tick();
    });
  }

  #tick(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const { reports, polls } = this.#waiting;
    for (const resolve of [...reports.splice(0), ...polls.splice(0)]) resolve();
  }
}
