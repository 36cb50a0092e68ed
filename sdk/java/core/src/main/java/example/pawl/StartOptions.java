package example.pawl;

import example.pawl.internal.Baggage;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The options of a start. */
public final class StartOptions extends Options<StartOptions> {
  public StartOptions() {}

  @Override
  StartOptions self() {
    return this;
  }

  /** Sets the ID. The default is a generated one. */
  public StartOptions workflowId(@Nullable String value) {
    return member("workflowId", value);
  }

  /** Selects a version of the definition. */
  public StartOptions version(@Nullable String value) {
    return member("version", value);
  }

  /** Handles an open run with the ID: "fail", "use-existing", "terminate" or "queue". */
  public StartOptions onConflict(@Nullable String value) {
    return member("onConflict", value);
  }

  /**
   * Handles a finished run with the ID: "allow", "allow-if-failed" or "reject". By default, the
   * start fails with the code "INVALID".
   */
  public StartOptions onReuse(@Nullable String value) {
    return member("onReuse", value);
  }

  /** Delays the run's first task until this time. After a past time, it begins immediately. */
  public StartOptions startAt(@Nullable Instant value) {
    return member("startAt", value == null ? null : value.toString());
  }

  /** Sets the priority of the steps. */
  public StartOptions priority(int value) {
    return member("priority", value);
  }

  /** Sets the attributes that a search can match. */
  public StartOptions attributes(Map<String, ?> value) {
    return member("attributes", value);
  }

  /** Sets up to 2 KiB of context, which the run's function, children and steps can read. */
  public StartOptions baggage(Map<String, String> value) {
    return member("baggage", Baggage.format(value));
  }
}
