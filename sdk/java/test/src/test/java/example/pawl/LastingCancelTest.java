package example.pawl;

import static example.pawl.FunctionTest.A;
import static example.pawl.FunctionTest.ECHO;
import static example.pawl.FunctionTest.HOUR;
import static example.pawl.FunctionTest.function;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.WorkflowContext;
import example.pawl.test.PawlTest;
import example.pawl.test.TestNamespace;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A function catches its lasting cancel. Only a clean-up that it has missed needs an operator. */
@PawlTest
@Timeout(300)
class LastingCancelTest {
  private final List<Object> inputs = new CopyOnWriteArrayList<>();
  private final Queue<Exception> caught = new ConcurrentLinkedQueue<>();
  private final CountDownLatch parked = new CountDownLatch(1);
  private TestNamespace namespace;

  @BeforeEach
  void keep(TestNamespace given) {
    namespace = given;
  }

  /** Waits for the cancel, which the test then sends. */
  private void park(WorkflowContext ctx) {
    parked.countDown();
    ctx.sleep(HOUR);
  }

  private void swallow(Runnable block) {
    try {
      block.run();
    } catch (Exception e) {
      caught.add(e);
    }
  }

  /** Cancels the function once it is parked, and returns whether the run lists its clean-up. */
  private boolean listsCleanUp(Consumer<WorkflowContext> body) throws InterruptedException {
    var main =
        function((ctx, input) -> {
          body.accept(ctx);
          return null;
        });
    try (Worker worker = Worker.builder().connection(namespace.connection()).build()) {
      worker.register(main).handle(ECHO, (input, step) -> inputs.add(input)).start();

      var run = namespace.client().start(main, 0);
      parked.await();
      run.cancel();
      assertThrows(PawlException.class, run::result);
      assertEquals("cancelled", run.show().status());
      return run.why().toString().contains("clean-up");
    }
  }

  private void pollForever(WorkflowContext ctx) {
    while (true) {
      swallow(() -> {
        ctx.start(ECHO, "poll").get();
        park(ctx);
      });
    }
  }

  @Test
  void anEndlessLoopEndsSoonAndNeedsNoOperator() throws InterruptedException {
    assertFalse(listsCleanUp(this::pollForever));
    assertEquals(List.of("poll"), inputs);
    assertTrue(caught.size() < 1000, () -> caught.size() + " exceptions");
    assertTrue(caught.stream().filter(each -> each.getStackTrace().length > 0).count() < 20);
  }

  @Test
  void anEndlessLoopOfWaitsEndsToo() throws InterruptedException {
    Consumer<WorkflowContext> body =
        ctx -> {
          swallow(() -> park(ctx));
          while (true) {
            swallow(() -> ctx.next(A).get());
            swallow(() -> ctx.sleep(HOUR));
          }
        };
    assertFalse(listsCleanUp(body));
  }

  @Test
  void theShieldInAFinallyBlockRunsAfterAnEndlessLoop() throws InterruptedException {
    Consumer<WorkflowContext> body =
        ctx -> {
          try {
            pollForever(ctx);
          } finally {
            ctx.shield(() -> ctx.start(ECHO, "clean-up").get());
          }
        };
    assertFalse(listsCleanUp(body));
    assertEquals(List.of("poll", "clean-up"), inputs);
  }

  @Test
  void aLongLoopOverItemsReachesTheShieldThatFollowsIt() throws InterruptedException {
    Consumer<WorkflowContext> body =
        ctx -> {
          for (int i = 0; i < 2000; i++) {
            int item = i;
            swallow(() -> ctx.start(ECHO, item).get());
            swallow(() -> park(ctx));
          }
          ctx.shield(() -> ctx.start(ECHO, "clean-up").get());
        };
    assertFalse(listsCleanUp(body));
    assertEquals(List.of(0, "clean-up"), inputs);
  }

  @Test
  void anHourOfPollsReachesTheShieldThatFollowsIt() throws InterruptedException {
    Consumer<WorkflowContext> body =
        ctx -> {
          for (int seconds = 0; seconds < HOUR.toSeconds(); seconds += 5) {
            swallow(() -> {
              ctx.start(ECHO, "poll").get();
              park(ctx);
            });
          }
          ctx.shield(() -> ctx.start(ECHO, "clean-up").get());
        };
    assertFalse(listsCleanUp(body));
    assertEquals(List.of("poll", "clean-up"), inputs);
  }

  private static void setPower(WorkflowContext ctx, String state) {
    ctx.start(ECHO, state).get();
  }

  @Test
  void anUnshieldedCleanUpIsListedAlthoughItSharesAHelper() throws InterruptedException {
    Consumer<WorkflowContext> body =
        ctx -> {
          setPower(ctx, "on");
          try {
            pollForever(ctx);
          } finally {
            setPower(ctx, "off");
          }
        };
    assertTrue(listsCleanUp(body));
  }

  @Test
  void aFinallyBlockIsListedAlthoughAnEarlierIterationHasRunIt() throws InterruptedException {
    Consumer<WorkflowContext> body =
        ctx -> {
          for (int i = 0; i < 2; i++) {
            try {
              if (i == 1) {
                park(ctx);
              }
            } finally {
              setPower(ctx, "off");
            }
          }
        };
    assertTrue(listsCleanUp(body));
  }

  @Test
  void aCatchBlockIsListedAlthoughAnEarlierErrorHasRunIt() throws InterruptedException {
    Consumer<WorkflowContext> body =
        ctx -> {
          for (int i = 0; i < 2; i++) {
            try {
              if (i == 0) {
                ctx.next(A).withTimeout(Duration.ZERO).get();
              }
              park(ctx);
            } catch (Exception e) {
              setPower(ctx, "off");
            }
          }
        };
    assertTrue(listsCleanUp(body));
  }
}
