package example.pawl.internal.function;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A thread that runs only while its host waits for it, so that the two need no other lock. */
public final class Coroutine {
  /** Decides how long the host waits for a function that computes or blocks. */
  public interface Patience {
    long ms();

    /** Called once when the time is up. The wait continues, unless this throws. */
    void expire(String description);
  }

  private final Semaphore resumed = new Semaphore(0);
  private final Semaphore suspended = new Semaphore(0);
  private final Runnable body;
  private @Nullable Future<?> task;
  private boolean isRunning;
  private volatile @Nullable Thread thread;
  private volatile boolean isEvicted;
  private volatile boolean hasEnded;

  public Coroutine(Runnable body) {
    this.body = body;
  }

  private static Future<?> start(Runnable task) {
    // A shared executor would keep a thread reachable after parkForever.
    ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    Future<?> started = executor.submit(task);
    executor.shutdown();
    return started;
  }

  /** Runs the body until it suspends or ends. After an exception, only {@link #evict} is valid. */
  public void resume(Patience patience, Function<StackTraceElement[], String> describe)
      throws InterruptedException {
    assert !isRunning && !isEvicted && !hasEnded;
    isRunning = true;
    if (task == null) {
      ClassLoader loader = Thread.currentThread().getContextClassLoader();
      task = start(() -> run(loader));
    } else {
      resumed.release();
    }

    if (!suspended.tryAcquire(patience.ms(), TimeUnit.MILLISECONDS)) {
      Thread stalled = thread;
      patience.expire(
          describe.apply(stalled == null ? new StackTraceElement[0] : stalled.getStackTrace()));
      suspended.acquire();
    }
    isRunning = false;
  }

  private void run(ClassLoader loader) {
    Thread.currentThread().setContextClassLoader(loader);
    thread = Thread.currentThread();
    try {
      body.run();
    } finally {
      end();
    }
  }

  private void end() {
    thread = null;
    hasEnded = true;
    suspended.release();
  }

  /** Returns control to the host, until the host resumes or evicts the body. */
  public void suspend() {
    if (!isEvicted) {
      suspended.release();
      resumed.acquireUninterruptibly();
    }
  }

  /**
   * Java cannot end a thread that catches every error, but one that nothing can wake is garbage.
   */
  void parkForever() {
    end();
    new Semaphore(0).acquireUninterruptibly();
  }

  /** Wakes the body, which must then unwind. It does not wait. */
  public void evict() {
    isEvicted = true;
    resumed.release();
    if (isRunning && task != null) {
      task.cancel(true);
    }
  }

  /** Waits until a body that was suspended at its eviction has unwound. */
  void awaitEnd() throws InterruptedException {
    assert isEvicted;
    if (task != null && !isRunning && !hasEnded) {
      suspended.acquire();
    }
  }

  public boolean isEvicted() {
    return isEvicted;
  }
}
