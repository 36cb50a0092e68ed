package example.pawl.function;

import example.pawl.Api;
import example.pawl.JsonCodec;
import example.pawl.internal.Failures;
import example.pawl.internal.Json;
import example.pawl.internal.function.Values;
import java.io.IOException;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A step has failed after its retries, or a child or another operation has failed. */
public final class StepFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Pattern STANDARD_TYPE =
      Pattern.compile(
          "^https?://(serverlessworkflow\\.io|open-workflow-specification\\.org)/.*/errors/(types/)?");

  private final String step;
  private final transient Api.WorkflowError problem;
  private final transient JsonCodec codec;

  public StepFailedException(String step, Api.WorkflowError problem) {
    this(step, problem, Json.CODEC);
  }

  /** The codec reads the error's data. */
  public StepFailedException(String step, Api.WorkflowError problem, JsonCodec codec) {
    super(step + " has failed: " + detailOf(problem));
    this.step = step;
    this.codec = codec;
    this.problem = problem;
  }

  private static String detailOf(Api.WorkflowError problem) {
    return Stream.of(problem.detail(), problem.title(), problem.type())
        .filter(Objects::nonNull)
        .findFirst()
        .orElse("no detail");
  }

  /** Returns the error's own message, without the causes and the stack trace of getMessage. */
  public String message() {
    return Objects.requireNonNullElse(problem.message(), detailOf(problem));
  }

  /**
   * Returns the error's data, or null if it has none.
   *
   * @throws example.pawl.PawlException INVALID if the data does not match the type
   */
  public <T> @Nullable T data(Class<T> type) {
    try {
      return problem.data() == null
          ? null
          : Values.decode(codec, Values.tree(problem.data()), type);
    } catch (IOException e) {
      throw Failures.invalid("the data of the error of " + step + " does not match the type", e);
    }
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
