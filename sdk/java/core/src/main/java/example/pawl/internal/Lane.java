package example.pawl.internal;

import example.pawl.Outcome;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The requests of one kind from one client to one gateway. Lanes share no limit, so that waits hold
 * back neither starts nor the calls of another client.
 */
final class Lane {
  private static final int CROWDED_REQUESTS = 128;
  private static final long DELAY_MS_PER_REQUEST = 4;
  private static final long EXTRA_DELAY_MS_MAX = 250;
  private static final long PAUSE_MS = 60_000;

  /** A poll asks for a result or a reply without waiting for it. */
  enum Kind {
    WRITES(64),
    POLLS(16),
    WAITS(256);

    final int connectionsMax;

    Kind(int connectionsMax) {
      this.connectionsMax = connectionsMax;
    }

    static Kind of(Gateways.Attempt attempt) {
      if (attempt.waitMs() > 0) {
        return WAITS;
      }
      boolean isPoll = "GET".equals(attempt.method()) || attempt.path().contains("?reply=true");
      return isPoll ? POLLS : WRITES;
    }
  }

  record Key(Gateway gateway, Kind kind) {}

  final Gateway gateway;

  /** Single and combined, including those that wait for a slot. */
  final AtomicInteger requests = new AtomicInteger();

  /** One for each attempt that is sent alone. */
  private final Semaphore slots;

  private volatile long pausedUntil;

  Lane(Key key) {
    gateway = key.gateway;
    slots = new Semaphore(key.kind.connectionsMax, true);
  }

  /** A crowded lane keeps its groups open for longer, for the calls that arrive one by one. */
  long extraDelayMs() {
    int excess = Math.max(requests.get() - CROWDED_REQUESTS, 0);
    return Math.min(excess * DELAY_MS_PER_REQUEST, EXTRA_DELAY_MS_MAX);
  }

  void pause() {
    pausedUntil = Pacer.now() + PAUSE_MS;
  }

  boolean isPaused() {
    return Pacer.now() < pausedUntil;
  }

  /** Takes a slot. It leaves at least half of the timeout for the request. */
  void acquire(long timeoutMs) throws AttemptException {
    try {
      if (!slots.tryAcquire(timeoutMs / 2, TimeUnit.MILLISECONDS)) {
        throw gateway.failure("NETWORK", "all connections are busy", Outcome.NONE, null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw gateway.failure("CANCELLED", "interrupted", Outcome.NONE, e);
    }
  }

  void release() {
    slots.release();
  }
}
