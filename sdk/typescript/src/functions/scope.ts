/** The scopes of a function, which cancel their waits together. */
import type { CancelledError } from './errors.js';
import type { Execution } from './execution.js';
import { type Observer, storage } from './idle.js';
import type { Unrecorded } from './unrecorded.js';
import type { Wait } from './wait.js';

/** The whole function, one call of a handler, or what `ctx.scope` or `ctx.shield` has started. */
type Kind = 'function' | 'handler' | 'branch' | 'shield';

export class Scope implements Observer {
  readonly execution: Execution;
  /** The call of a handler that the scope belongs to. */
  readonly handler: Scope | undefined;
  readonly waits = new Set<Wait>();
  /** The function has cancelled the scope, which has not returned a result since. */
  isForfeited = false;
  readonly #kind: Kind;
  readonly #parent: Scope | undefined;
  readonly #epoch: number;
  #children: Set<Scope> | undefined;
  /** A cancellation that found no wait, and fails the next one. */
  #undelivered: CancelledError | undefined;
  #cancellation: CancelledError | undefined;
  #isInterrupted = false;
  #isClosed = false;

  constructor(execution: Execution, kind: Kind, parent?: Scope) {
    this.execution = execution;
    this.handler = kind === 'handler' ? this : parent?.handler;
    this.#kind = kind;
    this.#parent = parent;
    this.#epoch = parent ? execution.epoch : 0;
    if (kind === 'shield') this.#cancellation = parent?.takeCancellation();
    if (parent) parent.owner().#adopt(this);
  }

  /** Returns the scope of the running code. */
  static current(name: string): Scope {
    const observer = storage().getStore();
    if (observer) return observer as Scope;
    throw new TypeError(`${name} can be called only by a workflow function, and not inside a step`);
  }

  get unrecorded(): Unrecorded {
    return this.execution.unrecorded;
  }

  get isHandler(): boolean {
    return this.handler !== undefined;
  }

  get isInShield(): boolean {
    return this.#isShielding || (this.#parent?.isInShield ?? false);
  }

  /** The scope's own cancellation, or the one that a shield holds back. */
  get cancellation(): CancelledError | undefined {
    return this.#cancellation;
  }

  /** Whether the scope, or one in it, has an open wait. An idle consumer of a queue has none. */
  get isWaiting(): boolean {
    if (this.#isClosed) return false;
    return this.waits.size > 0 || [...(this.#children ?? [])].some((child) => child.isWaiting);
  }

  /** Whether the scope, or one around it but not around `keeper`, is cancelled or left running. */
  isAbandoned(keeper?: Scope): boolean {
    if (this.#encloses(keeper)) return false;
    if (this.#kind === 'branch' && (this.isForfeited || this.isWaiting)) return true;
    return this.#parent?.isAbandoned(keeper) ?? false;
  }

  /** Returns the scopes from here outwards that started before `epoch`, and exclude `other`. */
  outlived(other: Scope, epoch: number): Scope[] {
    if (!this.#parent || this.#encloses(other)) return [];
    const outer = this.#parent.outlived(other, epoch);
    return this.#epoch < epoch ? [this, ...outer] : outer;
  }

  noteUnhandled(error: unknown, isLost: () => boolean): void {
    this.execution.conclusion.noteUnhandled(error, isLost);
  }

  /** Calls `action` in this scope. */
  run<Result>(action: () => Result | PromiseLike<Result>): Promise<Result> {
    // An async wrapper would stay in memory for as long as the function is suspended.
    try {
      return Promise.resolve(storage().run(this, action));
    } catch (error) {
      return Promise.reject(error as Error);
    }
  }

  /** Fails the open waits. Later ones work, so that `catch` and `finally` can clean up. */
  cancel(error: CancelledError): void {
    if (this.#cancellation || this.#isClosed) return;
    // A race cancels its branches also when it is cancelled itself. They are cleaning up by then.
    if (this.#isInterrupted) return;

    this.#cancellation = error;
    if (!this.interrupt(error)) this.#undelivered = error;
  }

  /** Fails the open waits of this scope and of those in it. Returns whether there were any. */
  interrupt(error: CancelledError): boolean {
    if (this.#isShielding) {
      this.#cancellation ??= error;
      return true;
    }

    let hasWaits = this.waits.size > 0;
    for (const wait of [...this.waits]) wait.cancel(error);
    for (const child of [...(this.#children ?? [])]) hasWaits = child.interrupt(error) || hasWaits;
    this.#isInterrupted ||= hasWaits;
    return hasWaits;
  }

  /**
   * Replaces the cancellations that a shield or a stopping step still holds back. The function
   * could otherwise catch its own timeout, and never learn that its run is cancelled.
   */
  supersede(error: CancelledError): void {
    if (this.#isShielding) {
      this.#cancellation = error;
      return;
    }

    for (const wait of this.waits) wait.cancellation &&= error;
    for (const child of this.#children ?? []) child.supersede(error);
  }

  /** Returns the error with which a new wait must fail. */
  takeCancellation(): CancelledError | undefined {
    if (this.#isShielding) return undefined;

    const error = this.#isClosed ? this.#cancellation : this.#undelivered;
    this.#undelivered = undefined;
    return error ?? this.#parent?.takeCancellation();
  }

  /** Notes that the scope's function has finished. Only shields outlive a cancelled scope. */
  close(): void {
    this.#isClosed = true;
    if (this.#cancellation) this.interrupt(this.#cancellation);
    if (!this.#parent) return;

    // A branch can outlive the scope that started it. The enclosing scope then cancels it.
    const heir = this.#parent.owner();
    heir.#children?.delete(this);
    for (const child of this.#children ?? []) heir.#adopt(child);
    for (const wait of this.waits) {
      wait.scope = heir;
      heir.waits.add(wait);
    }
  }

  /** Returns the innermost scope that is still open, which owns a new wait. */
  owner(): Scope {
    return this.#isClosed && this.#parent ? this.#parent.owner() : this;
  }

  get #isShielding(): boolean {
    return this.#kind === 'shield' && !this.#isClosed;
  }

  #encloses(other: Scope | undefined): boolean {
    return other !== undefined && (other === this || this.#encloses(other.#parent));
  }

  #adopt(child: Scope): void {
    (this.#children ??= new Set()).add(child);
  }
}
