package example.pawl.internal.function;

import example.pawl.function.WorkflowCodeException;
import example.pawl.internal.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/** Takes the turns of one run, and replays the recorded ones. Close it after any exception. */
public final class Execution implements AutoCloseable {
  /** The only version of the protocol's rules that this SDK follows. */
  public static final int RULES = 2;

  /** Marks a recorded input whose data did fit its type when the function first received it. */
  static final String WAS_VALID = "wasValid";

  static final String REMEDY =
      "restore the code or make it deterministic (use ctx.now and ctx.random, and sort a set or a"
          + " map before a loop), and retry";

  private static final int COMMANDS_MAX = 512;
  private static final int TURN_BYTES_MAX = 900_000;
  private static final int STATE_BYTES_MAX = 16_384;
  private static final List<String> INPUT_IDENTITY = List.of("input", "id", "signal", "at");
  private static final JsonPointer EXTRA_MEMBERS = JsonPointer.compile("/memo/extraMembers");

  /** Selects what a replay compares. */
  public enum Checks {
    /** A release may have changed times, replies, attributes and outputs. */
    CHANGED_CODE,
    /** The same code has written the history, so any difference is a defect. */
    SAME_CODE
  }

  private final Program program;
  private final Comparison comparison;
  private final ChangedArguments changed;
  private final Deque<Command> outbox;

  /** The digests of the renames that need no further report. */
  private final Set<String> knownRenames = new HashSet<>();

  private long number;
  private String fence = "";
  private boolean isSpent;

  /** The last turn after which the function wanted another type of signal. */
  private long gainedAt;

  // The values that the cluster has, or null if they are unknown.
  private @Nullable Set<String> sentSignals = Set.of();
  private @Nullable JsonNode sentState;

  // The timers after the last replayed input whose times differ from the history.
  private final List<JsonNode> issuedTimers = new ArrayList<>();
  private final List<Long> recordedTimes = new ArrayList<>();

  Execution(Program program, Checks checks) {
    this.program = program;
    this.comparison = new Comparison(program.codec(), checks);
    this.changed = new ChangedArguments(program.codec());
    this.outbox = program.operations().outbox;
  }

  /** Lets replays skip the differences in arguments that an operator has accepted. */
  public void accept(JsonNode digests) {
    digests.forEach(digest -> changed.accepted.add(digest.asString()));
  }

  /** Returns all recorded turns after the given number, and notes the accepted differences. */
  public List<JsonNode> readTurns(LongFunction<JsonNode> pages, long after) {
    List<JsonNode> turns = new ArrayList<>();
    while (true) {
      JsonNode page = pages.apply(after + turns.size());
      accept(page.path("accepted"));
      page.path("turns").forEach(turns::add);
      if (page.path("turns").isEmpty() || after + turns.size() >= page.path("count").asLong()) {
        return turns;
      }
    }
  }

  long number() {
    return number;
  }

  /** Returns the fence of the last turn, or null if that turn or the function has failed. */
  @Nullable String validFence() {
    return isSpent ? null : fence;
  }

  void invalidate() {
    isSpent = true;
  }

  void onMisuse(Consumer<WorkflowCodeException> listener) {
    program.onMisuse = listener;
  }

  /** Returns whether this is the last turn that the function has taken or replayed. */
  public boolean isAt(long turn, String turnFence) {
    return number == turn && fence.equals(turnFence);
  }

  public long lastId() {
    return program.operations().lastId();
  }

  /** Returns whether the function can take another turn. */
  public boolean canContinue() {
    return !isSpent && !(program.isFinished() && outbox.isEmpty());
  }

  boolean canCarry(JsonNode result) {
    return outbox.isEmpty() && program.accepts(result);
  }

  @Override
  public void close() {
    program.evict();
  }

  /** Waits until the function has unwound, and throws if it has swallowed its eviction. */
  public void closeAndCheck() throws InterruptedException {
    close();
    program.checkEviction();
  }

  /**
   * Delivers the inputs that were pending after the turn {@code offeredAt}. Returns null if the
   * function needs none of them.
   */
  public @Nullable ObjectNode takeTurn(
      long offeredAt, Iterable<JsonNode> inputs, String reportFence, Coroutine.Patience patience)
      throws InterruptedException {
    assert !isSpent;
    if (gainedAt > offeredAt) {
      return null; // An older signal may now have to come first.
    }
    Draft draft = new Draft();
    draft.collect();

    for (JsonNode input : inputs) {
      if (!outbox.isEmpty() || gainedAt > number) {
        break;
      }
      if (!program.accepts(input)) {
        continue;
      }
      try {
        deliver(input, false, patience);
      } catch (Program.Uncaught uncaught) {
        draft.turn.put("uncaught", uncaught.id);
        draft.state = program.state();
        isSpent = true;
        break;
      }
      ObjectNode event = draft.events.addObject();
      INPUT_IDENTITY.stream().filter(input::has).forEach(key -> event.set(key, input.get(key)));

      // What looks like a rename on arrival is recorded, so that unchanged code replays it.
      takeNewRenames().forEach(each -> draft.turn.withArray(EXTRA_MEMBERS).add(each.digest()));
      program.mailbox().reportMisdelivery(draft.turn);
      draft.collect();
    }

    if (draft.events.isEmpty() && !isSpent) {
      return null;
    }
    number++;
    fence = reportFence;
    return draft.finish();
  }

  private void deliver(JsonNode input, boolean isRecorded, Coroutine.Patience patience)
      throws InterruptedException {
    Set<String> wanted = program.wantedSignals();
    program.deliver(input, isRecorded, patience);
    if (!wanted.containsAll(program.wantedSignals())) {
      gainedAt = number + 1;
    }
  }

  private List<Renames.Found> takeNewRenames() {
    List<Renames.Found> taken = new ArrayList<>();
    for (Renames.Found each : program.foundRenames) {
      if (knownRenames.add(each.digest())) {
        taken.add(each);
      }
    }
    program.foundRenames.clear();
    return taken;
  }

  /** A new turn. It has nothing of an input that was not delivered completely. */
  private final class Draft {
    final ObjectNode turn = Values.object().put("number", number + 1).put("previous", fence);
    final ArrayNode events = turn.putArray("events");
    private final List<JsonNode> commands = new ArrayList<>();
    private int bytes;
    private Set<String> signals = Set.of();
    private @Nullable JsonNode state;

    void collect() {
      signals = program.wantedSignals();
      state = program.state();
      while (!outbox.isEmpty() && fits(outbox.element().members())) {
        events.add(outbox.remove().members());
      }
    }

    /** The first command always fits, and needs no measuring while it is the only one. */
    private boolean fits(JsonNode command) {
      commands.add(command);
      if (commands.size() > 1) {
        bytes =
            (bytes == 0 ? Json.write(commands.get(0)).length : bytes) + Json.write(command).length;
      }
      return commands.size() <= COMMANDS_MAX && bytes <= TURN_BYTES_MAX;
    }

    ObjectNode finish() {
      turn.withObjectProperty("memo").put("runtime", Defects.RUNTIME);
      if (number == 1) {
        turn.put("rules", RULES);
      }
      if (!isSpent && !outbox.isEmpty()) {
        turn.put("more", true);
      }
      if (!signals.equals(sentSignals)) {
        signals.stream().sorted().forEach(turn.putArray("signals")::add);
        sentSignals = signals;
      }

      if (state != null && !state.equals(sentState)) {
        int size = Json.write(state).length;
        if (size > STATE_BYTES_MAX) {
          turn.put("oversizedState", size);
          program.warnOfState(size);
        } else {
          turn.set("state", state);
        }
        sentState = state;
      }
      return turn;
    }
  }

  /**
   * Repeats recorded turns.
   *
   * @throws WorkflowCodeException if the function does something else
   */
  public void replay(Iterable<JsonNode> turns, Coroutine.Patience patience)
      throws InterruptedException {
    try {
      repeatTurns(turns, patience);
    } catch (WorkflowCodeException e) {
      throw changed.before(e);
    }
    changed.throwIfAny();
  }

  private void repeatTurns(Iterable<JsonNode> turns, Coroutine.Patience patience)
      throws InterruptedException {
    for (JsonNode turn : turns) {
      if (turn.path("number").asLong() != number + 1) {
        throw Defects.at(program.code().source(), "the history is missing turn " + (number + 1));
      }
      if (number == 0) {
        requireRules(turn.path("rules").asInt(1));
      }

      turn.at(EXTRA_MEMBERS).forEach(digest -> knownRenames.add(digest.asString()));
      boolean hasExtraMembers = turn.path("memo").has("runtime"); // Release 0.8.0 recorded neither.
      JsonNode events = turn.path("events");
      for (int i = 0; i < events.size(); i++) {
        ObjectNode event = (ObjectNode) events.get(i);
        if (event.has("command")) {
          repeatCommand(event);
        } else {
          repeatInput(marked(event, events.path(i + 1)), patience);
        }
        program.foundRenames.removeIf(each -> each.rename().mayBeExtra(hasExtraMembers));
        takeNewRenames().forEach(changed::note);
      }
      if (!turn.path("more").asBoolean()) {
        checkCommands();
      }

      number++;
      fence = turn.path("fence").asString();
      sentSignals = null;
      sentState = null;
    }
  }

  /** The invalid input of a job is followed by its failure. */
  private static JsonNode marked(ObjectNode input, JsonNode next) {
    boolean isAcceptedStart =
        "start".equals(input.path("input").asString())
            && !"fail".equals(next.path("command").asString());
    return isAcceptedStart ? Values.object().put(WAS_VALID, true).setAll(input) : input;
  }

  static void requireRules(int rules) {
    if (rules != RULES) {
      throw new WorkflowCodeException(
          "the run follows rules %d, but this SDK follows rules %d; upgrade the %s, and retry"
              .formatted(rules, RULES, rules < RULES ? "cluster to 0.6.0" : "SDK"),
          null);
    }
  }

  private void repeatInput(JsonNode input, Coroutine.Patience patience)
      throws InterruptedException {
    checkCommands();
    if (!program.accepts(input)) {
      throw mismatch(
          NullNode.instance,
          "no longer waits for " + input.path("type").asString("operation " + input.path("id")));
    }
    try {
      deliver(input, true, patience);
    } catch (Program.Uncaught uncaught) {
      throw mismatch(NullNode.instance, "no longer catches the error of operation " + uncaught.id);
    }
  }

  private void repeatCommand(JsonNode recorded) {
    Command issued = outbox.poll();
    JsonNode now = issued == null ? NullNode.instance : issued.members();
    if (issued == null || !issued.hasIdentityOf(recorded)) {
      throw mismatch(now, contrast(now, recorded));
    }

    program.noteRenames(
        issued.renames(recorded, program.codec()),
        now.path("source").asString(),
        "the arguments of " + now.path("name").asString());

    List<Comparison.Difference> differences = issued.differences(recorded, comparison);
    if (!differences.isEmpty()) {
      String difference = contrast(now, recorded) + Command.shown(differences.get(0));
      if (comparison.checks() == Checks.SAME_CODE) {
        throw mismatch(now, difference);
      }
      changed.note(now, differences, located(now, difference));
    }

    if (now.path("until").asLong() != recorded.path("until").asLong()) {
      issuedTimers.add(now);
      recordedTimes.add(recorded.path("until").asLong());
    }
  }

  private static String contrast(JsonNode now, JsonNode recorded) {
    String action = now.isNull() ? "waits" : "issues " + Command.shown(now, recorded);
    String origin = recorded.has("source") ? " from " + recorded.get("source").asString() : "";
    return "now " + action + ", but the history has " + Command.shown(recorded, now) + origin;
  }

  /** Checks the commands that the last input has led to, once the history has no more of them. */
  private void checkCommands() {
    if (!outbox.isEmpty()) {
      JsonNode now = outbox.element().members();
      throw mismatch(
          now,
          "now issues "
              + Command.shown(now, NullNode.instance)
              + ", which the history does not have");
    }

    // A duration can change, but a loop over an unordered map must not swap two timers.
    Collections.sort(recordedTimes);
    if (!issuedTimers.isEmpty()
        && issuedTimers.stream()
            .map(timer -> timer.path("until").asLong())
            .sorted()
            .toList()
            .equals(recordedTimes)) {
      throw mismatch(issuedTimers.get(0), "now starts its timers in another order");
    }
    issuedTimers.clear();
    recordedTimes.clear();
  }

  private WorkflowCodeException mismatch(JsonNode command, String difference) {
    return new WorkflowCodeException(located(command, difference) + "; " + REMEDY, null);
  }

  private String located(JsonNode command, String difference) {
    return "%s: in turn %d, the function %s"
        .formatted(
            command.path("source").asString(program.code().source()), number + 1, difference);
  }
}
