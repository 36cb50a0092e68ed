package example.pawl.test;

import example.pawl.Definition;
import example.pawl.Event;
import example.pawl.PawlException;
import example.pawl.Workflow;
import example.pawl.function.SignalType;
import example.pawl.function.StateType;
import example.pawl.function.UpdateType;
import example.pawl.internal.codec.ForFunction;
import example.pawl.internal.function.Values;
import java.lang.reflect.Type;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A workflow in a {@link Sandbox}. The methods work like those of {@link Workflow}, and run it
 * until it waits again.
 */
public final class SandboxWorkflow<O extends @Nullable Object> {
  private static final Set<String> FINISHED =
      Set.of("completed", "faulted", "cancelled", "terminated");

  private final Sandbox box;
  private final String id;
  private final Type outputType;

  SandboxWorkflow(Sandbox box, String id, Type outputType) {
    this.box = box;
    this.id = id;
    this.outputType = outputType;
  }

  private ObjectNode request(String kind) {
    return Simulator.request(kind).put("workflowId", id);
  }

  public String id() {
    return id;
  }

  public String status() {
    return box.engine.ask(request("result")).path("status").asString();
  }

  String why() {
    return String.join(
        "; ", box.engine.ask(request("why")).path("waits").findValuesAsString("says"));
  }

  /**
   * Skips time until the workflow finishes, and returns its output.
   *
   * @throws PawlException WORKFLOW_FAILED if it has failed or was cancelled, INCIDENT_OPEN if it is
   *     paused, and TIMEOUT if it would never finish
   */
  public O result() {
    JsonNode result =
        box.await(
            this, request("result"), answer -> FINISHED.contains(answer.path("status").asString()));
    String status = result.path("status").asString();
    if (!"completed".equals(status)) {
      String detail =
          "the workflow "
              + id
              + " is "
              + status
              + (result.hasNonNull("fault") ? ": " + result.get("fault") : "");
      throw Simulator.failure(
          Values.object()
              .put("code", "WORKFLOW_FAILED")
              .put("detail", detail)
              .set("error", result.get("fault")));
    }
    return Sandbox.decode(box.codec, result.get("output"), outputType);
  }

  public <T> @Nullable T state(Class<T> type) {
    return stateAs(type);
  }

  /** Returns a state of a generic type, such as a list of records. */
  public <T> @Nullable T state(StateType<T> type) {
    return stateAs(type.type());
  }

  private <T> @Nullable T stateAs(Type type) {
    JsonNode state = Values.stateOf(box.engine.ask(request("show")));
    return state == null ? null : Sandbox.decode(box.codec, state, type);
  }

  public void signal(Event event) {
    box.run(signalOf(event));
  }

  public void signal(SignalType<@Nullable Void> signal) {
    signal(new Event(signal.name()));
  }

  public <I extends @Nullable Object> void signalWithStart(
      Definition<I, ?> definition, I input, Event event) {
    box.run(signalOf(event).setAll(box.startOf(definition, input)));
  }

  /** Skips time until the function answers. */
  public <T extends @Nullable Object, R extends @Nullable Object> R update(
      UpdateType<T, R> update, T data) {
    return awaitReply(update, data, Values.object());
  }

  public <I extends @Nullable Object, T extends @Nullable Object, R extends @Nullable Object>
      R updateWithStart(Definition<I, ?> definition, I input, UpdateType<T, R> update, T data) {
    return awaitReply(update, data, box.startOf(definition, input));
  }

  private ObjectNode signalOf(Event event) {
    return request("signal").set("event", Values.parse(event.toJson(box.codec)));
  }

  private <R extends @Nullable Object> R awaitReply(
      UpdateType<?, R> update, @Nullable Object data, ObjectNode start) {
    ObjectNode sent =
        (ObjectNode)
            box.run(
                signalOf(new Event(update.name()).data(new ForFunction(data)))
                    .put("reply", true)
                    .setAll(start));
    JsonNode read = Simulator.request("reply").setAll(sent.retain("run", "id", "source"));
    JsonNode answer = box.await(this, read, each -> each.path("replied").asBoolean());
    return Sandbox.decode(box.codec, answer.get("reply"), update.replyType());
  }

  public void cancel() {
    box.run(request("control").put("action", "cancel"));
  }

  /** Resolves an incident as "pawl wf retry" does. */
  public void retry() {
    box.run(request("control").put("action", "retry"));
  }

  /** Resolves an incident as "pawl wf skip" does. */
  public void skip(@Nullable Object output) {
    box.run(
        request("control").put("action", "skip").set("output", Values.encode(box.codec, output)));
  }
}
