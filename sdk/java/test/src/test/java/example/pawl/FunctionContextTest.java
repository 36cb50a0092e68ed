package example.pawl;

import static example.pawl.FunctionTest.A;
import static example.pawl.FunctionTest.ADD;
import static example.pawl.FunctionTest.ECHO;
import static example.pawl.FunctionTest.HOUR;
import static example.pawl.FunctionTest.OTHER;
import static example.pawl.FunctionTest.function;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.FunctionOptions;
import example.pawl.function.Retry;
import example.pawl.function.StepFailedException;
import example.pawl.function.StepOptions;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.Sandbox;
import example.pawl.test.TestNamespace;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What passes between callers, functions and steps besides their values. */
@PawlTest
@Timeout(300)
class FunctionContextTest {
  private static final Map<String, String> BAGGAGE =
      Map.of("tenant", "a b+c,d;e=100%\u00e9", "empty", "");
  private static final StepOptions ONCE = new StepOptions().retry(new Retry().retries(0));

  record Decline(String code, int left) {}

  @Test
  void aSandboxDelaysAStart() {
    var main = function((ctx, input) -> ctx.now().toString());
    try (Sandbox box = new Sandbox().register(main)) {
      var at = box.now().plus(HOUR);
      assertEquals(at.toString(), box.startAt(main, 0, "w", at).result());
    }
  }

  @Test
  void anAttemptTimeoutCountsFromTheDispatch(
      TestNamespace namespace, Client client, Worker worker) {
    var main =
        function((ctx, input) -> {
          var step = ctx.start(ECHO, 0, ONCE.attemptTimeout(Duration.ofMillis(100)));
          ctx.sleep(Duration.ofMillis(300));
          ctx.next(ADD).get().reply(step.isDone() ? 1 : 0);
          try {
            return step.get();
          } catch (StepFailedException e) {
            return e.shortType();
          }
        });
    worker.register(main).start();
    var run = client.start(main, 0);
    assertEquals(0, run.update(ADD, 0));

    try (Worker late = Worker.builder().connection(namespace.connection()).build()) {
      late.handle(
              ECHO,
              (input, step) -> {
                step.detach();
                return null;
              })
          .start();
      assertEquals("timeout", run.result());
    }
  }

  @Test
  void aFreshReadWaitsForSignalsButNotForSteps(Client client, Worker worker) {
    var main =
        function((ctx, input) -> {
          ctx.start(OTHER, 0); // No worker serves it.
          while (true) {
            ctx.expose(ctx.next(A).get());
          }
        });
    client.deploy(main.definition(client.namespace()));
    var run = client.start(main, 0);
    PawlException timeout =
        assertThrows(
            PawlException.class, () -> run.freshState(String.class, Duration.ofMillis(50)));
    assertEquals(List.of("TIMEOUT", "no-worker"), List.of(timeout.code(), timeout.reason()));

    worker.register(main).start();
    assertNull(run.freshState(String.class, HOUR));
    for (int i = 0; i < 20; i++) {
      run.signal(A.with("signal " + i));
      assertEquals("signal " + i, run.freshState(String.class, HOUR));
    }
  }

  private static Object family(WorkflowContext ctx, int depth) {
    if (depth == 0) {
      return List.of(ctx.parentId().isPresent(), ctx.child(Definition.untyped("main"), 1).get());
    }
    return List.of(ctx.parentId().orElseThrow(), ctx.baggage(), ctx.start(ECHO, 0).get());
  }

  private static Object seenBy(String id, Map<String, String> baggage) {
    return List.of(false, List.of(id, baggage, baggage));
  }

  @Test
  void baggageReachesChildrenAndSteps(Client client, Worker worker, Sandbox box) {
    var main = function(FunctionContextTest::family);
    worker.register(main).handle(ECHO, (input, step) -> step.baggage()).start();
    box.register(main).handle(ECHO, (input, step) -> step.baggage());

    for (var baggage : List.of(BAGGAGE, Map.<String, String>of())) {
      StartOptions options = new StartOptions().workflowId("a").onReuse("allow").baggage(baggage);
      assertEquals(seenBy("a", baggage), client.execute(main, 0, options));
    }
    client.workflow("b").signalWithStart(main, 0, A.with(""), BAGGAGE);
    assertEquals(seenBy("b", BAGGAGE), client.workflow("b").result());
    assertEquals(seenBy("c", BAGGAGE), box.start(main, 0, "c", BAGGAGE).result());

    for (var invalid : List.of(Map.of("a=b,c", "d"), Map.of("a", "x".repeat(2048)))) {
      assertEquals(
          "INVALID",
          assertThrows(
                  PawlException.class,
                  () -> client.start(main, 0, new StartOptions().baggage(invalid)))
              .code());
    }
  }

  @Test
  void anUpdateWithStartHasBaggage(Client client, Worker worker) {
    var main =
        function((ctx, input) -> {
          ctx.next(ADD).get().reply(ctx.baggage().size());
          return null;
        });
    worker.register(main).start();
    assertEquals(
        2,
        client
            .workflow("a")
            .updateWithStart(main, 0, ADD, 0, new UpdateOptions().baggage(BAGGAGE)));
  }

  @Test
  void anErrorKeepsItsDataAndItsMessage(Client client, Worker worker) {
    List<Exception> errors =
        List.of(
            new StepException("validation", "declined", null, new Decline("funds", 2)),
            new IllegalStateException("declined", new IOException("inner")),
            new StepException("validation", "declined", null, "x".repeat(20_000)),
            new StepException("validation", "declined", null, Double.NaN));
    var main =
        function(
            new FunctionOptions().failOn(StepFailedException.class),
            (ctx, index) -> {
              var update = ctx.next(ADD).get();
              try {
                return ctx.start(ECHO, index, ONCE).get();
              } catch (StepFailedException e) {
                update.reject("<" + e.message() + ">", e.data(Decline.class));
                throw e;
              }
            });
    worker
        .register(main)
        .handle(
            ECHO,
            (index, step) -> {
              throw errors.get((Integer) index);
            })
        .start();

    for (int i = 0; i < errors.size(); i++) {
      var run = client.start(main, i);
      Object data = i == 0 ? Map.of("code", "funds", "left", 2) : null;
      PawlException rejection = assertThrows(PawlException.class, () -> run.update(ADD, 0));
      assertTrue(rejection.getMessage().contains("<declined>"), rejection::getMessage);
      assertEquals(data, rejection.values().get("data"));

      Api.WorkflowError error = assertThrows(PawlException.class, run::result).problem();
      assertEquals(data, error.data());
      assertEquals(i == 1 ? "declined" : null, error.message());
      assertEquals(i > 1, error.dataOmitted());
    }
  }

  @Test
  void theParametersOfATestHaveExactValues(Client client, Worker worker, Sandbox box) {
    StepType<BigDecimal, BigDecimal> echo = new StepType<>("echo") {};
    var main =
        new WorkflowFunction<BigDecimal, BigDecimal>(
            "main", "1.0.0", (ctx, amount) -> ctx.start(echo, amount).get()) {};
    worker.register(main).handle(echo, (amount, step) -> amount).start();
    box.register(main).handle(echo, (amount, step) -> amount);

    BigDecimal amount = new BigDecimal("100.00");
    assertEquals(amount, client.execute(main, amount));
    assertEquals(amount, box.start(main, amount).result());
  }
}
