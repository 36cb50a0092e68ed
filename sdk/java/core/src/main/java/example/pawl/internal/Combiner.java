package example.pawl.internal;

import example.pawl.internal.Gateways.Attempt;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends concurrent attempts of starts, signals and waits in one request to the route "calls". */
final class Combiner {
  /** The attempts in flight before further ones are combined. */
  private static final int SINGLE_CALLS_MAX = 8;

  private static final long GROUP_DELAY_MS = 1;
  private static final long PAUSE_MS = 60_000;
  private static final Set<String> PER_CALL_HEADERS =
      Set.of("Idempotency-Key", "traceparent", "Prefer", "Content-Type");

  /** With up to two processors, HttpClient.sendAsync would start a thread for each response. */
  private static final Executor SENDERS =
      Executors.newCachedThreadPool(task -> Service.thread("pawl-calls", task));

  private record Destination(Gateway gateway, Map<String, String> headers) {}

  private final String base;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final Map<Destination, CallGroup> open = new HashMap<>();
  private volatile long pausedUntil;

  /** The base is the path of the namespace. */
  Combiner(String base) {
    this.base = base;
  }

  /** Makes the attempt, alone or in a group. */
  <T> T exchange(Gateway gateway, Attempt attempt, Responses.Reader<T> reader)
      throws AttemptException {
    try {
      if (inFlight.incrementAndGet() > SINGLE_CALLS_MAX
          && Pacer.now() >= pausedUntil
          && !Thread.currentThread().isInterrupted()) {
        Map<String, String> shared = new HashMap<>(attempt.headers());
        shared.keySet().removeAll(PER_CALL_HEADERS);
        CallGroup.Line line =
            join(new Destination(gateway, shared), CallGroup.itemOf(attempt))
                .await(attempt.timeoutMs());
        if (line != null) {
          return line.decode(gateway.url, reader);
        }
      }
      return gateway.exchange(base + attempt.path(), attempt, reader);
    } finally {
      inFlight.decrementAndGet();
    }
  }

  private synchronized CallGroup.Member join(Destination to, byte[] item) {
    CallGroup group = open.get(to);
    if (group == null || group.isFull()) {
      CallGroup opened = new CallGroup(to.gateway, () -> pausedUntil = Pacer.now() + PAUSE_MS);
      SENDERS.execute(() -> send(to, opened));
      open.put(to, opened);
      group = opened;
    }
    return group.add(item);
  }

  private void send(Destination to, CallGroup group) {
    Pacer.sleep(GROUP_DELAY_MS);
    synchronized (this) {
      open.remove(to, group);
    }
    group.send(base + "calls", to.headers);
  }
}
