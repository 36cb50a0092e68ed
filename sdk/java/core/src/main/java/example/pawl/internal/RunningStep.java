package example.pawl.internal;

import example.pawl.JsonCodec;
import example.pawl.Outcome;
import example.pawl.PawlException;
import example.pawl.Step;
import example.pawl.StepEffect;
import example.pawl.StepException;
import example.pawl.internal.codec.MappedCodec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The {@link Step} that a worker passes to its middleware and handlers. */
public final class RunningStep implements Step {
  static final ThreadLocal<@Nullable Step> CURRENT = new ThreadLocal<>();
  private static final int PROGRESS_BYTES_MAX = 1024;
  private static final int CHECKPOINT_BYTES_MAX = 16_384;

  private final Session session;
  private final Task task;
  private final byte[] input;

  RunningStep(Session session, Task task, byte[] input) {
    this.session = session;
    this.task = task;
    this.input = input;
  }

  public static Optional<Step> current() {
    return Optional.ofNullable(CURRENT.get());
  }

  /** Returns the codec of the worker that runs a handler on this thread, or else the default. */
  public static JsonCodec currentCodec() {
    return CURRENT.get() instanceof RunningStep step ? step.ownCodec() : Json.CODEC;
  }

  /** Returns the codec for values that return to the handler, such as its checkpoints. */
  private JsonCodec ownCodec() {
    return MappedCodec.forFunction(session.gateways.codec);
  }

  /** Returns the time that the step had when it arrived, or {@code Long.MAX_VALUE}. */
  public long timeoutMs() {
    return task.step.timeoutMs;
  }

  public long number() {
    return task.step.number;
  }

  public boolean isAtMostOnce() {
    return task.step.isAtMostOnce;
  }

  /** Throws a {@link StepException} if the handler has seen its cancellation. */
  public void checkNotStopped() {
    task.checkNotStopped();
  }

  @Override
  public String type() {
    return task.step.type;
  }

  @Override
  public String namespace() {
    return task.step.namespace;
  }

  @Override
  public String workflowId() {
    return task.step.workflowId;
  }

  @Override
  public String run() {
    return task.step.run;
  }

  @Override
  public int attempt() {
    return task.step.attempt;
  }

  @Override
  public String idempotencyKey() {
    return task.step.idempotencyKey;
  }

  @Override
  public String fence() {
    return task.step.fence;
  }

  @Override
  public Optional<Instant> deadline() {
    return Optional.ofNullable(task.step.deadline).map(Instant::parse);
  }

  @Override
  public String traceparent() {
    return task.step.traceparent;
  }

  @Override
  public Map<String, String> baggage() {
    return Baggage.parse(task.step.baggage);
  }

  @Override
  public boolean isCancelled() {
    boolean isCancelled = task.cancelled != null;
    if (isCancelled) {
      task.cancellation.markSeen();
    }
    return isCancelled;
  }

  @Override
  public void detach() {
    task.isDetached = true;
  }

  @Override
  public @Nullable Object input(Type type) {
    try {
      return type == Void.class ? null : Json.decode(session.gateways.codec, input, type);
    } catch (IOException | RuntimeException e) {
      throw new StepException(
              "validation", "the input does not match the handler's type: " + e.getMessage(), e)
          .status(400)
          .effect(StepEffect.NONE)
          .nonRetryable();
    }
  }

  @Override
  public Step withInput(@Nullable Object value) {
    return new RunningStep(session, task, Json.encode(ownCodec(), "the input", value));
  }

  @Override
  public void progress(@Nullable Object value) {
    task.progress.set(
        checked(session.gateways.codec, "the progress value", value, PROGRESS_BYTES_MAX));
  }

  @Override
  public void log(String line) {
    task.progress.log(line);
  }

  @Override
  public void stream(@Nullable Object chunk) {
    for (byte[] json : task.chunker.encode(session.gateways.codec, chunk)) {
      session.streams.append(task, json);
    }
  }

  @Override
  public <T> Optional<T> checkpoint(Class<T> type) {
    try {
      byte[] saved = task.step.checkpoint;
      return Optional.ofNullable(saved == null ? null : type.cast(ownCodec().read(saved, type)));
    } catch (IOException e) {
      throw Failures.invalid("the checkpoint does not match the type", e);
    }
  }

  @Override
  public void save(@Nullable Object value) {
    Object json = Json.raw(checked(ownCodec(), "the checkpoint", value, CHECKPOINT_BYTES_MAX));
    try {
      session.save(
          Map.of(
              "fence",
              fence(),
              "run",
              run(),
              "step",
              task.step.number,
              "sequence",
              task.progress.nextSequence(),
              "value",
              json));
    } catch (AttemptException e) {
      if (task.cancelled != null || e.is("STALE")) {
        task.cancellation.markSeen();
      }
      if (task.cancelled == Task.End.REVOKED) {
        throw new PawlException("STALE", "the step has been revoked", e.outcome, false, e);
      }
      throw e.toPublic(e.outcome, null);
    }
  }

  private static byte[] checked(
      JsonCodec codec, String what, @Nullable Object value, int bytesMax) {
    byte[] json = Json.encode(codec, what, value);
    if (json.length > bytesMax) {
      throw new PawlException(
          "LIMIT",
          what
              + " has "
              + json.length
              + " bytes as JSON; the limit is "
              + bytesMax
              + "; the previous one remains",
          Outcome.NONE,
          false,
          null);
    }
    return json;
  }
}
