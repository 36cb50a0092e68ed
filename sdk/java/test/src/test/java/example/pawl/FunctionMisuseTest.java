package example.pawl;

import static example.pawl.FunctionTest.A;
import static example.pawl.FunctionTest.ADD;
import static example.pawl.FunctionTest.ECHO;
import static example.pawl.FunctionTest.HOUR;
import static example.pawl.FunctionTest.inputs;
import static example.pawl.FunctionTest.start;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.StepOptions;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.Sandbox;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each mistake pauses the run with its line, and has no wrong effect. */
@PawlTest
@Timeout(300)
class FunctionMisuseTest {
  private static void assertDefect(Sandbox box, String text, Runnable action, Object... effects) {
    String message = assertThrows(WorkflowCodeException.class, action::run).getMessage();
    assertTrue(message.startsWith("FunctionMisuseTest.java:") && message.contains(text), message);
    assertEquals("paused", box.workflow(Definition.untyped("main"), "test-1").status());
    assertEquals(List.of(effects), inputs(box));
  }

  private static void assertRejected(
      Sandbox box, String text, WorkflowFunction.Body<Integer, Object> body) {
    assertDefect(box, text, () -> start(box, body));
  }

  @Test
  void anotherThreadCannotUseTheContextEvenIfItsErrorIsIgnored(Sandbox box) {
    assertRejected(
        box,
        "own thread",
        (ctx, input) -> {
          CompletableFuture.runAsync(() -> ctx.start(ECHO, 1), task -> new Thread(task).start())
              .exceptionally(e -> null)
              .join();
          return ctx.start(ECHO, 2).get();
        });
  }

  @Test
  void anotherRunCannotUseTheContextAndThenTakeItsFallback(Sandbox box) {
    AtomicReference<WorkflowContext> shared = new AtomicReference<>();
    var main =
        FunctionTest.function((ctx, input) -> {
          shared.compareAndSet(null, ctx);
          try {
            return shared.get().next(A).get();
          } catch (Exception e) {
            return ctx.start(ECHO, "fallback").get();
          }
        });
    box.register(main).handle(ECHO, (input, step) -> input).start(main, 0, "owner");
    assertDefect(box, "own thread", () -> box.start(main, 0));
  }

  @Test
  void anExceptionDiscardsTheStepsOfItsTurn(Sandbox box) {
    assertRejected(
        box, "ArithmeticException", (ctx, zero) -> List.of(ctx.start(ECHO, 1), 1 / zero));
  }

  @Test
  void aSwallowedEvictionIsReported(Sandbox box) {
    assertRejected(
        box,
        "swallowed its eviction",
        (ctx, input) -> {
          try {
            return ctx.next(A).get();
          } catch (Throwable e) {
            return "failed";
          }
        });
  }

  @Test
  void aLoopThatSwallowsEvictionsGetsNoFurtherThread(Sandbox box) throws InterruptedException {
    List<WeakReference<Thread>> threads = new ArrayList<>();
    assertRejected(
        box,
        "in a loop",
        (ctx, attempts) -> {
          threads.add(new WeakReference<>(Thread.currentThread()));
          while (true) {
            try {
              return ctx.start(ECHO, attempts).get();
            } catch (Throwable e) {
              attempts++;
            }
          }
        });
    assertDefect(box, "in a loop", () -> box.start(Definition.untyped("main"), 0));
    assertEquals(1, threads.size());

    while (!threads.get(0).refersTo(null)) {
      System.gc();
      Thread.sleep(100);
    }
  }

  @Test
  void anEvictionRunsNoStepOfCatchOrFinally(Sandbox box) {
    var run =
        start(
            box,
            (ctx, input) -> {
              try {
                return ctx.next(A).get();
              } catch (Throwable e) {
                return ctx.start(ECHO, "catch").get();
              } finally {
                ctx.shield(() -> ctx.start(ECHO, "finally").get());
              }
            });
    assertEquals(List.of(), inputs(box));

    run.signal(A.with("done"));
    assertEquals(List.of("finally"), inputs(box));
  }

  @Test
  void aSwallowedContinuationIsReported(Sandbox box) {
    assertRejected(
        box,
        "ctx.continueWith",
        (ctx, input) -> {
          try {
            return ctx.continueWith(1);
          } catch (Throwable e) {
            return "failed";
          }
        });
  }

  @Test
  void aContinuationChecksItsInput(Sandbox box) {
    assertRejected(box, "next input", (ctx, input) -> ctx.continueWith(List.of()));
  }

  @Test
  void aContinuationDropsNoReceivedSignal(Sandbox box) {
    var run =
        start(
            box,
            (ctx, input) -> {
              ctx.next(A);
              ctx.sleep(HOUR);
              return ctx.continueWith(1);
            });
    run.signal(A.with("unread"));
    assertDefect(box, "without reading", run::result);
  }

  @Test
  void aLoopInAnotherOrderIsReported(Sandbox box) {
    List<String> sellers = new ArrayList<>(List.of("ada", "bob"));
    var run =
        start(
            box,
            (ctx, input) -> {
              for (String seller : sellers) {
                ctx.start(ECHO, seller).get();
                ctx.sleep(HOUR);
              }
              return null;
            });
    Collections.reverse(sellers);
    assertDefect(box, "now issues echo(\"bob\")", run::result, "ada");
  }

  @Test
  void anUpdateHasOneAnswer(Sandbox box) {
    var run =
        start(
            box,
            (ctx, input) -> {
              var update = ctx.next(ADD).get();
              update.reject("no");
              update.reply(1);
              return null;
            });
    assertDefect(box, "already has an answer", () -> run.update(ADD, 1));
  }

  @Test
  void aFutureIsNoArgument(Sandbox box) {
    assertRejected(box, "get()", (ctx, input) -> ctx.start(ECHO, ctx.next(A)).get());
  }

  @Test
  void aRaceNeedsAFuture(Sandbox box) {
    assertRejected(box, "no future", (ctx, input) -> ctx.first());
  }

  @Test
  void aTemplateMustBeListed(Sandbox box) {
    assertRejected(
        box,
        "FunctionOptions.calls",
        (ctx, input) -> ctx.start(ECHO, 1, new StepOptions().arguments(Map.of())).get());
  }
}
