package example.pawl.test;

import example.pawl.Handler;
import example.pawl.JsonCodec;
import example.pawl.PawlException;
import example.pawl.function.WorkflowCodeException;
import example.pawl.internal.Baggage;
import example.pawl.internal.Failures;
import example.pawl.internal.codec.MappedCodec;
import example.pawl.internal.function.Deadline;
import example.pawl.internal.function.Defects;
import example.pawl.internal.function.Execution;
import example.pawl.internal.function.Registry;
import example.pawl.internal.function.Values;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Serves the steps of a sandbox one at a time. */
final class SandboxWorker implements AutoCloseable {
  private static final int ALWAYS_REPLAYED = 100;
  private static final int CACHE_SIZE = 100;

  /** A handler with the type of its input. */
  record Mock(Type inputType, Handler<@Nullable Object, ?> handler) {}

  final Registry functions = new Registry();
  final Map<String, Mock> mocks = new HashMap<>();
  final List<Sandbox.StepCall> calls = new ArrayList<>();
  final List<TestStep> attempts = new ArrayList<>();

  private final Simulator engine;
  private final JsonCodec codec;
  private final Map<String, Execution> cached = new HashMap<>();
  private final Set<String> functionRuns = new HashSet<>();
  private final Map<String, Object> checkpoints = new HashMap<>();

  SandboxWorker(Simulator engine, JsonCodec codec) {
    this.engine = engine;
    this.codec = codec;
  }

  /** Serves one step, and returns false if there is none. */
  boolean serveNext() throws InterruptedException {
    if (!engine.revoked.isEmpty()) {
      report(engine.revoked.remove(), "returned", Values.object());
      return true;
    }

    for (SandboxAttempt attempt : engine.running) {
      if (attempt.wakeMs() <= engine.nowMs()) {
        resume(attempt);
        return true;
      }
    }

    JsonNode step = engine.assigned.poll();
    if (step != null && functions.types().contains(step.path("type").asString())) {
      serveTurn(step);
    } else if (step != null) {
      engine.running.add(attemptAt(step));
    }
    return step != null;
  }

  private static ObjectNode held(JsonNode step, ObjectNode members) {
    Stream.of("fence", "run", "step").forEach(key -> members.set(key, step.get(key)));
    return members;
  }

  private JsonNode report(JsonNode step, String outcome, ObjectNode members) {
    try {
      return engine.ask(
          Simulator.request("report").set("report", held(step, members).put("outcome", outcome)));
    } catch (PawlException e) {
      if (!"STALE".equals(e.code())) {
        throw e;
      }
      return Values.object();
    }
  }

  private void fail(JsonNode step, Throwable error) {
    report(
        step,
        "failed",
        Values.object().set("error", Values.tree(Failures.problemOf(error, codecFor(step)))));
  }

  private void serveTurn(JsonNode step) throws InterruptedException {
    String run = step.path("run").asString();
    functionRuns.add(run);
    long number = step.at("/input/turn").asLong();
    Execution execution = cached.remove(run);
    try {
      if (execution == null) {
        execution =
            functions.execution(step.path("type").asString(), codec, Execution.Checks.SAME_CODE);
        ObjectNode read = held(step, Simulator.request("turns")).put("rules", Execution.RULES);
        execution.replay(
            execution.readTurns(after -> engine.ask(read.put("after", after)), 0),
            Deadline.IN_TESTS);
      }
      JsonNode turn =
          execution.takeTurn(
              number, step.at("/input/inputs"), step.path("fence").asString(), Deadline.IN_TESTS);

      // A replay for every turn exposes nondeterminism, but a long run can afford only a few.
      boolean isKept =
          Math.max(number, execution.lastId()) > ALWAYS_REPLAYED
              && Long.bitCount(number) != 1
              && execution.canContinue()
              && cached.size() < CACHE_SIZE;
      if (!isKept) {
        execution.closeAndCheck();
      }
      JsonNode answer =
          report(
              step,
              "completed",
              turn == null ? Values.object() : Values.object().set("turn", turn));
      if (isKept && "accepted".equals(answer.path("turn").asString())) {
        cached.put(run, execution);
      }
    } catch (WorkflowCodeException e) {
      fail(step, Defects.incident(e)); // The test can then retry or cancel the paused run.
      throw e;
    } finally {
      if (execution != null && !cached.containsKey(run)) {
        execution.close();
      }
    }
  }

  private SandboxAttempt attemptAt(JsonNode step) {
    String type = step.path("type").asString();
    boolean isCompensation =
        !step.has("operation") && functionRuns.contains(step.path("run").asString());
    if (!mocks.containsKey(type) && !isCompensation) {
      throw new IllegalStateException(
          "the step " + type + " has no handler; call Sandbox.handle before the start");
    }
    Mock mock = mocks.getOrDefault(type, new Mock(Object.class, (input, unused) -> null));

    String key = step.path("idempotencyKey").asString();
    TestStep attempt =
        new TestStep()
            .withType(type)
            .withWorkflowId(step.path("workflowId").asString())
            .withIdempotencyKey(key)
            .withBaggage(Baggage.parse(step.path("baggage").asString()))
            .withAttempt(step.path("attempt").asInt())
            .withInput(step.get("input"))
            .withCheckpoint(checkpoints.get(key));
    Object input = Sandbox.decode(codec, step.get("input"), mock.inputType());
    calls.add(new Sandbox.StepCall(type, input, key));
    attempts.add(attempt);
    return new SandboxAttempt(step, attempt, () -> mock.handler().handle(input, attempt));
  }

  private JsonCodec codecFor(JsonNode step) {
    return step.path("operation").asLong() == 0 ? codec : MappedCodec.forFunction(codec);
  }

  private void resume(SandboxAttempt attempt) throws InterruptedException {
    boolean hasEnded = attempt.resume(engine.nowMs());
    if (attempt.step.lastSaved() != null && !attempt.step.isCancelled()) {
      checkpoints.put(attempt.step.idempotencyKey(), attempt.step.lastSaved());
    }
    if (!hasEnded) {
      return;
    }

    engine.running.remove(attempt);
    JsonNode step = attempt.assignment;
    if (attempt.error instanceof Error error) {
      throw error; // A failed assertion must fail the test, and not only the step.
    } else if (attempt.error != null) {
      fail(step, attempt.error);
    } else if (attempt.step.isDetached()) {
      report(step, "detached", Values.object());
    } else {
      complete(step, Values.encode(codecFor(step), attempt.output));
    }
  }

  /** A result that pawl rejects fails its step, as it does in a worker. */
  private void complete(JsonNode step, JsonNode output) {
    try {
      report(step, "completed", Values.object().set("output", output));
    } catch (PawlException e) {
      if (!Set.of("INVALID", "LIMIT").contains(e.code())) {
        throw e;
      }
      fail(step, Failures.undeliverable("the handler's result was rejected: " + e.getMessage()));
    }
  }

  @Override
  public void close() {
    cached.values().forEach(Execution::close);
    cached.clear();
    engine.running.forEach(SandboxAttempt::abandon);
    engine.running.clear();
  }
}
