/** The waiters and handlers of a function's signals. The signals themselves wait in the cluster. */
import type { Schema } from '../worker/step.js';

export interface Receiver {
  readonly schema: Schema<unknown> | undefined;
  readonly take: (data: unknown, signal: string) => void;
}

interface Waiter extends Receiver {
  /** The number of the input that started the wait. */
  readonly since: number;
}

export class Mailbox {
  readonly #waiters = new Map<string, Set<Waiter>>();
  readonly #handlers = new Map<string, Receiver>();

  types(): string[] {
    return [...new Set([...this.#waiters.keys(), ...this.#handlers.keys()])].sort();
  }

  wants(type: string): boolean {
    return this.#waiters.has(type) || this.#handlers.has(type);
  }

  /** Returns the oldest waiter, or else the handler. The type must be wanted. */
  receiverOf(type: string): Receiver {
    const [oldest] = this.#waiters.get(type) ?? [];
    return oldest ?? (this.#handlers.get(type) as Receiver);
  }

  hasWaiterBefore(type: string, input: number): boolean {
    const [oldest] = this.#waiters.get(type) ?? [];
    return oldest !== undefined && oldest.since < input;
  }

  /** Returns a function that removes the waiter. */
  addWaiter(type: string, waiter: Waiter): () => void {
    const waiters = this.#waiters.get(type) ?? new Set();
    this.#waiters.set(type, waiters.add(waiter));
    return () => {
      waiters.delete(waiter);
      if (waiters.size === 0) this.#waiters.delete(type);
    };
  }

  setHandler(type: string, handler: Receiver): void {
    this.#handlers.set(type, handler);
  }

  clearHandlers(): void {
    this.#handlers.clear();
  }
}
