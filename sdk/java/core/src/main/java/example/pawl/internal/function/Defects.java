package example.pawl.internal.function;

import example.pawl.StepEffect;
import example.pawl.StepException;
import example.pawl.function.WorkflowCodeException;
import example.pawl.internal.Failures;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Finds the application's source lines, and describes the defects of a function. */
public final class Defects {
  public static final String ERROR_TYPE = "https://pawl.dev/errors/function-code";

  /** The cluster compares the runtime in an error with that of the function's last turn. */
  static final String RUNTIME = "Java " + Runtime.version().feature();

  private static final int FRAMES_MAX = 20;
  private static final int MESSAGE_BYTES_MAX = 1500;
  private static final long CHAIN_MULTIPLIER = 0x100000001b3L;
  private static final StackWalker WALKER = StackWalker.getInstance(Set.of(), 12);
  private static final List<String> LIBRARIES =
      List.of(
          "example.pawl.internal.", "example.pawl.function.", "java.", "jdk.", "tools.jackson.");

  private Defects() {}

  private static boolean isApplication(String className) {
    for (String prefix : LIBRARIES) {
      if (className.startsWith(prefix)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the line that has called the SDK, or an empty string after the function's return. */
  public static String caller() {
    return WALKER
        .walk(frames -> frames.filter(frame -> isApplication(frame.getClassName())).findFirst())
        .map(frame -> lineOf(frame.toStackTraceElement()))
        .orElse("");
  }

  /** Returns a hash of the application's instructions that have led to this call of the SDK. */
  static long callChain() {
    return WALKER.walk(frames ->
        frames
            .filter(frame -> isApplication(frame.getClassName()))
            .mapToLong(frame ->
                (long) (frame.getClassName() + frame.getMethodName()).hashCode() << 16
                    | frame.getByteCodeIndex() & 0xffff)
            .reduce(0, (hash, frame) -> hash * CHAIN_MULTIPLIER + frame));
  }

  private static String lineOf(StackTraceElement frame) {
    return frame.getFileName() + ":" + frame.getLineNumber();
  }

  private static Stream<StackTraceElement> ownFrames(StackTraceElement[] trace) {
    return Arrays.stream(trace).filter(frame -> isApplication(frame.getClassName()));
  }

  static String lineOf(StackTraceElement[] trace, String fallback) {
    return ownFrames(trace).findFirst().map(Defects::lineOf).orElse(fallback);
  }

  static WorkflowCodeException at(String source, String message) {
    return new WorkflowCodeException(source + ": " + message, null);
  }

  /** Describes an exception that has escaped from the function at {@code source}. */
  static WorkflowCodeException escaped(Throwable error, String source, String remedy) {
    return new WorkflowCodeException(
        lineOf(error.getStackTrace(), source)
            + ": "
            + Failures.cut(error.toString(), MESSAGE_BYTES_MAX)
            + remedy,
        error);
  }

  /** Returns the error of a turn step, which ends in the stack trace of the cause. */
  public static StepException incident(WorkflowCodeException defect) {
    if (defect.getCause() instanceof ChangedArguments.Found found) {
      return incident(defect.getMessage(), found.data);
    }

    StringBuilder detail = new StringBuilder(defect.getMessage());
    if (defect.getCause() != null) {
      detail.append('\n');
      ownFrames(defect.getCause().getStackTrace())
          .limit(FRAMES_MAX)
          .forEach(frame -> detail.append("\nat ").append(frame));
    }
    return incident(detail.toString());
  }

  public static StepException incident(String detail) {
    return incident(detail, JsonNodeFactory.instance.objectNode());
  }

  private static StepException incident(String detail, ObjectNode data) {
    return new StepException(ERROR_TYPE, detail, null, data.put("runtime", RUNTIME))
        .status(500)
        .title("Error in workflow code")
        .effect(StepEffect.NONE)
        .nonRetryable();
  }
}
