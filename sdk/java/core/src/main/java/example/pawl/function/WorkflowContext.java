package example.pawl.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.Definition;
import example.pawl.StepEffect;
import example.pawl.StepType;
import example.pawl.Workflow;
import example.pawl.internal.Json;
import example.pawl.internal.function.Operation;
import example.pawl.internal.function.Program;
import example.pawl.internal.function.ReplayLogger;
import example.pawl.internal.function.Values;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives a function its operations, and values that are the same in every replay. Only the thread
 * that calls the function can use it. Operations start when the function next waits, and run
 * concurrently.
 */
public final class WorkflowContext {
  private final Program program;
  private final FunctionOptions function;
  private @Nullable Random random;
  private long uuidCount;

  WorkflowContext(Program program, FunctionOptions function) {
    this.program = program;
    this.function = function;
  }

  /** Starts a step with the options of its type. */
  public <I extends @Nullable Object, O extends @Nullable Object> WorkflowFuture<O> start(
      StepType<I, O> step, I input) {
    return startStep(step, input, StepType.optionsOf(step));
  }

  /** Starts a step with options that are added to those of its type. */
  public <I extends @Nullable Object, O extends @Nullable Object> WorkflowFuture<O> start(
      StepType<I, O> step, I input, StepOptions options) {
    return startStep(step, input, StepType.optionsOf(step).overriddenBy(options));
  }

  private <O extends @Nullable Object> WorkflowFuture<O> startStep(
      StepType<?, O> step, @Nullable Object input, StepOptions options) {
    program.enter();
    ObjectNode command = options.command(step, function);
    if (command == null) {
      throw program.misuse(
          "the definition does not have "
              + options.nameOf(step)
              + " with these arguments, options and compensation; list the step in"
              + " FunctionOptions.calls of a new version");
    }
    return call(command, input, options.policy(), decoder(command, StepType.outputTypeOf(step)));
  }

  public <I extends @Nullable Object, O extends @Nullable Object> WorkflowFuture<O> child(
      Definition<I, O> workflow, I input) {
    return child(workflow, input, new ChildOptions());
  }

  /** Starts a child workflow. A cancelled child runs its own compensations. */
  public <I extends @Nullable Object, O extends @Nullable Object> WorkflowFuture<O> child(
      Definition<I, O> workflow, I input, ChildOptions options) {
    program.enter();
    ObjectNode command = childCommand(workflow, options);
    return call(
        command,
        input,
        Operation.Policy.CHILD,
        decoder(command, Definition.outputTypeOf(workflow)));
  }

  public <I extends @Nullable Object> WorkflowFuture<String> detach(
      Definition<I, ?> workflow, I input) {
    return detach(workflow, input, new ChildOptions());
  }

  /** Starts a workflow that is independent of this one. The result is its workflow ID. */
  public <I extends @Nullable Object> WorkflowFuture<String> detach(
      Definition<I, ?> workflow, I input, ChildOptions options) {
    program.enter();
    return call(
        childCommand(workflow, options).put("detach", true),
        input,
        Operation.Policy.WORK,
        started -> started.path("workflowId").asString());
  }

  private static ObjectNode childCommand(Definition<?, ?> workflow, ChildOptions options) {
    ObjectNode command =
        Values.command("child").put("name", workflow.name()).put("workflow", workflow.name());
    if (workflow.version() != null && !(workflow instanceof WorkflowFunction)) {
      command.put("version", workflow.version());
    }
    return command.setAll(options.members);
  }

  /** Sends a signal to another workflow. It fails if that workflow is missing or has finished. */
  public <T extends @Nullable Object> WorkflowFuture<@Nullable Void> signal(
      String workflowId, SignalType<T> signal, T data) {
    program.enter();
    ObjectNode command =
        Values.command("signal")
            .put("name", "signal")
            .put("workflowId", workflowId)
            .put("type", signal.name());
    return call(command, data, Operation.Policy.WORK, value -> null);
  }

  private <T extends @Nullable Object> WorkflowFuture<T> call(
      ObjectNode command,
      @Nullable Object input,
      Operation.Policy policy,
      Operation.Decoder decoder) {
    String name = command.path("name").asString();
    command.set("arguments", program.encodeInput(name, input));
    return future(program.operations().start(command, input, policy, decoder));
  }

  private <T extends @Nullable Object> WorkflowFuture<T> future(Operation operation) {
    return new WorkflowFuture<>(program, operation);
  }

  private Operation.Decoder decoder(JsonNode command, Type type) {
    String subject = "the result of " + command.path("name").asString();
    return value -> program.receive(subject, value, type);
  }

  /** Takes the oldest signal of this type, or else the next one that arrives. */
  public <T extends @Nullable Object> WorkflowFuture<T> next(SignalType<T> signal) {
    program.enter();
    return future(
        program
            .mailbox()
            .next(
                signal.name(),
                false,
                message -> data(message, message.get("value"), signal.dataType)));
  }

  /** Takes the oldest update of this type, or else the next one that arrives. */
  public <T extends @Nullable Object, R extends @Nullable Object> WorkflowFuture<Update<T, R>> next(
      UpdateType<T, R> update) {
    program.enter();
    return future(
        program
            .mailbox()
            .next(
                update.name(),
                true,
                message ->
                    new Update<>(
                        program,
                        message.get("signal"),
                        data(message, message.get("value"), update.dataType()))));
  }

  /**
   * Listens for an event that has these values at up to four paths, such as "subject" or "data.id".
   * The result is its data.
   */
  public <T extends @Nullable Object> WorkflowFuture<T> next(
      EventType<T> event, Map<String, ?> correlation) {
    program.enter();
    ObjectNode command =
        Values.command("listen").put("name", event.name()).put("type", event.name());
    command.set("correlate", program.encode(correlation));
    if (event.since != null) {
      command.put("since", event.since == EventType.Since.ANY ? "any" : "run");
    }
    return future(
        program
            .operations()
            .start(
                command,
                correlation,
                Operation.Policy.WAIT,
                found -> data(program.currentInput(), found.get("data"), event.dataType)));
  }

  /**
   * Takes the oldest signal of this type if the cluster has one, and does not wait for another. Use
   * it to look for a signal between steps. Each call that asks the cluster adds to the history.
   */
  public <T extends @Nullable Object> Optional<ReceivedSignal<T>> poll(SignalType<T> signal) {
    program.enter();
    program.mailbox().suspendPolled(signal.name());

    WorkflowFuture<T> next = next(signal).withTimeout(Duration.ZERO);
    return next.await() ? Optional.of(new ReceivedSignal<>(next.read())) : Optional.empty();
  }

  /** A sender who omits the data must not cause a NullPointerException, which pauses the run. */
  private @Nullable Object data(JsonNode input, @Nullable JsonNode json, Type type)
      throws IOException {
    String subject =
        input.has("signal") ? "the message " + input.path("type").asString() : "an event";
    Object data = program.receive(subject, json, type);
    if (data == null && type != Void.class && type != Object.class) {
      throw new IOException("it has no data");
    }
    return data;
  }

  /** Opens a human task. */
  public <T extends @Nullable Object> WorkflowFuture<Decision<T>> human(
      HumanTaskType<T> task, String title, HumanOptions options) {
    program.enter();
    Map<String, Object> passed = options.arguments(title, program.startedBy());
    ObjectNode arguments = (ObjectNode) Values.parsed(program.encode(passed));
    if (!task.form.isEmpty()) {
      arguments.set("form", task.form);
    }

    ObjectNode command =
        Values.command("human").put("name", task.name()).set("arguments", arguments);
    Operation.Decoder decoder =
        json ->
            new Decision<>(
                program.receive("the result of " + task.name(), json.get("value"), task.valueType),
                json.path("by").stringValue(null),
                Values.decode(Json.CODEC, json.get("at"), Instant.class));
    return future(program.operations().start(command, passed, Operation.Policy.WAIT, decoder));
  }

  /** Starts a timer that ends this long after {@link #now}. */
  public WorkflowFuture<@Nullable Void> after(Duration duration) {
    return at(now().plus(duration));
  }

  /** Starts a timer. A time in the past ends it as soon as possible. */
  public WorkflowFuture<@Nullable Void> at(Instant time) {
    program.enter();
    return future(program.operations().startTimer(time));
  }

  public void sleep(Duration duration) {
    after(duration).get();
  }

  /** Waits until a time. One in the past ends the wait as soon as possible. */
  public void sleepUntil(Instant time) {
    at(time).get();
  }

  /** Returns the future that has ended first, as {@link #first(Collection)} does. */
  public WorkflowFuture<?> first(WorkflowFuture<?>... futures) {
    return first(List.of(futures));
  }

  /**
   * Waits until one of the futures has ended in any way, and returns the earliest. It cancels none.
   * A wait for a signal or an update that loses takes no message until it is used again.
   */
  public <F extends WorkflowFuture<?>> F first(Collection<F> futures) {
    program.enter();
    List<F> listed = List.copyOf(futures);
    List<Operation> operations = operationsOf(listed);
    return listed.get(operations.indexOf(program.waits().first(operations)));
  }

  /**
   * Waits for all results, and returns them in the order of the futures. It throws the first error
   * immediately. The other operations then continue, and their errors are dismissed.
   */
  public <T extends @Nullable Object> List<T> all(
      Collection<? extends WorkflowFuture<? extends T>> futures) {
    program.enter();
    program.waits().all(operationsOf(futures));
    return futures.stream().<T>map(WorkflowFuture::read).toList();
  }

  private static List<Operation> operationsOf(Collection<? extends WorkflowFuture<?>> futures) {
    return futures.stream().map(future -> future.operation).toList();
  }

  /**
   * Runs a block that a cancel does not interrupt, and waits for the steps, children and sent
   * signals that it starts. It then throws a cancel that has arrived meanwhile.
   */
  public <T extends @Nullable Object> T shield(Supplier<T> block) {
    program.enter();
    return program.waits().shield(block);
  }

  /** Shields a block without a result, as {@link #shield(Supplier)} does. */
  public void shield(Runnable block) {
    shield(() -> {
      block.run();
      return null;
    });
  }

  /**
   * Waits for the open steps that have a compensation, and then reverses the completed steps, the
   * newest first.
   */
  public void compensate() {
    program.enter();
    program.operations().compensate();
  }

  /** Discards the pending compensations. */
  public void commit() {
    program.enter();
    program.operations().commit();
  }

  /**
   * States what the step of a caught error has done, so that no operator has to. {@link
   * StepEffect#UNKNOWN} declares that the function has dealt with the doubt.
   */
  public void settle(StepFailedException error, StepEffect effect) {
    program.enter();
    program.operations().settle(error, effect);
  }

  /**
   * Sets the object that {@link Workflow#state} returns. Up to 16 KiB are stored whenever the
   * function waits or ends, so clients also see later changes to the object.
   */
  public void expose(@Nullable Object state) {
    program.enter();
    program.expose(state);
  }

  /** Changes the attributes by which searches find the run. Null removes one. */
  public void setAttributes(Map<String, ?> attributes) {
    program.enter();
    // An application's codec may omit the nulls.
    program.checkJobInput("setAttributes", Json.write(attributes));
    program
        .operations()
        .send(Values.command("attributes").set("values", Values.tree(attributes)), attributes);
  }

  /**
   * Ends this run after its finally blocks, and starts the latest version with this input, the same
   * ID and the signals that no wait has taken. It never returns; write {@code return
   * ctx.continueWith(input)}.
   */
  public <T extends @Nullable Object> T continueWith(@Nullable Object input) {
    program.enter();
    throw program.continueWith(input);
  }

  /** Returns when the last outcome or message arrived, or the run started, by the cluster clock. */
  public Instant now() {
    program.enter();
    return program.now();
  }

  /** Returns a generator whose numbers follow from the run's ID, so they are not secret. */
  public Random random() {
    program.enter();
    if (random == null) {
      random = new Random(derived(0).getLeastSignificantBits());
    }
    return random;
  }

  /** Returns a new UUID, which is not secret. */
  public UUID uuid() {
    program.enter();
    return derived(++uuidCount);
  }

  /** Open runs depend on this formula. */
  private UUID derived(long number) {
    return UUID.nameUUIDFromBytes((run() + ":" + number).getBytes(UTF_8));
  }

  /** Returns whether the run has been cancelled, also inside a shield. */
  public boolean isCancelled() {
    program.enter();
    return program.waits().isCancelled();
  }

  /** Returns a logger that names the workflow, and is silent while {@link #isReplaying}. */
  public System.Logger logger() {
    return new ReplayLogger(program);
  }

  /**
   * Returns whether this code has run before, or is leaving the cache. Use it only for telemetry.
   */
  public boolean isReplaying() {
    return program.isSilent();
  }

  public String workflowId() {
    return program.workflowId();
  }

  /** Returns the ID of the workflow that has started this one as its child. */
  public Optional<String> parentId() {
    return Optional.ofNullable(program.parentId());
  }

  /** Returns the {@linkplain example.pawl.StartOptions#baggage baggage}, which may be empty. */
  public Map<String, String> baggage() {
    return program.baggage();
  }

  /** Returns the ID of the run that has recorded the start. A fork keeps that of its origin. */
  public String run() {
    return program.run();
  }

  /** Returns the version of this run, which can be one of {@link FunctionOptions#also}. */
  public String version() {
    return program.version();
  }
}
