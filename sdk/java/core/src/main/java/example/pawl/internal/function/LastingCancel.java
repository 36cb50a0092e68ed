package example.pawl.internal.function;

import example.pawl.StepException;
import example.pawl.function.CancelledException;
import example.pawl.internal.Json;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Rejects the operations of a function that has caught a lasting cancel.
 *
 * <p>Rejected work is either a clean-up without a shield, which an operator must know of, or the
 * next iteration of a loop with "catch (Exception e)", which needs nobody. It is an iteration if
 * the same chain of calls has started work before the cancel, other than after an error. The
 * compiler copies a finally block for exceptions, so that block is a new chain.
 *
 * <p>A loop over items runs to its end, because a shielded clean-up can follow it. A loop that only
 * repeats its operations is taken for endless, and is left as if it had rethrown the cancel.
 */
final class LastingCancel {
  /** A bounded loop usually has fewer: a poll every five seconds for an hour has 720. */
  private static final int REPETITIONS_MAX = 900;

  /** No list of items is this long. */
  private static final int REJECTIONS_MAX = 110_000;

  /** Later exceptions have no stack trace, which the function would log for each item. */
  private static final int TRACED_REJECTIONS_MAX = 10;

  private final Program program;
  private final Set<Long> ordinaryChains = new HashSet<>();
  private final Set<Long> rejectedOperations = new HashSet<>();
  private boolean followsError;
  private boolean hasWarned;
  private int rejections;

  /** The rejections since the last new operation. */
  private int repetitions;

  private @Nullable StepException skippedCleanUp;
  private @Nullable Error loopExit;

  LastingCancel(Program program) {
    this.program = program;
  }

  /** Notes that the function gets an operation's exception, so its next work may be a clean-up. */
  void noteError() {
    followsError = true;
  }

  /** Notes that the function starts work before its cancel. */
  void noteWork() {
    if (!followsError) {
      ordinaryChains.add(Defects.callChain());
    }
    followsError = false;
  }

  /** Always throws. The command has what tells the operation from another one of its line. */
  void reject(boolean isWork, String name, JsonNode command) {
    if (++rejections > REJECTIONS_MAX) {
      throw program.misuse(
          "the function catches its cancel in an endless loop; rethrow CancelledException, or leave"
              + " the loop if ctx.isCancelled()");
    }

    long chain = Defects.callChain();
    if (isWork) {
      noteSkipped(name, !ordinaryChains.contains(chain));
    }

    boolean isNew = rejectedOperations.add(chain ^ Arrays.hashCode(Json.write(command)));
    repetitions = isNew ? 0 : repetitions + 1;
    if (repetitions >= REPETITIONS_MAX) {
      throw leaveLoop();
    }

    CancelledException cancel = new CancelledException("the run was cancelled");
    if (rejections > TRACED_REJECTIONS_MAX) {
      cancel.setStackTrace(new StackTraceElement[0]);
    }
    throw cancel;
  }

  private void noteSkipped(String name, boolean mayBeCleanUp) {
    boolean isFirstCleanUp = mayBeCleanUp && skippedCleanUp == null;
    if (hasWarned && !isFirstCleanUp) {
      return;
    }

    String source = Defects.caller();
    String text =
        name
            + " was skipped, because the run is cancelled; rethrow CancelledException, and clean"
            + " up inside ctx.shield";
    hasWarned = true;
    program.warn(source, text);
    if (isFirstCleanUp) {
      skippedCleanUp =
          new StepException("runtime", source + ": " + text)
              .status(500)
              .title("Incomplete clean-up");
    }
  }

  private Error leaveLoop() {
    if (loopExit == null) {
      loopExit = new Program.Unwinding("the function is leaving a loop that catches its cancel");
      program.warn(
          Defects.caller(),
          "the loop keeps catching the cancel, so the function ends here, and only its finally"
              + " blocks still run; rethrow CancelledException");
    }
    return loopExit;
  }

  boolean isLoopExit(Throwable error) {
    return error == loopExit;
  }

  /** Describes the first rejected work that may be a clean-up. */
  @Nullable StepException skippedCleanUp() {
    return skippedCleanUp;
  }
}
