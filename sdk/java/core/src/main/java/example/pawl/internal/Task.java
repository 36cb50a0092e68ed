package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.StepException;
import example.pawl.internal.function.Host;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** A step from its arrival until its report is acknowledged. The lock of Tasks guards it. */
final class Task {
  /** The ways in which a step ends. All but REVOKED are reported. */
  enum End {
    COMPLETED("completed"),
    FAILED("failed"),
    RETURNED("returned"),
    HANDED_OVER("handed-over"),
    DETACHED("detached"),
    REVOKED("revoked");
    final String text;

    End(String text) {
      this.text = text;
    }
  }

  final Assignment step;
  final Progress progress = new Progress();
  final Chunker chunker = new Chunker();
  final Cancellation cancellation = new Cancellation();
  boolean hasStarted;

  /** The thread that runs the handler now. */
  @Nullable Thread thread;

  /** The thread that fetches an omitted input now. */
  @Nullable Thread fetcher;

  /** REVOKED or HANDED_OVER. */
  volatile @Nullable End cancelled;

  volatile boolean isDetached;
  volatile boolean hasReturned;

  /** Null until the handler streams. */
  volatile @Nullable Chunks chunks;

  @Nullable End end;

  /** The output or the problem. */
  byte[] value = Json.NULL;

  /** The handler's error states the effect NONE or DONE. */
  boolean provesEffect;

  /** A request with the report has failed. */
  boolean isDelayed;

  /** The gateway has rejected the first report. */
  boolean isReplaced;

  /** A turn step needs no slot. */
  final boolean isTurnStep;

  /** The turn that the report carries, until the cluster has answered. */
  Host.@Nullable Proposal turn;

  Task(Assignment step, boolean isTurnStep) {
    this.step = step;
    this.isTurnStep = isTurnStep;
  }

  /** A function may wait until this step has stopped, which any report tells the cluster. */
  boolean reportsItsStop() {
    return step.operation > 0 && step.rules > 1;
  }

  void decideTurn(boolean isAccepted) {
    if (turn != null) {
      turn.decide(isAccepted);
      turn = null;
    }
  }

  int reportBytes() {
    return value.length + (turn == null ? 0 : turn.json().length);
  }

  synchronized void cancel(End reason) {
    cancelled = reason;
    if (thread != null) {
      thread.interrupt();
    }
  }

  /** Throws if the handler has seen its cancellation. The monitor orders this and an interrupt. */
  synchronized void checkNotStopped() {
    // A thread of the application's own factory does not reveal whether it has read its status.
    if (cancelled != null && !(thread instanceof StepThread own && own.hasUnseenInterrupt())) {
      cancellation.markSeen();
    }
    cancellation.checkNotStopped();
  }

  void logLostLease() {
    String workflow = new String(Json.write(step.workflowId), UTF_8);
    Failures.LOG.log(
        Level.WARNING, "lost the lease on the step " + step.type + " of the workflow " + workflow);
  }

  void logFailure(Throwable error) {
    String fields =
        "workflowId="
            + new String(Json.write(step.workflowId), UTF_8)
            + " run="
            + step.run
            + " stepType="
            + step.type
            + " attempt="
            + step.attempt;
    Failures.LOG.log(
        Level.WARNING,
        "step failed: " + fields + ": " + Failures.cut(Failures.messageOf(error), 2048),
        error instanceof StepException ? null : error);
  }

  void writeReport(JsonGenerator out) {
    out.writeStartObject();
    out.writeStringProperty("fence", step.fence);
    out.writeStringProperty("run", step.run);
    out.writeNumberProperty("step", step.number);
    out.writeStringProperty("outcome", end.text);
    if (end == End.COMPLETED || end == End.FAILED) {
      out.writeName(end == End.COMPLETED ? "output" : "error");
      new RawJson(value).writeTo(out);
    }
    if (turn != null) {
      out.writeName("turn");
      new RawJson(turn.json()).writeTo(out);
    }
    out.writeEndObject();
  }
}
