package example.pawl.test;

import example.pawl.Connection;
import example.pawl.Definition;
import example.pawl.Event;
import example.pawl.Handler;
import example.pawl.JsonCodec;
import example.pawl.StepType;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowFunction;
import example.pawl.internal.Baggage;
import example.pawl.internal.Failures;
import example.pawl.internal.Json;
import example.pawl.internal.codec.MappedCodec;
import example.pawl.internal.function.Code;
import example.pawl.internal.function.Values;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs functions on the engine of the pawl program, without a cluster. Time passes only in {@link
 * #skip}, and while a call waits for a result or a reply. Handlers run one at a time. A defect in a
 * function throws {@link WorkflowCodeException}.
 */
public final class Sandbox implements AutoCloseable {
  /** A call that needs more steps and timers than this counts as endless. */
  private static final int STEPS_MAX = 100_000;

  /** One attempt at a step. The input has the type of the handler. */
  public record StepCall(String type, @Nullable Object input, String idempotencyKey) {}

  final Simulator engine = new Simulator();
  final JsonCodec codec;
  private final SandboxWorker worker;
  private int startCount;
  private int stepsLeft;

  public Sandbox() {
    this(Json.CODEC);
  }

  /** Converts values with the codec of your {@link Connection}. */
  public Sandbox(JsonCodec codec) {
    this.codec = codec;
    this.worker = new SandboxWorker(engine, codec);
  }

  /** Deploys and serves all versions of these functions. */
  public Sandbox register(WorkflowFunction<?, ?>... functions) {
    for (WorkflowFunction<?, ?> function : functions) {
      worker.functions.add(function, worker.mocks.keySet());
      Code code = Code.of(function);
      for (int i = code.versions().size() - 1; i >= 0; i--) {
        deploy(code.definition("default", code.versions().get(i), codec).toString());
      }
    }
    return this;
  }

  /** Deploys the text of a definition in the namespace "default", such as that of a child. */
  public Sandbox deploy(String source) {
    engine.ask(Simulator.request("deploy").put("definition", source));
    return this;
  }

  /** Sets or replaces the handler of a step type. The compensation of a function needs none. */
  @SuppressWarnings("unchecked") // The codec returns an instance of the input type.
  public <I extends @Nullable Object, O extends @Nullable Object> Sandbox handle(
      StepType<I, O> type, Handler<? super I, ? extends O> handler) {
    worker.mocks.put(
        type.name(),
        new SandboxWorker.Mock(
            StepType.inputTypeOf(type), (input, step) -> handler.handle((I) input, step)));
    return this;
  }

  /** Starts a workflow with a new ID, and runs it until it waits. */
  public <I extends @Nullable Object, O extends @Nullable Object> SandboxWorkflow<O> start(
      Definition<I, O> definition, I input) {
    return start(definition, input, "test-" + ++startCount);
  }

  public <I extends @Nullable Object, O extends @Nullable Object> SandboxWorkflow<O> start(
      Definition<I, O> definition, I input, String workflowId) {
    return start(definition, input, workflowId, Map.of());
  }

  /** Starts a workflow with {@linkplain example.pawl.StartOptions#baggage baggage}. */
  public <I extends @Nullable Object, O extends @Nullable Object> SandboxWorkflow<O> start(
      Definition<I, O> definition, I input, String workflowId, Map<String, String> baggage) {
    ObjectNode request =
        Simulator.request("start").put("workflowId", workflowId).setAll(startOf(definition, input));
    run(baggage.isEmpty() ? request : request.put("baggage", Baggage.format(baggage)));
    return workflow(definition, workflowId);
  }

  /** Starts a workflow that waits before its first task until a time of {@link #now}. */
  public <I extends @Nullable Object, O extends @Nullable Object> SandboxWorkflow<O> startAt(
      Definition<I, O> definition, I input, String workflowId, Instant time) {
    ObjectNode request =
        Simulator.request("start").put("workflowId", workflowId).setAll(startOf(definition, input));
    run(request.put("startAt", time.toString()));
    return workflow(definition, workflowId);
  }

  /** Returns a handle of the newest run with this ID, which need not exist yet. */
  public <O extends @Nullable Object> SandboxWorkflow<O> workflow(
      Definition<?, O> definition, String id) {
    return new SandboxWorkflow<>(this, id, Definition.outputTypeOf(definition));
  }

  /** Lets time pass, and runs everything that becomes due. */
  public void skip(Duration duration) {
    long until = engine.nowMs() + duration.toMillis();
    stepsLeft = STEPS_MAX;
    serveAll(); // An exception may have left steps behind.
    do {
      engine.advance(until);
      serveAll();
    } while (engine.nowMs() < until);
  }

  /**
   * Lets the calling handler take virtual time, while the workflows continue.
   *
   * @throws InterruptedException as soon as the step is cancelled or times out
   */
  public static void sleep(Duration duration) throws InterruptedException {
    SandboxAttempt.sleep(duration);
  }

  public void publish(Event event) {
    run(Simulator.request("publish").set("event", Values.parse(event.toJson(codec))));
  }

  /** Completes the human task that has opened last. */
  public void decide(@Nullable Object value) {
    if (engine.humanTasks.isEmpty()) {
      throw Simulator.failure("NOT_FOUND", "no human task has opened");
    }
    JsonNode task = engine.humanTasks.getLast();
    run(
        Simulator.request("decide")
            .put("task", task.path("id").asString())
            .set("output", Values.encode(codec, value)));
    engine.humanTasks.remove(task);
  }

  /** Completes the detached step that has this idempotency key. */
  public void completeStep(String key, @Nullable Object output) {
    run(Simulator.request("finish").put("key", key).set("output", Values.encode(codec, output)));
  }

  /** Returns the attempts of all steps, in their order. */
  public List<StepCall> calls() {
    return List.copyOf(worker.calls);
  }

  /** Returns what the attempts of a step type have streamed, in the order of those attempts. */
  public List<@Nullable Object> chunks(String stepType) {
    return worker.attempts.stream()
        .filter(attempt -> attempt.type().equals(stepType))
        .flatMap(attempt -> attempt.chunks().stream())
        .toList();
  }

  /** Returns the time of the engine, which starts at 2026-01-01T00:00:00Z. */
  public Instant now() {
    return Instant.ofEpochMilli(engine.nowMs());
  }

  public Duration elapsed() {
    return Duration.between(Simulator.START, now());
  }

  @Override
  public void close() {
    worker.close();
    engine.close();
  }

  ObjectNode startOf(Definition<?, ?> definition, @Nullable Object input) {
    ObjectNode members =
        Values.object()
            .put("definition", definition.name())
            .set("input", Values.encode(MappedCodec.forInputOf(definition, codec), input));
    return definition.version() == null ? members : members.put("version", definition.version());
  }

  static <T extends @Nullable Object> T decode(
      JsonCodec codec, @Nullable JsonNode value, Type type) {
    try {
      return Values.decode(codec, value, type);
    } catch (IOException e) {
      throw Failures.invalid("the value does not match its declared type", e);
    }
  }

  /** Makes a request, and serves the steps that follow from it. */
  JsonNode run(JsonNode request) {
    JsonNode answer = engine.ask(request);
    stepsLeft = STEPS_MAX;
    serveAll();
    return answer;
  }

  /** Skips time until the answer to the request is ready. */
  JsonNode await(SandboxWorkflow<?> workflow, JsonNode request, Predicate<JsonNode> isReady) {
    stepsLeft = STEPS_MAX;
    boolean isIdle = false;
    while (true) {
      serveAll();
      JsonNode answer = engine.ask(request);
      if (isReady.test(answer)) {
        return answer;
      } else if ("paused".equals(workflow.status())) {
        throw Simulator.failure(
            "INCIDENT_OPEN", "the workflow " + workflow.id() + " is paused: " + workflow.why());
      } else if (isIdle) {
        throw Simulator.failure(
            "TIMEOUT", "the workflow " + workflow.id() + " would wait forever: " + workflow.why());
      }
      isIdle = !engine.advance(Simulator.NO_LIMIT);
    }
  }

  private void serveAll() {
    try {
      do {
        if (--stepsLeft < 0) {
          throw Simulator.failure(
              "TIMEOUT",
              "the workflows are still running after " + STEPS_MAX + " steps and timers");
        }
      } while (worker.serveNext());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Simulator.failure("CANCELLED", "the test was interrupted");
    }
  }
}
