package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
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
}
