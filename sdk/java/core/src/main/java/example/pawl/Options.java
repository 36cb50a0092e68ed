package example.pawl;

import example.pawl.internal.Json;
import example.pawl.internal.Request;
import example.pawl.internal.codec.ForFunction;
import example.pawl.internal.codec.MappedCodec;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The options that every write has. {@code S} is the subclass. */
public abstract class Options<S extends Options<S>> {
  private final Map<String, Object> members = new HashMap<>();
  private final Map<String, @Nullable Object> payloads = new HashMap<>();
  private @Nullable String idempotencyKey;
  private @Nullable String traceparent;

  Options() {}

  abstract S self();

  /**
   * Makes all calls with this key take effect at most once in 24 hours. The default is a new key.
   */
  public final S idempotencyKey(@Nullable String value) {
    idempotencyKey = value;
    return self();
  }

  /** Passes the caller's W3C trace context. */
  public final S traceparent(@Nullable String value) {
    traceparent = value;
    return self();
  }

  final S member(String name, @Nullable Object value) {
    members.compute(name, (key, old) -> value);
    return self();
  }

  final S payload(String name, @Nullable Object value) {
    payloads.put(name, value);
    return self();
  }

  /** Returns a new request body with the members that are set. */
  final Map<String, Object> body(JsonCodec codec) {
    Map<String, Object> body = new HashMap<>(members);
    payloads.forEach((name, value) -> body.put(name, embed(codec, value)));
    return body;
  }

  private static Object embed(JsonCodec codec, @Nullable Object payload) {
    return payload instanceof ForFunction marked
        ? Json.embed(MappedCodec.forFunction(codec), marked.value())
        : Json.embed(codec, payload);
  }

  final Request applyTo(Request request) {
    return request.given(idempotencyKey, traceparent);
  }
}
