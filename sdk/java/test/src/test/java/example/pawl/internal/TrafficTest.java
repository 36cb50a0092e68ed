package example.pawl.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.Connection;
import java.net.URI;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

/** No test here sends a request. */
class TrafficTest {
  private static Lane lane(Connection.Builder connection) {
    Gateway unused = new Gateway(URI.create("http://a.invalid"), connection.build());
    return new Lane(new Lane.Key(unused, Lane.Kind.WRITES));
  }

  @Test
  void onlyManyCallsCombineAndTheLastOneReleasesTheToken() {
    Traffic.Key key = new Traffic.Key(lane(Connection.builder()).gateway.route, "token");
    Traffic traffic = Traffic.enter(key);
    for (int calls = 1; calls < 9; calls++) {
      assertFalse(traffic.isWorthCombining());
      assertSame(traffic, Traffic.enter(key));
    }
    assertTrue(traffic.isWorthCombining());

    for (int calls = 9; calls > 0; calls--) {
      traffic.leave();
    }
    Traffic next = Traffic.enter(key);
    next.leave();
    assertNotSame(traffic, next);
  }

  @Test
  void anotherSslContextIsAnotherRoute() throws Exception {
    Gateway.Route route = lane(Connection.builder()).gateway.route;
    assertEquals(route, lane(Connection.builder().namespace("other")).gateway.route);
    assertNotEquals(
        route, lane(Connection.builder().sslContext(SSLContext.getInstance("TLS"))).gateway.route);
  }

  @Test
  void aCallIsSentAloneWithAnInvalidNamespace() {
    Lane lane = lane(Connection.builder());
    var start = new Gateways.Attempt("POST", "workflows", Map.of(), null, 1, 0, true);
    assertTrue(new Combiner("shop", "/").mayCombine(lane, start));
    assertFalse(new Combiner("shop/a", "/").mayCombine(lane, start));
  }
}
