package example.pawl;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options of the commands from cancel to fork. A command rejects those that it does not have.
 */
public final class ControlOptions extends Options<ControlOptions> {
  public ControlOptions() {}

  @Override
  ControlOptions self() {
    return this;
  }

  /** Sets the reason that the history records. */
  public ControlOptions reason(@Nullable String value) {
    return member("reason", value);
  }

  /** Names the user for whom the caller acts. */
  public ControlOptions actor(@Nullable String value) {
    return member("actor", value);
  }

  /** Reports the effect, and changes nothing. */
  public ControlOptions dryRun(boolean value) {
    return member("dryRun", value);
  }

  /** Applies the command only while the workflow is at this visit of a task. */
  public ControlOptions visit(@Nullable String value) {
    return member("visit", value);
  }

  /** Selects the task of retry, skip, settle, set, move or fork. */
  public ControlOptions task(@Nullable String value) {
    return member("task", value);
  }

  /** Selects the incident of retry, skip, settle or giveUp. */
  public ControlOptions incident(long value) {
    return member("incident", value);
  }

  /** Accepts that retry or migrate repeats work that may have been done. */
  public ControlOptions repeat(boolean value) {
    return member("repeat", value);
  }

  /** Makes retry accept the recorded arguments where the changed code of a function has others. */
  public ControlOptions acceptArguments(boolean value) {
    return member("acceptArguments", value);
  }

  /** Makes retry, skip or move continue after the workflow's timeout, and restarts that. */
  public ControlOptions renewDeadline(boolean value) {
    return member("renewDeadline", value);
  }

  /** Makes retry continue with the doubtful value that has stopped the run. */
  public ControlOptions accept(boolean value) {
    return member("accept", value);
  }

  /** Extends {@link #accept} to all runs of the version. */
  public ControlOptions always(boolean value) {
    return member("always", value);
  }

  /** Makes retry give a corrected step a new idempotency key. */
  public ControlOptions newKey(boolean value) {
    return member("newKey", value);
  }

  /** Sets what settle states about the step: DONE or NONE. */
  public ControlOptions effect(StepEffect value) {
    return member("effect", value.name().toLowerCase(Locale.ROOT));
  }

  /** Selects the step of settle by its idempotency key. */
  public ControlOptions stepKey(@Nullable String value) {
    return member("key", value);
  }

  /** Makes settle apply to every unknown outcome that matches. */
  public ControlOptions all(boolean value) {
    return member("all", value);
  }

  /** Sets the input of set, move, migrate or fork. */
  public ControlOptions input(@Nullable Object value) {
    return payload("input", value);
  }

  /** Sets the output of skip or settle. */
  public ControlOptions output(@Nullable Object value) {
    return payload("output", value);
  }

  /** Sets the variables of set. */
  public ControlOptions variables(@Nullable Object value) {
    return payload("variables", value);
  }

  /** Selects the version of migrate or fork. */
  public ControlOptions version(@Nullable String value) {
    return member("version", value);
  }

  /** Maps old tasks to new ones, for migrate or fork. */
  public ControlOptions taskMap(Map<String, String> value) {
    return member("taskMap", value);
  }

  /** Sets the ID of the fork. */
  public ControlOptions workflowId(@Nullable String value) {
    return member("workflowId", value);
  }
}
