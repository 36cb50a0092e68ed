package example.pawl.internal;

import example.pawl.Connection;
import example.pawl.JsonCodec;
import example.pawl.Outcome;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Makes single attempts. Requests go to one gateway until it fails. */
final class Gateways {
  /** A proxy's limit on the response time is remembered for this long. */
  private static final long WAIT_LIMIT_LIFETIME_MS = 300_000;

  /** An earlier failure is not taken for such a limit. A limit of one second may be met early. */
  private static final long WAIT_LIMIT_MS_MIN = 900;

  /** A larger report travels alone, and many proxies reject it. */
  static final int LARGE_BODY_BYTES = 1 << 20;

  /** One request. Its path is relative to the namespace unless it starts with a slash. */
  record Attempt(
      String method,
      String path,
      Map<String, String> headers,
      byte @Nullable [] body,
      long timeoutMs,
      long waitMs,
      boolean isCombinable) {
    private static final int SMALL_BYTES_MAX = 32 << 10;

    /** A larger attempt is always sent alone. */
    boolean isSmall() {
      return body == null || body.length <= SMALL_BYTES_MAX;
    }

    int size() {
      return body == null ? 0 : body.length;
    }

    /** A poll times out even while its answer is arriving. */
    boolean isHeartbeat() {
      return path.startsWith("workers/") && path.endsWith("/poll");
    }

    boolean isStart() {
      return "POST".equals(method) && ("workflows".equals(path) || path.startsWith("workflows?"));
    }

    String authorization() {
      return headers.get("Authorization");
    }

    Attempt shortenedBy(long ms) {
      return new Attempt(method, path, headers, body, timeoutMs - ms, waitMs, isCombinable);
    }

    /** Returns an attempt that is answered immediately. Its caller then asks again. */
    Attempt withoutWait() {
      Map<String, String> rest = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      rest.putAll(headers);
      rest.remove("Prefer");
      return new Attempt(method, path, rest, body, timeoutMs, 0, isCombinable);
    }
  }

  private record WaitLimit(long waitMs, long until) {}

  final String namespace;
  final Tokens tokens;
  final JsonCodec codec;

  /** The extra headers and User-Agent. */
  final TreeMap<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private final String base;
  private final List<Gateway> all = new ArrayList<>();
  private final AtomicInteger current = new AtomicInteger();

  /** Null with the caller's HTTP client, which may add the context of each call to its request. */
  private final @Nullable Combiner combiner;

  private volatile WaitLimit limit = new WaitLimit(0, -1);

  /** Completes the connection from the environment, and validates it. */
  Gateways(Connection connection) {
    HttpClient own = connection.httpClient();
    if (own != null
        && (connection.sslContext() != null
            || own.followRedirects() != HttpClient.Redirect.NEVER)) {
      throw Failures.invalid(
          "your HttpClient must not follow redirects, and must carry the SSLContext itself");
    }
    for (String text :
        Objects.toString(firstOf(connection.url(), System.getenv("PAWL_URL")), "").split(",")) {
      if (!text.isBlank()) {
        all.add(new Gateway(gatewayUrl(text.strip()), connection));
      }
    }
    if (all.isEmpty()) {
      throw Failures.invalid("no gateway URL; set PAWL_URL, or pass one");
    }
    namespace = firstOf(connection.namespace(), System.getenv("PAWL_NAMESPACE"), "default");
    base = "/v1/namespaces/" + Request.segment(namespace) + "/";
    combiner = own == null ? new Combiner(namespace, base) : null;
    tokens = Tokens.of(connection);
    codec = connection.codec();
    headers.put("User-Agent", "pawl-java/" + Version.VERSION);
    headers.putAll(connection.headers());
    checkHeaders(headers);
  }

  private static URI gatewayUrl(String text) {
    URI url = parse(text.replaceAll("/+$", ""));
    if (url == null || !text.matches("https?://[^?#@]*")) {
      // The text is not repeated: a pasted connection string contains a secret.
      throw Failures.invalid(
          "a gateway URL must look like http://HOST:PORT or https://HOST:PORT, without an"
              + " underscore in HOST");
    }
    return url;
  }

  /** Returns null unless the text is a URL with a host. */
  static @Nullable URI parse(String text) {
    try {
      URI url = new URI(text);
      return url.getHost() == null || url.getPort() > 0xFFFF ? null : url;
    } catch (URISyntaxException e) {
      return null;
    }
  }

  static @Nullable String firstOf(@Nullable String... texts) {
    for (String text : texts) {
      if (text != null && !text.isBlank()) {
        return text.strip();
      }
    }
    return null;
  }

  static boolean isPrintable(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return false;
      }
    }
    return true;
  }

  /** Rejects what would fail on every attempt. It does not repeat a value. */
  static void checkHeaders(Map<String, String> headers) {
    headers.forEach((name, value) -> {
      if (value == null || !isPrintable(value)) {
        throw Failures.invalid("the header " + name + " needs a printable ASCII value");
      }
    });
  }

  /** Adds the headers that the SDK controls to the caller's. */
  static Map<String, String> requestHeaders(
      TreeMap<String, String> extra, String token, @Nullable String contentType) {
    Map<String, String> result = new TreeMap<>(extra);
    result.remove("Content-Type");
    result.remove("Idempotency-Key");
    result.remove("Prefer");
    result.put("Authorization", "Bearer " + token);
    result.put("Accept-Encoding", "identity");
    if (contentType != null) {
      result.put("Content-Type", contentType);
    }
    return result;
  }

  <T> T send(Attempt attempt, Responses.Reader<T> reader) throws AttemptException {
    int index = current.get();
    long sent = Pacer.now();
    try {
      if (attempt.isCombinable() && combiner != null) {
        return combiner.exchange(all.get(index), attempt, reader);
      }
      return all.get(index)
          .exchange(
              attempt.path().startsWith("/") ? attempt.path() : base + attempt.path(),
              attempt,
              reader);
    } catch (AttemptException e) {
      if (e.foreignStatus == 413 && attempt.size() > LARGE_BODY_BYTES) {
        String message =
            "a proxy before %s rejects a request of %d bytes with HTTP 413; raise its limit on the"
                    .formatted(all.get(index).url, attempt.size())
                + " size of a body";
        throw new AttemptException("LIMIT", message, Outcome.NONE, false, null);
      }
      if (e.isRetryable && !e.is("CANCELLED")) {
        current.compareAndSet(index, (index + 1) % all.size());
      }
      long elapsed = Pacer.now() - sent;
      if (e.is("NETWORK")
          && e.outcome == Outcome.UNKNOWN
          && attempt.waitMs() > 0
          && elapsed >= WAIT_LIMIT_MS_MIN) {
        limit = new WaitLimit(elapsed / 2, Pacer.now() + WAIT_LIMIT_LIFETIME_MS);
      }
      throw e;
    }
  }

  /** Shortens a wait that a proxy would end. */
  long allowedWait(long waitMs) {
    WaitLimit known = limit;
    return Pacer.now() < known.until ? Math.min(waitMs, known.waitMs) : waitMs;
  }

  Retries retries() {
    return new Retries(all.size());
  }

  void dropConnections() {
    all.forEach(Gateway::dropConnections);
  }
}
