/** The waiters and handlers of a function's signals. The signals themselves wait in the cluster. */
import type { Schema } from '../worker/step.js';
import { isUnread } from './wait.js';

export interface Receiver {
  readonly schema: Schema<unknown> | undefined;
  readonly take: (data: unknown, signal: string) => void;
  /** Whether the sender learns of a rejection. */
  readonly hasReply?: boolean;
}

interface Waiter extends Receiver {
  /** The number of the input that started the wait. */
  readonly since: number;
  readonly promise: Promise<unknown>;
}

/** What a turn reports to the cluster, which pauses the run or lists the messages. */
interface MailboxMemo {
  repeatedWait?: { type: string; source: string | undefined };
  unfitMessages?: string[];
}

export class Mailbox {
  #waiters: Map<string, Set<Waiter>> | undefined;
  #handlers: Map<string, Receiver> | undefined;
  /** The line of each type's latest wait, if that has started behind another in this input. */
  #repetitions: Map<string, string | undefined> | undefined;
  #memo: MailboxMemo | undefined;

  types(): string[] {
    const awaited = this.#waiters ? [...this.#waiters.keys()] : [];
    return (this.#handlers ? [...new Set([...awaited, ...this.#handlers.keys()])] : awaited).sort();
  }

  wants(type: string): boolean {
    return Boolean(this.#waiters?.has(type) || this.#handlers?.has(type));
  }

  /** Returns the oldest waiter, or else the handler. The type must be wanted. */
  receiverOf(type: string): Receiver {
    const [oldest] = this.#waiters?.get(type) ?? [];
    return oldest ?? (this.#handlers?.get(type) as Receiver);
  }

  hasWaiterBefore(type: string, input: number): boolean {
    const [oldest] = this.#waiters?.get(type) ?? [];
    return oldest !== undefined && oldest.since < input;
  }

  noteRepetition(type: string, source: string | undefined): void {
    (this.#repetitions ??= new Map()).set(type, source);
  }

  /**
   * Finds a wait that has started behind one which may have lost a race, and would take its signal.
   * Until the function is idle, it can still end the earlier wait. Nothing has raced an unread one.
   */
  endInput(input: number): void {
    for (const [type, source] of this.#repetitions ?? []) {
      const [oldest, next] = this.#waiters?.get(type) ?? [];
      if (oldest && next && oldest.since < input && !isUnread(oldest.promise)) {
        (this.#memo ??= {}).repeatedWait ??= { type, source };
      }
    }
    this.#repetitions = undefined;
  }

  noteUnfit(type: string): void {
    const types = ((this.#memo ??= {}).unfitMessages ??= []);
    if (!types.includes(type)) types.push(type);
  }

  takeMemo(): MailboxMemo | undefined {
    const memo = this.#memo;
    this.#memo = undefined;
    return memo;
  }

  /** Returns a function that removes the waiter. */
  addWaiter(type: string, waiter: Waiter): () => void {
    const byType = (this.#waiters ??= new Map<string, Set<Waiter>>());
    const waiters = byType.get(type) ?? new Set();
    byType.set(type, waiters.add(waiter));
    return () => {
      waiters.delete(waiter);
      if (waiters.size === 0) byType.delete(type);
    };
  }

  /** Returns a function that removes the handler, unless another has replaced it. */
  setHandler(type: string, handler: Receiver): () => void {
    (this.#handlers ??= new Map()).set(type, handler);
    return () => {
      if (this.#handlers?.get(type) === handler) this.#handlers.delete(type);
    };
  }

  clearHandlers(): void {
    this.#handlers = undefined;
  }
}
