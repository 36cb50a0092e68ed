package example.pawl;

import example.pawl.function.WorkflowFunction;
import example.pawl.internal.Service;
import example.pawl.internal.StepThread;
import example.pawl.internal.function.Host;
import example.pawl.internal.function.Registry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Executes the steps of workflows. Register the handlers and the middleware before it starts. */
public final class Worker implements AutoCloseable {
  private static final int CONCURRENCY_MAX = 4096;

  /** The state of a worker, for a health check. */
  public enum State {
    /** No poll has been answered yet. */
    STARTING,
    /** The last poll was answered. Only in this state can the worker be ready. */
    SERVING,
    /** The worker was serving, and its polls now fail on every gateway. */
    RECONNECTING,
    /** The worker is finishing its steps before it stops. */
    DRAINING,
    /** The worker has not been started, or has stopped on request. */
    STOPPED,
    /** The connection is invalid, or the cluster has rejected the worker. */
    FAILED
  }

  private final Service.Settings settings;
  private final Host.Settings hosting;
  private final Registry functions = new Registry();
  private final Map<String, Middleware.Next> handlers = new TreeMap<>();
  private final List<Middleware> middleware = new ArrayList<>();
  private volatile @Nullable Service service;

  private Worker(Service.Settings settings, Host.Settings hosting) {
    this.hosting = hosting;
    this.settings = settings;
  }

  public static Builder builder() {
    return new Builder();
  }

  /**
   * Registers the handler of a step type. Input of another form fails the step with "validation".
   */
  @SuppressWarnings("unchecked") // The codec returns an instance of the input type.
  public <I extends @Nullable Object, O extends @Nullable Object> Worker handle(
      StepType<I, O> type, Handler<? super I, ? extends O> handler) {
    return handle(type.name(), step -> handler.handle((I) step.input(type.inputType()), step));
  }

  /** Registers a handler that decodes the input itself, with {@link Step#input}. */
  public synchronized Worker handle(String type, Middleware.Next handler) {
    requireStopped();
    if (functions.types().contains(type) || handlers.putIfAbsent(type, handler) != null) {
      throw new IllegalArgumentException("the step type " + type + " already has a handler");
    }
    return this;
  }

  /** Registers functions, which the worker deploys when it starts. */
  public synchronized Worker register(WorkflowFunction<?, ?>... added) {
    requireStopped();
    for (WorkflowFunction<?, ?> function : added) {
      functions.add(function, handlers.keySet());
    }
    return this;
  }

  /** Returns the step types that have a handler, and NAME:VERSION for each function. */
  public synchronized List<String> stepTypes() {
    return Stream.concat(handlers.keySet().stream(), functions.types().stream()).toList();
  }

  /** Adds middleware to all handlers. The first is the outermost. */
  public synchronized Worker use(Middleware added) {
    requireStopped();
    middleware.add(added);
    return this;
  }

  private void requireStopped() {
    if (service != null && !service.hasEnded()) {
      throw new IllegalStateException("the worker has already started");
    }
  }

  /**
   * Serves steps in the background until {@link #close}, through any outage.
   *
   * @throws PawlException if the connection has no valid URL or token, or if the cluster rejects
   *     the definition of a function
   */
  public synchronized Worker start() {
    requireStopped();
    if (stepTypes().isEmpty()) {
      throw new IllegalStateException("the worker has no handler; call handle first");
    }
    Map<String, Middleware.Next> byType = new HashMap<>(handlers);
    Host host = new Host(functions, settings.connection().codec(), hosting);
    Middleware.Next chain = step -> byType.get(step.type()).call(step);
    for (int i = middleware.size() - 1; i >= 0; i--) {
      Middleware outer = middleware.get(i);
      Middleware.Next inner = chain;
      chain = step -> outer.around(step, inner);
    }
    service = new Service(settings, stepTypes(), chain, host);
    service.start();
    return this;
  }

  /**
   * Serves steps until the JVM shuts down, the thread is interrupted or the worker is closed. The
   * JVM waits for the drain.
   *
   * @throws PawlException if the worker fails
   */
  public void run() {
    start();
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "pawl-shutdown"));
    try {
      join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      close();
    }
    if (state() == State.FAILED) {
      throw error().orElseThrow();
    }
  }

  /** Waits until the worker has stopped or failed. */
  public void join() throws InterruptedException {
    if (service != null) {
      service.awaitEnd();
    }
  }

  /** Finishes the steps that have started, for up to the drain timeout, and then stops. */
  @Override
  public void close() {
    Service running = service;
    boolean wasInterrupted = false;
    while (running != null && !running.hasEnded()) {
      running.stop();
      try {
        running.awaitEnd();
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  public State state() {
    return service == null ? State.STOPPED : service.state();
  }

  /**
   * Returns whether a function has been computing or blocking for longer than the stall timeout.
   */
  public boolean isStalled() {
    return service != null && service.isStalled();
  }

  /** Returns whether the worker is serving and not stalled, for a readiness probe. */
  public boolean isReady() {
    return state() == State.SERVING && !isStalled();
  }

  /**
   * Returns the reason for FAILED, or the error of the last poll while starting or reconnecting.
   */
  public Optional<PawlException> error() {
    return Optional.ofNullable(service).map(Service::error);
  }

  /** Builds a worker. */
  public static final class Builder {
    private Connection connection = Connection.fromEnvironment();
    private int concurrency = 16;
    private Duration drainTimeout = Duration.ofSeconds(25);
    private String name = "java";
    private String version = "";
    // A virtual thread yields only when it blocks, so one computing handler for each processor
    // would stall all other handlers, and every function of the process.
    private ThreadFactory threadFactory = StepThread::new;
    private boolean reusesThreads = true;
    private int cacheSize = Host.Settings.DEFAULT.cacheSize();
    private Duration stallTimeout = Host.Settings.DEFAULT.stallTimeout();

    private Builder() {}

    public Builder connection(Connection value) {
      connection = value;
      return this;
    }

    /** Sets the number of steps that run concurrently. The default is 16. */
    public Builder concurrency(int value) {
      if (value < 1 || value > CONCURRENCY_MAX) {
        throw new IllegalArgumentException(
            "the concurrency must be from 1 to " + CONCURRENCY_MAX + ", not " + value);
      }
      concurrency = value;
      return this;
    }

    /**
     * Sets how long handlers may take to finish when the worker stops. The default is 25 seconds.
     */
    public Builder drainTimeout(Duration value) {
      drainTimeout = value;
      return this;
    }

    /** Sets the program that "pawl worker ls" shows. */
    public Builder name(String value) {
      name = value;
      return this;
    }

    /** Sets the version that "pawl worker ls" shows. */
    public Builder version(String value) {
      version = value;
      return this;
    }

    /**
     * Sets the source of the handlers' threads, such as virtual threads. Use Java 25.0.3 or later
     * for those, because earlier updates can wake a virtual thread late or never.
     */
    public Builder threadFactory(ThreadFactory value) {
      threadFactory = value;
      return this;
    }

    /**
     * Sets whether a thread runs many steps, as it does by default. A new thread for each step is
     * slower, but no ThreadLocal then outlives its step.
     */
    public Builder reuseThreads(boolean value) {
      reusesThreads = value;
      return this;
    }

    /**
     * Sets how many suspended functions keep their thread. The others are replayed when they
     * resume. The default is 2,000.
     */
    public Builder cacheSize(int value) {
      if (value < 0) {
        throw new IllegalArgumentException("the cache size must be 0 or more, not " + value);
      }
      cacheSize = value;
      return this;
    }

    /**
     * Sets how long a function may compute or block before the worker is stalled. The default is 10
     * seconds.
     */
    public Builder stallTimeout(Duration value) {
      if (value.toMillis() < 1) {
        throw new IllegalArgumentException("the stall timeout must be positive, not " + value);
      }
      stallTimeout = value;
      return this;
    }

    public Worker build() {
      return new Worker(
          new Service.Settings(
              connection, concurrency, drainTimeout, name, version, threadFactory, reusesThreads),
          new Host.Settings(cacheSize, stallTimeout));
    }
  }
}
