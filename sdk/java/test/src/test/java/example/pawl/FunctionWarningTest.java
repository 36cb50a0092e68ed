package example.pawl;

import static example.pawl.FunctionTest.A;
import static example.pawl.FunctionTest.ECHO;
import static example.pawl.FunctionTest.HOUR;
import static example.pawl.FunctionTest.function;
import static org.junit.jupiter.api.Assertions.assertEquals;

import example.pawl.function.EventType;
import example.pawl.test.PawlTest;
import example.pawl.test.Sandbox;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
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
  void eachMalformedSignalAndEventIsLogged(Sandbox box) {
    EventType<Integer> paid = new EventType<>("paid") {};
    var main =
        function(
            (ctx, input) ->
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
        function(
            (ctx, input) -> {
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
  void theDroppedStepsOfALineAreLoggedOnceForEachRun(Sandbox box) {
    var main =
        function(
            (ctx, input) -> {
              Stream.of(1, 2, 3).forEach(item -> ctx.start(ECHO, item));
              return null;
            });
    box.register(main).handle(ECHO, (input, step) -> input);

    IDS.forEach(id -> box.start(main, 0, id).result());
    assertEachRunWarns(1, "may not happen");
  }
}
