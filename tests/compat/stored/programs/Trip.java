import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import com.fasterxml.jackson.databind.ObjectMapper;
import example.pawl.Step;
import example.pawl.StepEffect;
import example.pawl.StepException;
import example.pawl.StepType;
import example.pawl.Worker;
import example.pawl.function.Completed;
import example.pawl.function.HumanOptions;
import example.pawl.function.HumanTaskType;
import example.pawl.function.SignalType;
import example.pawl.function.StepFailedException;
import example.pawl.function.StepOptions;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The Java counterpart of trip.py. */
public final class Trip {
  static final StepType<Completed<String, String>, String> RELEASE = new StepType<>("release") {};
  static final StepType<String, String> BOOK =
      new StepType<>("book", new StepOptions().compensate(RELEASE)) {};
  static final StepType<Object, Object> NOTE = new StepType<>("note") {};
  static final SignalType<String> GO = new SignalType<>("go") {};
  static final HumanTaskType<Boolean> REVIEW =
      new HumanTaskType<>("review", Map.of("type", "boolean")) {};
  static final WorkflowFunction<Integer, Integer> DOUBLE =
      new WorkflowFunction<>("double", "1.0.0", (ctx, number) -> 2 * number) {};
  static final WorkflowFunction<Object, Object> TRIP =
      new WorkflowFunction<>("trip", "1.0.0", Trip::travel) {};

  static Path ledger;

  static <T> T effect(String name, T value) throws IOException {
    String line = new ObjectMapper().writeValueAsString(List.of(name, value));
    Files.writeString(ledger, line + "\n", CREATE, APPEND);
    return value;
  }

  static String book(String item, Step step) throws IOException {
    if (item.equals("full")) {
      throw new StepException("validation", "declined").status(402).effect(StepEffect.NONE);
    }
    return effect("book", item);
  }

  static Object travel(WorkflowContext ctx, Object input) {
    List<Object> seen = new ArrayList<>();
    seen.addAll(List.of(ctx.start(BOOK, "room").get(), ctx.start(BOOK, "car").get()));
    seen.addAll(List.of(ctx.random().nextInt(), ctx.now().toString()));
    try {
      ctx.start(BOOK, "full").get();
    } catch (StepFailedException error) {
      seen.add(error.status());
    }
    ctx.sleep(Duration.ofMillis(1));
    seen.addAll(List.of(ctx.child(DOUBLE, 4).get(), ctx.next(GO).get()));
    ctx.start(NOTE, seen).get();

    var second = ctx.next(GO).withTimeout(Duration.ofDays(36500));
    var decision = ctx.human(REVIEW, "Travel?", new HumanOptions().users("clerk"));
    Object result = List.of(seen, second.get(), decision.get().value());
    ctx.compensate();
    return result;
  }

  public static void main(String[] args) {
    ledger = Path.of(args[0]);
    Worker.builder()
        .build()
        .register(TRIP)
        .register(DOUBLE)
        .handle(BOOK, Trip::book)
        .handle(RELEASE, (booking, step) -> effect("release", booking.output()))
        .handle(NOTE, (seen, step) -> effect("note", seen))
        .run();
  }
}
