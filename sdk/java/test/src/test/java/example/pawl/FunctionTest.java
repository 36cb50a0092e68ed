package example.pawl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.EventType;
import example.pawl.function.FunctionOptions;
import example.pawl.function.Retry;
import example.pawl.function.SignalType;
import example.pawl.function.StepFailedException;
import example.pawl.function.StepOptions;
import example.pawl.function.UpdateType;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.Sandbox;
import example.pawl.test.SandboxWorkflow;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The rules of futures, messages and values that the conformance suite does not reach. */
@PawlTest
@Timeout(300)
class FunctionTest {
  static final Duration HOUR = Duration.ofHours(1);
  static final StepType<Object, Object> ECHO = new StepType<>("echo") {};
  static final StepType<Object, Object> OTHER = new StepType<>("other") {};
  static final SignalType<String> A = new SignalType<>("a") {};
  static final SignalType<String> B = new SignalType<>("b") {};
  static final UpdateType<Integer, Integer> ADD = new UpdateType<>("add") {};

  static WorkflowFunction<Integer, Object> function(WorkflowFunction.Body<Integer, Object> body) {
    return function(new FunctionOptions(), body);
  }

  static WorkflowFunction<Integer, Object> function(
      FunctionOptions options, WorkflowFunction.Body<Integer, Object> body) {
    return new WorkflowFunction<>("main", "1.0.0", body, options) {};
  }

  static SandboxWorkflow<Object> start(Sandbox box, WorkflowFunction<Integer, Object> function) {
    return box.register(function).handle(ECHO, (input, step) -> input).start(function, 0);
  }

  static SandboxWorkflow<Object> start(Sandbox box, WorkflowFunction.Body<Integer, Object> body) {
    return start(box, function(body));
  }

  static List<Object> inputs(Sandbox box) {
    return box.calls().stream().map(Sandbox.StepCall::input).toList();
  }

  private static Object decline(Object input, Step step) {
    throw new StepException("https://example.com/declined", "no").status(402);
  }

  @Test
  void aWaitThatLosesARaceLosesNoMessage(Sandbox box) {
    var run =
        start(
            box,
            (ctx, input) -> {
              String seen = "";
              while (seen.length() < 5) {
                var waits = List.of(ctx.next(A), ctx.next(B));
                ctx.sleep(HOUR); // Both waits get a message meanwhile.
                seen += ctx.first(waits).get();
              }
              return seen;
            });
    Stream.of(B.with("1"), A.with("2"), B.with("3"), A.with("4"), A.with("5")).forEach(run::signal);
    assertEquals("12345", run.result());
  }

  @Test
  void aContinuationGetsTheRemainingSignalsInOrder(Sandbox box) {
    var run =
        start(
            box,
            (ctx, count) -> {
              ctx.sleep(HOUR);
              ctx.start(ECHO, ctx.first(ctx.next(A), ctx.next(B)).get()).get();
              return count == 2 ? count : ctx.continueWith(count + 1);
            });
    Stream.of(B.with("1"), A.with("2"), B.with("3")).forEach(run::signal);
    assertEquals(2, run.result());
    assertEquals(List.of("1", "2", "3"), inputs(box));
  }

  @Test
  void aTimeoutOfZeroTakesOnlyTheWaitingSignals(Sandbox box) {
    var run =
        start(
            box,
            (ctx, count) -> {
              ctx.sleep(HOUR);
              while (ctx.next(A).withTimeout(Duration.ZERO).await()) {
                count++;
              }
              return count;
            });
    Stream.of("1", "2", "3").map(A::with).forEach(run::signal);
    assertEquals(3, run.result());
  }

  @Test
  void malformedDataIsSkipped(Sandbox box) {
    EventType<Integer> paid = new EventType<>("paid") {};
    var run =
        start(
            box, (ctx, input) -> ctx.next(A).get() + ctx.next(paid, Map.of("subject", "x")).get());
    Stream.of(new Event("a"), new Event("a").data(List.of()), A.with("a")).forEach(run::signal);
    box.publish(new Event("paid").subject("x").data("many"));
    box.publish(paid.with(7).subject("x"));
    assertEquals("a7", run.result());
  }

  @Test
  void anUnansweredUpdateIsRejected(Sandbox box) {
    var run = start(box, (ctx, input) -> ctx.next(ADD).get().data());
    assertEquals(
        "signal-rejected", assertThrows(PawlException.class, () -> run.update(ADD, 1)).reason());
    assertEquals(1, run.result());
  }

  @Test
  void allPausesAtTheFailedStep(Sandbox box) {
    box.handle(OTHER, FunctionTest::decline);
    var run =
        start(
            box,
            (ctx, input) ->
                ctx.all(
                    List.of(
                        ctx.after(HOUR),
                        ctx.start(ECHO, ctx.all(List.of())),
                        ctx.start(OTHER, 1))));
    assertEquals("INCIDENT_OPEN", assertThrows(PawlException.class, run::result).code());

    box.handle(OTHER, (input, step) -> 2);
    run.retry();
    assertEquals(Arrays.asList(null, List.of(), 2), run.result());
  }

  @Test
  void aCompensatedErrorFailsTheRun(Sandbox box) {
    box.handle(OTHER, FunctionTest::decline);
    var run =
        start(
            box,
            (ctx, input) -> {
              try {
                return ctx.all(List.of(ctx.start(OTHER, 1), ctx.start(OTHER, 2)));
              } catch (StepFailedException e) {
                ctx.compensate();
                throw e;
              }
            });
    assertEquals(402, assertThrows(PawlException.class, run::result).problem().status());
  }

  @Test
  void aListedExceptionFailsTheRun(Sandbox box) {
    var run =
        start(
            box,
            function(
                new FunctionOptions().failOn(ArithmeticException.class), (ctx, zero) -> 1 / zero));
    assertEquals("faulted", run.status());
  }

  @Test
  void aShieldWaitsForItsStepsAndThenThrowsTheCancel(Sandbox box) {
    box.handle(
        OTHER,
        (input, step) -> {
          step.detach();
          return null;
        });
    var run =
        start(
            box,
            (ctx, input) -> {
              try {
                ctx.shield(() -> ctx.start(OTHER, "shielded"));
                return ctx.start(ECHO, "never").get();
              } finally {
                ctx.expose(ctx.shield(() -> ctx.start(ECHO, ctx.isCancelled()).get()));
              }
            });
    run.cancel();
    assertEquals(List.of("shielded"), inputs(box));

    box.completeStep(box.calls().get(0).idempotencyKey(), null);
    assertEquals(List.of("shielded", true), inputs(box));
    assertEquals(List.of("cancelled", true), List.of(run.status(), run.state(Boolean.class)));
  }

  @Test
  void aCallGetsItsTemplateAndItsCompensation(Sandbox box) {
    StepType<Object, Object> call =
        new StepType<>(
            "echo",
            new StepOptions()
                .name("greet")
                .arguments(Map.of("to", "${ . }"))
                .compensate(OTHER)
                .compensateUnknown()
                .atMostOnce()) {};
    Retry retry = new Retry().total(HOUR).factor(3).maxDelay(HOUR).jitter(HOUR);
    start(
            box,
            function(
                new FunctionOptions().calls(call).cleanUp(HOUR),
                (ctx, input) -> {
                  ctx.start(call, "Ada", new StepOptions().timeout(HOUR).retry(retry)).get();
                  return ctx.at(Instant.MAX).get();
                }))
        .cancel();
    assertEquals(
        List.of(Map.of("to", "Ada"), Map.of("input", "Ada", "output", Map.of("to", "Ada"))),
        inputs(box));
  }

  @Test
  void theDefinitionDeclaresAHarmlessCall() {
    StepOptions harmless = new StepOptions().harmless();
    StepType<Object, Object> ask = new StepType<>("ask", harmless) {};
    var flow = function(new FunctionOptions().calls(ask), (ctx, input) -> input);
    assertTrue(flow.definition("default").contains("{\"pawl\":{\"harmless\":true}}"));

    assertThrows(IllegalArgumentException.class, harmless::atMostOnce);
    assertThrows(IllegalArgumentException.class, () -> new StepOptions().compensate(ask));
  }

  @Test
  void theDefinitionDeclaresARepeatableCall() {
    StepOptions repeatable = new StepOptions().repeatable();
    StepType<Object, Object> post = new StepType<>("http", repeatable) {};
    var flow = function(new FunctionOptions().calls(post), (ctx, input) -> input);
    assertTrue(flow.definition("default").contains("{\"pawl\":{\"atMostOnce\":false}}"));

    assertThrows(IllegalArgumentException.class, repeatable::atMostOnce);
  }

  record Before(Set<String> tags) {}

  record After(Set<String> tags, String note, int count) {}

  @Test
  void aReplayAcceptsAReorderedSetAndEmptyNewFields(Sandbox box) {
    TreeSet<String> tags = new TreeSet<>(List.of("x", "y", "z"));
    AtomicReference<Object> argument = new AtomicReference<>(new Before(tags));
    var run =
        start(
            box,
            (ctx, input) -> {
              ctx.start(
                      ECHO,
                      List.of(argument.get(), 3.0, ctx.uuid(), ctx.random().nextLong(), ctx.now()))
                  .get();
              return ctx.next(A).get();
            });

    argument.set(new After(tags, null, 1));
    assertThrows(WorkflowCodeException.class, () -> run.signal(A.with("done")));
    argument.set(new After(tags.descendingSet(), null, 0));
    run.retry();
    assertEquals("done", run.result());
  }

  @Test
  void theSandboxReportsAnEndlessWaitAndAnOversizedState(Sandbox box) {
    var run =
        start(
            box,
            (ctx, input) -> {
              ctx.expose("x".repeat(20_000));
              return ctx.next(A).get();
            });
    assertEquals("TIMEOUT", assertThrows(PawlException.class, run::result).code());
    assertEquals("LIMIT", assertThrows(PawlException.class, () -> run.state(String.class)).code());
  }

  private static StepType<Object, Object> compensatedWith(Retry retry) {
    StepType<Object, Object> other = new StepType<>("other", new StepOptions().retry(retry)) {};
    return new StepType<>("echo", new StepOptions().compensate(other)) {};
  }

  @Test
  void aCompensationFollowsItsRetryPolicy(Sandbox box) {
    var step =
        compensatedWith(
            new Retry()
                .retries(2)
                .delay(HOUR)
                .factor(3)
                .maxDelay(HOUR.multipliedBy(5))
                .jitter(Duration.ofSeconds(1))
                .total(Duration.ofDays(1)));
    box.handle(
        OTHER,
        (input, attempt) -> {
          throw new IllegalStateException("down");
        });
    var run =
        start(
            box,
            function(
                new FunctionOptions().calls(step),
                (ctx, input) -> {
                  ctx.start(step, 1).get();
                  ctx.compensate();
                  return null;
                }));

    assertEquals("INCIDENT_OPEN", assertThrows(PawlException.class, run::result).code());
    assertEquals(1 + 3, box.calls().size());
    assertEquals(1 + 3, box.elapsed().toHours());
  }

  @Test
  void aCompensationWithARetryPolicyNeedsACall(Sandbox box) {
    var step = compensatedWith(new Retry());
    var error =
        assertThrows(
            WorkflowCodeException.class,
            () -> start(box, (ctx, input) -> ctx.start(step, 1).get()));
    assertTrue(error.getMessage().contains("FunctionOptions.calls"), error.getMessage());
    assertEquals(List.of(), inputs(box));

    box.register(
        new WorkflowFunction<Integer, Integer>(
            "listed", "1.0.0", (ctx, input) -> input, new FunctionOptions().calls(step)) {});
  }

  @Test
  void readingTheClockSuggestsTheTimeOfTheContext(Sandbox box) {
    var error =
        assertThrows(
            WorkflowCodeException.class,
            () -> start(box, (ctx, input) -> ctx.start(ECHO, System.nanoTime()).get()));
    assertTrue(error.getMessage().contains("ctx.now"), error.getMessage());
  }

  @Test
  void aDetachedStepCannotConfirmItsStop(Sandbox box) {
    box.handle(
        OTHER,
        (input, step) -> {
          step.detach();
          return null;
        });
    var options = new StepOptions().waitForStop(HOUR);
    var run = start(box, (ctx, input) -> ctx.start(OTHER, 1, options).withTimeout(HOUR).await());
    assertEquals(false, run.result());
    assertEquals(2, box.elapsed().toHours());
  }

  @Test
  void aShieldReturnsItsValueAndAListIsReadAsAnArray(Sandbox box) {
    record Greeting(String text) {}
    var run =
        start(
            box,
            (ctx, input) -> {
              ctx.expose(List.of(new Greeting("hi")));
              return ctx.shield(() -> ctx.start(ECHO, 7).get());
            });
    assertEquals(7, run.result());
    assertEquals(List.of(new Greeting("hi")), List.of(run.state(Greeting[].class)));
  }

  @Test
  void aParentFollowsTheContinuationsOfItsChild(Sandbox box) {
    WorkflowFunction<Integer, Integer> child =
        new WorkflowFunction<>(
            "child", "1.0.0", (ctx, count) -> count == 2 ? count : ctx.continueWith(count + 1)) {};
    assertEquals(2, start(box.register(child), (ctx, input) -> ctx.child(child, 0).get()).result());
  }

  @Test
  void aReturnDiscardsTheSignalsThatWereNotTaken(Sandbox box) {
    var main = function((ctx, input) -> ctx.next(input == 0 ? A : B).withTimeout(HOUR).await());
    var first = box.register(main).start(main, 0, "same");
    Stream.of(B.with("1"), A.with("2")).forEach(first::signal);
    assertEquals(true, first.result());
    assertEquals(false, box.start(main, 1, "same").result());
  }
}
