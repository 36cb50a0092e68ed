import { type HttpRequest, noResponse, watch } from './platform.js';

const CROWDED_REQUESTS = 128;
const DELAY_MS_PER_REQUEST = 4;
const EXTRA_DELAY_MS_MAX = 250;
const PATIENCE_SHARE = 1 / 8;
const PATIENCE_MS_MAX = 25;
/** The weight of a call that has taken longer than the earlier ones. */
const SLOWER_WEIGHT = 1 / 8;

/**
 * The requests of one kind from one client to one gateway. Lanes share no limit, so that waits
 * hold back neither starts nor the calls of another namespace.
 */
export class Lane {
  /** Single and combined, including those that wait for a slot. */
  requests = 0;
  /** Until then, its calls are sent alone. */
  pausedUntil = 0;
  readonly #queue = new Set<() => void>();
  #free: number;
  #patienceMs = 0;

  /** Each attempt that is sent alone needs a slot. */
  constructor(slots: number) {
    this.#free = slots;
  }

  /** A crowded lane keeps its groups open for longer, for the calls that arrive one by one. */
  get extraDelayMs(): number {
    const excess = Math.max(this.requests - CROWDED_REQUESTS, 0);
    return Math.min(excess * DELAY_MS_PER_REQUEST, EXTRA_DELAY_MS_MAX);
  }

  /**
   * How long a start or a signal may wait for others. It is a share of the time that such calls take
   * anyway, so a busy cluster gets fewer and larger requests, and a quick one causes no delay.
   */
  get patienceMs(): number {
    return this.#patienceMs;
  }

  /** Patience follows the quickest calls, to which a delay matters most. */
  noteDuration(durationMs: number): void {
    const excessMs = Math.min(durationMs * PATIENCE_SHARE, PATIENCE_MS_MAX) - this.#patienceMs;
    this.#patienceMs += excessMs > 0 ? excessMs * SLOWER_WEIGHT : excessMs;
  }

  /** A call has waited, and is then sent alone. */
  noteLoneCall(): void {
    this.#patienceMs /= 2;
  }

  tryAcquire(): boolean {
    if (this.#free === 0) return false;
    this.#free--;
    return true;
  }

  /** Takes the next slot that is released. It leaves half of the timeout for the request. */
  enqueue(url: string, request: HttpRequest): Promise<void> {
    return new Promise((resolve, reject) => {
      const admit = (): void => {
        unwatch();
        resolve();
      };
      const unwatch = watch({ ...request, timeoutMs: request.timeoutMs / 2 }, (reason, cause) => {
        this.#queue.delete(admit);
        unwatch();
        const why = reason === 'TIMEOUT' ? new Error('all connections are busy') : cause;
        reject(noResponse(url, reason, why, false));
      });
      this.#queue.add(admit);
    });
  }

  release(): void {
    const [next] = this.#queue;
    if (next) {
      this.#queue.delete(next);
      next();
    } else this.#free++;
  }
}
