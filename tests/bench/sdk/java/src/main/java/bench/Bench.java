package bench;

import example.pawl.Client;
import example.pawl.Definition;
import example.pawl.StepType;
import example.pawl.Worker;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import tools.jackson.databind.ObjectMapper;

/**
 * The Java worker and client of scripts/bench sdk. Without arguments it is the worker. The
 * arguments of the client are CONCURRENCY WARM_UP_SECONDS SECONDS, and it reads the documents.
 */
public final class Bench {
  private static final Definition<Payload, Payload> STEPS = new Definition<>("steps") {};

  record Line(String sku, String name, long quantity, long cents, boolean gift) {}

  record Order(String id, int stage, long customer, List<Line> lines, String note) {}

  record Payload(Order data) {
    Payload after(int steps) {
      return new Payload(
          new Order(data.id, data.stage + steps, data.customer, data.lines, data.note));
    }
  }

  private Bench() {}

  public static void main(String[] words) throws IOException, InterruptedException {
    if (words.length == 0) {
      Worker worker = Worker.builder().concurrency(256).build();
      for (String name : List.of("bench.a", "bench.b", "bench.c")) {
        worker.handle(new StepType<Payload, Payload>(name) {}, (input, step) -> input.after(1));
      }
      worker.run();
      return;
    }
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    Client client = new Client();
    Payload[] documents = new ObjectMapper().readValue(System.in, Payload[].class);
    LongAdder workflows = new LongAdder();
    for (int i = 0; i < Integer.parseInt(words[0]); i++) {
      new Thread(
              () -> {
                while (true) {
                  Payload input = documents[(int) (workflows.sum() % documents.length)];
                  if (!input.after(3).equals(client.execute(STEPS, input))) {
                    throw new IllegalStateException("a workflow has returned another output");
                  }
                  workflows.increment();
                }
              })
          .start();
    }
    TimeUnit.SECONDS.sleep(Long.parseLong(words[1]));
    System.out.println(); // the driver starts to count CPU time
    long before = workflows.sum();
    long start = System.nanoTime();
    TimeUnit.SECONDS.sleep(Long.parseLong(words[2]));
    System.out.println(
        "{\"steps_per_s\":"
            + Math.round(3e9 * (workflows.sum() - before) / (System.nanoTime() - start))
            + "}");
    Runtime.getRuntime().halt(0);
  }
}
