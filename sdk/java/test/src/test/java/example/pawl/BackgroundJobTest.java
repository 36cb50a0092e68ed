package example.pawl;

import static example.pawl.FunctionTest.OTHER;
import static example.pawl.FunctionTest.function;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import example.pawl.function.FunctionOptions;
import example.pawl.function.Schedule;
import example.pawl.function.WorkflowFunction;
import example.pawl.internal.function.Orphans;
import example.pawl.test.PawlTest;
import example.pawl.test.Sandbox;
import example.pawl.test.TestNamespace;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a background job needs. The conformance suite has the rules that all SDKs share. */
@PawlTest
@Timeout(300)
class BackgroundJobTest {
  @Test
  void aJobSleepsUntilATimeAndMayFail(Sandbox box) {
    var job =
        function(
            new FunctionOptions().mayFail(),
            (ctx, input) -> {
              ctx.sleepUntil(Instant.parse("2026-01-03T00:00:00Z"));
              ctx.sleepUntil(Instant.EPOCH);
              return ctx.start(OTHER, input).get();
            });
    box.handle(
        OTHER,
        (input, step) -> {
          throw new StepException("validation", "corrupt").status(422);
        });

    var run = box.register(job).start(job, 0);
    assertEquals("WORKFLOW_FAILED", assertThrows(PawlException.class, run::result).code());
    assertEquals(Duration.ofDays(2), box.elapsed());
  }

  @Test
  void aMistypedInputFailsAJob(Sandbox box) {
    var job = function(new FunctionOptions().mayFail(), (ctx, input) -> input);
    var mistaken =
        new WorkflowFunction<String, Object>(
            "main", "1.0.0", (ctx, input) -> input, new FunctionOptions()) {};
    var run = box.register(job).start(mistaken, "seven");

    var error = assertThrows(PawlException.class, run::result);
    assertEquals("WORKFLOW_FAILED", error.code());
    assertTrue(error.getMessage().contains("the input is invalid"));
  }

  @Test
  void aHandleSparesTheOtherStartsOfItsId(Client client) {
    var job = function(new FunctionOptions(), (ctx, input) -> input);
    client.deploy(job.definition(client.namespace()));
    StartOptions queued = new StartOptions().workflowId("team").onConflict("queue");
    var first = client.start(job, 1, queued);
    var second = client.start(job, 2, queued);
    var third = client.start(job, 3, queued);

    assertEquals(third.started().run(), third.cancel().run());
    assertEquals("cancelled", third.show().status());
    assertEquals("cancelled", third.why().status());
    third.delete();

    first.terminate();
    assertEquals("run-finished", assertThrows(PawlException.class, first::cancel).reason());
    Event note = new Event("note");
    assertEquals(
        "run-finished", assertThrows(PawlException.class, () -> first.signal(note)).reason());
    assertEquals(second.started().run(), second.signal(note).run());
  }

  @Test
  void aClientWithoutSettingsIsRejected() {
    assumeTrue(System.getenv("PAWL_URL") == null);
    var error = assertThrows(PawlException.class, Client::new);
    assertTrue(error.getMessage().contains("PAWL_URL"));
  }

  @Test
  void aScheduleWhoseFunctionIsGoneIsReportedOnce(Client client, TestNamespace namespace) {
    var old = function(new FunctionOptions().schedule(Schedule.cron("0 2 1 1 *")), (ctx, n) -> n);
    client.deploy(old.definition(client.namespace()));

    List<String> lines = new ArrayList<>();
    Logger log = Logger.getLogger("example.pawl");
    log.setFilter(each -> !lines.add(each.getMessage()));
    try {
      Orphans.watch(namespace.connection(), List.of(Duration.ZERO), new CountDownLatch(1));
      List<Duration> three = List.of(Duration.ZERO, Duration.ZERO, Duration.ZERO);
      Orphans.watch(namespace.connection(), three, new CountDownLatch(1));
    } finally {
      log.setFilter(null);
    }
    assertEquals(1, lines.stream().filter(each -> each.contains("serves main 1.0.0")).count());
  }
}
