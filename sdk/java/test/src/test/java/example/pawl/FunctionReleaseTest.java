package example.pawl;

import static example.pawl.FunctionTest.A;
import static example.pawl.FunctionTest.ADD;
import static example.pawl.FunctionTest.ECHO;
import static example.pawl.FunctionTest.function;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.Replay;
import example.pawl.test.TestNamespace;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Open runs meet changed code, and several workers, on a real cluster. */
@PawlTest
@Timeout(300)
class FunctionReleaseTest {
  record Mail(String to, String subject) {}

  private static Worker serve(
      TestNamespace namespace, WorkflowFunction<?, ?> function, List<Object> inputs) {
    return Worker.builder()
        .connection(namespace.connection())
        .build()
        .register(function)
        .handle(ECHO, (input, step) -> inputs.add(input))
        .start();
  }

  private static WorkflowFunction<Integer, Object> mailing(String subject) {
    return function((ctx, input) -> {
      Stream.of("ada", "lin").forEach(to -> ctx.start(ECHO, new Mail(to, subject)).get());
      ctx.next(ADD).get().reply(0);
      ctx.next(ADD).get().reply(0);
      ctx.next(ADD).get().reply(0);
      return ctx.next(A).get();
    });
  }

  @Test
  void anIncidentNamesTheChangedFieldAndCanBeAccepted(TestNamespace namespace, Client client) {
    List<Object> inputs = new CopyOnWriteArrayList<>();
    Worker old = serve(namespace, mailing("Helo"), inputs);
    var run = client.start(mailing(""), 0);
    run.update(ADD, 0);
    old.close();

    Worker worker = serve(namespace, mailing("Hello"), inputs);
    try (worker) {
      run.signal(new Event("add").data(0));
      assertEquals("INCIDENT_OPEN", assertThrows(PawlException.class, run::result).code());
      String incident = run.show().incidents().toString();
      assertTrue(
          incident.contains("the field subject is now \"Hello\", but was \"Helo\""), incident);
      assertTrue(incident.contains("2 operations"), incident);

      run.retry(new ControlOptions().acceptArguments(true));
      run.update(ADD, 0);
      assertEquals(1, Replay.openRuns(namespace.connection(), mailing("Hello")));
      assertThrows(
          WorkflowCodeException.class,
          () -> Replay.openRuns(namespace.connection(), mailing("Hi")));

      run.signal(A.with("done"));
      assertEquals("done", run.result());
      assertEquals(2, inputs.size());
    }
  }

  @Test
  void furtherWorkersCauseFewReplays(TestNamespace namespace, Client client) {
    AtomicInteger executions = new AtomicInteger();
    var main =
        function((ctx, size) -> {
          executions.incrementAndGet();
          for (int page = 0; page < 30; page++) {
            ctx.all(IntStream.range(0, size).mapToObj(i -> ctx.start(ECHO, i)).toList());
          }
          return null;
        });
    List<Worker> workers =
        Stream.generate(() ->
                Worker.builder()
                    .connection(namespace.connection())
                    .concurrency(4)
                    .build()
                    .register(main)
                    .handle(
                        ECHO,
                        (input, step) -> {
                          Thread.sleep((Integer) input);
                          return null;
                        })
                    .start())
            .limit(3)
            .toList();

    try {
      for (int size : List.of(1, 20)) {
        executions.set(0);
        client.execute(main, size);
        assertTrue(executions.get() <= 3 * workers.size(), executions + " executions");
      }
    } finally {
      workers.forEach(Worker::close);
    }
  }
}
