package example.pawl.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.Api;
import example.pawl.Outcome;
import example.pawl.PawlException;
import example.pawl.internal.Failures;
import example.pawl.internal.Json;
import example.pawl.internal.function.Values;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A process of "pawl def simulate", with the work that its engine has dispatched. */
final class Simulator implements AutoCloseable {
  final Deque<JsonNode> assigned = new ArrayDeque<>();
  final Deque<JsonNode> revoked = new ArrayDeque<>();
  final List<SandboxAttempt> running = new ArrayList<>();
  final Deque<JsonNode> humanTasks = new ArrayDeque<>();
  static final long NO_LIMIT = Long.MAX_VALUE;
  static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final Process process;
  private final Set<String> warned = new HashSet<>();
  private long nowMs = START.toEpochMilli();

  Simulator() {
    String program = System.getProperty("pawl.program", "pawl");
    try {
      process =
          new ProcessBuilder(program, "def", "simulate")
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
    } catch (IOException e) {
      throw new IllegalStateException(
          "cannot run " + program + "; add pawl to PATH, or set the property pawl.program", e);
    }
  }

  static ObjectNode request(String kind) {
    return Values.object().put("request", kind);
  }

  /** Returns the exception that a client would get for this problem. */
  static PawlException failure(JsonNode problem) {
    return new PawlException(
        problem.path("code").asString(),
        problem.path("detail").asString(),
        Outcome.NONE,
        false,
        null,
        new PawlException.Details(
            null, Duration.ZERO, Json.MAPPER.convertValue(problem, Api.Problem.class)));
  }

  static PawlException failure(String code, String detail) {
    return new PawlException(code, detail, Outcome.NONE, false, null);
  }

  long nowMs() {
    return nowMs;
  }

  /**
   * Moves to the next timer or the end of a handler's sleep, but not past the limit. Returns false
   * if nothing can happen any more.
   */
  boolean advance(long limitMs) {
    long until = running.stream().mapToLong(SandboxAttempt::wakeMs).reduce(limitMs, Math::min);
    JsonNode answer =
        ask(until == NO_LIMIT ? request("advance") : request("advance").put("until", until));
    return !answer.path("idle").asBoolean() || !assigned.isEmpty() || !running.isEmpty();
  }

  JsonNode ask(JsonNode request) {
    JsonNode response = exchange(request);
    nowMs = response.path("now").asLong();
    response.path("tasks").forEach(humanTasks::add);
    response.path("steps").forEach(assigned::add);
    for (JsonNode fence : response.path("revoked")) {
      assigned.removeIf(step -> fence.equals(step.get("fence")) && revoked.add(step));
      running.stream()
          .filter(each -> fence.equals(each.assignment.get("fence")))
          .forEach(SandboxAttempt::revoke);
    }

    for (JsonNode warning : response.path("warnings")) {
      String text = warning.path("source").asString() + ": " + warning.path("message").asString();
      if (warned.add(text)) {
        Failures.LOG.log(Level.WARNING, text);
      }
    }

    if (response.has("error")) {
      throw failure(response.get("error"));
    }
    return response.path("answer");
  }

  private JsonNode exchange(JsonNode request) {
    try {
      OutputStream out = process.getOutputStream();
      out.write(Json.write(Values.tree(request))); // A codec can indent its values.
      out.write('\n');
      out.flush();

      String line = process.inputReader(UTF_8).readLine();
      if (line == null) {
        throw new IOException("it has no answer");
      }
      return Json.MAPPER.readTree(line);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the sandbox is closed, or \"pawl def simulate\" has exited", e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
