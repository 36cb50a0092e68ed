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
    return new Lane(new Lane.Key(unused, Lane.Kind.STEPS));
  }

  private static Gateways.Attempt poll(String token) {
    return new Gateways.Attempt(
        "POST", "workers/w/poll", Map.of("Authorization", token), null, 1, 0, true);
  }

  @Test
  void onlySeveralWorkersCombineAndTheLastCallReleasesTheToken() {
    Lane first = lane(Connection.builder());
    Lane second = lane(Connection.builder());
    Traffic.Key key = new Traffic.Key(first.gateway.route, "token", true);
    Traffic traffic = Traffic.enter(key, first);
    assertFalse(Traffic.enter(key, first).isWorthCombining());

    assertSame(traffic, Traffic.enter(key, second));
    assertTrue(traffic.isWorthCombining());
    traffic.leave(second);
    assertFalse(traffic.isWorthCombining());

    traffic.leave(first);
    traffic.leave(first);
    Traffic next = Traffic.enter(key, first);
    next.leave(first);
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
  void aPollIsSentAloneWithAJwtOrAnInvalidNamespaceOrAfterARejection() {
    Lane lane = lane(Connection.builder());
    Combiner combiner = new Combiner("shop", "/");
    assertTrue(combiner.mayCombine(lane, poll("token")));
    assertFalse(combiner.mayCombine(lane, poll("a.b.c")));
    assertFalse(new Combiner("shop/a", "/").mayCombine(lane, poll("token")));

    lane.confine();
    assertFalse(combiner.mayCombine(lane, poll("token")));
  }
}
