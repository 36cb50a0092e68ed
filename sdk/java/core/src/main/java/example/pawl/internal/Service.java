package example.pawl.internal;

import example.pawl.Connection;
import example.pawl.Middleware;
import example.pawl.Outcome;
import example.pawl.PawlException;
import example.pawl.Worker.State;
import example.pawl.internal.function.Deployment;
import example.pawl.internal.function.Host;
import example.pawl.internal.function.Orphans;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One run of a worker. The cluster identifies a worker by its credential, so each token has a
 * session of its own. One session takes steps, and earlier ones finish theirs.
 */
public final class Service {
  /** The options of a worker. */
  public record Settings(
      Connection connection,
      int concurrency,
      Duration drainTimeout,
      String name,
      String version,
      ThreadFactory threadFactory,
      boolean reusesThreads) {}

  private static final long DEPLOY_PAUSE_MS = 1000;
  private static final long IDLE_THREAD_MS = 60_000;

  final Settings settings;
  final Middleware.Next handler;
  final Host host;

  /** The members that all polls share. */
  final Map<String, Object> identity = new HashMap<>();

  /** The running handlers of all sessions. */
  final AtomicInteger busy = new AtomicInteger();

  /** The failures of the session that takes steps. */
  Retries polls;

  private final Map<Session, Thread> finishing = new ConcurrentHashMap<>();
  private final Thread poller = thread("pawl-worker", this::run);
  private final ExecutorService threads;
  private final CountDownLatch ended = new CountDownLatch(1);
  private Gateways gateways;
  private String token;
  private boolean isDeployed;
  private volatile boolean isStopping;
  private volatile State state = State.STARTING;
  private volatile @Nullable PawlException error;

  public Service(Settings settings, List<String> types, Middleware.Next handler, Host host) {
    this.settings = settings;
    this.handler = handler;
    this.host = host;
    identity.putAll(
        Map.of(
            "types",
            types,
            "program",
            settings.name(),
            "version",
            settings.version(),
            "pid",
            ProcessHandle.current().pid(),
            "host",
            hostName()));
    // One thread creates the threads of single steps, so that none inherits from a handler.
    threads =
        settings.reusesThreads()
            ? newPool(settings.threadFactory())
            : Executors.newSingleThreadExecutor(task -> thread("pawl-launcher", task));
  }

  /**
   * Returns a pool that keeps only platform threads while they are idle. Virtual threads share one
   * heap of timers, which Java before 25.0.3 can leave out of order (JDK-8370887). A handler's
   * short sleep would then last until the timer of an idle thread expires.
   */
  private static ExecutorService newPool(ThreadFactory factory) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_THREAD_MS, TimeUnit.MILLISECONDS, new SynchronousQueue<>());
    pool.setThreadFactory(task -> {
      Thread thread = factory.newThread(task);
      if (thread != null && thread.isVirtual()) {
        pool.setKeepAliveTime(0, TimeUnit.MILLISECONDS);
      }
      return thread;
    });
    return pool;
  }

  /** InetAddress would look the name up, which can take seconds. */
  private static String hostName() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException e) {
      return Objects.toString(
          Gateways.firstOf(System.getenv("HOSTNAME"), System.getenv("COMPUTERNAME")), "");
    }
  }

  /** Returns a daemon thread that inherits no thread-local values. */
  public static Thread thread(String name, Runnable task) {
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .inheritInheritableThreadLocals(false)
            .unstarted(task);
    // It would get the system's class loader, which cannot see into the jar of a Spring
    // application.
    thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
    return thread;
  }

  void launch(Runnable work) {
    threads.execute(
        settings.reusesThreads() ? work : () -> settings.threadFactory().newThread(work).start());
  }

  /** Validates the connection, and starts to poll. */
  public void start() {
    try {
      gateways = new Gateways(settings.connection());
      token = gateways.tokens.get();
      deploy();
    } catch (PawlException e) {
      error = e;
      end();
      throw e;
    }
    polls = gateways.retries();
    poller.setDaemon(false);
    poller.start();
  }

  /** Deploys the functions, unless there is an outage. Throws if the cluster rejects one. */
  private void deploy() {
    try {
      Deployment.deploy(settings.connection(), host.registry());
      isDeployed = true;
    } catch (PawlException e) {
      synchronized (this) {
        if (isStopping) {
          return;
        }
        if (!e.isRetryable()) {
          throw e;
        }
        if (error == null) {
          Failures.LOG.log(Level.WARNING, "cannot deploy, retrying: " + e.getMessage());
        }
        error = e;
      }
    }
  }

  private void run() {
    try {
      while (!isDeployed && !isStopping && Pacer.sleep(DEPLOY_PAUSE_MS)) {
        deploy();
      }
      if (!host.registry().types().isEmpty()) {
        thread("pawl-orphans", () -> Orphans.watch(settings.connection(), Orphans.PAUSES, ended))
            .start();
      }
      while (token != null && !isStopping) {
        serve(new Session(this, gateways, token));
      }
      stop();
      Thread.interrupted();
      for (Thread thread : finishing.values()) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (PawlException e) {
      Failures.LOG.log(Level.ERROR, "the worker has stopped: " + e.getMessage());
      error = e;
    } finally {
      gateways.dropConnections();
      end();
    }
  }

  private void serve(Session session) {
    PawlException rejection = null;
    try {
      token = session.serve();
    } catch (AttemptException e) {
      rejection = e.toPublic(Outcome.NONE, null);
    } catch (RuntimeException | Error e) {
      rejection = new PawlException("INTERNAL", e.toString(), Outcome.NONE, false, e);
    }
    boolean isRejected = rejection != null;
    if (isRejected) {
      Failures.LOG.log(Level.ERROR, "the worker has stopped: " + rejection.getMessage());
      synchronized (this) {
        token = null;
        error = rejection;
        state = State.FAILED;
      }
    }
    Thread finisher =
        thread(
            "pawl-drain",
            () -> {
              try {
                session.finish(isRejected);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              } finally {
                finishing.remove(session);
              }
            });
    finishing.put(session, finisher);
    finisher.start();
  }

  private void end() {
    threads.shutdown();
    host.close();
    state = error != null ? State.FAILED : State.STOPPED;
    ended.countDown();
  }

  /** Begins the drain. The parked poll ends, so the cluster learns of it immediately. */
  public synchronized void stop() {
    if (!isStopping && ended.getCount() > 0) {
      isStopping = true;
      if (state != State.FAILED) {
        error = null;
        state = State.DRAINING;
      }
      poller.interrupt();
      finishing.keySet().forEach(session -> session.tasks.change(() -> {}));
    }
  }

  public void awaitEnd() throws InterruptedException {
    ended.await();
  }

  public boolean hasEnded() {
    return ended.getCount() == 0;
  }

  public State state() {
    return state;
  }

  public boolean isStalled() {
    return host.isStalled();
  }

  public @Nullable PawlException error() {
    return error;
  }

  boolean isStopping() {
    return isStopping;
  }

  /** Records a successful poll, or the last error of an outage. It logs the changes. */
  synchronized void notePoll(@Nullable AttemptException outage) {
    if (isStopping) {
      return;
    }
    if (outage != null && error == null) {
      Failures.LOG.log(Level.WARNING, "cannot poll, retrying: " + outage);
    } else if (outage == null && error != null) {
      Failures.LOG.log(Level.INFO, "the worker has reconnected");
    }
    error = outage == null ? null : outage.toPublic(Outcome.NONE, null);
    if (outage == null) {
      state = State.SERVING;
    } else if (state == State.SERVING) {
      state = State.RECONNECTING;
    }
  }
}
