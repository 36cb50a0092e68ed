package example.pawl.function;

import org.jspecify.annotations.Nullable;

/**
 * A function has a defect, or differs from its history. A worker reports this as an incident, and a
 * test receives the exception.
 */
public final class WorkflowCodeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public WorkflowCodeException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
