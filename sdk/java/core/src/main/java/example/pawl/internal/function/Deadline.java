package example.pawl.internal.function;

import example.pawl.function.WorkflowCodeException;

/** Abandons a function that computes or blocks for this long. */
public record Deadline(long ms) implements Coroutine.Patience {
  /** The limit in a sandbox and in a replay check, which leaves time for a debugger. */
  public static final Deadline IN_TESTS = new Deadline(600_000);

  @Override
  public void expire(String description) {
    throw new WorkflowCodeException(description, null);
  }
}
