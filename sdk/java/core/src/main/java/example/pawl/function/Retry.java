package example.pawl.function;

import example.pawl.internal.function.Values;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Repeats a step after an exception or the statuses 408, 429 and 5xx, by default without a limit.
 * Each method returns a changed copy.
 */
public final class Retry {
  private static final long DELAY_MS = 500;
  private static final long MAX_DELAY_MS = 60_000;

  final ObjectNode members;

  public Retry() {
    this(Values.object());
  }

  private Retry(ObjectNode members) {
    this.members = members;
  }

  /** Limits the number of attempts after the first one. */
  public Retry retries(int value) {
    if (value < 0) {
      throw new IllegalArgumentException("retries must be 0 or more, not " + value);
    }
    return new Retry(members.deepCopy().put("retries", value));
  }

  /** Limits the time for all attempts. */
  public Retry total(Duration value) {
    return new Retry(members.deepCopy().put("totalMs", Values.positiveMs("total", value)));
  }

  /** Sets the first delay. The default is half a second. */
  public Retry delay(Duration value) {
    return new Retry(members.deepCopy().put("delayMs", value.toMillis()));
  }

  /** Sets the growth of the delay. The default is 2. */
  public Retry factor(double value) {
    return new Retry(members.deepCopy().put("factor", value));
  }

  /** Limits the delay. The default is one minute. */
  public Retry maxDelay(Duration value) {
    return new Retry(members.deepCopy().put("maxDelayMs", value.toMillis()));
  }

  /** Adds a random time of up to this length to each delay. */
  public Retry jitter(Duration value) {
    return new Retry(members.deepCopy().put("jitterMs", value.toMillis()));
  }

  /** Converts the "retry" of a command to that of a definition, which has other defaults. */
  static ObjectNode policy(JsonNode retry) {
    long delayMs = retry.path("delayMs").asLong(DELAY_MS);
    long maxDelayMs = retry.path("maxDelayMs").asLong(Math.max(MAX_DELAY_MS, delayMs));
    ObjectNode policy = Values.object().set("delay", duration(delayMs));
    policy
        .withObject("/backoff/exponential")
        .put("factor", retry.path("factor").asDouble(2))
        .set("maxDelay", duration(maxDelayMs));

    if (retry.has("retries")) {
      policy.withObject("/limit/attempt").set("count", retry.get("retries"));
    }
    if (retry.has("totalMs")) {
      policy.withObject("/limit").set("duration", duration(retry.get("totalMs").asLong()));
    }
    if (retry.has("jitterMs")) {
      ObjectNode jitter = policy.putObject("jitter").set("from", duration(0));
      jitter.set("to", duration(retry.get("jitterMs").asLong()));
    }
    return policy;
  }

  private static ObjectNode duration(long milliseconds) {
    return Values.object().put("milliseconds", milliseconds);
  }
}
