package example.pawl.test;

import example.pawl.internal.function.Coroutine;
import example.pawl.internal.function.Deadline;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A call of a handler. It runs only while the test waits for it, so that a test is repeatable. */
final class SandboxAttempt {
  private static final ThreadLocal<SandboxAttempt> CURRENT = new ThreadLocal<>();

  final JsonNode assignment;
  final TestStep step;
  @Nullable Object output;
  @Nullable Throwable error;

  private final Coroutine coroutine;
  private long wakeMs;
  private boolean isInterrupted;
  private boolean hasEnded;

  SandboxAttempt(JsonNode assignment, TestStep step, Callable<?> handler) {
    this.assignment = assignment;
    this.step = step;
    this.coroutine = new Coroutine(() -> call(handler));
  }

  private void call(Callable<?> handler) {
    CURRENT.set(this);
    try {
      output = handler.call();
      if (!step.isDetached()) {
        step.cancellation.checkNotStopped();
      }
    } catch (Throwable e) {
      error = e;
    } finally {
      CURRENT.remove();
      hasEnded = true;
    }
  }

  static void sleep(Duration duration) throws InterruptedException {
    SandboxAttempt attempt = CURRENT.get();
    if (attempt == null) {
      throw new IllegalStateException(
          "only a handler in a sandbox can call Sandbox.sleep; a test calls skip, and a function"
              + " calls ctx.sleep");
    }

    attempt.wakeMs += duration.toMillis();
    attempt.coroutine.suspend();
    if (attempt.isInterrupted || attempt.coroutine.isEvicted()) {
      attempt.isInterrupted = false; // The handler can sleep again while it stops.
      attempt.step.cancellation.markSeen();
      throw new InterruptedException("the step was cancelled");
    }
  }

  /** Runs the handler until it sleeps or ends, and returns whether it has ended. */
  boolean resume(long nowMs) throws InterruptedException {
    wakeMs = nowMs;
    coroutine.resume(
        Deadline.IN_TESTS,
        trace -> "the handler of " + step.type() + " is blocked; wait with Sandbox.sleep");
    return hasEnded;
  }

  long wakeMs() {
    return wakeMs;
  }

  /** Ends the current sleep with an exception, as a worker interrupts a handler. */
  void revoke() {
    step.cancel();
    isInterrupted = true;
    wakeMs = 0;
  }

  /** Lets the handler end without the sandbox. */
  void abandon() {
    step.cancel();
    coroutine.evict();
  }
}
