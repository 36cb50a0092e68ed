package example.pawl.internal;

import example.pawl.StepEffect;
import example.pawl.StepException;
import example.pawl.function.WorkflowCodeException;
import example.pawl.internal.function.Defects;
import example.pawl.internal.function.Execution;
import example.pawl.internal.function.Host;
import example.pawl.internal.function.Values;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Connects a task of a session with the host of the functions. */
record FunctionTask(Host host, Session session, Task task) {
  /** A result waits at most this long for the turn that its report can carry. */
  private static final long CARRY_MS_MAX = 2000;

  /** The worker has lost the turn step, or is stopping. */
  static final class NotStartedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private Host.Held held() {
    Assignment step = task.step;
    return new Host.Held(step.type, step.run, step.fence, step.rules, step.operation);
  }

  void takeTurn() {
    if (task.step.operation != 0) {
      throw Defects.incident(
          "the run has an inline step, so only the SDK that has started it can continue it; give"
              + " the Java function its own version");
    }
    host.wakeWith(session::wake);
    try {
      task.turn = host.takeTurn(held(), Values.parse(task.step.input), this::readTurns);
    } catch (InterruptedException e) {
      throw new NotStartedException();
    } catch (WorkflowCodeException e) {
      throw Defects.incident(e);
    }
  }

  private JsonNode readTurns(long after) {
    Assignment step = task.step;
    try {
      return session.readTurns(
          Map.of(
              "fence",
              step.fence,
              "run",
              step.run,
              "step",
              step.number,
              "after",
              after,
              "rules",
              Execution.RULES));
    } catch (AttemptException e) {
      if (e.is("STALE", "CANCELLED")) {
        throw new NotStartedException();
      }
      throw new StepException(Defects.ERROR_TYPE, "cannot read the turns: " + e)
          .status(503)
          .effect(StepEffect.NONE)
          .temporary();
    }
  }

  /** Adds a turn to the report of a completed step, if that is possible soon. */
  void carryTurn() {
    boolean isLarge = task.value.length > Gateways.LARGE_BODY_BYTES;
    if (task.step.operation == 0 || task.cancelled != null || isLarge) {
      return;
    }
    // Most of the time until the step's timeout must remain for the report.
    long now = Pacer.now();
    long patienceMs = Math.min(CARRY_MS_MAX, task.step.expires / 4 - now / 4);
    try {
      task.turn = host.carry(held(), task.value, now + task.step.clockOffset, patienceMs);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The result is reported alone.
    }
  }
}
