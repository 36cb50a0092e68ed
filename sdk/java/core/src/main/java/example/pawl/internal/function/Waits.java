package example.pawl.internal.function;

import example.pawl.function.CancelledException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Suspends a function until its operations end, and delivers the cancel of its run. */
public final class Waits {
  private enum Cancel {
    NONE,
    PENDING,
    THROWN
  }

  /** A line that starts work. */
  private record Start(String source, String name) {}

  private final Program program;

  /** The lines that have started work before the cancel. */
  private final Set<Start> earlierStarts = new HashSet<>();

  /** The lines that have started work after the cancel, outside of a shield. */
  private final Set<Start> lateStarts = new LinkedHashSet<>();

  final LastingCancel lasting;

  private Cancel cancel = Cancel.NONE;
  private long shieldCount;

  /** The number of the outermost open shield, or 0. */
  private long shield;

  Waits(Program program) {
    this.program = program;
    this.lasting = new LastingCancel(program);
  }

  /** Returns the operation that has ended first. */
  public Operation first(List<Operation> operations) {
    if (operations.isEmpty()) {
      throw program.misuse("ctx.first has no future, so it would wait forever");
    }
    Operation winner = awaitOne(operations, ended -> true);

    winner.take();
    operations.stream().filter(each -> each != winner).forEach(Operation::lose);
    return winner;
  }

  /** Returns when all operations have completed, or throws the first other outcome. */
  public void all(List<Operation> operations) {
    Set<Operation> remaining = new HashSet<>(operations);
    if (remaining.isEmpty()) {
      return;
    }
    Operation last =
        awaitOne(
            operations,
            ended ->
                ended.state != Operation.State.COMPLETED
                    || remaining.remove(ended) && remaining.isEmpty());

    if (last.state != Operation.State.COMPLETED) {
      operations.forEach(Operation::dismiss);
      last.read();
    }
  }

  /** Passes the operations to the test in the order in which they end, until it accepts one. */
  private Operation awaitOne(List<Operation> operations, Predicate<Operation> test) {
    if (operations.stream().anyMatch(each -> each.program != program)) {
      throw program.misuse("the future belongs to another run; keep futures in local variables");
    }
    operations.forEach(Operation::resume);
    Queue<Operation> ended = new PriorityQueue<>(Comparator.comparingLong(each -> each.order));
    for (Operation each : operations) {
      if (each.isDone()) {
        ended.add(each);
      } else {
        each.onEnd = ended::add;
      }
    }

    program.await(() -> {
      while (!ended.isEmpty() && !test.test(ended.peek())) {
        ended.remove();
      }
      return !ended.isEmpty() || isCancelDue();
    });
    operations.forEach(each -> each.onEnd = null);
    throwPendingCancel();
    return ended.element();
  }

  public <T extends @Nullable Object> T shield(Supplier<T> block) {
    long outer = shield;
    long before = program.operations().lastId();
    shield = outer == 0 ? ++shieldCount : outer;

    T result;
    try {
      result = block.get();
    } finally {
      program.enter();
      awaitOpen(each -> each.id > before && each.policy.isWork());
      shield = outer;
    }
    throwPendingCancel();
    return result;
  }

  private void awaitOpen(Predicate<Operations.Started> test) {
    for (Operation each : program.operations().open().stream().filter(test).toList()) {
      program.await(each::isDone);
    }
  }

  /** Waits for the handlers of the cancelled steps that have the option waitForStop. */
  void awaitStops() {
    awaitOpen(each -> each.state == Operation.State.STOPPING);
  }

  void cancelRun() {
    assert cancel == Cancel.NONE;
    cancel = Cancel.PENDING;
    cancelUnshielded();
  }

  private void cancelUnshielded() {
    Stream.concat(program.operations().open().stream(), program.mailbox().open().stream())
        .filter(this::isCancelling)
        .forEach(Operation::cancel);
  }

  boolean isCancelling(Operation operation) {
    return isCancelled() && (shield == 0 || operation.shield != shield);
  }

  private boolean isCancelDue() {
    return cancel == Cancel.PENDING && shield == 0;
  }

  /** Throws the run's cancel once, outside of all shields. Later operations are its clean-up. */
  void throwPendingCancel() {
    if (isCancelDue()) {
      cancel = Cancel.THROWN;
      cancelUnshielded();
      awaitStops();
      throw new CancelledException("the run was cancelled");
    }
  }

  /** Throws the run's cancel if it prevents an operation from starting. */
  void admit(boolean isWork, String name, JsonNode command) {
    throwPendingCancel();
    if (isWork && !isCancelled() && program.has(Behaviour.LASTING_CANCEL)) {
      lasting.noteWork();
    }
    if (!isCancelled() || shield != 0) {
      return;
    }

    if (program.has(Behaviour.LASTING_CANCEL)) {
      lasting.reject(isWork, name, command);
    } else if (isWork) {
      Start start = new Start(Defects.caller(), name);

      // A clean-up can share a helper method with the other code, but a loop keeps calling it.
      if (!lateStarts.add(start) && earlierStarts.contains(start)) {
        warnOfSwallowedCancel(start);
      }
    }
  }

  void noteStart(Operation operation) {
    if (!isCancelled()) {
      earlierStarts.add(new Start(operation.source, operation.name));
    }
  }

  /** Warns if the function, which has ended without an exception, did work after its cancel. */
  void checkSwallowedCancel() {
    if (!lateStarts.isEmpty()) {
      warnOfSwallowedCancel(lateStarts.iterator().next());
    }
  }

  private void warnOfSwallowedCancel(Start start) {
    program.warnOnce(
        "cancel",
        start.source(),
        "the function has caught its cancel, and still starts "
            + start.name()
            + "; set FunctionOptions.defaults(\"safe\"), which includes lastingCancel, in a new"
            + " version, and wrap any clean-up in ctx.shield");
  }

  public boolean isCancelled() {
    return cancel != Cancel.NONE;
  }

  long currentShield() {
    return shield;
  }
}
