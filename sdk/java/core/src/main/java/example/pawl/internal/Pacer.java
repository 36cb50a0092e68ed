package example.pawl.internal;

/** Spaces out waits that return early without news, as behind a proxy that removes Prefer. */
public final class Pacer {
  private static final long ORIGIN = System.nanoTime();

  private long intervalMs;
  private long earliest;

  /** Returns the milliseconds of a monotonic clock. */
  public static long now() {
    return (System.nanoTime() - ORIGIN) / 1_000_000;
  }

  /** Sleeps. Returns false, with the interrupt status set, if the thread is interrupted. */
  static boolean sleep(long ms) {
    try {
      Thread.sleep(Math.max(ms, 0));
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Returns immediately the first time and after a full wait, and at {@code limit} at the latest.
   */
  public void pause(long limit) {
    sleep(Math.min(earliest, limit) - now());
    intervalMs = Math.min(Math.max(2 * intervalMs, 50), 1000);
    earliest = now() + intervalMs;
  }
}
