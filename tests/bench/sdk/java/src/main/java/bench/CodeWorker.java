package bench;

import example.pawl.Step;
import example.pawl.StepException;
import example.pawl.StepType;
import example.pawl.Worker;
import example.pawl.function.StepFailedException;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The Java counterpart of code_worker.py. */
public final class CodeWorker {
  record Document(Map<String, Object> data) {
    int stage() {
      return (Integer) data.get("stage");
    }
  }

  record Counted(Map<String, Object> data, int count) {}

  private static final Logger LOG = Logger.getLogger("example.pawl");
  private static final StepType<Document, Document> A = new StepType<>("bench.a") {};
  private static final StepType<Document, Document> B = new StepType<>("bench.b") {};
  private static final StepType<Document, Document> C = new StepType<>("bench.c") {};
  private static final StepType<Integer, Void> DECLINE = new StepType<>("bench.decline") {};
  private static final AtomicInteger AWAKE = new AtomicInteger();

  private CodeWorker() {}

  private static Document advance(Document document, Step step) {
    document.data().put("stage", document.stage() + 1);
    return document;
  }

  private static Document steps(WorkflowContext ctx, Document document) {
    Document result = ctx.start(C, ctx.start(B, ctx.start(A, document).get()).get()).get();
    if (result.stage() != 3) {
      throw new IllegalStateException("a step is missing");
    }
    return result;
  }

  private static int repeated(WorkflowContext ctx, Counted input) {
    Document document = new Document(input.data());
    for (int i = 0; i < input.count(); i++) {
      document = ctx.start(A, document).get();
    }
    return document.stage();
  }

  private static int failing(WorkflowContext ctx, Counted input) {
    int failures = 0;
    for (var future :
        IntStream.range(0, input.count()).mapToObj(i -> ctx.start(DECLINE, i)).toList()) {
      try {
        future.get();
        throw new IllegalStateException("a step has succeeded");
      } catch (StepFailedException e) {
        failures++;
      }
    }
    return failures;
  }

  private static Object sleeper(WorkflowContext ctx, Object document) {
    if (AWAKE.decrementAndGet() == 0) {
      System.out.println();
    }
    ctx.sleep(Duration.ofDays(1));
    return document;
  }

  public static void main(String[] args) {
    AWAKE.set(Integer.parseInt(args[0]));
    LOG.setLevel(java.util.logging.Level.SEVERE); // Each declined step would print a line.

    Worker worker = Worker.builder().name("code_worker").concurrency(256).build();
    Stream.of(A, B, C).forEach(step -> worker.handle(step, CodeWorker::advance));
    worker.handle(
        DECLINE,
        (number, step) -> {
          throw new StepException("runtime", "declined").status(402);
        });
    worker.register(
        new WorkflowFunction<Document, Document>("steps", "2.0.0", CodeWorker::steps) {},
        new WorkflowFunction<Counted, Integer>("long", "1.0.0", CodeWorker::repeated) {},
        new WorkflowFunction<Counted, Integer>("failing", "1.0.0", CodeWorker::failing) {},
        new WorkflowFunction<Object, Object>("sleeper", "1.0.0", CodeWorker::sleeper) {});
    worker.run();
  }
}
