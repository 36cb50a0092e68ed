package example.pawl.internal;

import example.pawl.StepEffect;
import example.pawl.StepException;

/** Records whether the handler of one attempt has seen its cancellation. */
public final class Cancellation {
  private volatile boolean isSeen;

  public Cancellation() {}

  public void markSeen() {
    isSeen = true;
  }

  /** Throws if the handler may have returned early because of its cancellation. */
  public void checkNotStopped() {
    if (isSeen) {
      throw new StepException(
              "runtime", "the handler has seen its cancellation, so its work may be incomplete")
          .status(500)
          .title("Step cancelled")
          .effect(StepEffect.UNKNOWN);
    }
  }
}
