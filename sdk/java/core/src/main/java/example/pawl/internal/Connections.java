package example.pawl.internal;

import java.net.http.HttpClient;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An HTTP client of the SDK, which closes when its last holder releases it. Closing it earlier
 * would fail a request that is about to be sent, with an outcome that looks unknown.
 */
final class Connections {
  final HttpClient client;
  private final AtomicInteger holders = new AtomicInteger(1);

  /** The caller is the first holder. */
  Connections(HttpClient client) {
    this.client = client;
  }

  /** Adds a holder. The client must still have another. */
  Connections hold() {
    int before = holders.getAndIncrement();
    assert before > 0;
    return this;
  }

  void release() {
    if (holders.decrementAndGet() == 0) {
      client
          .shutdown(); // close() would also wait for the end of a response that is still streamed.
    }
  }
}
