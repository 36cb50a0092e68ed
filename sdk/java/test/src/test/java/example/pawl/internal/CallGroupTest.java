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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CallGroupTest {
  private static Outcome interrupt(CallGroup.Member member) {
    Thread.currentThread().interrupt();
    AttemptException failure = assertThrows(AttemptException.class, () -> member.await(60_000));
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
      URI url = URI.create("http://127.0.0.1:" + server.getLocalPort());
      CallGroup group = new CallGroup(new Gateway(url, Connection.builder().build()), () -> {});
      List<CallGroup.Member> calls =
          Stream.of("0", "1", "2").map(item -> group.add(item.getBytes(UTF_8))).toList();
      assertEquals(Outcome.NONE, interrupt(calls.get(0)));
      Thread sender = Service.thread("sender", () -> group.send("/calls", Map.of()));
      sender.start();
      try (Socket peer = server.accept()) {
        assertTrue(readRequest(peer.getInputStream()).endsWith("{\"calls\":[1,2]}"));
        assertEquals(Outcome.UNKNOWN, interrupt(calls.get(1)));
        String response =
            "HTTP/1.1 200 OK\r\nContent-Type: application/x-ndjson\r\nContent-Length: 999\r\n\r\n"
                + "\n{\"index\":1,\"status\":429,\"retryAfterMs\":7,\"body\":{}}\n";
        peer.getOutputStream().write(response.getBytes(UTF_8));
        peer.setSoTimeout(50_000);
        assertEquals(-1, peer.getInputStream().read(), "no call waits, so the request is aborted");
        assertEquals(7, calls.get(2).await(60_000).retryAfterMs());
      }
      sender.join();
    }
  }

  private static Gateway gatewayAt(ServerSocket server) {
    URI url = URI.create("http://127.0.0.1:" + server.getLocalPort());
    return new Gateway(url, Connection.builder().build());
  }

  /** Describes what a response, or none if the status is 0, means for the first of two calls. */
  private static String outcomeOf(int status, String body) throws Exception {
    AtomicBoolean isPaused = new AtomicBoolean();
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      CallGroup group = new CallGroup(gatewayAt(server), () -> isPaused.set(true));
      CallGroup.Member first = group.add(Json.NULL);
      group.add(Json.NULL);
      Thread sender = Service.thread("sender", () -> group.send("/calls", Map.of("X-A", "b")));
      sender.start();
      try (Socket peer = server.accept()) {
        assertTrue(readRequest(peer.getInputStream()).contains("X-A: b"));
        if (status != 0) {
          String head = "HTTP/1.1 " + status + " X\r\nContent-Type: application/x-ndjson\r\n";
          String response = head + "Content-Length: " + body.length() + "\r\n\r\n" + body;
          peer.getOutputStream().write(response.getBytes(UTF_8));
          sender.join();
        }
        CallGroup.Line line = first.await(1);
        return line == null ? "alone " + isPaused : line.decode("url", (a, b, c) -> "answered");
      } catch (AttemptException e) {
        return e.code + " " + e.outcome.name() + " " + e.retryAfterMs + " " + isPaused;
      }
    }
  }

  @Test
  void theResponseDecidesTheOutcomeAndWhetherCombiningPauses() throws Exception {
    String problem = "{\"code\":\"QUOTA\",\"outcome\":\"none\",\"retryable\":true}";
    String rest = ",\"status\":429,\"retryAfterMs\":7,\"body\":" + problem + "}\n";
    assertEquals("QUOTA NONE 7 false", outcomeOf(200, "\n{\"index\":0" + rest));
    assertEquals("NETWORK UNKNOWN 0 false", outcomeOf(200, "\n{\"index\":1" + rest));
    assertEquals("NETWORK UNKNOWN 0 false", outcomeOf(200, "\n{\"index\":2" + rest));
    assertEquals("alone true", outcomeOf(429, problem));
    assertEquals("QUOTA UNKNOWN 0 true", outcomeOf(500, problem.replace("none", "unknown")));
    assertEquals("TIMEOUT UNKNOWN 0 true", outcomeOf(0, ""));
  }

  @Test
  void aCallKeepsItsKeyTraceAndWait() throws IOException {
    Map<String, String> own = Map.of("Idempotency-Key", " k ", "traceparent", "p");
    byte[] item = CallGroup.itemOf(new Gateways.Attempt("GET", "w", own, null, 9000, 7000, true));
    Map<?, ?> call = Json.MAPPER.readValue(item, Map.class);
    assertEquals("k", call.get("idempotencyKey"));
    assertEquals("p", call.get("traceparent"));
    assertEquals(7000, call.get("waitMs"));
  }

  @Test
  void aGroupIsBounded() {
    Gateway unused = new Gateway(URI.create("http://a.invalid"), Connection.builder().build());
    for (Map.Entry<Integer, Integer> countBySize : Map.of(1, 128, 32_768, 16).entrySet()) {
      CallGroup group = new CallGroup(unused, () -> {});
      for (int i = 0; i < countBySize.getValue(); i++) {
        assertFalse(group.isFull());
        group.add(new byte[countBySize.getKey()]);
      }
      assertTrue(group.isFull());
    }
  }
}
