import { isFeedPage } from './answers.js';
import { type Caller, type ReadOptions, WAIT_S } from './caller.js';
import { PawlError } from './errors.js';
import { Pacer } from './pacer.js';
import type { Schemas } from './types.js';

const EVENTS = { operation: 'events', method: 'GET', isAnswer: isFeedPage };

export interface FeedOptions extends ReadOptions {
  /** A `cursor` of an earlier feed, or `now`. Default: the oldest history event. */
  after?: string | undefined;
  types?: readonly Schemas['HistoryEventType'][] | undefined;
  definition?: string | undefined;
}

/**
 * The history events of all workflows, in log order. Iteration waits for new events and reconnects.
 * It throws `FEED_MISSING` if unread events may have been deleted, and `FEED_RESTORED` if the
 * cluster was restored from a backup. Iterate again to continue after either.
 */
export class Feed implements AsyncIterable<Schemas['FeedEvent']> {
  readonly #caller: Caller;
  readonly #options: FeedOptions;
  /** The unread part of the current page, in reverse order. */
  #unread: Schemas['FeedEvent'][] = [];
  #pageStart: string | undefined;
  #page: Schemas['FeedPage'] | undefined;

  /** Use `Client.events` to get a feed. */
  constructor(caller: Caller, options: FeedOptions) {
    this.#caller = caller;
    this.#options = options;
  }

  /** Store this after processing an event. Resuming from it may repeat events, but skips none. */
  get cursor(): string | undefined {
    return this.#unread.length > 0 ? this.#pageStart : (this.#page?.next ?? this.#options.after);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Schemas['FeedEvent'], never> {
    for (;;) {
      const event = this.#unread.pop();
      if (event) yield event;
      else await this.#refill();
    }
  }

  async #refill(): Promise<void> {
    let pacer: Pacer | undefined;
    for (;;) {
      await this.#fetch();
      if (this.#unread.length > 0 || this.#page?.hasMore) return;
      await (pacer ??= new Pacer()).pause(this.#options.signal);
    }
  }

  async #fetch(): Promise<void> {
    const { signal, types, definition } = this.#options;
    const [after, previous] = [this.cursor, this.#page];
    const page = await this.#caller.call<Schemas['FeedPage']>(EVENTS, 'events', {
      signal,
      query: { after, types: types?.join(), definition },
      // The first page does not wait: a retry of the wait would move `now`.
      waitS: previous ? WAIT_S : 0,
      persistent: previous !== undefined,
    });
    [this.#pageStart, this.#page, this.#unread] = [after, page, page.events.reverse()];
    const { restoredToIndex: restored, missingUpToIndex: missing } = page;
    if (restored !== null) {
      const message = `the cluster was restored to log index ${restored}`;
      throw new PawlError(message, { code: 'FEED_RESTORED', response: { ...page } });
    }
    if (after !== undefined && missing !== null && missing !== previous?.missingUpToIndex) {
      const message = `events up to log index ${missing} may have been deleted`;
      throw new PawlError(message, { code: 'FEED_MISSING', response: { ...page } });
    }
  }
}
