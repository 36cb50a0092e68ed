package example.pawl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.pawl.function.CancelledException;
import example.pawl.function.FunctionOptions;
import example.pawl.function.SignalType;
import example.pawl.function.UpdateType;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.Sandbox;
import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The setting {@code defaults}. FunctionRenameTest has its rule for renames. */
@PawlTest(defaults = "safe")
@Timeout(300)
class SafeDefaultsTest {
  private static final FunctionOptions SAFE = new FunctionOptions().defaults("safe");
  private static final BigDecimal PRICE = new BigDecimal("1.50");
  private static final StepType<BigDecimal, BigDecimal> QUOTE = new StepType<>("quote") {};
  private static final SignalType<BigDecimal> PAID = new SignalType<>("paid") {};
  private static final UpdateType<BigDecimal, BigDecimal> BID = new UpdateType<>("bid") {};
  private static final WorkflowFunction<BigDecimal, String> SALE =
      new WorkflowFunction<>("sale", "1.0.0", SafeDefaultsTest::sale, SAFE) {};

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
        new WorkflowFunction<Void, Void>(
            "stubborn", "1.0.0", SafeDefaultsTest::ignoreTheCancel, SAFE) {};
    var run = box.register(function).handle(QUOTE, (input, step) -> input).start(function, null);
    run.cancel();
    assertEquals("cancelled", run.status());
    assertEquals(List.of(), box.calls());
  }

  @Test
  void theIncludedOptionsChangeNoDefinition() {
    var same =
        new WorkflowFunction<BigDecimal, String>(
            "sale", "1.0.0", SafeDefaultsTest::sale, SAFE.exactValues().lastingCancel()) {};
    assertEquals(SALE.definition("default"), same.definition("default"));
  }
}
