package example.pawl.internal.function;

import example.pawl.Client;
import example.pawl.Connection;
import example.pawl.Outcome;
import example.pawl.PawlException;
import example.pawl.internal.Defaults;
import example.pawl.internal.Failures;
import example.pawl.internal.Request;
import java.lang.System.Logger.Level;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Deploys the missing versions of a worker's functions, and compares the others with the code. */
public final class Deployment {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private Deployment() {}

  public static void deploy(Connection connection, Registry registry) {
    if (registry.types().isEmpty()) {
      return;
    }
    try (Client client = new Client(connection, TIMEOUT)) {
      rejectUnsafeVersions(client, registry);
      for (Code code : registry.functions()) {
        JsonNode wanted = code.definition(client.namespace(), code.version(), connection.codec());
        JsonNode deployed = fetch(client, code, "/versions/" + Request.segment(code.version()));
        if (deployed == null) {
          client.deploy(wanted.toString());
        } else if (!Comparison.isEqual(wanted, deployed.path("definition"))) {
          throw conflict(
              "%s %s is already deployed with other options, or as another kind of workflow; it was not changed; raise the version"
                  .formatted(code.name(), code.version()));
        }
      }
      registry.functions().forEach(code -> checkLatest(client, code, registry));
    }
  }

  /**
   * Throws a PawlException for a version that an older SDK has deployed without safe defaults. Its
   * runs have other values and cancels, so a replay could differ unnoticed.
   */
  public static void rejectUnsafeVersions(Client client, Registry registry) {
    for (Registry.Served served : registry.versions()) {
      JsonNode deployed =
          fetch(client, served.code, "/versions/" + Request.segment(served.version));
      if (deployed != null && isUnsafeFunction(deployed.at("/definition/do/0/function"))) {
        boolean isOwn = served.version.equals(served.code.version());
        throw conflict(
            "%s %s is already deployed without safe defaults, which this SDK cannot serve; it was not changed; %s, and let a worker with the SDK of 0.8.0 finish its open runs"
                .formatted(
                    served.code.name(),
                    served.version,
                    isOwn ? "raise the version" : "remove it from also"));
      }
    }
  }

  private static boolean isUnsafeFunction(JsonNode task) {
    return task.path("call").asString().equals("pawl.code")
        && !task.at("/with/defaults").asString().equals(Defaults.SAFE);
  }

  private static PawlException conflict(String message) {
    return new PawlException("CONFLICT", message, Outcome.NONE, false, null);
  }

  private static void checkLatest(Client client, Code code, Registry registry) {
    boolean isPrerelease = code.version().contains("-"); // It never becomes the latest version.
    JsonNode latest = isPrerelease ? null : fetch(client, code, "");
    String version = latest == null ? code.version() : latest.path("version").asString();
    if (!registry.types().contains(Registry.typeOf(code.name(), version))) {
      Failures.LOG.log(
          Level.WARNING,
          "new starts of %s use version %s, which this worker does not serve; to change that, run `pawl def withdraw` or `pawl def restore`"
              .formatted(code.name(), version));
    }
  }

  private static @Nullable JsonNode fetch(Client client, Code code, String suffix) {
    try {
      return Values.tree(
          client.request(
              "GET", "definitions/" + Request.segment(code.name()) + suffix, null, Object.class));
    } catch (PawlException e) {
      if ("NOT_FOUND".equals(e.code())) {
        return null;
      }
      throw e;
    }
  }
}
