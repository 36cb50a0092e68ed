import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import example.pawl.Step;
import example.pawl.StepType;
import example.pawl.Worker;
import example.pawl.function.SignalType;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A function with a double that Java 17 formats in its own way, and a steady one. */
public final class Runtimes {
  static final StepType<String, String> BOOK = new StepType<>("book") {};
  static final SignalType<Object> GO = new SignalType<>("go") {};
  static final WorkflowFunction<Object, String> DOUBLES =
      new WorkflowFunction<>("doubles", "1.0.0", (ctx, input) -> bookTwice(ctx, 2e23)) {};
  static final WorkflowFunction<Object, String> STEADY =
      new WorkflowFunction<>("steady", "1.0.0", (ctx, input) -> bookTwice(ctx, 0.5)) {};

  static Path ledger;

  static String book(String item, Step step) throws IOException {
    String line = "[\"%s\", \"%s\"]%n".formatted(step.workflowId(), item);
    Files.writeString(ledger, line, CREATE, APPEND);
    return item;
  }

  static String bookTwice(WorkflowContext ctx, double amount) {
    String booked = ctx.start(BOOK, Double.toString(amount)).get();
    ctx.next(GO).get();
    ctx.start(BOOK, "last").get();
    return booked;
  }

  public static void main(String[] args) {
    ledger = Path.of(args[0]);
    Worker.builder().build().register(DOUBLES).register(STEADY).handle(BOOK, Runtimes::book).run();
  }
}
