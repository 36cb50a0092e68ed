package example.pawl.internal.function;

import example.pawl.JsonCodec;
import example.pawl.PawlException;
import example.pawl.StepException;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowFuture;
import example.pawl.internal.Baggage;
import example.pawl.internal.Failures;
import example.pawl.internal.Json;
import example.pawl.internal.codec.MappedCodec;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/**
 * One call of a function. It receives an input, runs until it waits, and leaves commands. All of
 * the application's code, including its decoders, runs on the function's own thread.
 */
public final class Program {
  /** A function that calls the context this often after its eviction is in an endless loop. */
  private static final int EVICTIONS_MAX = 10_000;

  private static final ThreadLocal<Program> CURRENT = new ThreadLocal<>();

  /** Unwinds the function. It is an Error, so that "catch (Exception e)" lets it pass. */
  static final class Unwinding extends Error {
    private static final long serialVersionUID = 1L;

    Unwinding(String reason) {
      super(reason + "; rethrow this error", null, false, false);
    }
  }

  /** The error of this operation would end the function, so the run pauses at the operation. */
  static final class Uncaught extends RuntimeException {
    private static final long serialVersionUID = 1L;
    final long id;

    Uncaught(long id) {
      super(null, null, false, false);
      this.id = id;
    }
  }

  private final Registry.Served served;
  private final JsonCodec codec;
  private final Coroutine coroutine = new Coroutine(this::callAsCurrent);
  private final Operations operations = new Operations(this);
  private final Mailbox mailbox = new Mailbox(this);
  private final Waits waits = new Waits(this);
  private final Ending ending = new Ending(this);
  private final Set<String> warned = new HashSet<>();

  private JsonNode start = NullNode.instance;
  private JsonNode current = NullNode.instance;
  private long nowMs;
  private long order;
  private boolean isReplaying;
  private boolean isFinished;

  /** The renames that the execution has yet to take. */
  final List<Renames.Found> foundRenames = new ArrayList<>();

  private boolean hasExposed;
  private String exposedAt = "";
  private @Nullable Object exposed;
  private @Nullable JsonNode state;

  /** An Uncaught or a WorkflowCodeException. The function cannot catch or clear it. */
  private volatile @Nullable RuntimeException failure;

  /** Is called by the first other thread that uses the context. */
  volatile Consumer<WorkflowCodeException> onMisuse = misuse -> {};

  private @Nullable WorkflowCodeException swallowed;
  private String evictedAt = "";
  private int evictions;

  Program(Registry.Served served, JsonCodec codec) {
    this.served = served;
    this.codec = MappedCodec.forFunction(codec);
  }

  // The host's side

  boolean accepts(JsonNode input) {
    return !isFinished
        && switch (input.path("input").asString()) {
          case "start" -> start.isNull();
          case "cancel" -> !waits.isCancelled();
          case "signal" -> wantedSignals().contains(input.path("type").asString());
          default -> operations.isOpen(input.path("id").asLong());
        };
  }

  Set<String> wantedSignals() {
    return isFinished || waits.isCancelled() ? Set.of() : mailbox.wanted();
  }

  /** Throws Uncaught or WorkflowCodeException if the function cannot continue. */
  void deliver(JsonNode input, boolean isRecorded, Coroutine.Patience patience)
      throws InterruptedException {
    current = input;
    isReplaying = isRecorded;
    nowMs = Math.max(nowMs, input.path("at").asLong());
    if (start.isNull()) {
      start = input;
    }

    if (failure == null) {
      coroutine.resume(
          patience,
          trace ->
              "%s%s: the function has computed or blocked for %d ms; move slow work into a step, and wait only through the context"
                  .formatted(logPrefix(), Defects.lineOf(trace, code().source()), patience.ms()));
    }
    if (failure != null) {
      throw failure;
    }
  }

  void evict() {
    coroutine.evict();
  }

  /** Waits for the eviction, and throws if the function has swallowed it. */
  void checkEviction() throws InterruptedException {
    coroutine.awaitEnd();
    if (swallowed != null) {
      throw swallowed;
    }
  }

  boolean isFinished() {
    return isFinished;
  }

  /** Returns the exposed state, or null if no new input has stored one. */
  @Nullable JsonNode state() {
    return state;
  }

  // The function's side

  private void callAsCurrent() {
    CURRENT.set(this);
    try {
      call();
    } finally {
      CURRENT.remove();
    }
  }

  private void call() {
    Object output = null;
    Throwable error = null;
    try {
      output = code().entry().call(this);
    } catch (Throwable e) {
      error = e;
    }
    if (coroutine.isEvicted()) {
      if (error == null && evictions > 0) {
        noteSwallowed("");
      }
      return;
    }

    try {
      ending.conclude(output, error);
      storeState();
      isFinished = true;
    } catch (Throwable e) {
      if (failure == null) {
        failure = Defects.escaped(e, code().source(), "");
      }
    }
  }

  /** Every method of the context and of a future calls this before it has any effect. */
  public void enter() {
    Program caller = CURRENT.get();
    if (caller != this) {
      String source = Defects.caller();
      String message =
          "only the function's own thread can use its context and futures; start the operations"
              + " there, and wait with ctx.all or ctx.first";
      WorkflowCodeException misuse =
          Defects.at(source.isEmpty() ? code().source() : source, message);
      boolean isFirst = failure == null;
      failure = misuse;
      logDefect("thread", source, message);
      if (isFirst) {
        onMisuse.accept(misuse);
      }
      if (caller != null) { // Its own run must not take the exception for that of a step.
        throw caller.abort(misuse);
      }
      throw misuse;
    }
    if (coroutine.isEvicted()) {
      throw eviction();
    }
  }

  private Error eviction() {
    if (evictions++ == 0) {
      evictedAt = Defects.caller();
    } else if (evictions > EVICTIONS_MAX) {
      noteSwallowed(" in a loop, so this worker replays no further run of it");
      served.leak = swallowed;
      coroutine.parkForever();
    }
    return new Unwinding("the function is leaving the worker's cache");
  }

  private void noteSwallowed(String consequence) {
    String message =
        "the function has swallowed its eviction"
            + consequence
            + "; catch Exception instead of Throwable or Error, and do not return from a finally"
            + " block";
    swallowed = Defects.at(evictedAt, message);
    logDefect("eviction" + consequence, evictedAt, message);
  }

  /** Applies inputs until the condition holds. */
  void await(BooleanSupplier condition) {
    if (condition.getAsBoolean()) {
      return;
    }
    storeState();

    do {
      coroutine.suspend();
      enter();
      switch (current.path("input").asString()) {
        case "cancel" -> waits.cancelRun();
        case "signal" -> mailbox.receive(current);
        default -> operations.receive(current);
      }
    } while (!condition.getAsBoolean());
  }

  /** Fails the turn. The host then evicts the function, so the caller must throw the result. */
  Error abort(RuntimeException reason) {
    if (failure == null) {
      failure = reason;
    }
    coroutine.suspend();
    return eviction();
  }

  /** Fails the turn at the line that has called the SDK. The caller must throw the result. */
  public Error misuse(String message) {
    String source = Defects.caller();
    return abort(Defects.at(source.isEmpty() ? code().source() : source, message));
  }

  /** Returns whether the current input is the outcome of this operation. */
  boolean isDelivering(long id) {
    return current.path("id").asLong() == id;
  }

  /** Returns the next position in the order of outcomes and messages. */
  long nextOrder() {
    return ++order;
  }

  public <T extends @Nullable Object> T input(boolean mayFail) {
    try {
      return receive("the input", start.get("value"), code().inputType());
    } catch (IOException e) {
      String problem = "the input is invalid: " + e.getMessage();

      // If the run has accepted this input before, the function's type has changed.
      if (mayFail && !start.path(Execution.WAS_VALID).asBoolean()) {
        throw new StepException("validation", problem).status(400);
      }
      throw misuse(problem + "; correct the function's type and retry, or cancel the run");
    }
  }

  /** Decodes the input, a result or a message for the function. The subject names it. */
  public <T extends @Nullable Object> T receive(String subject, @Nullable JsonNode json, Type type)
      throws IOException {
    T value = Values.decode(codec, json, type);

    if (json != null && type != Object.class) {
      List<Renames.Rename> found = Renames.inReceived(codec, json, value);
      if (!found.isEmpty()) {
        String caller = Defects.caller();
        noteRenames(found, caller.isEmpty() ? code().source() : caller, subject);
      }
    }
    return value;
  }

  /** The same rename usually shows in many runs and operations, and only the first is named. */
  void noteRenames(List<Renames.Rename> found, String source, String subject) {
    for (Renames.Rename rename : found) {
      String title =
          "%s has probably renamed %s to %s"
              .formatted(
                  code().name(),
                  String.join(", ", rename.lost()),
                  String.join(", ", rename.gained()));
      String description =
          "%s: %s in %s: %s, and accepting continues the run without that value"
              .formatted(source, title, subject, rename.describe());
      foundRenames.add(new Renames.Found(subject, rename, description));
    }
  }

  /** Returns the value as an unparsed node. */
  public JsonNode encode(@Nullable Object value) {
    return Values.unparsed(write(value));
  }

  /** The same, but throws the error that fails a job if the cluster cannot store the value. */
  public JsonNode encodeInput(String operation, @Nullable Object value) {
    byte[] json = write(value);
    checkJobInput(operation, json);
    return Values.unparsed(json);
  }

  /** The run's version decides whether it is a job, whatever this worker declares. */
  public void checkJobInput(String operation, byte[] json) {
    if (start.path("mayFail").asBoolean()) {
      Excess.checkJobInput(operation, json);
    } else if (Json.repair(json) != json) {
      throw misuse("the input of " + operation + " has a string that is cut inside a character");
    }
  }

  byte[] write(@Nullable Object value) {
    if (value instanceof WorkflowFuture) {
      throw misuse("a future is not a value; call its get()");
    }
    try {
      return Json.encode(codec, "the value", value);
    } catch (PawlException e) {
      throw misuse(e.getMessage());
    }
  }

  public void expose(@Nullable Object value) {
    hasExposed = true;
    exposed = value;
    exposedAt = Defects.caller();
  }

  void warnOfState(int bytes) {
    warnOnce("state", exposedAt, Excess.ofState(bytes));
  }

  void storeState() {
    state = hasExposed && !isReplaying ? Values.parse(Json.repair(write(exposed))) : null;
  }

  public Error continueWith(@Nullable Object input) {
    return ending.continueWith(input);
  }

  /** Logs a warning about this run, except in a replay. */
  void warn(String source, String message) {
    if (!isSilent()) {
      Failures.LOG.log(Level.WARNING, logPrefix() + source + ": " + message);
    }
  }

  /** Logs one warning of a kind for all operations that a line has started in this run. */
  void warnOnce(String kind, String source, String message) {
    if (!isSilent() && warned.add(kind + " " + source)) {
      warn(source, message);
    }
  }

  /** Logs a defect of the code once for all runs. */
  private void logDefect(String kind, String source, String message) {
    if (served.isNewWarning(kind, source)) {
      Failures.LOG.log(Level.ERROR, logPrefix() + source + ": " + message);
    }
  }

  String logPrefix() {
    return "workflowId=" + start.path("workflowId") + " run=" + run() + ": ";
  }

  public boolean isSilent() {
    return isReplaying || coroutine.isEvicted();
  }

  Code code() {
    return served.code;
  }

  public JsonCodec codec() {
    return codec;
  }

  /** Returns the input that the function is handling. */
  public JsonNode currentInput() {
    return current;
  }

  public Operations operations() {
    return operations;
  }

  public Mailbox mailbox() {
    return mailbox;
  }

  public Waits waits() {
    return waits;
  }

  public Instant now() {
    return Instant.ofEpochMilli(nowMs);
  }

  public String version() {
    return served.version;
  }

  public String workflowId() {
    return start.path("workflowId").asString();
  }

  public String run() {
    return start.path("run").asString();
  }

  public String startedBy() {
    return start.path("startedBy").asString("");
  }

  public Map<String, String> baggage() {
    return Baggage.parse(start.path("baggage").asString(""));
  }

  public @Nullable String parentId() {
    return start.path("parentWorkflowId").stringValue(null);
  }
}
