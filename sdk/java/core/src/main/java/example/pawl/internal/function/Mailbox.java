package example.pawl.internal.function;

import example.pawl.internal.Failures;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Matches signals and updates with the waits of one call of a function. A wait that loses a race
 * stops listening and returns its message, so a loop can start new waits in each iteration.
 */
public final class Mailbox {
  private static final int REJECTION_BYTES_MAX = 256;

  /** An input, with the line of the wait that has asked the engine for it. */
  record Message(JsonNode input, long order, String source) {}

  /** The messages that the engine has delivered, and the function has not taken. */
  final Map<Long, Message> unread = new TreeMap<>();

  /** The positions of the signals that a superseded wait held while a newer one found nothing. */
  final Set<Long> missed = new HashSet<>();

  private final Program program;
  private final Map<String, PolledWaits<Wait>> polls = new HashMap<>();

  /** The superseded waits whose signal has not been missed yet. */
  private final Set<Wait> withholding = new HashSet<>();

  /** No turn has reported these yet: the waits whose signal was missed, and the rejected types. */
  private final List<Wait> newlyMissed = new ArrayList<>();

  private final Set<String> unfit = new TreeSet<>();

  private final Map<String, Set<Wait>> listening = new TreeMap<>();

  /** The unread messages that no wait holds, by type. */
  private final Map<String, Queue<Message>> spare = new HashMap<>();

  private final Set<JsonNode> unanswered = new LinkedHashSet<>();

  Mailbox(Program program) {
    this.program = program;
  }

  public Operation next(String type, boolean isUpdate, Operation.Decoder decoder) {
    program.waits().admit(false, type, StringNode.valueOf(type));
    pollsOf(type).supersede().forEach(Wait::checkWithheld);

    Wait wait = new Wait(type, isUpdate, decoder);
    wait.resume();
    return wait;
  }

  /** Makes the waits that the function has only checked return their messages. */
  public void suspendPolled(String type) {
    List<Wait> waits = pollsOf(type).removeAll();
    waits.forEach(Wait::leave); // None of them must get the message of another.
    waits.forEach(Wait::lose);
  }

  private PolledWaits<Wait> pollsOf(String type) {
    return polls.computeIfAbsent(type, key -> new PolledWaits<>());
  }

  Set<String> wanted() {
    return Set.copyOf(listening.keySet());
  }

  List<Operation> open() {
    return listening.values().stream().<Operation>flatMap(Set::stream).toList();
  }

  void receive(JsonNode input) {
    Wait wait = listening.get(input.path("type").asString()).iterator().next();
    Message message = new Message(input, program.nextOrder(), wait.source);
    unread.put(message.order(), message);
    wait.offer(message);
  }

  private void match(String type) {
    Queue<Message> messages = spare.get(type);
    while (messages != null && !messages.isEmpty() && listening.containsKey(type)) {
      listening.get(type).iterator().next().offer(messages.remove());
    }
  }

  void noteUnfit(String type) {
    if (!program.isSilent()) {
      unfit.add(type);
    }
  }

  /**
   * Adds the members to the turn's memo by which the cluster pauses the run, or lists messages. The
   * function is idle, so it has had the chance to look at a wait that it has kept.
   */
  void reportMisdelivery(ObjectNode turn) {
    for (Wait wait : newlyMissed) {
      if (wait.held != null && missed.contains(wait.held.order())) {
        turn.withObject("/memo/repeatedWait").put("type", wait.name).put("source", wait.source);
      }
    }
    unfit.forEach(type -> turn.withArray("/memo/unfitMessages").add(type));
    newlyMissed.clear();
    unfit.clear();
  }

  public void reply(JsonNode signal, @Nullable Object value) {
    noteAnswer(signal);
    ObjectNode command = Values.command("reply").set("signal", signal);
    program.operations().send(command.set("value", program.encode(value)), value);
  }

  public void reject(JsonNode signal, @Nullable String message, @Nullable Object data) {
    noteAnswer(signal);
    sendRejection(signal, message == null || message.isEmpty() ? "rejected" : message, data);
  }

  private void noteAnswer(JsonNode signal) {
    if (!unanswered.remove(signal)) {
      throw program.misuse("the update already has an answer; call reply or reject once");
    }
  }

  private void sendRejection(JsonNode signal, String message, @Nullable Object data) {
    ObjectNode command = Values.command("reject").set("signal", signal);
    Failures.dataMembers(data, program.codec())
        .forEach((key, value) -> command.set(key, Values.tree(value)));
    program
        .operations()
        .send(command.put("message", Failures.cut(message, REJECTION_BYTES_MAX)), null);
  }

  /** Leaves further messages with the engine, which passes them to a continuation. */
  void stopListening() {
    listening.clear();
  }

  void rejectUnanswered() {
    unanswered.forEach(signal -> sendRejection(signal, "the run has ended without a reply", null));
  }

  private final class Wait extends Operation {
    private final boolean isUpdate;
    private final Decoder decoder;
    private final boolean precedesCancel;
    private @Nullable Message held;
    private @Nullable Instant deadline;
    private boolean hasLost;

    Wait(String type, boolean isUpdate, Decoder decoder) {
      super(Mailbox.this.program, type, Defects.caller());
      this.isUpdate = isUpdate;
      this.decoder = decoder;
      this.precedesCancel = !program.waits().isCancelled();
    }

    void offer(Message message) {
      JsonNode signal = message.input().get("signal");
      try {
        value = decoder.read(message.input());
      } catch (IOException e) {
        unread.remove(message.order());
        unanswered.remove(signal);
        sendRejection(signal, "the message " + name + " is invalid: " + e.getMessage(), null);
        program.warn(source, "rejected a message " + name + ": " + e.getMessage());
        if (!isUpdate) { // The sender of an update gets the rejection.
          noteUnfit(name);
        }
        return;
      }

      if (isUpdate) {
        unanswered.add(signal);
      }
      held = message;
      leave();
      end(State.COMPLETED, message.order());
      checkWithheld();
    }

    private void checkWithheld() {
      if (held != null && !isUpdate && pollsOf(name).isSuperseded(this)) {
        withholding.add(this);
      }
    }

    private void noteUse() {
      pollsOf(name).noteUse(this);
      withholding.remove(this);
      if (held != null) { // The function has kept this future, so it can see the signal.
        missed.remove(held.order());
      }
    }

    @Override
    public boolean check() {
      resume();
      if (isDone()) {
        return true;
      }

      pollsOf(name).notePoll(this);
      for (Wait other : List.copyOf(withholding)) {
        if (other.name.equals(name)) {
          missed.add(other.held.order());
          withholding.remove(other);
          if (!program.isSilent()) {
            newlyMissed.add(other);
          }
        }
      }
      return false;
    }

    private void leave() {
      Set<Wait> waits = listening.get(name);
      if (waits != null && waits.remove(this) && waits.isEmpty()) {
        listening.remove(name);
      }
    }

    @Override
    public void expireAt(Instant time) {
      deadline = time;
      super.expireAt(time);
    }

    @Override
    public void resume() {
      noteUse();
      if (state != State.OPEN) {
        return;
      }
      listening.computeIfAbsent(name, type -> new LinkedHashSet<>()).add(this);
      match(name);

      if (state == State.OPEN && precedesCancel && program.waits().isCancelling(this)) {
        abandon(State.CANCELLED);
      } else if (hasLost && deadline != null) {
        super.expireAt(deadline); // The message that it has returned had stopped the timer.
      }
      hasLost = false;
    }

    @Override
    void lose() {
      noteUse();
      leave();
      if (held != null) {
        spare
            .computeIfAbsent(
                name, type -> new PriorityQueue<>(Comparator.comparingLong(Message::order)))
            .add(held);
        held = null;
        hasLost = true;
        state = State.OPEN;
        match(name);
      }
    }

    @Override
    void dismiss() {
      lose();
    }

    @Override
    void abandon(State end) {
      leave();
      end(end, program.nextOrder());
    }

    @Override
    void take() {
      if (held != null) {
        unread.remove(held.order());
        missed.remove(held.order());
        held = null;
      }
    }
  }
}
