package example.pawl.function;

/** The run has been cancelled, or the function has read a future that it has cancelled. */
public final class CancelledException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CancelledException(String message) {
    super(message);
  }
}
