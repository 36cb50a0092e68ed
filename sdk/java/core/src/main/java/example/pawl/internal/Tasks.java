package example.pawl.internal;

import example.pawl.JsonCodec;
import example.pawl.Step;
import example.pawl.StepException;
import example.pawl.internal.Task.End;
import example.pawl.internal.codec.MappedCodec;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Holds the steps of one session, and runs their handlers. */
final class Tasks {
  final ReentrantLock lock = new ReentrantLock();
  final Map<String, Task> held = new HashMap<>();
  final Deque<Task> unsent = new ArrayDeque<>();
  final Condition hasUnsent = lock.newCondition();

  /** Reports that are large, or that a proxy has rejected. Each is sent alone. */
  final Deque<Task> aside = new ArrayDeque<>();

  final Condition hasAside = lock.newCondition();

  /** Signalled when a handler returns, a fence is released or the session's state changes. */
  private final Condition changed = lock.newCondition();

  private final Service service;
  private final Session session;

  /** The fences released since the current poll was sent, whose answer may still contain them. */
  private final Set<String> released = new HashSet<>();

  private final Deque<Task> waiting = new ArrayDeque<>();

  /** Counted as running; each is about to get a thread. */
  private final Deque<Task> starting = new ArrayDeque<>();

  /** A thread has been started, and has not taken its task yet. */
  private boolean hasSpare;

  /** The results that wait for a turn of their function. */
  private final AtomicInteger carrying = new AtomicInteger();

  private boolean isDraining;
  private boolean isClosed;
  private int running;
  private int runningTurns;
  private long leaseUntil;

  Tasks(Service service, Session session) {
    this.service = service;
    this.session = session;
  }

  <T> T get(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  void change(Runnable action) {
    lock.lock();
    try {
      action.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Waits until the condition holds under the lock, or for this long. */
  void await(long ms, BooleanSupplier isDone) throws InterruptedException {
    lock.lock();
    try {
      long left = TimeUnit.MILLISECONDS.toNanos(ms);
      while (left > 0 && !isDone.getAsBoolean()) {
        left = changed.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  /** The caller holds the lock. */
  int running() {
    return running;
  }

  /** Returns whether the next batch is about to grow. The caller holds the lock. */
  boolean expectsReports() {
    return unsent.size() < Reports.BATCH_MAX
        && (!starting.isEmpty() || runningTurns > 0 || carrying.get() > 0);
  }

  boolean holdsSteps() {
    return get(() -> !held.isEmpty());
  }

  /** Adds the held fences and the number of slots to a poll. */
  void beginPoll(Map<String, Object> poll) {
    change(() -> {
      released.clear();
      poll.put("held", new ArrayList<>(held.keySet()));
      poll.put("slots", isDraining ? 0 : slots());
    });
  }

  /** Returns the concurrency less the handlers of other sessions. */
  private int slots() {
    return Math.max(
        0, service.settings.concurrency() - service.busy.get() + running - runningTurns);
  }

  void endPoll(Assignment.Poll answer, long until) {
    change(() -> {
      for (String fence : answer.revoked()) {
        Task task = held.get(fence);
        if (task != null && task.cancelled != End.REVOKED) {
          if (task.hasStarted && task.end == null && Pacer.now() > leaseUntil) {
            task.logLostLease();
          }
          task.cancel(End.REVOKED);
          if (!task.hasStarted && task.end == null) {
            // A transfer can outlast the step's timeout. A return proves that it has not started.
            boolean isReported = task.reportsItsStop() || task.step.inputReference != null;
            end(task, isReported ? End.RETURNED : End.REVOKED);
          }
        }
      }
      for (Assignment step : answer.steps()) {
        if (!held.containsKey(step.fence) && !released.contains(step.fence)) {
          Task task = new Task(step, service.host.serves(step.type) && step.operation == 0);
          held.put(step.fence, task);
          if (step.inputReference != null && !isDraining) {
            task.fetcher = Service.thread("pawl-input", new Inputs(session, task)::fetch);
            task.fetcher.start();
          } else {
            enqueue(task);
          }
        }
      }
      leaseUntil = until;
      advance();
    });
  }

  private void enqueue(Task task) {
    if (task.isTurnStep) {
      waiting.addFirst(task);
    } else {
      waiting.add(task);
    }
  }

  void takeInput(Task task, byte[] input) {
    change(() -> {
      if (task.end == null) {
        task.fetcher = null;
        task.step.input = input;
        enqueue(task);
        advance();
      }
    });
  }

  /** Fails a step whose input cannot be fetched. Without a failure, it returns the step. */
  void endWithoutInput(Task task, @Nullable StepException failure) {
    change(() -> {
      if (task.end == null && failure != null) {
        task.value = Json.write(Failures.problemOf(failure));
        end(task, End.FAILED);
      } else if (task.end == null) {
        end(task, End.RETURNED);
      }
    });
  }

  /** Starts or returns the steps that wait. */
  private void advance() {
    while (!waiting.isEmpty()) {
      Task task = waiting.peek();
      long now = Pacer.now();
      if (task.end == null && (isDraining || now > task.step.expires)) {
        end(task, End.RETURNED);
      } else if (task.end == null) {
        if (now > leaseUntil || !task.isTurnStep && running - runningTurns >= slots()) {
          break;
        }
        task.hasStarted = true;
        count(task, 1);
        starting.add(task);
      }
      waiting.remove();
    }
    keepSpare();
  }

  private void count(Task task, int change) {
    running += change;
    if (task.isTurnStep) {
      runningTurns += change;
    } else {
      service.busy.addAndGet(change);
    }
  }

  /** Each thread starts its successor before it calls a handler, so quick handlers share a few. */
  private void keepSpare() {
    if (!starting.isEmpty() && !hasSpare) {
      hasSpare = true;
      service.launch(this::work);
    }
  }

  private void work() {
    Task task =
        get(() -> {
          hasSpare = false;
          return take();
        });
    while (task != null) {
      execute(task);
      task = service.settings.reusesThreads() ? get(this::take) : null;
    }
  }

  private @Nullable Task take() {
    Task task = starting.poll();
    keepSpare();
    if (task != null) {
      task.thread = Thread.currentThread();
      if (task.thread instanceof StepThread own) {
        own.beginStep();
      }
      if (task.cancelled != null) {
        task.thread.interrupt();
      }
    }
    return task;
  }

  private void execute(Task task) {
    End end = End.FAILED;
    Step step = new RunningStep(session, task, task.step.input);
    RunningStep.CURRENT.set(step);
    try {
      end = perform(task, step);
    } catch (FunctionTask.NotStartedException e) {
      end = End.RETURNED;
    } catch (Throwable e) { // An Error also fails only its step.
      task.value = Json.write(Failures.problemOf(e, codecFor(task)));
      task.provesEffect = !task.isTurnStep && Failures.provesEffect(e);
      if (task.cancelled == null) {
        task.logFailure(e);
      }
    } finally {
      RunningStep.CURRENT.set(null);
      conclude(task, end);
    }
  }

  private End perform(Task task, Step step) throws Exception {
    FunctionTask function = new FunctionTask(service.host, session, task);
    if (service.host.serves(step.type())) {
      function.takeTurn();
      return End.COMPLETED;
    }

    Object output;
    try {
      output = service.handler.call(step);
      if (!task.isDetached) {
        task.checkNotStopped();
      }
    } finally {
      session.streams.end(task);
    }
    if (task.isDetached) {
      return End.DETACHED;
    }
    task.value = encode(output, codecFor(task));
    carrying.incrementAndGet();
    try {
      function.carryTurn();
    } finally {
      carrying.decrementAndGet();
    }
    return End.COMPLETED;
  }

  private JsonCodec codecFor(Task task) {
    JsonCodec codec = session.gateways.codec;
    return task.step.operation == 0 ? codec : MappedCodec.forFunction(codec);
  }

  private byte[] encode(@Nullable Object output, JsonCodec codec) {
    try {
      return codec.write(output);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      throw Failures.undeliverable(
          "the handler's result cannot be serialised: " + Failures.messageOf(e));
    }
  }

  private void conclude(Task task, End end) {
    change(() -> {
      task.thread = null;
      Thread.interrupted(); // A cancellation must not reach the thread's next step.
      count(task, -1);
      // A revoked step is still reported if that is evidence of its effect.
      boolean isCancelled =
          task.cancelled == End.REVOKED
              ? end != End.COMPLETED && !task.provesEffect && !task.reportsItsStop()
              : task.cancelled != null && end == End.FAILED;
      if (isClosed) {
        task.decideTurn(false);
      }
      end(task, isCancelled ? task.cancelled : end);
      advance();
    });
  }

  private void end(Task task, End end) {
    task.end = end;
    if (task.fetcher != null) {
      task.fetcher.interrupt();
    }
    if (end == End.REVOKED) {
      release(task);
      return;
    }
    if (task.reportBytes() > Gateways.LARGE_BODY_BYTES) {
      aside.add(task);
      hasAside.signal();
      return;
    }
    unsent.add(task);
    if (unsent.size() == 1 || unsent.size() == Reports.BATCH_MAX || running == 0) {
      hasUnsent.signal();
    }
  }

  /** Deletes a task. The caller holds the lock. */
  void release(Task task) {
    task.decideTurn(false);
    held.remove(task.step.fence);
    released.add(task.step.fence);
    changed.signalAll();
  }

  /** Returns the steps that have not started, now and when they arrive. */
  void drain() {
    change(() -> {
      isDraining = true;
      held.values().stream()
          .filter(task -> task.fetcher != null && task.end == null)
          .forEach(task -> end(task, End.RETURNED));
      advance();
    });
  }

  /** Abandons the unreported turns, because a later session may have to serve their runs. */
  void close() {
    change(() -> {
      isClosed = true;
      held.values().stream()
          .filter(task -> task.end != null)
          .forEach(task -> task.decideTurn(false));
    });
  }

  void cancelAll() {
    change(() ->
        held.values().stream()
            .filter(task -> task.hasStarted && task.cancelled == null)
            .forEach(task -> task.cancel(End.HANDED_OVER)));
  }

  /** Returns the fences of the steps that have started and are not acknowledged. */
  List<String> started() {
    return get(() ->
        held.values().stream()
            .filter(task -> task.hasStarted)
            .map(task -> task.step.fence)
            .toList());
  }

  List<Map<String, Object>> takeDueProgress() {
    return get(() ->
        held.values().stream()
            .filter(task -> task.end == null)
            .map(task -> task.progress.takeDue(task.step.fence))
            .filter(Objects::nonNull)
            .toList());
  }
}
