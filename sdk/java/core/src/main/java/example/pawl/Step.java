package example.pawl;

import example.pawl.internal.RunningStep;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One attempt at a step of a workflow. */
public interface Step {
  /** Returns the step whose handler or middleware runs on this thread. */
  static Optional<Step> current() {
    return RunningStep.current();
  }

  String type();

  String namespace();

  String workflowId();

  String run();

  /** Returns the number of the attempt, from 1. */
  int attempt();

  /** Returns a key that is the same for all attempts of this step, and unique to it. */
  String idempotencyKey();

  /** Returns "partition-term-index-ordinal". The last three parts increase with every dispatch. */
  String fence();

  /** Returns when the enclosing timeouts expire, by the cluster clock. */
  Optional<Instant> deadline();

  /** Returns the W3C trace context of this attempt. */
  String traceparent();

  /** Returns the {@linkplain StartOptions#baggage baggage} of the run, which may be empty. */
  default Map<String, String> baggage() {
    return Map.of();
  }

  /**
   * Returns whether the step has been revoked, or the drain has timed out. Once the handler has
   * seen this or the interrupt, its result no longer completes the step.
   */
  boolean isCancelled();

  /** Decodes the input, or throws a {@link StepException} of the type "validation". */
  @Nullable Object input(Type type);

  /** Returns this step with another input, for middleware to pass on. */
  Step withInput(@Nullable Object value);

  /** Leaves the step open when the handler returns, for {@link Client#completeStep} to finish. */
  void detach();

  /** Sets the value that "why" shows. It does not block, and throws LIMIT beyond 1 KiB of JSON. */
  void progress(@Nullable Object value);

  /** Appends a line to the log, of which "why" shows the last 8 KiB. It does not block. */
  void log(String line);

  /**
   * Sends text or another JSON value to the followers of the workflow. It does not block. Beyond 64
   * KiB of JSON, a text is split, and followers get a gap for any other value. The default, for a
   * step that a test implements, does nothing.
   */
  default void stream(@Nullable Object chunk) {}

  /** Returns the value that an earlier attempt saved last. */
  <T> Optional<T> checkpoint(Class<T> type);

  /**
   * Saves a checkpoint for the next attempt, and returns when it is committed.
   *
   * @throws PawlException LIMIT beyond 16 KiB of JSON, and STALE if the worker has lost the step
   */
  void save(@Nullable Object value);

  /** Returns workflowId, run, stepType and attempt. */
  default Map<String, Object> logFields() {
    return Map.of(
        "workflowId", workflowId(), "run", run(), "stepType", type(), "attempt", attempt());
  }
}
