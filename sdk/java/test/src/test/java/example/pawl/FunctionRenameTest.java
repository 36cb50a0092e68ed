package example.pawl;

import static example.pawl.FunctionTest.ADD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.SignalType;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.Replay;
import example.pawl.test.TestNamespace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A replay names a field that a release has probably renamed. */
@PawlTest
@Timeout(300)
class FunctionRenameTest {
  record Before(int amount) {}

  record After(int amountCents) {}

  record Unrelated(int cents) {}

  record Note(String text) {}

  private static final Before SALE = new Before(4900);
  private static final StepType<Object, Before> LOAD = new StepType<>("load") {};
  private static final SignalType<Before> PAID = new SignalType<>("paid") {};

  /** It passes no received value on. */
  private static Void order(
      WorkflowContext ctx, StepType<Object, ?> load, SignalType<?> paid, Object argument) {
    ctx.start(load, argument).get();
    ctx.next(paid).get();
    while (true) {
      ctx.next(ADD).get().reply(0);
    }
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

  private static WorkflowFunction<Before, Void> before() {
    return new WorkflowFunction<>(
        "order", "1.0.0", (ctx, input) -> order(ctx, LOAD, PAID, SALE)) {};
  }

  /** It has renamed the field in every place. */
  private static WorkflowFunction<After, Void> after() {
    var load = new StepType<Object, After>("load") {};
    var paid = new SignalType<After>("paid") {};
    return new WorkflowFunction<>(
        "order", "1.0.0", (ctx, input) -> order(ctx, load, paid, new Unrelated(0))) {};
  }

  /** Returns a run that has passed every place, and has no worker. */
  private static Workflow<Void> begin(TestNamespace namespace, WorkflowFunction<?, ?> function) {
    Worker worker = serve(namespace, function);
    try (worker) {
      Workflow<Void> run = namespace.client().start(before(), SALE);
      run.signal(PAID.with(SALE));
      run.update(ADD, 0);
      return run;
    }
  }

  private static void assertContains(Exception error, String part) {
    assertTrue(error.getMessage().contains(part), error::getMessage);
  }

  @Test
  void aRenamePausesTheRunUntilAnOperatorAccepts(TestNamespace namespace) {
    var run = begin(namespace, before());
    var next = after();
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

  private static WorkflowFunction<Unrelated, Void> unrelated() {
    return new WorkflowFunction<>(
        "order", "1.0.0", (ctx, input) -> order(ctx, LOAD, PAID, SALE)) {};
  }

  @Test
  void aRenameToAnUnrelatedNameIsFoundByItsType(TestNamespace namespace) {
    begin(namespace, before());
    var replayed =
        assertThrows(
            WorkflowCodeException.class,
            () -> Replay.openRuns(namespace.connection(), unrelated()));
    assertContains(replayed, "renamed amount to cents in the input");
  }

  @Test
  void aMemberThatWasNeverReadIsNotLost(TestNamespace namespace) {
    begin(
        namespace,
        new WorkflowFunction<Note, Void>(
            "order", "1.0.0", (ctx, input) -> order(ctx, LOAD, PAID, SALE)) {});
    assertEquals(1, Replay.openRuns(namespace.connection(), unrelated()));
  }

  @Test
  void anExtraMemberOfASenderPausesNoRunOfUnchangedCode(TestNamespace namespace) {
    begin(namespace, after());
    assertEquals(1, Replay.openRuns(namespace.connection(), after()));
  }
}
