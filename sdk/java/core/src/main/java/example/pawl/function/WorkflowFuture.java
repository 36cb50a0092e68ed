package example.pawl.function;

import example.pawl.internal.function.Operation;
import example.pawl.internal.function.Program;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of an operation that has started. Only the function's own thread can use it. */
public final class WorkflowFuture<T extends @Nullable Object> {
  final Operation operation;
  private final Program program;

  WorkflowFuture(Program program, Operation operation) {
    this.program = program;
    this.operation = operation;
  }

  /**
   * Waits for the result.
   *
   * @throws StepFailedException if the operation has failed
   * @throws CancelledException if the operation or the run is cancelled
   * @throws TimedOutException if the timeout has expired
   */
  public T get() {
    program.enter();
    program.waits().first(List.of(operation));
    return read();
  }

  @SuppressWarnings("unchecked") // The context has given the operation a decoder for this type.
  T read() {
    return (T) operation.read();
  }

  /**
   * Waits like {@link #get}, but returns false if this future has timed out or was cancelled.
   *
   * @throws StepFailedException if the operation has failed
   * @throws CancelledException if the run is cancelled meanwhile
   */
  public boolean await() {
    program.enter();
    program.waits().first(List.of(operation));
    if (operation.isAbandoned()) {
      return false;
    }
    operation.read();
    return true;
  }

  /**
   * Returns whether {@link #get} would return or throw immediately. Outcomes arrive only while the
   * function waits. To look for a signal between steps, use {@link WorkflowContext#poll}.
   */
  public boolean isDone() {
    program.enter();
    return operation.check();
  }

  /** Ends the operation if it is open, and dismisses its error. It reverses no step. */
  public void cancel() {
    program.enter();
    operation.cancel();
  }

  /**
   * Cancels the operation unless it ends within this time from now, and returns this future. It
   * replaces an earlier timeout.
   */
  public WorkflowFuture<T> withTimeout(Duration timeout) {
    program.enter();
    operation.expireAt(program.now().plus(timeout));
    return this;
  }
}
