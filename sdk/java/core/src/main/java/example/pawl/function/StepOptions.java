package example.pawl.function;

import example.pawl.StepType;
import example.pawl.internal.function.Operation;
import example.pawl.internal.function.Values;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The options with which a function starts a step. Each method returns a changed copy. */
public final class StepOptions {
  private final ObjectNode members;

  public StepOptions() {
    this(Values.object());
  }

  private StepOptions(ObjectNode members) {
    if (members.has("harmless") && (members.has("compensate") || members.has("atMostOnce"))) {
      throw new IllegalArgumentException("a harmless step cannot have compensate or atMostOnce");
    }
    if (members.has("commit") && (members.has("compensate") || members.has("harmless"))) {
      throw new IllegalArgumentException("a step that commits cannot have compensate or harmless");
    }
    if (members.has("repeatable") && members.has("atMostOnce")) {
      throw new IllegalArgumentException("a step cannot be both repeatable and atMostOnce");
    }
    this.members = members;
  }

  /** Sets the name in the history and among the function's calls. The default is the type. */
  public StepOptions name(String value) {
    return new StepOptions(members.deepCopy().put("name", value));
  }

  /** Replaces the default of ten attempts. */
  public StepOptions retry(Retry value) {
    return new StepOptions(members.deepCopy().set("retry", value.members));
  }

  /**
   * Limits each attempt, from its dispatch to a worker. An attempt that takes longer is revoked and
   * retried. The wait for a free worker does not count.
   */
  public StepOptions attemptTimeout(Duration value) {
    return new StepOptions(
        members.deepCopy().put("attemptTimeoutMs", Values.positiveMs("attemptTimeout", value)));
  }

  /**
   * Limits each attempt if the step has a {@link #retry}, and otherwise all attempts together.
   * Unlike {@link #attemptTimeout}, it includes the wait for a free worker.
   */
  public StepOptions timeout(Duration value) {
    return new StepOptions(
        members.deepCopy().put("timeoutMs", Values.positiveMs("timeout", value)));
  }

  /** Never repeats a step that may have run. */
  public StepOptions atMostOnce() {
    return new StepOptions(members.deepCopy().put("atMostOnce", true));
  }

  /**
   * Lets a connector repeat a write that may have happened. Without this or {@link #atMostOnce},
   * the run stops with an incident instead.
   */
  public StepOptions repeatable() {
    return new StepOptions(members.deepCopy().put("repeatable", true));
  }

  /**
   * Declares that it does not matter whether the step has run, as for a read. An unknown outcome
   * then needs no operator. Such a step cannot have {@link #atMostOnce} or {@link #compensate}.
   */
  public StepOptions harmless() {
    return new StepOptions(members.deepCopy().put("harmless", true));
  }

  /**
   * Marks the point of no return. Once the step has succeeded, nothing reverses the earlier work,
   * and a cancel comes too late.
   */
  public StepOptions commitWorkflow() {
    return new StepOptions(members.deepCopy().put("commit", "workflow"));
  }

  /**
   * Names the step that reverses this one. Its input is a {@link Completed}. If it has a retry
   * policy or arguments, list the reversed step in {@link FunctionOptions#calls}.
   */
  public StepOptions compensate(StepType<?, ?> step) {
    Objects.requireNonNull(step, "declare the compensation before its step");
    ObjectNode own = StepType.optionsOf(step).members;
    if (!own.deepCopy().remove(List.of("name", "with", "retry")).isEmpty()) {
      throw new IllegalArgumentException(
          "the compensation "
              + step.name()
              + " can have no options other than retry and arguments");
    }

    ObjectNode changed = members.deepCopy().put("compensate", step.name());
    changed.set("compensateWith", own.get("with"));
    changed.set("compensateRetry", own.get("retry"));
    return new StepOptions(changed);
  }

  /** Also compensates the step if its outcome is unknown, with null as its output. */
  public StepOptions compensateUnknown() {
    return new StepOptions(members.deepCopy().put("compensateUnknown", true));
  }

  /**
   * Keeps the future of a cancelled step open until its handler has exited, for at most this long.
   */
  public StepOptions waitForStop(Duration value) {
    return new StepOptions(
        members.deepCopy().put("stopMs", Values.positiveMs("waitForStop", value)));
  }

  /** Pauses the run at the step when it fails, before any catch or finally block runs. */
  public StepOptions pauseOnError() {
    return new StepOptions(members.deepCopy().put("pauseOnError", true));
  }

  /** Sets the "with" template of a connector. List the step in {@link FunctionOptions#calls}. */
  public StepOptions arguments(Map<String, ?> template) {
    return new StepOptions(members.deepCopy().set("with", Values.sortedTree(template)));
  }

  StepOptions overriddenBy(StepOptions other) {
    return new StepOptions(members.deepCopy().setAll(other.members));
  }

  String nameOf(StepType<?, ?> step) {
    return members.path("name").asString(step.name());
  }

  Operation.Policy policy() {
    return new Operation.Policy(
        true,
        members.has("compensate"),
        members.has("harmless"),
        members.has("pauseOnError"),
        members.path("stopMs").asLong());
  }

  /**
   * Returns the command without its arguments, or null if the function's calls must have the step
   * and do not.
   */
  @Nullable ObjectNode command(StepType<?, ?> step, FunctionOptions function) {
    String name = nameOf(step);
    ObjectNode command = members.deepCopy();
    JsonNode call = function.call(name);
    boolean needsCall =
        members.has("with")
            || members.hasNonNull("compensateWith")
            || members.hasNonNull("compensateRetry");
    if (call == null && !needsCall) {
      command
          .retain(
              "retry",
              "timeoutMs",
              "attemptTimeoutMs",
              "atMostOnce",
              "harmless",
              "commit",
              "compensate",
              "compensateUnknown")
          .put("type", step.name());
    } else if (task(step).equals(call)) {
      command.retain("retry", "timeoutMs", "attemptTimeoutMs").put("call", name);
    } else {
      return null;
    }
    return command.put("command", "step").put("name", name);
  }

  /** Returns the task that describes the step in the definition. */
  JsonNode task(StepType<?, ?> step) {
    ObjectNode task = members.deepCopy().retain("with").put("call", step.name());
    ObjectNode settings = members.deepCopy().retain("atMostOnce", "harmless", "commit");
    if (members.has("repeatable")) {
      settings.put("atMostOnce", false);
    }
    if (members.has("compensate")) {
      JsonNode template =
          members.hasNonNull("compensateWith")
              ? members.get("compensateWith")
              : Values.object().put("input", "${ $input }").put("output", "${ $output }");
      settings
          .putObject("compensate")
          .put("call", members.get("compensate").asString())
          .set("with", template);
    }
    if (members.hasNonNull("compensateRetry")) {
      settings.withObject("/compensate").set("retry", Retry.policy(members.get("compensateRetry")));
    }
    if (members.has("compensateUnknown")) {
      settings.putArray("compensateOn").add("completed").add("unknown");
    }

    if (!settings.isEmpty()) {
      task.putObject("metadata").set("pawl", settings);
    }
    return task;
  }
}
