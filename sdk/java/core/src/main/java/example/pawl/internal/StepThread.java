package example.pawl.internal;

/**
 * The default thread of handlers. Its interrupt status alone cannot tell a handler that has missed
 * an interrupt from one that has polled the status, or has caught the exception and restored it.
 */
public final class StepThread extends Thread {
  private volatile boolean hasNoticedInterrupt;

  /** Creates a daemon thread that inherits no thread-local values. */
  public StepThread(Runnable task) {
    super(null, task, "pawl-step", 0, false);
    setDaemon(true);
    setContextClassLoader(currentThread().getContextClassLoader());
  }

  @Override
  public boolean isInterrupted() {
    boolean isSet = super.isInterrupted();
    if (isSet) {
      hasNoticedInterrupt = true;
    }
    return isSet;
  }

  @Override
  public void interrupt() {
    if (currentThread() == this) {
      hasNoticedInterrupt = true;
    }
    super.interrupt();
  }

  void beginStep() {
    hasNoticedInterrupt = false;
  }

  /** Returns whether an interrupt is pending that the handler has neither read nor cleared. */
  boolean hasUnseenInterrupt() {
    return super.isInterrupted() && !hasNoticedInterrupt;
  }
}
