package example.pawl.internal.function;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.internal.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps the cluster's books of one run. It gives each turn to one of two hosts, and rejects some
 * turns, so every case also checks that caches and replays arrive at the same state.
 */
final class ModelRun implements AutoCloseable {
  private static final String TYPE = "flow:1.0.0";

  final List<JsonNode> turns = new ArrayList<>();
  final List<JsonNode> pending = new ArrayList<>();
  JsonNode lastTurn = Values.object();
  JsonNode lastCommand = Values.object();
  List<String> signals = List.of();

  /** The exposed state, or its size if it is too large. */
  String state = "";

  /** The input of each open step, the time of each timer, and "stop" for a stop. */
  private final Map<Integer, String> open = new TreeMap<>();

  private final Registry registry = new Registry();
  private final List<Host> hosts;
  private final Random random;

  ModelRun(int seed, Function<WorkflowContext, Object> body) {
    registry.add(
        new WorkflowFunction<Void, Object>("flow", "1.0.0", (ctx, input) -> body.apply(ctx)) {},
        Set.of());
    var settings = new Host.Settings(1, Duration.ofHours(1));
    hosts = Stream.generate(() -> new Host(registry, Json.CODEC, settings)).limit(2).toList();
    random = seeded(-seed);
    give(Values.object().put("input", "start"));
  }

  /** Neighbouring seeds of Random would start with the same choice. */
  static Random seeded(int seed) {
    return new Random(seed * 0x9E3779B97F4A7C15L);
  }

  /** The operation's ID is also the time of its outcome. */
  static JsonNode outcome(int id, boolean isError) {
    return Values.tree(
        Map.of(
            "input",
            isError ? "error" : "result",
            "id",
            id,
            "at",
            id,
            "error",
            Map.of("type", "runtime", "status", 500)));
  }

  static JsonNode message(String type, int number, Object value) {
    return Values.tree(
        Map.of("input", "signal", "type", type, "signal", "m" + number, "value", value));
  }

  void give(JsonNode input) {
    give(List.of(input));
  }

  void give(List<JsonNode> given) {
    pending.addAll(given);
    while (!lastTurn.has("uncaught")) {
      List<JsonNode> inputs =
          pending.stream()
              .filter(each -> !each.has("type") || signals.contains(each.get("type").asString()))
              .toList();
      String fence = "f" + (turns.size() + 1);
      Host.Proposal proposal =
          inputs.isEmpty() && !lastTurn.has("more") ? null : offer(inputs, fence);
      if (proposal == null) {
        return;
      }

      boolean isAccepted = random.nextInt(8) > 0;
      proposal.decide(isAccepted);
      if (isAccepted) {
        accept(((ObjectNode) Values.parse(proposal.json())).put("fence", fence));
      }
    }
  }

  private Host.Proposal offer(List<JsonNode> inputs, String fence) {
    ObjectNode offer =
        Values.object().put("turn", turns.size()).set("fence", lastTurn.path("fence"));
    offer.putArray("inputs").addAll(inputs);
    var step = new Host.Held(TYPE, "r", fence, Execution.RULES, 0);
    try {
      return hosts.get(random.nextInt(2)).takeTurn(step, offer, this::page);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private JsonNode page(long after) {
    ObjectNode page = Values.object().put("count", turns.size());
    page.putArray("turns").addAll(turns.stream().skip(after).limit(2).toList());
    return page;
  }

  private void accept(JsonNode turn) {
    assertEquals(turns.size() + 1, turn.get("number").asInt());
    assertEquals(lastTurn.path("fence").asString(), turn.get("previous").asString());
    turns.add(turn);
    lastTurn = turn;
    state = turn.path("oversizedState").asString(turn.path("state").asString(state));
    if (turn.has("signals")) {
      signals = turn.get("signals").valueStream().map(JsonNode::asString).toList();
    }

    for (JsonNode event : turn.get("events")) {
      if (event.has("input")) {
        int index = pending.stream().map(ModelRun::identityOf).toList().indexOf(identityOf(event));
        ((ObjectNode) event).setAll((ObjectNode) pending.remove(index));
      } else {
        lastCommand = event;
      }

      int id = event.path("id").asInt();
      open.remove(event.path("operation").asInt());
      if (Set.of("step", "sleep", "stop").contains(event.path("command").asString())) {
        open.put(id, event.path("until").asString(event.path("arguments").asString("stop")));
      } else if (id != 0) {
        assertNotNull(open.remove(id));
      }
    }
  }

  private static List<JsonNode> identityOf(JsonNode input) {
    return Stream.of("input", "id", "signal").map(input::path).toList();
  }

  List<String> labels() {
    return List.copyOf(open.values());
  }

  void finish(Object label) {
    give(outcome(List.copyOf(open.keySet()).get(labels().indexOf(label.toString())), false));
  }

  void assertReturns(Object expected) {
    assertEquals("return []", lastCommand.path("command").asString() + " " + signals);
    assertEquals(Values.tree(expected), lastCommand.get("value"));
  }

  void replay(List<JsonNode> history) throws InterruptedException {
    try (Execution execution =
        registry.execution(TYPE, Json.CODEC, Execution.Checks.CHANGED_CODE)) {
      execution.replay(history, Deadline.IN_TESTS);
    }
  }

  @Override
  public void close() {
    hosts.forEach(Host::close);
  }
}
