package example.pawl.internal;

import example.pawl.internal.Gateways.Attempt;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Decides which attempts of one client share a request to the route "calls". */
final class Combiner {
  private static final long GROUP_DELAY_MS = 1;
  private static final Set<String> PER_CALL_HEADERS =
      Set.of("Idempotency-Key", "traceparent", "Pawl-Started-Run", "Prefer", "Content-Type");

  private static final Pattern NAMESPACE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]{0,62}");

  private final String namespace;
  private final String base;

  /** An invalid namespace must get the error of its own request. */
  private final boolean hasValidNamespace;

  private final Map<Lane.Key, Lane> lanes = new ConcurrentHashMap<>();

  /** The base is the path of the namespace. */
  Combiner(String namespace, String base) {
    this.namespace = namespace;
    this.base = base;
    this.hasValidNamespace = NAMESPACE.matcher(namespace).matches();
  }

  /** Makes the attempt, alone or in a group. */
  <T> T exchange(Gateway gateway, Attempt attempt, Responses.Reader<T> reader)
      throws AttemptException {
    Lane lane = lanes.computeIfAbsent(new Lane.Key(gateway, Lane.Kind.of(attempt)), Lane::new);
    Traffic.Key key = new Traffic.Key(gateway.route, attempt.authorization());
    Traffic traffic = Traffic.enter(key);
    try {
      return traffic.isWorthCombining() && mayCombine(lane, attempt)
          ? combined(traffic, lane, attempt, reader)
          : alone(lane, attempt, reader);
    } finally {
      traffic.leave();
    }
  }

  boolean mayCombine(Lane lane, Attempt attempt) {
    return hasValidNamespace
        && attempt.isSmall()
        && !lane.isPaused()
        && !Thread.currentThread().isInterrupted();
  }

  /** Several clusters may accept a JWT, and a proxy can choose one by the namespace in the URL. */
  private static boolean isConfined(Attempt attempt) {
    return attempt.authorization().contains(".");
  }

  private <T> T combined(Traffic traffic, Lane lane, Attempt attempt, Responses.Reader<T> reader)
      throws AttemptException {
    long extraDelayMs = lane.extraDelayMs();
    if (extraDelayMs > 0 && attempt.waitMs() > 0 && attempt.isStart()) {
      return exchange(lane.gateway, attempt.withoutWait(), reader);
    }

    Map<String, String> shared = new HashMap<>(attempt.headers());
    shared.keySet().removeAll(PER_CALL_HEADERS);
    Traffic.Destination to =
        new Traffic.Destination(
            Lane.Kind.of(attempt),
            extraDelayMs > 0,
            isConfined(attempt) ? namespace : null,
            shared);
    long delayMs = GROUP_DELAY_MS + extraDelayMs;

    long joined = Pacer.now();
    CallGroup.Line line =
        traffic.join(to, delayMs, CallGroup.Item.of(lane, namespace, attempt)).await();
    return line == null
        ? alone(lane, attempt.shortenedBy(Pacer.now() - joined), reader)
        : line.decode(lane.gateway.url, reader);
  }

  /** Makes the attempt in a request of its own. A wait never queues behind other waits. */
  private <T> T alone(Lane lane, Attempt attempt, Responses.Reader<T> reader)
      throws AttemptException {
    if (lane.requests.incrementAndGet() > Lane.Kind.WAITS.connectionsMax && attempt.waitMs() > 0) {
      lane.requests.decrementAndGet();
      return exchange(lane.gateway, attempt.withoutWait(), reader);
    }
    try {
      long queued = Pacer.now();
      lane.acquire(attempt.timeoutMs());
      try {
        Attempt rest = attempt.shortenedBy(Pacer.now() - queued);
        return lane.gateway.exchange(base + attempt.path(), rest, reader);
      } finally {
        lane.release();
      }
    } finally {
      lane.requests.decrementAndGet();
    }
  }
}
