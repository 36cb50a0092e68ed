package example.pawl.spring;

import example.pawl.Worker;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Exits with status 1 if the worker of an application without a web server fails. The JVM would
 * otherwise exit with 0, or keep running without serving steps.
 */
final class FailureExit implements SmartLifecycle {
  private final Worker worker;
  private volatile @Nullable Thread watcher;

  FailureExit(Worker worker) {
    this.worker = worker;
  }

  /** A main method that has not returned, such as that of a test runner, keeps its JVM. */
  private void watch(Thread main) {
    try {
      worker.join();
      if (worker.state() == Worker.State.FAILED) {
        main.join();
        if (isRunning()) {
          System.exit(1); // Spring's shutdown hook closes the context.
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void start() {
    Thread starter = Thread.currentThread();
    if ("main".equals(starter.getName())) {
      watcher = new Thread(() -> watch(starter), "pawl-exit");
      watcher.start();
    }
  }

  @Override
  public void stop() {
    Thread stopped = watcher;
    watcher = null;
    if (stopped != null) {
      stopped.interrupt();
    }
  }

  @Override
  public boolean isRunning() {
    return watcher != null;
  }

  @Override
  public int getPhase() {
    return WorkerLifecycle.PHASE + 1;
  }
}
