package example.pawl.function;

/** The function has read a future whose {@link WorkflowFuture#withTimeout timeout} has expired. */
public final class TimedOutException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public TimedOutException(String message) {
    super(message);
  }
}
