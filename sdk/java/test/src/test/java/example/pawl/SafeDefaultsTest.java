package example.pawl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.CancelledException;
import example.pawl.function.FunctionOptions;
import example.pawl.function.SignalType;
import example.pawl.function.UpdateType;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.Replay;
import example.pawl.test.Sandbox;
import example.pawl.test.TestNamespace;
import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Safe defaults, and the versions that older SDKs have deployed without them. */
@PawlTest
@Timeout(300)
class SafeDefaultsTest {
  private static final BigDecimal PRICE = new BigDecimal("1.50");
  private static final StepType<BigDecimal, BigDecimal> QUOTE = new StepType<>("quote") {};
  private static final SignalType<BigDecimal> PAID = new SignalType<>("paid") {};
  private static final UpdateType<BigDecimal, BigDecimal> BID = new UpdateType<>("bid") {};
  private static final WorkflowFunction<BigDecimal, String> SALE =
      new WorkflowFunction<>("sale", "1.0.0", SafeDefaultsTest::sale) {};

  private static String sale(WorkflowContext ctx, BigDecimal input) {
    var bid = ctx.next(BID).get();
    bid.reply(bid.data());
    return List.of(input, ctx.next(PAID).get(), ctx.start(QUOTE, PRICE).get()).toString();
  }

  @Test
  void theFunctionReceivesEveryScale(Worker worker, Client client) {
    worker.register(SALE).handle(QUOTE, (input, step) -> input).start();
    var run = client.start(SALE, PRICE);
    assertEquals(PRICE, run.update(BID, PRICE));
    run.signal(PAID.with(PRICE));
    assertEquals("[1.50, 1.50, 1.50]", run.result());
  }

  @Test
  void theSandboxAgrees(Sandbox box) {
    var run = box.register(SALE).handle(QUOTE, (input, step) -> input).start(SALE, PRICE);
    assertEquals(PRICE, run.update(BID, PRICE));
    run.signal(PAID.with(PRICE));
    assertEquals("[1.50, 1.50, 1.50]", run.result());
  }

  private static Void ignoreTheCancel(WorkflowContext ctx, Void input) {
    assertThrows(CancelledException.class, () -> ctx.next(PAID).get());
    ctx.start(QUOTE, PRICE).get();
    return null;
  }

  @Test
  void theCancelLasts(Sandbox box) {
    var function =
        new WorkflowFunction<Void, Void>("stubborn", "1.0.0", SafeDefaultsTest::ignoreTheCancel) {};
    var run = box.register(function).handle(QUOTE, (input, step) -> input).start(function, null);
    run.cancel();
    assertEquals("cancelled", run.status());
    assertEquals(List.of(), box.calls());
  }

  private static WorkflowFunction<BigDecimal, String> sale(
      String version, FunctionOptions options) {
    return new WorkflowFunction<>("sale", version, SafeDefaultsTest::sale, options) {};
  }

  @Test
  void theOptionChangesNothing() {
    FunctionOptions options = new FunctionOptions();
    assertEquals(SALE.definition("a"), sale("1.0.0", options.defaults("safe")).definition("a"));
    assertThrows(IllegalArgumentException.class, () -> options.defaults("save"));
    assertThrows(IllegalArgumentException.class, () -> Connection.builder().defaults("save"));
  }

  @Test
  void aVersionWithoutSafeDefaultsIsNotServed(TestNamespace namespace, Client client) {
    client.deploy(
        SALE.definition(namespace.name()).replace(",\"with\":{\"defaults\":\"safe\"}", ""));

    for (var function : List.of(SALE, sale("1.1.0", new FunctionOptions().also("1.0.0")))) {
      try (Worker worker = Worker.builder().connection(namespace.connection()).build()) {
        String message =
            assertThrows(PawlException.class, worker.register(function)::start).getMessage();
        assertTrue(message.contains(function == SALE ? "raise the version" : "from also"), message);
        assertTrue(message.contains("the SDK of 0.8.0"), message);
      }
      assertThrows(PawlException.class, () -> Replay.openRuns(namespace.connection(), function));
    }
  }
}
