package example.pawl.internal.function;

import example.pawl.function.CancelledException;
import java.util.Comparator;
import java.util.HashSet;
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

  private final Program program;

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

  /** Throws the run's cancel once, outside of all shields. */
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
    if (isWork && !isCancelled()) {
      lasting.noteWork();
    }
    if (isCancelled() && shield == 0) {
      lasting.reject(isWork, name, command);
    }
  }

  public boolean isCancelled() {
    return cancel != Cancel.NONE;
  }

  long currentShield() {
    return shield;
  }
}
