package example.pawl.internal.function;

import example.pawl.function.CancelledException;
import example.pawl.function.TimedOutException;
import java.io.IOException;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The state behind a future: an operation of the engine, or a wait for a message. */
public abstract class Operation {
  /** Converts a result or a message to the application's type. */
  public interface Decoder {
    @Nullable Object read(JsonNode json) throws IOException;
  }

  /** Work has an effect outside the run. With {@code stopMs}, a cancel waits for the handler. */
  public record Policy(
      boolean isWork,
      boolean isCompensable,
      boolean isHarmless,
      boolean pausesOnError,
      long stopMs) {
    public static final Policy WAIT = new Policy(false, false, false, false, 0);
    public static final Policy WORK = new Policy(true, false, false, false, 0);
    public static final Policy CHILD = new Policy(true, true, false, false, 0);
  }

  enum State {
    OPEN,
    STOPPING,
    COMPLETED,
    FAILED,
    CANCELLED,
    TIMED_OUT
  }

  final Program program;
  final String name;
  final String source;

  /** The outermost shield in which the operation has started, or 0. */
  final long shield;

  State state = State.OPEN;

  /** The position of the outcome among all outcomes and messages of the run. */
  long order;

  @Nullable Object value;

  /** Notifies the current wait, or the owner of a timeout. */
  @Nullable Consumer<Operation> onEnd;

  private @Nullable Operation timeout;

  Operation(Program program, String name, String source) {
    this.program = program;
    this.name = name;
    this.source = source;
    this.shield = program.waits().currentShield();
  }

  /** Ends an open operation as CANCELLED or TIMED_OUT, possibly after STOPPING. */
  abstract void abandon(State end);

  /** Records that the function has seen the outcome. */
  abstract void take();

  /** Records that the function no longer needs the outcome. */
  abstract void dismiss();

  /** Records that another operation has ended first. */
  void lose() {}

  /** Records that the function is using the future, possibly after {@link #lose}. */
  public void resume() {}

  /** Answers the function's question whether the operation is done. */
  public boolean check() {
    return isDone();
  }

  public final boolean isDone() {
    return state != State.OPEN && state != State.STOPPING;
  }

  public final boolean isAbandoned() {
    return state == State.CANCELLED || state == State.TIMED_OUT;
  }

  public @Nullable Object read() {
    take();
    if (isAbandoned()) {
      program.waits().lasting.noteError();
    }
    return switch (state) {
      case COMPLETED -> value;
      case CANCELLED -> throw new CancelledException(name + " was cancelled");
      case TIMED_OUT -> throw new TimedOutException(name + " has timed out");
      case OPEN, STOPPING, FAILED -> throw new AssertionError(state);
    };
  }

  public final void cancel() {
    dismiss();
    if (state == State.OPEN) {
      abandon(State.CANCELLED);
    }
  }

  public void expireAt(Instant time) {
    if (state != State.OPEN) {
      return;
    }
    stopTimeout();
    timeout = program.operations().startTimer(time);
    timeout.onEnd =
        timer -> {
          if (timer.state == State.COMPLETED && state == State.OPEN) {
            abandon(State.TIMED_OUT);
          }
        };
  }

  final void stopTimeout() {
    if (timeout != null) {
      timeout.cancel();
      timeout = null;
    }
  }

  final void end(State end, long position) {
    assert !isDone();
    state = end;
    order = position;
    stopTimeout();
    if (onEnd != null) {
      onEnd.accept(this);
    }
  }
}
