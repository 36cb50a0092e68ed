package example.pawl.internal;

import java.util.concurrent.ThreadLocalRandom;

/** Counts consecutive failures. A round is one attempt on each gateway. */
final class Retries {
  private static final long RETRY_AFTER_MS_MAX = 60_000;

  private final int gateways;
  private long failures;
  private int untrusted;
  private long retryAfterMs;

  Retries(int gateways) {
    this.gateways = gateways;
  }

  /** Counts a failure, and returns the milliseconds before the next attempt. */
  long pauseAfter(AttemptException failure) {
    untrusted = failure.isUntrusted() ? untrusted + 1 : 0;
    retryAfterMs = Math.max(retryAfterMs, failure.retryAfterMs);
    if (++failures % gateways != 0) {
      return 0;
    }
    long rounds = failures / gateways;
    long pause = rounds < 6 ? 25L << rounds : 1000;
    long requested = Math.min(retryAfterMs, RETRY_AFTER_MS_MAX);
    retryAfterMs = 0;
    return Math.max(requested, ThreadLocalRandom.current().nextLong(pause / 2, pause) + 1);
  }

  boolean isOutage() {
    return failures >= gateways;
  }

  /** Returns whether no gateway has a trusted certificate. */
  boolean isUntrusted() {
    return untrusted >= gateways;
  }
}
