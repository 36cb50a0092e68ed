package driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import example.pawl.Client;
import example.pawl.Connection;
import example.pawl.Definition;
import example.pawl.Worker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;

/** Loads the classes that the driver needs, so that the JVM can archive them. */
final class Rehearsal {
  private static final byte[] ANSWER =
      """
      {"workflowId": "a", "run": "a", "status": "running", "existing": false,
       "steps": [], "revoked": [], "leaseMs": 1000}\
      """
          .getBytes(UTF_8);

  private Rehearsal() {}

  static void run() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("Pawl-Api", "1");
            exchange.sendResponseHeaders(200, ANSWER.length);
            exchange.getResponseBody().write(ANSWER);
          }
        });
    server.start();
    Connection connection =
        Connection.builder()
            .url("http://127.0.0.1:" + server.getAddress().getPort())
            .token("none")
            .build();
    try (Worker worker = Worker.builder().connection(connection).build();
        Client client = new Client(connection)) {
      worker.handle("none", step -> null).start();
      Object shown = client.start(Definition.untyped("a"), Map.of("a", 1)).show();
      Driver.JSON.treeToValue(Driver.JSON.valueToTree(shown), Object.class);
    } finally {
      server.stop(0);
    }
  }
}
