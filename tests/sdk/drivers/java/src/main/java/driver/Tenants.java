package driver;

import com.fasterxml.jackson.annotation.JsonFormat;
import example.pawl.Client;
import example.pawl.Connection;
import example.pawl.Definition;
import example.pawl.PawlException;
import example.pawl.Worker;
import example.pawl.Workflow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The Java counterpart of typescript/tenants.mjs, with the same arguments. */
final class Tenants {
  record Tenant(
      @JsonFormat(with = JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY) List<String> url,
      String token,
      String namespace,
      int open) {
    Connection connection() {
      return Connection.builder()
          .url(String.join(",", url))
          .token(token)
          .namespace(namespace)
          .build();
    }
  }

  private final Steps ledger;
  private final Path stop;

  Tenants(Path ledger, Path stop) {
    this.ledger = new Steps(ledger);
    this.stop = stop;
  }

  void run(String tenants) throws IOException, InterruptedException {
    System.setProperty("java.util.logging.SimpleFormatter.format", "pawl: %5$s%n");
    Tenant[] all = Driver.JSON.readValue(tenants, Tenant[].class);
    List<Worker> workers = new ArrayList<>();
    for (Tenant tenant : all) {
      Worker worker = workerOf(tenant);
      workers.add(worker);
      start("worker", tenant, worker::run);
    }

    // On a busy machine, a first poll can time out while the JVM starts, which logs a warning.
    // Java combines no polls, so no request is shared before the clients start.
    while (!workers.stream().allMatch(Tenants::hasBeenAnswered)) {
      Thread.sleep(10);
    }
    System.err.println("the workers have started");

    List<Thread> loops = new ArrayList<>();
    for (Tenant tenant : all) {
      Client client = new Client(tenant.connection(), Duration.ofMinutes(2));
      for (int i = 0; i < tenant.open; i++) {
        loops.add(start("client", tenant, () -> repeat(client, tenant)));
      }
    }

    for (Thread loop : loops) {
      loop.join();
    }
    workers.forEach(Worker::close);
  }

  private static boolean hasBeenAnswered(Worker worker) {
    return worker.state() == Worker.State.SERVING || worker.state() == Worker.State.FAILED;
  }

  private Worker workerOf(Tenant tenant) {
    Worker worker = Worker.builder().connection(tenant.connection()).build();
    for (String type : List.of("hold", "record")) {
      worker.handle(
          type,
          step -> {
            ledger.begin(step);
            return Map.of("fence", step.fence());
          });
    }
    return worker;
  }

  private void repeat(Client client, Tenant tenant) {
    while (!Files.exists(stop)) {
      Workflow<Object> workflow = client.start(Definition.untyped("chain"), Map.of());
      ledger.write(
          "event",
          "result",
          "namespace",
          tenant.namespace,
          "workflowId",
          workflow.started().workflowId(),
          "output",
          workflow.result());
    }
  }

  private Thread start(String role, Tenant tenant, Runnable work) {
    Thread thread =
        new Thread(() -> {
          try {
            work.run();
          } catch (PawlException e) {
            ledger.write(
                "event", "failed", "role", role, "namespace", tenant.namespace, "code", e.code());
          }
        });
    thread.start();
    return thread;
  }
}
