package bench;

import example.pawl.Client;
import example.pawl.Definition;
import example.pawl.StepType;
import example.pawl.Worker;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * The Java worker and client of scripts/bench sdk. Without arguments it is the worker. The
 * arguments of the client are CONCURRENCY WARM_UP_SECONDS SECONDS PAYLOAD_BYTES.
 */
public final class Bench {
  private static final Definition<Payload, Payload> STEPS = new Definition<>("steps") {};

  record Payload(String data) {}

  private Bench() {}

  public static void main(String[] words) throws InterruptedException {
    if (words.length == 0) {
      Worker worker = Worker.builder().concurrency(256).build();
      for (String name : List.of("bench.a", "bench.b", "bench.c")) {
        worker.handle(new StepType<Payload, Payload>(name) {}, (input, step) -> input);
      }
      worker.run();
      return;
    }
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, error) -> {
          error.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
    Client client = new Client();
    Payload input = new Payload("x".repeat(Integer.parseInt(words[3])));
    LongAdder workflows = new LongAdder();
    for (int i = 0; i < Integer.parseInt(words[0]); i++) {
      new Thread(
              () -> {
                while (input.equals(client.execute(STEPS, input))) {
                  workflows.increment();
                }
                throw new IllegalStateException("a workflow has returned another output");
              })
          .start();
    }
    TimeUnit.SECONDS.sleep(Long.parseLong(words[1]));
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
