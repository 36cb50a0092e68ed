/** Single HTTP attempts, and the pauses between them. */
import { answerOf, ForeignResponse, type Parser, type Recogniser } from './answers.js';
import { Combiner } from './combiner.js';
import { PawlError } from './errors.js';
import type { Call } from './group.js';
import { isUntrusted, LARGE_BODY_BYTES, type Platform, type Transport } from './platform.js';

const RETRY_AFTER_MS_MAX = 60_000;
/** A proxy's limit on the response time is remembered for this long. */
const WAIT_LIMIT_LIFETIME_MS = 300_000;
/** An earlier failure is not taken for such a limit. The limit of one second may be met early. */
const WAIT_LIMIT_MS_MIN = 900;

export interface Attempt extends Call {
  isAnswer: Recogniser | undefined;
  /** Replaces the JSON parser for a successful response. */
  parse?: Parser;
}

/** Counts consecutive failures. A round is one attempt on each gateway. */
export class Retries {
  readonly #gateways: number;
  #failures = 0;
  #untrusted = 0;
  #retryAfterMs = 0;

  constructor(gateways: Gateways) {
    this.#gateways = gateways.count;
  }

  /** Whether every gateway has failed. */
  get isOutage(): boolean {
    return this.#failures >= this.#gateways;
  }

  /** Whether no gateway has a trusted certificate. */
  get isUntrusted(): boolean {
    return this.#untrusted >= this.#gateways;
  }

  /** Counts a failure, and returns the milliseconds until the next attempt. */
  pauseAfter(error?: PawlError): number {
    this.#untrusted = isUntrusted(error?.cause) ? this.#untrusted + 1 : 0;
    this.#retryAfterMs = Math.max(this.#retryAfterMs, error?.retryAfterMs ?? 0);
    if (++this.#failures % this.#gateways !== 0) return 0;
    const requestedMs = Math.min(this.#retryAfterMs, RETRY_AFTER_MS_MAX);
    const fullMs = Math.min(25 * 2 ** (this.#failures / this.#gateways), 1000);
    this.#retryAfterMs = 0;
    return Math.max(requestedMs, fullMs * (0.5 + Math.random() / 2));
  }
}

/** Throws if a proxy has rejected a request for its size, which another attempt cannot change. */
function checkNotTooLarge(url: string, { body = '', transfer }: Attempt, error: unknown): void {
  if (!(error instanceof ForeignResponse && error.status === 413)) return;
  const content = transfer?.content ?? body;
  const size = (typeof content === 'string' ? new TextEncoder().encode(content) : content).length;
  if (size <= LARGE_BODY_BYTES) return;

  throw new PawlError(
    `a proxy before ${url} rejects a request of ${size} bytes with HTTP 413; ` +
      'raise its limit on the size of a body',
    { code: 'LIMIT' },
  );
}

interface Gateway {
  url: string;
  transport: Transport;
  combiner: Combiner;
}

/** The gateways of one client or worker. Requests go to one of them until it fails. */
export class Gateways {
  readonly #all: Gateway[];
  #current = 0;
  #limit = { waitMs: 0, until: 0 };

  constructor(urls: readonly string[], platform: Platform) {
    this.#all = urls.map((url) => {
      const transport = platform.transport(url);
      return { url, transport, combiner: new Combiner(url, transport) };
    });
  }

  get count(): number {
    return this.#all.length;
  }

  /** Returns the answer of a gateway. Throws a `PawlError` otherwise. */
  async send(attempt: Attempt): Promise<unknown> {
    const index = this.#current;
    const { url, transport, combiner } = this.#all[index] as Gateway;
    const sentAt = performance.now();
    try {
      // A combined call has no headers of its own that could identify its answer.
      const sender = attempt.isAnswer ? combiner : transport;
      return answerOf(url, await sender.send(attempt), attempt.isAnswer, attempt.parse);
    } catch (error) {
      checkNotTooLarge(url, attempt, error);
      if (!(error instanceof PawlError) || !error.retryable || error.code === 'CANCELLED') {
        throw error;
      }
      if (this.#current === index) this.#current = (index + 1) % this.count;
      const now = performance.now();
      const wasHeld = error.code === 'NETWORK' && error.outcome === 'unknown' && attempt.waitMs > 0;
      if (wasHeld && now - sentAt >= WAIT_LIMIT_MS_MIN) {
        this.#limit = { waitMs: (now - sentAt) / 2, until: now + WAIT_LIMIT_LIFETIME_MS };
      }
      throw error;
    }
  }

  /** Shortens a wait that a proxy would end. */
  allowedWaitMs(waitMs: number): number {
    return performance.now() < this.#limit.until ? Math.min(waitMs, this.#limit.waitMs) : waitMs;
  }

  /** Closes the idle connections. */
  close(): void {
    for (const { transport } of this.#all) transport.close();
  }
}
