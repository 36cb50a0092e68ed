package example.pawl;

import static example.pawl.FunctionTest.ADD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.FunctionOptions;
import example.pawl.function.SignalType;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.Replay;
import example.pawl.test.TestNamespace;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A replay names a field that a release has probably renamed. */
@PawlTest
@Timeout(300)
class FunctionRenameTest {
  record Before(int amount) {}

  record After(int amountCents) {}

  record Unrelated(int cents) {}

  private static final Logger LOG = Logger.getLogger("example.pawl");
  private static final Before SALE = new Before(4900);
  private static final StepType<Object, Before> LOAD = new StepType<>("load") {};
  private static final SignalType<Before> PAID = new SignalType<>("paid") {};

  private final List<String> lines = new CopyOnWriteArrayList<>();

  @BeforeEach
  void captureTheLog() {
    LOG.setFilter(
        record -> record.getMessage().contains("renamed") && lines.add(record.getMessage()));
  }

  @AfterEach
  void releaseTheLog() {
    LOG.setFilter(null);
  }

  /** It passes no received value on. */
  private static Void order(
      WorkflowContext ctx, StepType<Object, ?> load, SignalType<?> paid, Object argument) {
    ctx.start(load, argument).get();
    ctx.next(paid).get();
    while (true) {
      ctx.next(ADD).get().reply(0);
    }
  }

  private static WorkflowFunction<Before, Void> release(
      StepType<Object, ?> load, SignalType<?> paid, Object argument) {
    return new WorkflowFunction<>(
        "order", "1.0.0", (ctx, input) -> order(ctx, load, paid, argument)) {};
  }

  private static Worker serve(TestNamespace namespace, WorkflowFunction<?, ?> function) {
    return Worker.builder()
        .connection(namespace.connection())
        .cacheSize(0)
        .build()
        .register(function)
        .handle(LOAD, (input, step) -> SALE)
        .start();
  }

  private void assertOneWarning(String place) {
    assertEquals(1, lines.size(), lines::toString);
    String expected =
        ".*renamed amount to (amountCents|cents): FunctionRenameTest.java:\\d+: "
            + place
            + " in .*";
    assertTrue(lines.remove(0).matches(expected), place);
  }

  @Test
  void theWorkerAndTheReplayOfOpenRunsWarnOnce(TestNamespace namespace, Client client) {
    var old = release(LOAD, PAID, SALE);
    Worker first = serve(namespace, old);
    var runs = List.of(client.start(old, SALE), client.start(old, SALE));
    try (first) {
      runs.forEach(run -> run.signal(PAID.with(SALE)));
      runs.forEach(run -> run.update(ADD, 0));
    }
    assertEquals(2, Replay.openRuns(namespace.connection(), old));
    assertEquals(List.of(), lines);

    Map<String, WorkflowFunction<?, ?>> releases =
        Map.of(
            "the input",
            new WorkflowFunction<After, Void>(
                "order", "1.0.0", (ctx, input) -> order(ctx, LOAD, PAID, SALE)) {},
            "the result of load",
            release(new StepType<Object, After>("load") {}, PAID, SALE),
            "the message paid",
            release(LOAD, new SignalType<After>("paid") {}, SALE),
            "the arguments of load",
            release(LOAD, PAID, new Unrelated(0)));
    releases.forEach((place, next) -> {
      assertEquals(2, Replay.openRuns(namespace.connection(), next));
      assertOneWarning(place);

      Worker worker = serve(namespace, next);
      try (worker) {
        runs.forEach(run -> run.update(ADD, 0));
      }
      assertOneWarning(place);
    });
  }

  private static final FunctionOptions SAFE = new FunctionOptions().defaults("safe");

  private static WorkflowFunction<Before, Void> before(FunctionOptions options) {
    return new WorkflowFunction<>(
        "order", "1.0.0", (ctx, input) -> order(ctx, LOAD, PAID, SALE), options) {};
  }

  /** It has renamed the field in every place. */
  private static WorkflowFunction<After, Void> after(String version, FunctionOptions options) {
    var load = new StepType<Object, After>("load") {};
    var paid = new SignalType<After>("paid") {};
    return new WorkflowFunction<>(
        "order", version, (ctx, input) -> order(ctx, load, paid, new Unrelated(0)), options) {};
  }

  /** Returns a run that has passed every place, and has no worker. */
  private static Workflow<Void> begin(TestNamespace namespace, WorkflowFunction<?, ?> function) {
    Worker worker = serve(namespace, function);
    try (worker) {
      Workflow<Void> run = namespace.client().start(before(SAFE), SALE);
      run.signal(PAID.with(SALE));
      run.update(ADD, 0);
      return run;
    }
  }

  private static void assertContains(Exception error, String part) {
    assertTrue(error.getMessage().contains(part), error::getMessage);
  }

  @Test
  void safeDefaultsPauseTheRunUntilAnOperatorAccepts(TestNamespace namespace) {
    var run = begin(namespace, before(SAFE));
    var next = after("1.0.0", SAFE);
    String message = "order has probably renamed amount to amountCents in the input";
    var replayed =
        assertThrows(
            WorkflowCodeException.class, () -> Replay.openRuns(namespace.connection(), next));
    assertContains(replayed, message);
    assertContains(replayed, "4 operations");

    Worker worker = serve(namespace, next);
    try (worker) {
      run.signal(new Event("add").data(0));
      assertContains(assertThrows(PawlException.class, run::result), message);

      run.retry(new ControlOptions().acceptArguments(true));
      run.update(ADD, 0);
    }
    assertEquals(1, Replay.openRuns(namespace.connection(), next));
  }

  @Test
  void anExtraMemberOfASenderPausesNoRunOfUnchangedCode(TestNamespace namespace) {
    begin(namespace, after("1.0.0", SAFE));
    assertEquals(1, Replay.openRuns(namespace.connection(), after("1.0.0", SAFE)));
  }

  @Test
  void onlyANewVersionGainsSafeDefaults(TestNamespace namespace, Worker same) {
    var run = begin(namespace, before(new FunctionOptions()));
    assertContains(
        assertThrows(PawlException.class, same.register(before(SAFE))::start),
        "without defaults(\"safe\"); it was not changed; raise the version");

    var next = after("1.1.0", SAFE.also("1.0.0"));
    assertEquals(1, Replay.openRuns(namespace.connection(), next));
    Worker worker = serve(namespace, next);
    try (worker) {
      run.update(ADD, 0);
    }
    assertThrows(IllegalArgumentException.class, () -> SAFE.defaults("save"));
  }
}
