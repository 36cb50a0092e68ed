package example.pawl.function;

import example.pawl.JsonCodec;
import example.pawl.StepType;
import example.pawl.internal.Defaults;
import example.pawl.internal.function.Values;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The options of a {@link WorkflowFunction}. Each method returns a changed copy. */
public final class FunctionOptions {
  private List<String> also = List.of();
  private List<Class<? extends Exception>> failures = List.of();
  private Map<String, JsonNode> calls = Map.of();
  private List<String> secrets = List.of();
  private boolean mayFail;
  private @Nullable Schedule schedule;
  private @Nullable RunLimit runLimit;
  private @Nullable Long cleanUpMs;

  public FunctionOptions() {}

  private FunctionOptions with(Consumer<FunctionOptions> change) {
    FunctionOptions copy = new FunctionOptions();
    copy.also = also;
    copy.failures = failures;
    copy.calls = calls;
    copy.secrets = secrets;
    copy.mayFail = mayFail;
    copy.schedule = schedule;
    copy.runLimit = runLimit;
    copy.cleanUpMs = cleanUpMs;

    change.accept(copy);
    return copy;
  }

  private static <T> List<T> joined(List<? extends T> first, List<? extends T> second) {
    return Stream.<T>concat(first.stream(), second.stream()).toList();
  }

  /** Accepts "safe", and has no effect. */
  public FunctionOptions defaults(String value) {
    Defaults.requireSafe(value);
    return this;
  }

  /** Adds older versions whose runs the same code serves. See {@link WorkflowContext#version}. */
  public FunctionOptions also(String... versions) {
    return with(copy -> copy.also = joined(also, List.of(versions)));
  }

  /** Adds an exception that fails the run instead of pausing it, as a StepException does. */
  public FunctionOptions failOn(Class<? extends Exception> type) {
    return with(copy -> copy.failures = joined(failures, List.of(type)));
  }

  /**
   * Makes the function a job that needs no operator: a failed step fails the run, and an unknown
   * outcome is only a note. Steps with a compensation, atMostOnce or a commit are excepted.
   */
  public FunctionOptions mayFail() {
    return with(copy -> copy.mayFail = true);
  }

  /**
   * Adds the steps that the definition must describe: those that have {@link
   * StepOptions#arguments}, or a compensation with arguments or a retry policy.
   */
  public FunctionOptions calls(StepType<?, ?>... steps) {
    Map<String, JsonNode> all = new TreeMap<>(calls);
    for (StepType<?, ?> step : steps) {
      String name = StepType.optionsOf(step).nameOf(step);
      if (all.put(name, StepType.optionsOf(step).task(step)) != null) {
        throw new IllegalArgumentException(
            "two calls are named " + name + "; set StepOptions.name for one");
      }
    }
    return with(copy -> copy.calls = all);
  }

  /** Adds the names of the secrets that the arguments of the calls use. */
  public FunctionOptions secrets(String... names) {
    return with(copy -> copy.secrets = joined(secrets, List.of(names)));
  }

  public FunctionOptions schedule(Schedule value) {
    return with(copy -> copy.schedule = value);
  }

  public FunctionOptions runLimit(RunLimit value) {
    return with(copy -> copy.runLimit = value);
  }

  /** Sets how long the function can run after a cancel. The default is five minutes. */
  public FunctionOptions cleanUp(Duration value) {
    return with(copy -> copy.cleanUpMs = Values.positiveMs("cleanUp", value));
  }

  List<String> versions(String own) {
    return joined(List.of(own), also);
  }

  boolean isJob() {
    return mayFail;
  }

  List<Class<? extends Exception>> failures() {
    return failures;
  }

  @Nullable JsonNode call(String name) {
    return calls.get(name);
  }

  /** Returns the definition without its namespace, name and version. */
  ObjectNode document(JsonCodec codec) {
    ObjectNode root = Values.object();
    ObjectNode settings =
        root.putObject("document").put("dsl", "1.0.3").putObject("metadata").putObject("pawl");
    settings.put("defaults", "safe");
    if (!secrets.isEmpty()) {
      root.putObject("use").set("secrets", Values.tree(new TreeSet<>(secrets)));
    }
    if (schedule != null) {
      root.set("schedule", schedule.timing());
      settings.set("schedule", schedule.settings(codec));
    }
    if (runLimit != null) {
      settings.set("runLimit", runLimit.settings());
    }

    ObjectNode task =
        root.putArray("do").addObject().putObject("function").put("call", "pawl.code");
    task.withObject("/with").put("defaults", Defaults.SAFE);
    if (mayFail) {
      task.withObject("/with").put("mayFail", true);
    }
    if (!calls.isEmpty()) {
      task.withObject("/with").putObject("calls").setAll(calls);
    }
    if (cleanUpMs != null) {
      task.withObject("/with").put("cleanUpMs", cleanUpMs);
    }
    return root;
  }
}
