package example.pawl.test;

import example.pawl.Step;
import example.pawl.internal.Cancellation;
import example.pawl.internal.Chunker;
import example.pawl.internal.Json;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A step with which a test calls a handler directly. It records what the handler reports. */
public final class TestStep implements Step {
  final Cancellation cancellation = new Cancellation();

  private final String run = UUID.randomUUID().toString();
  private final StringBuffer log = new StringBuffer();
  private final Chunker chunker = new Chunker();
  private final List<@Nullable Object> chunks = new CopyOnWriteArrayList<>();
  private String type = "test";
  private String workflowId = "test";
  private String idempotencyKey = UUID.randomUUID().toString();
  private int attempt = 1;
  private Map<String, String> baggage = Map.of();
  private @Nullable Instant deadline;
  private @Nullable Object input;
  private @Nullable Object checkpoint;
  private volatile @Nullable Object saved;
  private volatile @Nullable Object progress;
  private volatile boolean isCancelled;
  private volatile boolean isDetached;

  public TestStep() {}

  public TestStep withType(String value) {
    type = value;
    return this;
  }

  public TestStep withWorkflowId(String value) {
    workflowId = value;
    return this;
  }

  public TestStep withIdempotencyKey(String value) {
    idempotencyKey = value;
    return this;
  }

  public TestStep withAttempt(int value) {
    attempt = value;
    return this;
  }

  public TestStep withBaggage(Map<String, String> value) {
    baggage = Map.copyOf(value);
    return this;
  }

  public TestStep withDeadline(Instant value) {
    deadline = value;
    return this;
  }

  /** Sets the checkpoint of an earlier attempt. */
  public TestStep withCheckpoint(@Nullable Object value) {
    checkpoint = value;
    return this;
  }

  @Override
  public TestStep withInput(@Nullable Object value) {
    input = value;
    return this;
  }

  /** Makes {@link #isCancelled} true. It interrupts no thread. */
  public void cancel() {
    isCancelled = true;
  }

  public @Nullable Object lastProgress() {
    return progress;
  }

  /** Returns what the handler has streamed. */
  public List<@Nullable Object> chunks() {
    return Collections.unmodifiableList(chunks);
  }

  public @Nullable Object lastSaved() {
    return saved;
  }

  public String logged() {
    return log.toString();
  }

  public boolean isDetached() {
    return isDetached;
  }

  @Override
  public String type() {
    return type;
  }

  @Override
  public String namespace() {
    return "default";
  }

  @Override
  public String workflowId() {
    return workflowId;
  }

  @Override
  public String run() {
    return run;
  }

  @Override
  public int attempt() {
    return attempt;
  }

  @Override
  public String idempotencyKey() {
    return idempotencyKey;
  }

  @Override
  public String fence() {
    return "0-1-1-0";
  }

  @Override
  public Optional<Instant> deadline() {
    return Optional.ofNullable(deadline);
  }

  @Override
  public String traceparent() {
    return "00-" + run.replace("-", "") + "-0000000000000001-00";
  }

  @Override
  public Map<String, String> baggage() {
    return baggage;
  }

  @Override
  public boolean isCancelled() {
    boolean isSet = isCancelled;
    if (isSet) {
      cancellation.markSeen();
    }
    return isSet;
  }

  @Override
  public @Nullable Object input(Type as) {
    return Json.MAPPER.convertValue(input, Json.MAPPER.constructType(as));
  }

  @Override
  public void detach() {
    isDetached = true;
  }

  @Override
  public void progress(@Nullable Object value) {
    progress = value;
  }

  @Override
  public void stream(@Nullable Object chunk) {
    if (chunk instanceof CharSequence text) {
      chunks.addAll(chunker.split(text));
    } else { // Only the application's codec can measure other values.
      chunks.add(chunk);
    }
  }

  @Override
  public void log(String line) {
    log.append(line.endsWith("\n") ? line : line + "\n");
  }

  @Override
  public <T> Optional<T> checkpoint(Class<T> as) {
    return Optional.ofNullable(Json.MAPPER.convertValue(checkpoint, as));
  }

  @Override
  public void save(@Nullable Object value) {
    saved = value;
  }
}
