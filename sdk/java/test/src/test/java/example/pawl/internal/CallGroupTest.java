package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.Connection;
import example.pawl.Outcome;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CallGroupTest {
  private static Lane laneOf(Gateway gateway) {
    return new Lane(new Lane.Key(gateway, Lane.Kind.WAITS));
  }

  private static CallGroup.Item item(Lane lane, String namespace, long timeoutMs) {
    return CallGroup.Item.of(
        lane, namespace, new Gateways.Attempt("GET", "w", Map.of(), null, timeoutMs, 0, true));
  }

  private static Outcome interrupt(CallGroup.Member member) {
    Thread.currentThread().interrupt();
    AttemptException failure = assertThrows(AttemptException.class, () -> member.await());
    assertTrue(Thread.interrupted());
    assertEquals("CANCELLED", failure.code);
    return failure.outcome;
  }

  private static String readRequest(InputStream in) throws IOException {
    String text = "";
    while (!text.endsWith("]}")) {
      text += (char) in.readNBytes(1)[0];
    }
    return text;
  }

  @Test
  void anInterruptEndsOnlyItsOwnCall() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      Lane lane = laneOf(gatewayAt(server));
      CallGroup group = new CallGroup(lane.gateway);
      List<CallGroup.Member> calls =
          Stream.of("a", "b", "c").map(name -> group.add(item(lane, name, 60_000))).toList();
      assertEquals(Outcome.NONE, interrupt(calls.get(0)));
      Thread sender = Service.thread("sender", () -> group.send(Map.of()));
      sender.start();
      try (Socket peer = server.accept()) {
        String request = readRequest(peer.getInputStream());
        assertTrue(request.startsWith("POST /v1/namespaces/-/calls "));
        assertEquals(
            List.of("b/w", "c/w"),
            Json.MAPPER
                .readTree(request.substring(request.indexOf('{')))
                .findValuesAsString("path"));
        assertEquals(Outcome.UNKNOWN, interrupt(calls.get(1)));
        String response =
            "HTTP/1.1 200 OK\r\nContent-Type: application/x-ndjson\r\nContent-Length: 999\r\n\r\n"
                + "\n{\"index\":1,\"status\":429,\"retryAfterMs\":7,\"body\":{}}\n";
        peer.getOutputStream().write(response.getBytes(UTF_8));
        peer.setSoTimeout(50_000);
        assertEquals(-1, peer.getInputStream().read(), "no call waits, so the request is aborted");
        assertEquals(7, calls.get(2).await().retryAfterMs());
      }
      sender.join();
    }
  }

  @Test
  void aShortTimeoutAffectsNoOtherClient() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      Lane hasty = laneOf(gatewayAt(server));
      Lane patient = laneOf(gatewayAt(server));
      CallGroup group = new CallGroup(hasty.gateway);
      CallGroup.Member first = group.add(item(hasty, "a", 1));
      CallGroup.Member second = group.add(item(patient, "b", 60_000));
      Thread sender = Service.thread("sender", () -> group.send(Map.of()));
      sender.start();
      try (Socket peer = server.accept()) {
        readRequest(peer.getInputStream());
        assertEquals("TIMEOUT", assertThrows(AttemptException.class, first::await).code);
        assertEquals(0, hasty.requests.get());
        assertEquals(1, patient.requests.get());

        respond(peer, 200, "\n{\"index\":1,\"status\":201,\"body\":{}}\n");
        sender.join();
        assertEquals(201, second.await().status());
        assertFalse(patient.isPaused());
      }
    }
  }

  private static void respond(Socket peer, int code, String body) throws IOException {
    String head = "HTTP/1.1 " + code + " X\r\nContent-Type: application/x-ndjson\r\n";
    String response = head + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    peer.getOutputStream().write(response.getBytes(UTF_8));
  }

  private static Gateway gatewayAt(ServerSocket server) {
    URI url = URI.create("http://127.0.0.1:" + server.getLocalPort());
    return new Gateway(url, Connection.builder().build());
  }

  /** Describes what a response, or none if the status is 0, means for the first of two calls. */
  private static String outcomeOf(int status, String body) throws Exception {
    return outcomeOf(status, body, "a");
  }

  private static String stateOf(Lane lane) {
    return lane.isPaused() ? "paused" : "open";
  }

  private static String outcomeOf(int status, String body, String secondNamespace)
      throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      Lane lane = laneOf(gatewayAt(server));
      CallGroup group = new CallGroup(lane.gateway);
      CallGroup.Member first = group.add(item(lane, "a", 1));
      group.add(item(laneOf(lane.gateway), secondNamespace, 60_000));
      Thread sender = Service.thread("sender", () -> group.send(Map.of("X-A", "b")));
      sender.start();
      try (Socket peer = server.accept()) {
        assertTrue(readRequest(peer.getInputStream()).contains("X-A: b"));
        if (status != 0) {
          respond(peer, status, body);
          sender.join();
        }
        CallGroup.Line line = first.await();
        return line == null
            ? "alone " + stateOf(lane)
            : line.decode("url", (a, b, c) -> "answered");
      } catch (AttemptException e) {
        return e.code + " " + e.outcome.name() + " " + e.retryAfterMs + " " + stateOf(lane);
      }
    }
  }

  @Test
  void theResponseDecidesTheOutcomeAndWhetherCombiningPauses() throws Exception {
    String problem = "{\"code\":\"QUOTA\",\"outcome\":\"none\",\"retryable\":true}";
    String rest = ",\"status\":429,\"retryAfterMs\":7,\"body\":" + problem + "}\n";
    assertEquals("QUOTA NONE 7 open", outcomeOf(200, "\n{\"index\":0" + rest));
    assertEquals("NETWORK UNKNOWN 0 open", outcomeOf(200, "\n{\"index\":1" + rest));
    assertEquals("NETWORK UNKNOWN 0 open", outcomeOf(200, "\n{\"index\":2" + rest));
    assertEquals("alone paused", outcomeOf(429, problem));
    assertEquals("QUOTA UNKNOWN 0 paused", outcomeOf(500, problem.replace("none", "unknown")));
    assertEquals("TIMEOUT UNKNOWN 0 paused", outcomeOf(0, ""));

    assertEquals("alone paused", outcomeOf(429, problem, "b"));
    assertEquals("NETWORK UNKNOWN 0 paused", outcomeOf(403, "no", "b"));
  }

  @Test
  void aCallKeepsItsKeyTraceAndWait() throws IOException {
    Map<String, String> own = Map.of("Idempotency-Key", " k ", "traceparent", "p");
    byte[] item =
        CallGroup.Item.of(null, "a", new Gateways.Attempt("GET", "w", own, null, 9000, 7000, true))
            .json();
    Map<?, ?> call = Json.MAPPER.readValue(item, Map.class);
    assertEquals("k", call.get("idempotencyKey"));
    assertEquals("p", call.get("traceparent"));
    assertEquals(7000, call.get("waitMs"));
  }

  @Test
  void aGroupIsBounded() {
    Gateway unused = new Gateway(URI.create("http://a.invalid"), Connection.builder().build());
    for (Map.Entry<Integer, Integer> countBySize : Map.of(1, 128, 32_768, 16).entrySet()) {
      CallGroup group = new CallGroup(unused);
      for (int i = 0; i < countBySize.getValue(); i++) {
        assertFalse(group.isFull());
        CallGroup.Item item = item(laneOf(unused), "a", 1);
        group.add(
            new CallGroup.Item(item.lane(), "a", item.attempt(), new byte[countBySize.getKey()]));
      }
      assertTrue(group.isFull());
    }
  }
}
