package example.pawl.function;

import example.pawl.Api;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A step has failed after its retries, or a child or another operation has failed. */
public final class StepFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Pattern STANDARD_TYPE =
      Pattern.compile(
          "^https?://(serverlessworkflow\\.io|open-workflow-specification\\.org)/.*/errors/(types/)?");

  private final String step;
  private final transient Api.WorkflowError problem;

  public StepFailedException(String step, Api.WorkflowError problem) {
    super(
        step
            + " has failed: "
            + Stream.of(problem.detail(), problem.title(), problem.type())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("no detail"));
    this.step = step;
    this.problem = problem;
  }

  /** Returns the name of the step or the child. */
  public String step() {
    return step;
  }

  /** Returns the URI of the error's type. */
  public String type() {
    return Objects.requireNonNullElse(problem.type(), "");
  }

  /** Returns the last segment of a standard type, such as "timeout", and else the whole URI. */
  public String shortType() {
    return STANDARD_TYPE.matcher(type()).replaceFirst("");
  }

  public int status() {
    return problem.status() == null ? 0 : problem.status().intValue();
  }

  /** Returns all members of the error. */
  public Api.WorkflowError problem() {
    return problem;
  }
}
