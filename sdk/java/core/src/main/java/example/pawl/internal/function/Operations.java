package example.pawl.internal.function;

import example.pawl.Api;
import example.pawl.StepEffect;
import example.pawl.function.StepFailedException;
import example.pawl.internal.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/** The operations that the engine performs for one call of a function, and their commands. */
public final class Operations {
  private static final Instant LAST_TIME = Instant.parse("9999-12-31T00:00:00Z");

  /** The operations that a cancel can end without listing them. */
  private static final Set<String> UNLISTED = Set.of("sleep", "child", "listen", "human");

  /** The commands that no turn has recorded yet. */
  final Deque<Command> outbox = new ArrayDeque<>();

  /** The failed operations whose error the function has neither read nor dismissed. */
  final Set<Started> unreadErrors = new LinkedHashSet<>();

  /** The completed work with a pending compensation that the function has not taken. */
  final Set<Started> losers = new LinkedHashSet<>();

  /** The losers whose compensation a commit has discarded. */
  final Set<Started> committedLosers = new LinkedHashSet<>();

  /** The operation behind each error that a retry or a compensation could still concern. */
  final Map<Throwable, Long> uncompensated = new WeakHashMap<>();

  /** The errors to which the cluster has applied the option mayFail. */
  final Set<Throwable> tolerated = Collections.newSetFromMap(new WeakHashMap<>());

  /** The operation behind each error that the function has read. */
  private final Map<Throwable, Long> failedIds = new WeakHashMap<>();

  private final Program program;
  private final Map<Long, Started> open = new LinkedHashMap<>();
  private long lastId;
  private long compensatedId;

  Operations(Program program) {
    this.program = program;
  }

  public void send(ObjectNode command, @Nullable Object passed) {
    outbox.add(new Command(command, passed));
  }

  public Operation start(
      ObjectNode command,
      @Nullable Object passed,
      Operation.Policy policy,
      Operation.Decoder decoder) {
    if ("compensate".equals(command.path("command").asString())) {
      program.waits().throwPendingCancel(); // A cancelled run compensates in any case.
    } else {
      program.waits().admit(policy.isWork(), command.path("name").asString(), command);
    }
    Started started = new Started(command, policy, decoder);
    started.issue(command, passed);

    // Only an operation that follows a cancel is known to be part of a clean-up.
    if (program.waits().isCancelled()
        && started.shield == 0
        && UNLISTED.contains(command.path("command").asString())) {
      program.warnOnce(
          "shield",
          started.source,
          "the clean-up waits outside ctx.shield; in a finally block, a cancel that arrives during"
              + " this wait ends the clean-up, and the run does not list that; wrap the clean-up in"
              + " ctx.shield");
    }
    return started;
  }

  public Operation startTimer(Instant time) {
    Instant bounded =
        time.isBefore(program.now()) ? program.now() : time.isAfter(LAST_TIME) ? LAST_TIME : time;
    long until = bounded.plusNanos(999_999).toEpochMilli(); // A timer must never end early.
    return start(
        Values.command("sleep").put("until", until), null, Operation.Policy.WAIT, value -> null);
  }

  public void compensate() {
    Operation compensation =
        start(
            Values.command("compensate").put("name", "compensate"),
            null,
            Operation.Policy.WAIT,
            value -> null);
    compensatedId = lastId;
    uncompensated.clear();
    unreadErrors.clear();

    program.waits().first(List.of(compensation)).read();
    losers.clear();
  }

  public void commit() {
    ObjectNode command = Values.command("commit");
    program.waits().admit(true, "ctx.commit", command);
    send(command, null);
    committedLosers.addAll(losers);
    losers.clear();
  }

  public void settle(StepFailedException error, StepEffect effect) {
    Long id = failedIds.get(error);
    if (id == null) {
      throw program.misuse("ctx.settle takes the StepFailedException of a step of this run");
    }
    send(
        Values.command("settle")
            .put("operation", id)
            .put("effect", effect.name().toLowerCase(Locale.ROOT))
            .put("source", Defects.caller()),
        null);
  }

  long lastId() {
    return lastId;
  }

  boolean isOpen(long id) {
    return open.containsKey(id);
  }

  List<Started> open() {
    return List.copyOf(open.values());
  }

  void receive(JsonNode input) {
    open.remove(input.path("id").asLong()).receive(input);
  }

  /** An operation that has a command. */
  final class Started extends Operation {
    final Policy policy;
    long id;
    boolean mayFail;
    private final Decoder decoder;

    /** The command of a wait for an event, which is repeated after an event of another form. */
    private final @Nullable ObjectNode listen;

    private State afterStop = State.CANCELLED;
    private JsonNode problem = NullNode.instance;
    private boolean isDismissed;

    private Started(ObjectNode command, Policy policy, Decoder decoder) {
      super(Operations.this.program, command.path("name").asString("the timer"), Defects.caller());
      this.policy = policy;
      this.decoder = decoder;
      this.listen = "listen".equals(command.path("command").asString()) ? command : null;
    }

    private void issue(ObjectNode command, @Nullable Object passed) {
      id = ++lastId;
      open.put(id, this);
      send(command.put("id", id).put("source", source), passed);
    }

    private void receive(JsonNode input) {
      if (state == State.STOPPING) {
        end(afterStop, program.nextOrder());
      } else if ("error".equals(input.path("input").asString())) {
        mayFail = input.path("mayFail").asBoolean();
        fail(input.path("error"));
      } else {
        complete(input.path("value"));
      }
    }

    private void fail(JsonNode error) {
      if (policy.pausesOnError() && !program.isSilent()) {
        throw program.abort(new Program.Uncaught(id));
      }
      problem = error;
      if (!isDismissed && id > compensatedId) {
        unreadErrors.add(this);
      }
      end(State.FAILED, program.nextOrder());
    }

    private void complete(JsonNode result) {
      try {
        value = decoder.read(result);
      } catch (IOException e) {
        if (listen == null) {
          throw program.abort(
              Defects.at(
                  source,
                  "the result of %s is invalid: %s; correct its declared type and retry, or fork the run"
                      .formatted(name, e.getMessage())));
        }
        program.warn(source, "ignored an event " + name + ": " + e.getMessage());
        program.mailbox().noteUnfit(name);
        issue(listen.deepCopy(), null);
        return;
      }

      if (policy.isCompensable()) {
        losers.add(this);
      }
      end(State.COMPLETED, program.nextOrder());
    }

    StepFailedException error() {
      return new StepFailedException(
          name, Json.MAPPER.convertValue(problem, Api.WorkflowError.class), program.codec());
    }

    @Override
    public @Nullable Object read() {
      if (state != State.FAILED) {
        return super.read();
      }
      dismiss();
      program.waits().lasting.noteError();
      StepFailedException error = error();
      failedIds.put(error, id);
      if (mayFail) {
        tolerated.add(error);
      }
      if (id >= compensatedId || program.isDelivering(id)) {
        uncompensated.put(error, id);
      }
      throw error;
    }

    @Override
    void abandon(State end) {
      assert state == State.OPEN;
      open.remove(id);
      if (policy.stopMs() == 0) {
        send(Values.command("cancel").put("id", id), null);
        end(end, program.nextOrder());
        return;
      }

      state = State.STOPPING;
      afterStop = end;
      issue(Values.command("stop").put("operation", id).put("timeoutMs", policy.stopMs()), null);
    }

    @Override
    void take() {
      losers.remove(this);
      committedLosers.remove(this);
    }

    @Override
    void dismiss() {
      isDismissed = true;
      unreadErrors.remove(this);
    }
  }
}
