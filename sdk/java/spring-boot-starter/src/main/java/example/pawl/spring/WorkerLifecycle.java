package example.pawl.spring;

import example.pawl.Worker;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.SmartLifecycle;

/** Runs the worker. Spring stops all lifecycles before it closes a bean such as a data source. */
final class WorkerLifecycle implements SmartLifecycle, SmartInitializingSingleton {
  /** The worker stops after the web server, whose last requests may wait for its steps. */
  static final int PHASE = DEFAULT_PHASE - 4096;

  private final Worker worker;
  private final BooleanSupplier registration;
  private volatile boolean hasHandlers;
  private volatile boolean isRunning;

  /** The registration returns whether the worker has anything to serve. */
  WorkerLifecycle(Worker worker, BooleanSupplier registration) {
    this.worker = worker;
    this.registration = registration;
  }

  Optional<Worker> worker() {
    return hasHandlers ? Optional.of(worker) : Optional.empty();
  }

  @Override
  public void afterSingletonsInstantiated() {
    hasHandlers = registration.getAsBoolean();
  }

  @Override
  public void start() {
    worker().ifPresent(Worker::start);
    isRunning = true;
  }

  /** Blocks, so that Spring's timeout for a phase cannot end the drain. */
  @Override
  public void stop() {
    worker().ifPresent(Worker::close);
    isRunning = false;
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
