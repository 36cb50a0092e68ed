package example.pawl;

import static example.pawl.FunctionTest.ADD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.SignalType;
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
    releases.forEach(
        (place, next) -> {
          assertEquals(2, Replay.openRuns(namespace.connection(), next));
          assertOneWarning(place);

          Worker worker = serve(namespace, next);
          try (worker) {
            runs.forEach(run -> run.update(ADD, 0));
          }
          assertOneWarning(place);
        });
  }
}
