package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A call of the client: a request that is tried on the gateways in turn, under one key. */
public final class Request {
  public static final long NO_LIMIT = Long.MAX_VALUE / 2;

  /** The cluster stores the keys of starts in time order if they begin with this and the time. */
  private static final String TIMED_KEY_PREFIX = "pawl.timed.";

  private static final Set<String> COMBINABLE =
      Set.of("start", "execute", "result", "signal", "signal-and-wait", "signal-with-start");

  final String operation;
  final String method;
  final List<String> members;
  String path;
  byte @Nullable [] body;
  @Nullable String contentType;
  @Nullable String key;
  @Nullable String traceparent;
  @Nullable String startedRun;
  boolean waits;
  boolean isPersistent;
  long limit = NO_LIMIT;

  /** The time that a file adds to an attempt. */
  long transferMs;

  /** Recognises an answer that is not JSON. */
  Responses.@Nullable Reader<JsonNode> reader;

  private final Map<String, String> query = new LinkedHashMap<>();

  /** The members identify the answer. Without them, the headers of the response do. */
  public Request(String operation, String method, String path, List<String> members) {
    this.operation = operation;
    this.method = method;
    this.path = path;
    this.members = members;
    if (!"GET".equals(method)) {
      String id = UUID.randomUUID().toString();
      key =
          isStart()
              ? TIMED_KEY_PREFIX
                  + Long.toHexString(1L << 48 | System.currentTimeMillis()).substring(1)
                  + "-"
                  + id
              : id;
    }
  }

  /** Encodes an ID as one path segment. Proxies remove "." and "..", so these get a prefix. */
  public static String segment(String id) {
    return ".".equals(id) || "..".equals(id) ? ";" + id : escape(id);
  }

  private static String escape(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  private boolean isStart() {
    return "POST".equals(method) && "workflows".equals(path);
  }

  public Request path(String value) {
    path = value;
    return this;
  }

  /** Selects this run or its continuation among the runs of a workflow ID, unless it is null. */
  public Request startedRun(@Nullable String run) {
    startedRun = run;
    return this;
  }

  /** Sets a parameter, unless the value is null or empty. */
  public Request query(String name, @Nullable Object value) {
    if (value != null && !"".equals(value)) {
      query.put(name, value.toString());
    }
    return this;
  }

  public Request json(Object message) {
    return body("application/json", Json.write(message));
  }

  public Request body(String type, byte[] bytes) {
    contentType = type;
    body = bytes;
    return this;
  }

  /** Sets the headers that the caller has given. */
  public Request given(@Nullable String idempotencyKey, @Nullable String trace) {
    if (!Gateways.isPrintable(idempotencyKey + trace)) {
      throw Failures.invalid("an idempotency key or a traceparent must be printable ASCII");
    }
    if (key != null && idempotencyKey != null && !idempotencyKey.isEmpty()) {
      key = idempotencyKey;
    }
    traceparent = trace;
    return this;
  }

  /** Lets the gateway hold the request until it has news, or until a time of {@link Pacer#now}. */
  public Request waitUntil(long time) {
    waits = true;
    limit = time;
    return this;
  }

  /** Retries beyond the timeout of the client. */
  public Request persistent() {
    isPersistent = true;
    return this;
  }

  public @Nullable String key() {
    return key;
  }

  boolean isCombinable() {
    return COMBINABLE.contains(operation);
  }

  String target() {
    if (isStart() && key.startsWith(TIMED_KEY_PREFIX)) {
      return path + "?timedKey=true";
    }
    return query.isEmpty()
        ? path
        : query.entrySet().stream()
            .map(pair -> pair.getKey() + "=" + escape(pair.getValue()))
            .collect(Collectors.joining("&", path + "?", ""));
  }
}
