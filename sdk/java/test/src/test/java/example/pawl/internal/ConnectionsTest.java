package example.pawl.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpClient;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConnectionsTest {
  @Test
  void theLastHolderClosesTheClient() throws InterruptedException {
    Connections connections = new Connections(HttpClient.newHttpClient()).hold();

    connections.release();
    assertFalse(connections.client.awaitTermination(Duration.ofMillis(200)));

    connections.release();
    assertTrue(connections.client.awaitTermination(Duration.ofMinutes(1)));
  }
}
