package example.pawl.internal.function;

import example.pawl.JsonCodec;
import example.pawl.function.WorkflowCodeException;
import example.pawl.internal.Failures;
import example.pawl.internal.Json;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Serves the functions of a worker from a cache of suspended runs. One thread at a time owns a run.
 * A new turn keeps the ownership until the cluster has accepted or rejected that turn.
 */
public final class Host {
  private static final long LONG_RUN_TURNS = 10_000;
  private static final int DEFECTS_MAX = 1000;

  /** The worker's options for functions. */
  public record Settings(int cacheSize, Duration stallTimeout) {
    public static final Settings DEFAULT = new Settings(2000, Duration.ofSeconds(10));
  }

  /** A step that the worker holds. The operation of a turn step is 0. */
  public record Held(String type, String run, String fence, int rules, long operation) {}

  /** A turn for a report. Call {@link #decide} exactly once. */
  public record Proposal(byte[] json, Consumer<Boolean> onVerdict) {
    public void decide(boolean isAccepted) {
      onVerdict.accept(isAccepted);
    }
  }

  /** A run after the turn with a fence. */
  private record Position(String run, String fence) {}

  private static final class Run {
    final String id;
    final Semaphore ownership = new Semaphore(1, true);
    @Nullable Execution execution;

    /** The owner and the threads that wait. The lock of the host guards it. */
    int users;

    /** The last operation before the turn in flight. */
    volatile long confirmedId;

    Run(String id) {
      this.id = id;
    }

    void discard() {
      if (execution != null) {
        execution.close();
        execution = null;
      }
    }
  }

  private final Registry registry;
  private final JsonCodec codec;
  private final long stallMs;
  private final Map<String, Run> runs = new HashMap<>();
  private final Set<Run> idle = new LinkedHashSet<>();
  private final Set<Watchdog> stalled = ConcurrentHashMap.newKeySet();
  private int cacheSize;

  /** These wait for a turn step. The lock of the host guards them. */
  private final Map<Position, WorkflowCodeException> defects = new LinkedHashMap<>();

  private volatile BiConsumer<String, String> wake = (run, fence) -> {};

  public Host(Registry registry, JsonCodec codec, Settings settings) {
    this.registry = registry;
    this.codec = codec;
    this.cacheSize = settings.cacheSize();
    this.stallMs = settings.stallTimeout().toMillis();
  }

  public Registry registry() {
    return registry;
  }

  public boolean serves(String type) {
    return registry.types().contains(type);
  }

  public boolean isStalled() {
    return !stalled.isEmpty();
  }

  /** Sets the request for a turn step, which takes a run and the fence of its last turn. */
  public void wakeWith(BiConsumer<String, String> request) {
    wake = request;
  }

  public synchronized void close() {
    cacheSize = 0;
    evict();
  }

  /**
   * Serves a turn step. Returns null if the function has already consumed its inputs.
   *
   * @param pages returns the recorded turns after a number
   * @throws WorkflowCodeException if the function has a defect
   */
  public @Nullable Proposal takeTurn(Held step, JsonNode offer, LongFunction<JsonNode> pages)
      throws InterruptedException {
    Execution.requireRules(Math.min(step.rules(), Execution.RULES));
    Run run = join(step.run());
    acquire(run, Long.MAX_VALUE);

    Watchdog watchdog = new Watchdog();
    try {
      throwNotedDefect(new Position(run.id, offer.path("fence").asString()));
      catchUp(run, step, offer, pages, watchdog);
      return propose(
          run,
          run.execution.takeTurn(
              offer.path("turn").asLong(), offer.path("inputs"), step.fence(), watchdog));
    } catch (InterruptedException | RuntimeException | Error e) {
      release(run, false);
      throw e;
    } finally {
      stalled.remove(watchdog);
    }
  }

  private void catchUp(
      Run run, Held step, JsonNode offer, LongFunction<JsonNode> pages, Watchdog watchdog)
      throws InterruptedException {
    long number = offer.path("turn").asLong();
    Execution cached = run.execution;
    if (cached != null && cached.number() > 0) {
      if (cached.number() > number || cached.isAt(number, offer.path("fence").asString())) {
        return;
      }
      List<JsonNode> turns = cached.readTurns(pages, cached.number() - 1);
      if (!turns.isEmpty()
          && cached.isAt(
              turns.get(0).path("number").asLong(), turns.get(0).path("fence").asString())) {
        cached.replay(turns.subList(1, turns.size()), watchdog);
        return;
      }
    }

    run.discard();
    Execution fresh = registry.execution(step.type(), codec, Execution.Checks.CHANGED_CODE);
    fresh.onMisuse(defect -> {
      // The function may be waiting for the caller, and keeps its run until then.
      Thread thread = new Thread(() -> noteDefect(run.id, fresh, defect), "pawl-wake");
      thread.setDaemon(true);
      thread.start();
    });
    run.execution = fresh;
    run.execution.replay(number == 0 ? List.of() : run.execution.readTurns(pages, 0), watchdog);
  }

  /** Keeps a defect for a turn step, and asks for one. The function may have left the cache. */
  private void noteDefect(String id, Execution execution, WorkflowCodeException defect) {
    Run run = join(id);
    run.ownership.acquireUninterruptibly(); // A turn in flight may yet be rejected.
    String fence = execution.validFence();
    if (fence != null) {
      keepDefect(new Position(id, fence), defect);
    }
    release(run, run.execution != execution);

    if (fence != null) {
      wake.accept(id, fence);
    }
  }

  private synchronized void keepDefect(Position position, WorkflowCodeException defect) {
    defects.put(position, defect);
    if (defects.size() > DEFECTS_MAX) {
      defects.remove(defects.keySet().iterator().next());
    }
  }

  private synchronized void throwNotedDefect(Position position) {
    WorkflowCodeException defect = defects.remove(position);
    if (defect != null) {
      throw defect;
    }
  }

  /**
   * Returns the turn that consumes a step's result, which saves a turn step. Returns null if the
   * run is not cached, or has no turn within {@code patienceMs}. It never fails the step.
   */
  public @Nullable Proposal carry(Held step, byte[] output, long at, long patienceMs)
      throws InterruptedException {
    Run run = joinToCarry(step);
    if (run == null || !acquire(run, patienceMs / 2)) {
      return null;
    }

    try {
      JsonNode value = Values.asRecorded(output);
      JsonNode result =
          Values.object()
              .put("input", "result")
              .put("id", step.operation())
              .put("at", at)
              .set("value", value);
      Execution execution = run.execution;
      boolean canCarry = value != null && execution != null && execution.canCarry(result);
      return propose(
          run,
          canCarry
              ? execution.takeTurn(
                  execution.number(), List.of(result), step.fence(), new Deadline(patienceMs / 2))
              : null);
    } catch (InterruptedException e) {
      release(run, false);
      throw e;
    } catch (RuntimeException | Error e) { // The turn step that follows reports the defect.
      release(run, false);
      return null;
    }
  }

  private @Nullable Proposal propose(Run run, @Nullable JsonNode turn) {
    if (turn == null) {
      release(run, true);
      return null;
    }
    byte[] json = Json.write(turn);
    Excess.checkTurn(turn, json.length);
    if (run.execution.number() == LONG_RUN_TURNS) {
      Failures.LOG.log(
          Level.WARNING,
          "the run %s has taken %d turns, which slows its replay; call ctx.continueWith"
              .formatted(run.id, LONG_RUN_TURNS));
    }
    return new Proposal(json, isAccepted -> release(run, isAccepted));
  }

  private synchronized Run join(String id) {
    Run run = runs.computeIfAbsent(id, Run::new);
    run.users++;
    idle.remove(run);
    return run;
  }

  /**
   * A step can finish before the answer to the turn that has started it. Only such a step waits.
   */
  private synchronized @Nullable Run joinToCarry(Held step) {
    Run run = runs.get(step.run());
    return run != null && (run.users == 0 || run.users == 1 && step.operation() > run.confirmedId)
        ? join(run.id)
        : null;
  }

  private boolean acquire(Run run, long ms) throws InterruptedException {
    boolean isOwner = false;
    try {
      isOwner = run.ownership.tryAcquire(ms, TimeUnit.MILLISECONDS);
      return isOwner;
    } finally {
      if (!isOwner) {
        leave(run);
      }
    }
  }

  private void release(Run run, boolean isValid) {
    assert run.ownership.availablePermits() == 0;
    if (!isValid && run.execution != null) {
      run.execution.invalidate();
    }
    if (isValid && run.execution != null && run.execution.canContinue()) {
      run.confirmedId = run.execution.lastId();
    } else {
      run.discard();
    }
    leave(run);
    run.ownership.release();
  }

  private synchronized void leave(Run run) {
    if (--run.users > 0) {
      return;
    }
    if (run.execution == null) {
      runs.remove(run.id);
    } else {
      idle.add(run);
      evict();
    }
  }

  private void evict() {
    while (idle.size() > cacheSize) {
      Run oldest = idle.iterator().next();
      idle.remove(oldest);
      runs.remove(oldest.id);
      oldest.discard();
    }
  }

  /** Reports a slow turn, and keeps waiting for it. */
  private final class Watchdog implements Coroutine.Patience {
    @Override
    public long ms() {
      return stallMs;
    }

    @Override
    public void expire(String description) {
      Failures.LOG.log(Level.WARNING, description);
      stalled.add(this);
    }
  }
}
