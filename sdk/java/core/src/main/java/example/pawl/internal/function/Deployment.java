package example.pawl.internal.function;

import example.pawl.Api;
import example.pawl.Client;
import example.pawl.Connection;
import example.pawl.Outcome;
import example.pawl.PawlException;
import example.pawl.internal.Failures;
import example.pawl.internal.Request;
import java.lang.System.Logger.Level;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Deploys the missing versions of a worker's functions, and compares the others with the code. */
public final class Deployment {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String OPTION = "defaults(\"safe\")";

  private Deployment() {}

  public static void deploy(Connection connection, Registry registry) {
    if (registry.types().isEmpty()) {
      return;
    }
    try (Client client = new Client(connection, TIMEOUT)) {
      for (Code code : registry.functions()) {
        JsonNode wanted = code.definition(client.namespace(), code.version(), connection.codec());
        JsonNode deployed = fetch(client, code, "/versions/" + Request.segment(code.version()));
        if (deployed == null) {
          deployNew(client, wanted);
        } else if (!Comparison.isEqual(wanted, deployed.path("definition"))) {
          throw new PawlException(
              "CONFLICT",
              "%s %s is already deployed %s; it was not changed; raise the version"
                  .formatted(
                      code.name(), code.version(), contrast(deployed.path("definition"), wanted)),
              Outcome.NONE,
              false,
              null);
        }
      }
      registry.functions().forEach(code -> checkLatest(client, code, registry));
      readOlderVersions(client, registry);
    }
  }

  private static String contrast(JsonNode deployed, JsonNode wanted) {
    if (Behaviour.isSafe(deployed) == Behaviour.isSafe(wanted)) {
      return "with other options, or as another kind of workflow";
    }
    return (Behaviour.isSafe(deployed) ? "with " : "without ") + OPTION;
  }

  private static void deployNew(Client client, JsonNode definition) {
    try {
      client.deploy(definition.toString());
    } catch (PawlException e) {
      String remedy = remedyOf(e, Behaviour.isSafe(definition));
      Api.Problem response = e.response();
      if (remedy == null || response == null) {
        throw e;
      }
      var details = new PawlException.Details(e.idempotencyKey(), e.retryAfter(), response);
      throw new PawlException(
          e.code(), response.detail() + "; " + remedy, e.outcome(), e.isRetryable(), null, details);
    }
  }

  private static @Nullable String remedyOf(PawlException error, boolean isSafe) {
    if (error.reason().equals("safe-defaults-required")) {
      return "in Java, pass new FunctionOptions()." + OPTION + " to the WorkflowFunction";
    }

    if (isSafe && (error.code().equals("VERSION") || isOptionUnknown(error.response()))) {
      return "note that " + OPTION + " needs pawl 0.8.0 at cluster version 16";
    }
    return null;
  }

  /** Recognises a release before 0.8.0, which rejects the option as an unknown key. */
  private static boolean isOptionUnknown(Api.@Nullable Problem response) {
    var findings = response == null ? null : response.findings();
    if (findings == null) {
      return false;
    }

    for (Api.DefinitionFinding each : findings) {
      var values = each.values();
      Object key = values == null ? null : values.get("key");
      if ("unknown-key".equals(each.reason()) && "defaults".equals(key)) {
        return true;
      }
    }
    return false;
  }

  /** Gives the versions in FunctionOptions.also the behaviour with which they were deployed. */
  public static void readOlderVersions(Client client, Registry registry) {
    for (Registry.Served served : registry.versions()) {
      if (!served.version.equals(served.code.version())) {
        JsonNode deployed =
            fetch(client, served.code, "/versions/" + Request.segment(served.version));
        if (deployed != null) {
          served.behaviours = Behaviour.of(deployed.path("definition"));
        }
      }
    }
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
