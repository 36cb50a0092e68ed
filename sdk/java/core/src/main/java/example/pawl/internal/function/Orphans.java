package example.pawl.internal.function;

import example.pawl.Client;
import example.pawl.Connection;
import example.pawl.PawlException;
import example.pawl.internal.Failures;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Tells the developer which runs and schedules a release has left without a worker. */
public final class Orphans {
  /** The pauses before the checks. They span a slow rolling restart. */
  public static final List<Duration> PAUSES =
      Stream.of(15, 60, 60, 120, 480).map(Duration::ofSeconds).toList();

  private Orphans() {}

  /**
   * Warns once of each version that has no worker at two checks in a row, which a worker that only
   * restarts does not cause. Returns after the last check, or when the worker has ended.
   */
  public static void watch(Connection connection, List<Duration> pauses, CountDownLatch ended) {
    Set<String> suspected = Set.of();
    Set<String> reported = new HashSet<>();
    for (Duration pause : pauses) {
      if (hasEnded(ended, pause)) {
        return;
      }

      Set<String> found = new HashSet<>();
      for (JsonNode each : fetch(connection)) {
        String key = each.path("definition").asString() + "@" + each.path("version").asString();
        found.add(key);
        if (suspected.contains(key) && reported.add(key)) {
          Failures.LOG.log(Level.WARNING, each.path("message").asString());
        }
      }
      suspected = found;
    }
  }

  private static boolean hasEnded(CountDownLatch ended, Duration pause) {
    try {
      return ended.await(pause.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  private static Iterable<JsonNode> fetch(Connection connection) {
    try (Client client = new Client(connection)) {
      return Values.tree(client.request("GET", "orphans", null, Object.class)).path("orphans");
    } catch (PawlException e) { // An older cluster cannot answer.
      return List.of();
    }
  }
}
