package bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import bench.Bench.Payload;
import example.pawl.StepType;
import example.pawl.Worker;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.Sandbox;
import java.util.stream.IntStream;
import tools.jackson.databind.ObjectMapper;

/** The Java counterpart of jobs.py. */
public final class Jobs {
  record Start(Bench.Order data, int count) {}

  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final StepType<Integer, Integer> ONE = new StepType<>("bench.one") {};
  private static final StepType<Payload, Payload> ADVANCE = new StepType<>("bench.advance") {};
  private static final WorkflowFunction<Integer, Integer> COUNT =
      new WorkflowFunction<>("count", "1.0.0", Jobs::count) {};

  private Jobs() {}

  private static int count(WorkflowContext ctx, int steps) {
    return IntStream.range(0, steps).map(i -> ctx.start(ONE, i).get()).sum();
  }

  private static Payload repeat(WorkflowContext ctx, Start start) {
    Payload document = new Payload(start.data());
    for (int i = 0; i < start.count(); i++) {
      document = ctx.start(ADVANCE, document).get();
    }
    return document;
  }

  private static void serve() {
    Worker worker = Worker.builder().build();
    worker.handle(ADVANCE, (input, step) -> input.after(1));
    worker.register(new WorkflowFunction<Start, Payload>("function", "1.0.0", Jobs::repeat) {});
    worker.run();
  }

  private static void codec(byte[] text) {
    for (int i = 0; i < 100; i++) {
      MAPPER.writeValueAsBytes(MAPPER.readValue(text, Payload.class));
    }
  }

  private static void sandbox(int steps) {
    try (Sandbox box = new Sandbox().register(COUNT).handle(ONE, (input, step) -> 1)) {
      if (box.start(COUNT, steps).result() != steps) {
        throw new IllegalStateException("a step is missing");
      }
    }
  }

  public static void main(String[] args) {
    if (args[0].equals("worker")) {
      serve();
    }
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      if (args[0].equals("codec")) {
        codec(line.getBytes(UTF_8));
      } else {
        sandbox(Integer.parseInt(line));
      }
      IO.println();
    }
  }
}
