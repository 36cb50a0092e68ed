package example.pawl.internal.function;

import static example.pawl.internal.function.ModelRun.message;
import static example.pawl.internal.function.ModelRun.outcome;
import static example.pawl.internal.function.ModelRun.seeded;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.pawl.StepType;
import example.pawl.function.SignalType;
import example.pawl.function.StepOptions;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFuture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** Compares the runtime of functions with simple models, over many short sequences. */
class ModelsTest {
  private static final int SEEDS = 40;
  private static final StepType<Object, Object> WORK = new StepType<>("work") {};
  private static final JsonNode CANCEL = Values.object().put("input", "cancel");

  private static List<WorkflowFuture<Object>> startAll(WorkflowContext ctx, Stream<?> inputs) {
    return inputs.map(input -> ctx.start(WORK, input)).toList();
  }

  private static WorkflowFuture<Integer> next(WorkflowContext ctx, String type) {
    return ctx.next(new SignalType<Integer>(type) {});
  }

  private static <T> List<T> pick(Random random, int count, List<T> items) {
    return random.ints(count, 0, items.size()).mapToObj(items::get).toList();
  }

  /** Returns the numbers from 1 to count in a random order. */
  private static List<Integer> shuffled(Random random, int count) {
    return random.ints(1, count + 1).distinct().limit(count).boxed().toList();
  }

  private static Object fanOut(WorkflowContext ctx, List<Integer> sizes) {
    startAll(ctx, Stream.of("other", "first")).get(1).get();
    return ctx.all(startAll(ctx, sizes.stream().map("x"::repeat)));
  }

  @Test
  void aTurnHasAsManyCommandsAsFit() {
    for (List<Integer> sizes :
        List.of(
            Collections.nCopies(512, 0),
            Collections.nCopies(513, 0),
            List.of(910_000, 0),
            List.of(440_000, 440_000, 30_000, 0))) {
      StringBuilder expected = new StringBuilder("|i");
      int count = 0;
      int bytes = 0;
      for (int size : sizes) {
        boolean isFull = count == 512 || count > 0 && bytes + size > 900_000;
        expected.append(isFull ? "|c" : "c");
        count = isFull ? 1 : count + 1;
        bytes = isFull ? size : bytes + size;
      }

      try (var run = new ModelRun(0, ctx -> fanOut(ctx, sizes))) {
        run.give(List.of(outcome(2, false), outcome(1, false)));
        StringBuilder sent = new StringBuilder();
        for (JsonNode turn : run.turns.subList(1, run.turns.size())) {
          sent.append('|');
          turn.get("events").forEach(event -> sent.append(event.has("input") ? 'i' : 'c'));
        }
        // The second input has to wait for all commands of the first one.
        assertEquals(expected + "i", sent.toString());
        assertFalse(run.lastTurn.has("more"));
      }
    }
  }

  private static Object exposeEach(WorkflowContext ctx, List<String> states) {
    for (String state : states) {
      ctx.expose(state);
      ctx.start(WORK, "next").get();
    }
    ctx.expose("last");
    return null;
  }

  @Test
  void theClusterAlwaysHasTheCurrentState() {
    String largest = "x".repeat(16_384 - 2); // JSON adds two quotes.
    for (int seed = 0; seed < 8; seed++) {
      List<String> states = pick(seeded(seed), 12, List.of("a", "b", largest, largest + "x"));
      try (var run = new ModelRun(seed, ctx -> exposeEach(ctx, states))) {
        for (String state : states) {
          assertEquals(state.length() > largest.length() ? "16385" : state, run.state);
          run.finish("next");
        }
        assertEquals("last", run.state);
      }
    }
  }

  /** The outcomes before that of the gate, which has the ID 5, arrive before the first race. */
  private static Object rank(WorkflowContext ctx) {
    var futures = startAll(ctx, Stream.of(1, 2, 3, 4));
    ctx.start(WORK, "gate").get();

    List<Integer> order = new ArrayList<>();
    for (var remaining = new ArrayList<>(futures); !remaining.isEmpty(); ) {
      var winner = ctx.first(remaining);
      winner.cancel(); // dismisses its error
      remaining.remove(winner);
      order.add(futures.indexOf(winner) + 1);
    }
    return List.of(order, ctx.now().toEpochMilli());
  }

  @Test
  void firstFollowsTheOrderOfOutcomesAndTimeNeverGoesBack() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = seeded(seed);
      List<Integer> order = shuffled(random, 5);
      var inputs = order.stream().map(id -> outcome(id, id < 5 && random.nextBoolean())).toList();

      try (var run = new ModelRun(seed, ModelsTest::rank)) {
        run.give(outcome(99, false));
        run.give(inputs.subList(0, seed % 5));
        run.give(inputs.subList(seed % 5, 5));
        run.assertReturns(List.of(order.stream().filter(id -> id < 5).toList(), 5));
        assertEquals(List.of(outcome(99, false)), run.pending);
        assertFalse(run.lastCommand.has("unread"));
      }
    }
  }

  @Test
  void aTurnEndsBeforeAnUncaughtError() {
    for (int seed = 0; seed < 18; seed++) {
      List<Integer> order = shuffled(seeded(seed), 3);
      int failing = order.get(seed % 3);
      var inputs = order.stream().map(id -> outcome(id, id == failing)).toList();

      try (var run = new ModelRun(seed, ctx -> ctx.all(startAll(ctx, Stream.of(1, 2, 3))))) {
        run.give(inputs);
        assertEquals(failing, run.lastTurn.path("uncaught").asInt());
        assertEquals(inputs.subList(seed % 3, 3), run.pending);
      }
    }
  }

  private static Object listenInTurn(WorkflowContext ctx, List<String> types) {
    for (String type : types) {
      ctx.start(WORK, "next").get();
      next(ctx, type);
    }
    ctx.first(ctx.start(WORK, "last", new StepOptions().pauseOnError()));
    return null;
  }

  @Test
  void onlyANewTypeOfMessageEndsATurnEarly() {
    for (int seed = 0; seed < 8; seed++) {
      List<String> types = List.of("t" + seed / 4, "t" + seed / 2 % 2, "t" + seed % 2);
      var ends = Stream.concat(types.stream().map(type -> types.indexOf(type) + 1), Stream.of(3));

      try (var run = new ModelRun(seed, ctx -> listenInTurn(ctx, types))) {
        run.give(List.of(outcome(1, false), outcome(2, false), outcome(3, false)));
        var sent = run.turns.stream().skip(1).map(turn -> turn.get("events"));
        assertEquals(
            ends.distinct().toList(),
            sent.map(events -> events.get(events.size() - 2).get("id").asInt()).toList());

        run.give(outcome(4, true));
        assertEquals(4, run.lastTurn.path("uncaught").asInt());
      }
    }
  }

  /** Has one wait for each letter. With a gate, each wait has a message before the race starts. */
  private record Race(String types, boolean hasGate) {
    int run(WorkflowContext ctx) {
      var waits = Stream.of(types.split("")).map(type -> next(ctx, type)).toList();
      if (hasGate) {
        ctx.start(WORK, "gate").get();
      }
      return ctx.first(waits).get();
    }
  }

  /**
   * Returns the message that each race takes: the first one that was delivered to the function. The
   * cluster delivers the oldest message for which a wait has none.
   */
  private static List<Integer> winners(List<Race> plan, List<String> sent) {
    List<Integer> taken = new ArrayList<>();
    List<Integer> unread = new ArrayList<>();
    Set<Integer> delivered = new HashSet<>();
    for (Race race : plan) {
      List<String> empty = new ArrayList<>(List.of(race.types().split("")));
      unread.forEach(number -> empty.remove(sent.get(number)));
      for (int number = 0; number < sent.size(); number++) {
        boolean isWaiting = race.hasGate() || empty.size() == race.types().length();
        if (isWaiting && !delivered.contains(number) && empty.remove(sent.get(number))) {
          delivered.add(number);
          unread.add(number);
        }
      }

      taken.add(unread.stream().filter(i -> race.types().contains(sent.get(i))).toList().get(0));
      unread.removeAll(taken);
    }
    return taken;
  }

  @Test
  void theLoserOfARaceReturnsItsMessage() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = seeded(seed);
      List<Race> plan =
          pick(random, 5, List.of("a", "b", "ab", "ba", "aaab")).stream()
              .map(types -> new Race(types, random.nextBoolean()))
              .toList();
      List<String> sent = shuffled(random, 12).stream().map(i -> i > 6 ? "a" : "b").toList();

      try (var run = new ModelRun(seed, ctx -> plan.stream().map(race -> race.run(ctx)).toList())) {
        run.give(IntStream.range(0, 12).mapToObj(i -> message(sent.get(i), i, i)).toList());
        while (!run.labels().isEmpty()) {
          run.finish("gate");
        }
        run.assertReturns(winners(plan, sent));
      }
    }
  }

  /** The timeout of each wait is its index. */
  private static Object awaitEach(WorkflowContext ctx, List<String> types) {
    List<WorkflowFuture<Integer>> waits = new ArrayList<>();
    for (String type : types) {
      var wait = next(ctx, type).withTimeout(Duration.ofDays(1));
      waits.add(wait.withTimeout(Duration.ofMillis(waits.size())));
    }
    return waits.stream().map(wait -> wait.await() ? wait.get() : null).toList();
  }

  @Test
  void aMessageGoesToTheOldestOpenWait() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = seeded(seed);
      List<String> types = pick(random, 4, List.of("a", "b"));
      List<Integer> open = new ArrayList<>(List.of(0, 1, 2, 3));
      Integer[] expected = new Integer[4];

      try (var run = new ModelRun(seed, ctx -> awaitEach(ctx, types))) {
        for (int number = 0; !open.isEmpty(); number++) {
          assertEquals(open.toString(), run.labels().toString());
          List<String> wanted = open.stream().map(types::get).toList();
          assertEquals(wanted.stream().distinct().sorted().toList(), run.signals);

          int index = random.nextInt(open.size());
          switch (random.nextInt(4)) {
            case 0 -> run.finish(open.remove(index));
            case 1 -> {
              run.give(message(wanted.get(index), number, "malformed"));
              assertEquals("reject", run.lastCommand.get("command").asString());
              assertEquals("m" + number, run.lastCommand.get("signal").asString());
            }
            default -> {
              run.give(message(wanted.get(index), number, number));
              expected[open.remove(wanted.indexOf(wanted.get(index)))] = number;
            }
          }
        }
        run.assertReturns(Arrays.asList(expected));
      }
    }
  }

  /** Runs two steps. A shield waits for the second one by itself. */
  private enum Stage {
    PLAIN,
    STOPPABLE,
    SHIELDED,
    NESTED;

    void run(WorkflowContext ctx, int first) {
      if (this == PLAIN || this == STOPPABLE) {
        var options =
            this == PLAIN ? new StepOptions() : new StepOptions().waitForStop(Duration.ofDays(1));
        ctx.start(WORK, first, options).get();
        ctx.start(WORK, first + 1, options).get();
        return;
      }

      ctx.shield(() -> {
        var step = ctx.start(WORK, first);
        if (this == NESTED) {
          ctx.shield(() -> step.get());
        }
        step.get();
        ctx.start(WORK, first + 1);
      });
    }
  }

  private static Object staged(WorkflowContext ctx, List<Stage> stages) {
    ctx.start(WORK, "background");
    try {
      stages.get(0).run(ctx, 0);
      stages.get(1).run(ctx, 2);
      throw new IllegalStateException("the cancel was not thrown");
    } finally {
      ctx.shield(() -> ctx.start(WORK, "clean-up"));
    }
  }

  @Test
  void aCancelEndsAllWorkOutsideShields() {
    for (int seed = 0; seed < 4 * 4 * 4; seed++) {
      List<Stage> stages = List.of(Stage.values()[seed % 4], Stage.values()[seed / 4 % 4]);
      int position = seed / 16;
      Stream<Object> remaining =
          switch (stages.get(position / 2)) {
            case PLAIN -> Stream.of();
            case STOPPABLE -> Stream.of("stop");
            case SHIELDED, NESTED ->
                Stream.<Object>of(position, position + 1).limit(2 - position % 2);
          };

      try (var run = new ModelRun(seed, ctx -> staged(ctx, stages))) {
        IntStream.range(0, position).forEach(run::finish);
        run.give(CANCEL);
        for (Object label : Stream.concat(remaining, Stream.of("clean-up")).toList()) {
          assertEquals(List.of(label.toString()), run.labels(), stages + " at " + position);
          run.finish(label);
        }
        run.assertReturns(null);
      }
    }
  }

  @Test
  void aReplayNoticesEachMissingOrRepeatedEvent() throws InterruptedException {
    try (var run = new ModelRun(0, ctx -> staged(ctx, List.of(Stage.STOPPABLE, Stage.PLAIN)))) {
      run.finish(0);
      run.give(CANCEL);
      run.replay(run.turns);

      for (int count = 1; count <= run.turns.size(); count++) {
        List<JsonNode> history = run.turns.subList(0, count);
        ArrayNode events = (ArrayNode) history.get(count - 1).get("events");
        for (int i = 0; i < events.size(); i++) {
          JsonNode event = events.remove(i);
          assertThrows(WorkflowCodeException.class, () -> run.replay(history), "without " + event);
          events.insert(i, event).insert(i, event);
          assertThrows(WorkflowCodeException.class, () -> run.replay(history), "twice " + event);
          events.remove(i);
        }
      }
    }
  }

  @Test
  void timersCanChangeButNotSwap() throws InterruptedException {
    List<Integer> days = new ArrayList<>(List.of(1, 2));
    try (var run =
        new ModelRun(
            0, ctx -> ctx.all(days.stream().map(Duration::ofDays).map(ctx::after).toList()))) {
      for (int i = 0; i < 9; i++) {
        Collections.copy(days, List.of(1 + i / 3, 1 + i % 3));
        if (days.equals(List.of(2, 1))) {
          assertThrows(WorkflowCodeException.class, () -> run.replay(run.turns));
        } else {
          run.replay(run.turns);
        }
      }
    }
  }
}
