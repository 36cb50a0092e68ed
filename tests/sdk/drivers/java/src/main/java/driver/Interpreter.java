package driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.function.WorkflowCodeException;
import example.pawl.internal.Failures;
import example.pawl.internal.Json;
import example.pawl.internal.function.Deadline;
import example.pawl.internal.function.Defects;
import example.pawl.internal.function.Execution;
import example.pawl.internal.function.Host;
import example.pawl.internal.function.Registry;
import example.pawl.internal.function.Values;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Answers the lines of the conformance suite, in place of a session around the SDK's own host. */
public final class Interpreter {
  private static final Logger LOG = Logger.getLogger("example.pawl");
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
  private final Map<String, Host.Proposal> undecided = new HashMap<>();
  private final ObjectNode answer = Values.object();
  private Host host = newHost();

  private Interpreter() {}

  private static Host newHost() {
    Registry registry = new Registry();
    registry.add(Instructions.PROGRAM, Set.of());
    return new Host(registry, Json.CODEC, new Host.Settings(500, PATIENCE));
  }

  public static void main(String[] args) throws InterruptedException {
    new Interpreter().serve();
  }

  private void serve() throws InterruptedException {
    LOG.setUseParentHandlers(false);
    LOG.addHandler(
        new StreamHandler() {
          @Override
          public void publish(LogRecord line) {
            answer
                .withArray(line.getLoggerName().equals(LOG.getName()) ? "warnings" : "logs")
                .add(line.getMessage());
          }
        });

    for (JsonNode request = read(); request != null; request = read()) {
      switch (request.get("request").asString()) {
        case "turn", "carry" -> report(request);
        case "verdict" ->
            undecided
                .remove(request.get("fence").asString())
                .decide(request.get("accepted").asBoolean());
        case "evict" -> {
          host.close();
          host = newHost();
        }
        case "replay" -> replay(request.get("turns"));
        default -> throw new IllegalArgumentException("unknown request " + request);
      }
      System.out.writeBytes(Json.write(answer)); // As text, half of a character would become "?".
      System.out.println();
      answer.removeAll();
    }
  }

  private JsonNode read() {
    try {
      String line = lines.readLine();
      return line == null ? null : Json.MAPPER.readTree(line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JsonNode readTurns(long after) {
    System.out.println(Values.object().put("read", after));
    return read();
  }

  private void report(JsonNode request) throws InterruptedException {
    JsonNode step = request.get("step");
    Host.Held held =
        new Host.Held(
            step.get("type").asString(),
            step.get("run").asString(),
            step.get("fence").asString(),
            step.path("rules").asInt(1),
            step.path("operation").asLong());
    ObjectNode report = answer.putObject("report");
    Stream.of("fence", "run", "step").forEach(key -> report.set(key, step.get(key)));

    try {
      Host.Proposal turn =
          request.has("output")
              ? host.carry(
                  held,
                  Json.write(request.get("output")),
                  request.get("at").asLong(),
                  PATIENCE.toMillis())
              : host.takeTurn(held, step.get("input"), this::readTurns);
      report.put("outcome", "completed").set("output", request.get("output"));
      if (turn != null) {
        undecided.put(held.fence(), turn);
        report.set("turn", Values.parse(turn.json()));
      }
    } catch (WorkflowCodeException e) {
      answer.withArray("warnings").add(e.getMessage());
      report
          .put("outcome", "failed")
          .set("error", Values.tree(Failures.problemOf(Defects.incident(e))));
    }
  }

  private void replay(JsonNode turns) throws InterruptedException {
    try (Execution execution =
        host.registry().execution("program:1.0.0", Json.CODEC, Execution.Checks.CHANGED_CODE)) {
      execution.replay(turns, Deadline.IN_TESTS);
    } catch (WorkflowCodeException e) {
      answer.put("error", e.getMessage());
    }
  }
}
