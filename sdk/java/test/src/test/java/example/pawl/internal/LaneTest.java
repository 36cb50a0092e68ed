package example.pawl.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.pawl.Connection;
import example.pawl.Outcome;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LaneTest {
  private final Gateway unused =
      new Gateway(URI.create("http://a.invalid"), Connection.builder().build());
  private final Lane lane = new Lane(new Lane.Key(unused, Lane.Kind.WRITES));

  @Test
  void aCallWithoutAFreeConnectionHasNoEffect() throws AttemptException {
    for (int i = 0; i < 64; i++) {
      lane.acquire(0);
    }
    assertEquals(Outcome.NONE, assertThrows(AttemptException.class, () -> lane.acquire(2)).outcome);
    lane.release();
    lane.acquire(0);
  }

  @Test
  void aCrowdedLaneCollectsCallsForLonger() {
    Map.of(128, 0L, 138, 40L, 2000, 250L)
        .forEach((requests, delayMs) -> {
          lane.requests.set(requests);
          assertEquals(delayMs, lane.extraDelayMs());
        });
  }
}
