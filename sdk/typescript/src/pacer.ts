import { sleep } from './platform.js';

/** Spaces out waits that return early without news, as behind a proxy that removes `Prefer`. */
export class Pacer {
  #intervalMs = 0;
  #earliest = 0;

  /** Resolves immediately the first time, after a full wait, and when the signal aborts. */
  async pause(signal: AbortSignal | undefined): Promise<void> {
    const pauseMs = this.#earliest - performance.now();
    if (pauseMs > 0) await sleep(pauseMs, signal);
    this.#intervalMs = Math.min(Math.max(2 * this.#intervalMs, 50), 1000);
    this.#earliest = performance.now() + this.#intervalMs;
  }
}
