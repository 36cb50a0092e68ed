package example.pawl;

import static example.pawl.FunctionTest.A;
import static example.pawl.FunctionTest.ADD;
import static example.pawl.FunctionTest.ECHO;
import static example.pawl.FunctionTest.HOUR;
import static example.pawl.FunctionTest.OTHER;
import static example.pawl.FunctionTest.function;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.FunctionOptions;
import example.pawl.function.RunLimit;
import example.pawl.function.Schedule;
import example.pawl.function.StepOptions;
import example.pawl.function.UpdateType;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.Replay;
import example.pawl.test.TestNamespace;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Functions in a worker on a real cluster. */
@PawlTest
@Timeout(300)
class FunctionWorkerTest {
  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(20);
    }
  }

  @Test
  void aHandleFollowsContinuations(Client client, Worker worker) {
    var sum =
        function((ctx, total) -> {
          var update = ctx.next(ADD).get();
          if (update.data() == 0) {
            update.reject("closed");
            return total;
          }
          total += update.data();
          ctx.expose(total);
          update.reply(total);
          return ctx.continueWith(total);
        });
    worker.register(sum).start();

    var run = client.start(sum, 1);
    assertEquals(List.of(3, 6), List.of(run.update(ADD, 2), run.update(ADD, 3)));
    assertEquals(6, run.state(Integer.class));
    assertEquals(
        "signal-rejected", assertThrows(PawlException.class, () -> run.update(ADD, 0)).reason());
    assertEquals(6, run.result());

    assertThrows(
        PawlException.class,
        () -> run.updateWithStart(sum, 0, ADD, 1, new UpdateOptions().onReuse("reject")));
    UpdateOptions once = new UpdateOptions().idempotencyKey("once");
    assertEquals(11, run.updateWithStart(sum, 10, ADD, 1, once));
    assertEquals(11, run.updateWithStart(sum, 10, ADD, 1, once));
    assertEquals(6, run.result());
  }

  @Test
  void anUpdateSeesEarlierSignalsThatTheStateDoesNotHaveYet(Client client, Worker worker) {
    UpdateType<Void, String> read = new UpdateType<>("read") {};
    var main =
        function((ctx, input) -> {
          String seen = "";
          while (true) {
            ctx.expose(seen);
            var query = ctx.next(read);
            var signal = ctx.next(A);
            if (ctx.first(query, signal) == query) {
              query.get().reply(seen);
            } else {
              seen += ctx.start(ECHO, signal.get()).get();
            }
          }
        });
    worker.register(main).handle(ECHO, (input, step) -> input).start().close();

    var run = client.start(main, 0);
    Stream.of("1", "2", "3").map(A::with).forEach(run::signal);
    assertNull(run.state(String.class));

    worker.start();
    assertEquals("123", run.update(read, null));
    assertEquals("123", run.state(String.class));
  }

  @Test
  void aThreadThatUsesAnIdleFunctionOpensAnIncidentWithoutAnInput(Client client, Worker worker) {
    AtomicReference<Runnable> lateWork = new AtomicReference<>();
    var main =
        function((ctx, input) -> {
          ctx.expose("waiting");
          lateWork.set(() -> ctx.sleep(HOUR));
          return ctx.next(A).get();
        });
    worker.register(main).start();
    var run = client.start(main, 0);
    assertEquals("waiting", run.freshState(String.class, Duration.ofMinutes(1)));

    String defect = assertThrows(WorkflowCodeException.class, lateWork.get()::run).getMessage();
    PawlException incident = assertThrows(PawlException.class, run::result);
    assertEquals("INCIDENT_OPEN", incident.code());
    assertTrue(incident.getMessage().contains(defect), incident::getMessage);
  }

  @Test
  void aResultIsTheSameInAReplay(TestNamespace namespace, Worker worker) {
    var main =
        function((ctx, input) -> {
          ctx.start(ECHO, ctx.start(OTHER, 0).get().toString()).get();
          ctx.next(ADD).get().reply(0);
          return ctx.next(A).get();
        });
    worker.handle(
        OTHER,
        (input, step) ->
            List.of(
                3.0,
                new BigDecimal("9.90"),
                new TreeMap<>(Map.of("a", 1e7, "z", 0.1f)).descendingMap()));
    worker.register(main).handle(ECHO, (input, step) -> input).start();

    namespace.client().start(main, 0).update(ADD, 0);
    assertEquals(1, Replay.openRuns(namespace.connection(), main));
  }

  private static WorkflowFunction<Integer, Object> timers(Integer... hours) {
    return function((ctx, input) -> {
      var timers = Stream.of(hours).map(each -> ctx.after(Duration.ofHours(each))).toList();
      ctx.next(ADD).get().reply(0);
      return ctx.all(timers);
    });
  }

  @Test
  void theReplayCheckFindsSwappedTimersAndMissingVersions(TestNamespace namespace, Worker worker) {
    worker.register(timers(1, 2)).start();
    namespace.client().start(timers(), 0).update(ADD, 0);
    assertEquals(1, Replay.openRuns(namespace.connection(), timers(3, 4)));

    var newer = new WorkflowFunction<Integer, Object>("main", "2.0.0", (ctx, input) -> null) {};
    for (var changed : List.of(timers(2, 1), timers(1), timers(1, 2, 3), newer)) {
      assertThrows(
          WorkflowCodeException.class, () -> Replay.openRuns(namespace.connection(), changed));
    }
  }

  @Test
  void aVersionKeepsItsOptions(TestNamespace namespace, Worker worker) {
    Schedule schedule =
        Schedule.cron("0 0 29 2 *")
            .timeZone(ZoneId.of("Europe/Paris"))
            .overlap("skip")
            .catchUp(HOUR);
    worker
        .register(
            function(new FunctionOptions().schedule(schedule).cleanUp(HOUR), (ctx, input) -> 1))
        .start()
        .close();
    worker.start();

    Worker other = Worker.builder().connection(namespace.connection()).build().register(timers());
    assertThrows(IllegalArgumentException.class, () -> other.register(timers()));
    assertEquals("CONFLICT", assertThrows(PawlException.class, other::start).code());
  }

  @Test
  void evictedFunctionsReleaseTheirThreads(TestNamespace namespace) throws InterruptedException {
    AtomicInteger suspended = new AtomicInteger();
    var main =
        function((ctx, input) -> {
          suspended.incrementAndGet();
          try {
            ctx.next(ADD).get().reply(0);
            ctx.next(A).get();
            return Thread.currentThread().getClass().getSimpleName();
          } finally {
            suspended.decrementAndGet();
          }
        });

    try (Worker worker = Worker.builder().connection(namespace.connection()).cacheSize(2).build()) {
      worker.register(main).start();
      var runs = IntStream.range(0, 6).mapToObj(i -> namespace.client().start(main, i)).toList();
      runs.forEach(run -> run.update(ADD, 0));
      await(() -> suspended.get() <= 2);

      runs.get(0).signal(A.with("go"));
      assertEquals("VirtualThread", runs.get(0).result());
    }
    await(() -> suspended.get() == 0);
  }

  @Test
  void aBlockedFunctionStallsOnlyItsRun(TestNamespace namespace) throws InterruptedException {
    CountDownLatch gate = new CountDownLatch(1);
    var main =
        function((ctx, input) -> {
          if (ctx.start(ECHO, input).get().equals(1)) {
            gate.await();
          }
          return input;
        });

    try (Worker worker =
        Worker.builder()
            .connection(namespace.connection())
            .stallTimeout(Duration.ofMillis(200))
            .build()) {
      worker.register(main).handle(ECHO, (input, step) -> input).start();
      var blocked = namespace.client().start(main, 1);
      await(
          () -> worker.isStalled() && worker.state() == Worker.State.SERVING && !worker.isReady());
      assertEquals(2, namespace.client().execute(main, 2));

      gate.countDown();
      assertEquals(1, blocked.result());
      await(worker::isReady);
    }
  }

  @Test
  void aCancelledStepConfirmsItsStopWhileItHasTheOnlySlot(TestNamespace namespace)
      throws InterruptedException {
    CountDownLatch started = new CountDownLatch(1);
    var main =
        function((ctx, input) -> {
          var slow = ctx.start(OTHER, 0, new StepOptions().waitForStop(HOUR));
          ctx.next(A).get();
          slow.cancel();
          return List.of(slow.isDone(), slow.await());
        });

    try (Worker worker =
        Worker.builder().connection(namespace.connection()).concurrency(1).build()) {
      worker
          .register(main)
          .handle(
              OTHER,
              (input, step) -> {
                started.countDown();
                Thread.sleep(Long.MAX_VALUE);
                return null;
              })
          .start();
      var run = namespace.client().start(main, 0);
      started.await();
      run.signal(A.with("stop"));
      assertEquals(List.of(false, false), run.result());
    }
  }

  @Test
  void aRejectedTurnKeepsTheResultThatCarriedIt(Client client, Worker worker) {
    AtomicReference<String> output = new AtomicReference<>();
    var main = function((ctx, input) -> ctx.start(ECHO, 0).get() + output.get());
    worker.register(main).handle(ECHO, (input, step) -> "result ").start();

    for (String invalid : List.of("\ud800", "x".repeat(64 << 20))) {
      output.set(invalid);
      var run = client.start(main, 0);
      assertEquals("INCIDENT_OPEN", assertThrows(PawlException.class, run::result).code());
      assertFalse(run.show().incidents().get(0).task().endsWith("echo"));

      output.set("kept");
      run.retry();
      assertEquals("result kept", run.result());
    }
  }

  @Test
  void aLimitHoldsTheExcessRunsOfAKey(Client client, Worker worker) {
    RunLimit limit = new RunLimit().running(9).key(". % 2").eachRunningFrom("1");
    var main = function(new FunctionOptions().runLimit(limit), (ctx, input) -> ctx.next(ADD).get());
    worker.register(main).start();

    client.start(main, 1);
    assertEquals("run-limit", client.start(main, 3).why().waits().get(0).reason());
  }

  @Test
  void eachCustomerHasASchedule(Client client, Worker worker) {
    var main =
        function(new FunctionOptions().schedule(Schedule.every(HOUR)), (ctx, input) -> input);
    worker.register(main).start();
    for (int i = 0; i < 60; i++) { // More than a page.
      client.schedule(main, "c" + i).set(Schedule.every(HOUR).catchUp(HOUR).input(i));
    }

    var schedule = client.schedule(main, "c7");
    assertThrows(PawlException.class, () -> schedule.set(Schedule.every(HOUR).input("seven")));
    assertEquals(HOUR.toMillis(), schedule.show().settings().catchUpMs());
    assertEquals(7, schedule.trigger().result());
    assertEquals(
        List.of(true, false, false),
        Stream.of(schedule.pause(), client.schedule(main).show(), schedule.resume())
            .map(Api.Schedule::paused)
            .toList());

    schedule.delete();
    assertEquals("NOT_FOUND", assertThrows(PawlException.class, schedule::show).code());
    assertEquals(60, client.schedules(main).count());
  }

  @Test
  void aTimeoutSaysWhatTheRunIsWaitingFor(TestNamespace namespace, Client client, Worker worker)
      throws InterruptedException {
    var main =
        function((ctx, input) -> {
          var unserved = ctx.start(OTHER, 0);
          ctx.next(ADD).get().reply(0);
          return unserved.get();
        });
    worker.register(main).start();
    var run = client.start(main, 0);
    run.update(ADD, 0);

    PawlException timeout = assertThrows(PawlException.class, () -> run.result(Duration.ZERO));
    assertEquals("TIMEOUT", timeout.code());
    assertTrue(timeout.getMessage().endsWith("it continues"), timeout::getMessage);

    await(() ->
        assertThrows(PawlException.class, () -> run.result(Duration.ofSeconds(2)))
            .getMessage()
            .matches(".*it continues: .*\\bother\\b.*"));

    // The cluster rejects the token of the only request that middleware does not see.
    AtomicReference<String> token = new AtomicReference<>();
    try (Client other =
        new Client(
            Connection.builder()
                .url(namespace.connection().url())
                .namespace(namespace.name())
                .tokenSource(() -> Objects.requireNonNullElse(token.getAndSet(null), "expired"))
                .build())) {
      other.use((call, next) -> {
        token.set(namespace.connection().token());
        next.run();
      });
      timeout =
          assertThrows(
              PawlException.class, () -> other.workflow(run.id()).result(Duration.ofSeconds(2)));
      assertTrue(timeout.getMessage().matches("TIMEOUT: .*it continues"), timeout::getMessage);
    }
  }

  @Test
  void aPollSeesASignalThatArrivedDuringAStep(Client client, Worker worker) {
    var main =
        function((ctx, count) -> {
          while (ctx.poll(A).isEmpty()) {
            ctx.start(ECHO, ++count).get();
          }
          return count;
        });
    worker
        .register(main)
        .handle(
            ECHO,
            (count, step) ->
                count.equals(3) ? client.workflow(step.workflowId()).signal(A.with("stop")) : null)
        .start();
    assertEquals(3, client.execute(main, 0));
  }
}
