package example.pawl;

import static example.pawl.FunctionTest.HOUR;
import static example.pawl.FunctionTest.start;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.pawl.function.Retry;
import example.pawl.function.StateType;
import example.pawl.function.StepOptions;
import example.pawl.function.WorkflowFuture;
import example.pawl.test.PawlTest;
import example.pawl.test.Sandbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The handlers and the client of a sandbox. */
@PawlTest
@Timeout(300)
class SandboxTest {
  private static final StepType<Integer, Integer> SLOW =
      new StepType<>("slow", new StepOptions().waitForStop(HOUR)) {};

  @Test
  void aTestSeesTheChunksOfAStep(Sandbox box) {
    box.handle(
        SLOW,
        (number, step) -> {
          step.stream("row ");
          step.stream(number);
          step.stream("🎉".substring(0, 1));
          step.stream("🎉".substring(1));
          return number;
        });

    start(box, (ctx, input) -> ctx.start(SLOW, 7).get()).result();
    assertEquals(List.of("row ", 7, "🎉"), box.chunks("slow"));
  }

  @Test
  void theLosersOfARaceAreInterruptedAndTakeTimeToStop(Sandbox box) {
    List<String> stopped = new ArrayList<>();
    box.handle(
        SLOW,
        (minutes, step) -> {
          try {
            Sandbox.sleep(Duration.ofMinutes(minutes));
            return minutes;
          } catch (InterruptedException e) {
            Sandbox.sleep(Duration.ofSeconds(minutes));
            stopped.add(minutes + " " + step.isCancelled());
            throw e;
          }
        });

    var run =
        start(
            box,
            (ctx, input) -> {
              var steps = Stream.of(3, 1, 2).map(each -> ctx.start(SLOW, each)).toList();
              int first = ctx.first(steps).get();
              steps.forEach(WorkflowFuture::cancel);
              return first;
            });
    assertEquals(1, run.result());
    assertEquals(List.of("2 true", "3 true"), stopped);
    assertEquals(Duration.ofSeconds(63), box.elapsed());
  }

  @Test
  void aHandlerThatStopsAtItsTimeoutHasNotFinished(Sandbox box) {
    List<Integer> begun = new ArrayList<>();
    box.handle(
        SLOW,
        (hours, step) -> {
          begun.add(hours);
          try {
            Sandbox.sleep(Duration.ofHours(hours));
            return hours;
          } catch (InterruptedException e) {
            return 1;
          }
        });

    start(
        box,
        (ctx, input) -> {
          ctx.start(SLOW, 5, new StepOptions().timeout(HOUR)).get();
          return ctx.start(SLOW, 0).get();
        });
    box.skip(Duration.ofDays(1));
    assertEquals(List.of(5), begun);
  }

  @Test
  void anAttemptThatTimesOutLeavesItsCheckpoint(Sandbox box) {
    box.handle(
        SLOW,
        (input, step) -> {
          if (step.attempt() == 1) {
            step.save(5);
            Sandbox.sleep(Duration.ofDays(1));
          }
          return step.checkpoint(Integer.class).orElse(0);
        });

    StepOptions options = new StepOptions().timeout(HOUR).retry(new Retry().retries(1));
    assertEquals(5, start(box, (ctx, input) -> ctx.start(SLOW, 0, options).get()).result());
  }

  @Test
  void closingEndsASleepingHandler(Sandbox box) throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    box.handle(
        SLOW,
        (input, step) -> {
          try {
            while (true) {
              Sandbox.sleep(HOUR);
            }
          } finally {
            ended.countDown();
          }
        });

    start(box, (ctx, input) -> ctx.start(SLOW, 0).get());
    box.close();
    ended.await();
  }

  @Test
  void aMistakeInATestFailsIt(Sandbox box) {
    assertThrows(IllegalStateException.class, () -> Sandbox.sleep(HOUR));

    box.handle(SLOW, (input, step) -> Assertions.<Integer>fail());
    assertThrows(AssertionError.class, () -> start(box, (ctx, input) -> ctx.start(SLOW, 0).get()));
  }

  @Test
  void aResultThatIsCutInsideAnEmojiFailsItsStep(Sandbox box) {
    var cut = new StepType<Integer, String>("cut") {};
    box.handle(cut, (input, step) -> "🎉".substring(0, 1));
    var run = start(box, (ctx, input) -> ctx.start(cut, 0).get());
    assertEquals("INCIDENT_OPEN", assertThrows(PawlException.class, run::result).code());
  }

  @Test
  void aStateCanHaveAGenericType(Sandbox box) {
    var run =
        start(
            box,
            (ctx, input) -> {
              ctx.expose(List.of(HOUR));
              return null;
            });
    assertEquals(List.of(HOUR), run.state(new StateType<List<Duration>>() {}));
  }
}
