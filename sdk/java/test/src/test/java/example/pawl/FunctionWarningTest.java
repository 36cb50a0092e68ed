package example.pawl;

import static example.pawl.FunctionTest.A;
import static example.pawl.FunctionTest.ADD;
import static example.pawl.FunctionTest.ECHO;
import static example.pawl.FunctionTest.HOUR;
import static example.pawl.FunctionTest.function;
import static example.pawl.FunctionTest.inputs;
import static example.pawl.FunctionTest.start;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.CancelledException;
import example.pawl.function.EventType;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowContext;
import example.pawl.test.PawlTest;
import example.pawl.test.Sandbox;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The log names each run that loses something, and a replay adds no warning. */
@PawlTest
@Timeout(300)
class FunctionWarningTest {
  private static final Logger LOG = Logger.getLogger("example.pawl");
  private static final List<String> IDS = List.of("first", "second");

  private final List<String> lines = new CopyOnWriteArrayList<>();

  @BeforeEach
  void captureTheLog() {
    LOG.setFilter(record -> lines.add(record.getMessage()));
  }

  @AfterEach
  void releaseTheLog() {
    LOG.setFilter(null);
  }

  private void assertEachRunWarns(long count, String text) {
    for (String id : IDS) {
      var own = lines.stream().filter(line -> line.startsWith("workflowId=\"" + id));
      assertEquals(count, own.filter(line -> line.contains(text)).count(), lines::toString);
    }
  }

  @Test
  void theSandboxWarnsOnceOfTheSystemsDate(Sandbox box) {
    StepType<String, String> mail = new StepType<>("mail") {};
    LocalDate today = LocalDate.now();
    var main =
        function((ctx, input) -> {
          ctx.start(mail, "since " + LocalDate.ofInstant(ctx.now(), ZoneOffset.UTC)).get();
          return ctx.start(mail, "since " + today).get();
        });
    box.register(main).handle(mail, (input, step) -> "sent");

    IDS.forEach(id -> box.start(main, 0, id).result());
    assertEquals(1, lines.size(), lines::toString);
    assertTrue(lines.get(0).matches("FunctionWarningTest.java:\\d+: .* the system's date.*"));
  }

  @Test
  void aThreadThatUsesTheContextBetweenTurnsIsLoggedImmediately(Sandbox box) {
    List<WorkflowContext> leaked = new CopyOnWriteArrayList<>();
    var main = function((ctx, input) -> leaked.add(ctx) ? ctx.next(A).get() : null);
    box.register(main).start(main, 0);

    assertThrows(WorkflowCodeException.class, () -> leaked.get(0).sleep(HOUR));
    assertTrue(lines.toString().contains("only the function's own thread"), lines::toString);
  }

  @Test
  void eachMalformedSignalAndEventIsLogged(Sandbox box) {
    EventType<Integer> paid = new EventType<>("paid") {};
    var main =
        function((ctx, input) ->
            ctx.first(ctx.next(A), ctx.next(paid, Map.of("subject", ctx.workflowId()))).get());
    box.register(main);

    for (String id : IDS) {
      var run = box.start(main, 0, id);
      Stream.of(new Event("a"), new Event("a").data(List.of())).forEach(run::signal);
      box.publish(new Event("paid").subject(id).data("many"));
      box.publish(new Event("paid").subject(id).data("few"));
    }
    assertEachRunWarns(2, "rejected a message");
    assertEachRunWarns(2, "ignored an event");
  }

  @Test
  void eachSignalThatIsReceivedButNotReadIsLogged(Sandbox box) {
    var main =
        function((ctx, input) -> {
          Stream.of(A, A).forEach(ctx::next);
          return ctx.after(HOUR).get();
        });
    box.register(main);

    for (String id : IDS) {
      var run = box.start(main, 0, id);
      Stream.of("1", "2").map(A::with).forEach(run::signal);
      run.result();
    }
    assertEachRunWarns(2, "without reading");
  }

  @Test
  void droppedStepsStopTheRunInsteadOfAWarning(Sandbox box) {
    var main =
        function((ctx, input) -> {
          Stream.of(1, 2, 3).forEach(item -> ctx.start(ECHO, item));
          return null;
        });
    box.register(main).handle(ECHO, (input, step) -> input);

    var stopped = assertThrows(PawlException.class, () -> box.start(main, 0).result());
    assertTrue(stopped.getMessage().contains("without the outcome"), stopped::getMessage);
    assertEquals(List.of(), lines);
  }

  private long count(String text) {
    return lines.stream().filter(line -> line.contains(text)).count();
  }

  static Object billAll(WorkflowContext ctx, int count) {
    for (int i = 0; i < count; i++) {
      try {
        ctx.start(ECHO, i).get();
        ctx.next(ADD).withTimeout(HOUR).get().reply(i);
      } catch (Exception e) {
        ctx.logger().log(Level.DEBUG, "skipped an item");
      }
    }
    return ctx.shield(() -> ctx.start(ECHO, "clean-up").get());
  }

  @Test
  void aCleanUpThatRethrowsIsNotLogged(Sandbox box) {
    start(
            box,
            (ctx, input) -> {
              try {
                return ctx.next(A).get();
              } catch (CancelledException e) {
                Stream.of(1, 2).forEach(item -> ctx.shield(() -> ctx.start(ECHO, item).get()));
                throw e;
              }
            })
        .cancel();
    assertEquals(List.of(1, 2), inputs(box));
    assertEquals(List.of(), lines);
  }

  @Test
  void aLastingCancelStartsOnlyShieldedWork(Sandbox box) {
    var run = start(box, function((ctx, input) -> billAll(ctx, 20)));
    run.cancel();

    assertEquals("cancelled", run.status());
    assertEquals(List.of(0, "clean-up"), inputs(box));
    assertEquals(1, count("echo was skipped"));
  }

  @Test
  void anEndlessLoopAroundALastingCancelIsAnIncident(Sandbox box) {
    var run = start(box, function((ctx, input) -> billAll(ctx, Integer.MAX_VALUE)));

    assertTrue(
        assertThrows(WorkflowCodeException.class, run::cancel)
            .getMessage()
            .contains("endless loop"));
  }

  private static List<String> drain(WorkflowContext ctx) {
    return Stream.generate(() -> ctx.poll(A))
        .takeWhile(Optional::isPresent)
        .map(signal -> signal.get().data())
        .toList();
  }

  @Test
  void aPollTakesTheWaitingSignalsAndLeavesNoListener(Sandbox box) {
    var run =
        start(
            box,
            (ctx, input) -> {
              List<String> before = drain(ctx);
              ctx.sleep(HOUR);
              return List.of(before, drain(ctx));
            });
    box.skip(Duration.ofMinutes(1));
    Stream.of("1", "2").map(A::with).forEach(run::signal);

    assertEquals(List.of(List.of(), List.of("1", "2")), run.result());
    assertEquals(List.of(), lines);
  }

  @Test
  void aCheckThatMissesASignalPausesTheRun(Sandbox box) {
    var run =
        start(
            box,
            (ctx, input) -> {
              while (!ctx.next(A).isDone()) {
                ctx.sleep(HOUR);
              }
              return null;
            });
    run.signal(A.with("1"));
    assertTrue(
        assertThrows(RuntimeException.class, run::result)
            .getMessage()
            .contains("an earlier wait is still open"));
  }

  @Test
  void aSignalThatChecksHaveMissedIsAnIncidentThatAPollRepairs(Sandbox box) {
    AtomicInteger release = new AtomicInteger(1);
    var run =
        start(
            box,
            (ctx, input) -> {
              for (int i = 0; !ctx.next(A).isDone() && i < 1; i++) {
                ctx.sleep(HOUR);
              }
              return release.get() == 1 ? null : drain(ctx);
            });
    Stream.of("1", "2").map(A::with).forEach(run::signal);
    assertTrue(
        assertThrows(WorkflowCodeException.class, run::result)
            .getMessage()
            .contains("have missed"));

    release.set(2);
    run.retry();
    assertEquals(List.of("1", "2"), run.result());
  }

  @Test
  void aSignalThatAKeptFutureShowsIsNotMissed(Sandbox box) {
    var run =
        start(
            box,
            (ctx, input) -> {
              var first = ctx.next(A);
              boolean wasEarly = first.isDone();
              var second = ctx.next(A);
              ctx.sleep(HOUR);
              return List.of(wasEarly, second.isDone(), first.isDone());
            });
    run.signal(A.with("1"));
    assertEquals(List.of(false, false, true), run.result());
  }

  @Test
  void checkingOneFutureIsNotLogged(Sandbox box) {
    var run =
        start(
            box,
            (ctx, input) -> {
              var stop = ctx.next(A);
              while (!stop.isDone()) {
                ctx.sleep(HOUR);
              }
              return stop.get();
            });
    run.signal(A.with("stop"));
    assertEquals("stop", run.result());
    assertEquals(List.of(), lines);
  }
}
