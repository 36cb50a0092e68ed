package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.Outcome;
import example.pawl.internal.Gateways.Attempt;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/** The attempts of one combined request. Each keeps its own response, timeout and interrupt. */
final class CallGroup {
  private static final int CALLS_MAX = 128;
  private static final int BYTES_MAX = 512 << 10;
  private static final String MEDIA_TYPE = "application/x-ndjson";
  private static final HttpHeaders NO_HEADERS = HttpHeaders.of(Map.of(), (name, value) -> true);

  /** Behind a proxy that buffers the response, a slow workflow would hold back other results. */
  private static final long FIRST_LINE_TIMEOUT_MS = 2000;

  private static final String ALL_NAMESPACES = "-";

  /** An attempt as an element of "calls". Its JSON has no path, which depends on the group. */
  record Item(Lane lane, String namespace, Attempt attempt, byte[] json) {
    static Item of(Lane lane, String namespace, Attempt attempt) {
      Map<String, Object> item = new HashMap<>();
      item.put("method", attempt.method());
      item.put("waitMs", attempt.waitMs());
      item.computeIfAbsent("idempotencyKey", name -> header(attempt, "Idempotency-Key"));
      item.computeIfAbsent("traceparent", name -> header(attempt, name));
      item.computeIfAbsent("startedRun", name -> header(attempt, "Pawl-Started-Run"));
      if (attempt.body() != null) {
        item.put("body", Json.raw(attempt.body()));
      }
      return new Item(lane, namespace, attempt, Json.write(item));
    }

    /** The path is percent-encoded, so it needs no escapes in JSON. */
    private void write(ByteArrayOutputStream out, boolean withNamespace) {
      String path = withNamespace ? namespace + "/" + attempt.path() : attempt.path();
      out.writeBytes(("{\"path\":\"" + path + "\",").getBytes(UTF_8));
      out.write(json, 1, json.length - 1);
    }
  }

  /** The response to one attempt. */
  record Line(int index, int status, long retryAfterMs, byte[] body) {
    static Line parse(byte[] text) throws IOException {
      int index = -1;
      int status = 0;
      long retryAfterMs = 0;
      byte[] body = Json.NULL;
      try (JsonParser parser = Json.MAPPER.createParser(text)) {
        parser.nextToken();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
          parser.nextToken();
          switch (name) {
            case "index" -> index = parser.getIntValue();
            case "status" -> status = parser.getIntValue();
            case "retryAfterMs" -> retryAfterMs = parser.getLongValue();
            case "body" -> body = Json.slice(parser, text);
            default -> parser.skipChildren();
          }
        }
      } catch (JacksonException e) {
        throw new IOException(e.getMessage(), e);
      }
      return new Line(index, status, retryAfterMs, body);
    }

    <T> T decode(String url, Responses.Reader<T> reader) throws AttemptException {
      try {
        return Responses.decode(url, NO_HEADERS, status, body, reader);
      } catch (AttemptException e) {
        e.retryAfterMs = retryAfterMs;
        throw e;
      }
    }
  }

  /** One attempt. */
  final class Member {
    private final Item item;
    private final CountDownLatch done = new CountDownLatch(1);
    private @Nullable Line line;
    private @Nullable AttemptException failure;

    private Member(Item item) {
      this.item = item;
    }

    /** Returns null if the attempt has to be sent alone. */
    @Nullable Line await() throws AttemptException {
      long timeoutMs = item.attempt.timeoutMs();
      long first = Math.min(timeoutMs, FIRST_LINE_TIMEOUT_MS);
      try {
        if (!done.await(first, TimeUnit.MILLISECONDS)) {
          leaveUnlessStreaming(this, first);
          if (!done.await(timeoutMs - first, TimeUnit.MILLISECONDS)) {
            leave(this, "TIMEOUT", "no response within " + timeoutMs + " ms");
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        leave(this, "CANCELLED", "interrupted");
      }
      if (failure != null) {
        throw failure;
      }
      return line;
    }

    private boolean isDone() {
      return done.getCount() == 0;
    }
  }

  private final Gateway gateway;
  private final List<Member> members = new ArrayList<>();

  /** The unanswered calls of each lane. A lane counts the request only while it has some. */
  private final Map<Lane, Integer> waiting = new HashMap<>();

  private int bytes;
  private int lines;
  private boolean isStreaming;
  private Runnable dropConnections = () -> {};

  /** Set while the request is in flight. An interrupt aborts the request. */
  private @Nullable Thread sender;

  CallGroup(Gateway gateway) {
    this.gateway = gateway;
  }

  /** Strips the value, as HTTP does in a single request. */
  private static @Nullable String header(Attempt attempt, String name) {
    return Gateways.firstOf(attempt.headers().get(name));
  }

  synchronized boolean isFull() {
    return members.size() >= CALLS_MAX || bytes >= BYTES_MAX;
  }

  synchronized Member add(Item item) {
    Member member = new Member(item);
    members.add(member);
    bytes += item.attempt.path().length() + item.json.length;
    if (waiting.merge(item.lane, 1, Integer::sum) == 1) {
      item.lane.requests.incrementAndGet();
    }
    return member;
  }

  /** Makes the request, and returns when no member waits. No member may be added afterwards. */
  void send(Map<String, String> shared) {
    Attempt request = begin(shared);
    if (request == null) {
      return;
    }
    try {
      gateway.exchange(
          request.path(),
          request,
          (fields, status, rest) -> isStream(status, fields) ? rest : null,
          this::linesOf);
      end(gateway.failure("NETWORK", "the response is incomplete", Outcome.UNKNOWN, null));
    } catch (AttemptException e) {
      end(e);
    }
  }

  /** Returns the request, or null if there is nothing to combine. */
  private synchronized @Nullable Attempt begin(Map<String, String> shared) {
    members.removeIf(Member::isDone);
    if (members.size() < 2) {
      members.forEach(member -> settle(member, null, null));
      return null;
    }
    sender = Thread.currentThread();
    dropConnections = gateway.connectionDropper();

    String first = members.get(0).item.namespace;
    boolean isMixed = false;
    long timeoutMs = 0;
    for (Member member : members) {
      isMixed |= !member.item.namespace.equals(first);
      timeoutMs = Math.max(timeoutMs, member.item.attempt.timeoutMs());
    }
    String path = "/v1/namespaces/" + (isMixed ? ALL_NAMESPACES : first) + "/calls";

    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.putAll(shared);
    headers.put("Content-Type", "application/json");
    headers.put("Accept", MEDIA_TYPE);
    return new Attempt("POST", path, headers, encode(isMixed), timeoutMs, 0, false);
  }

  private byte[] encode(boolean withNamespaces) {
    ByteArrayOutputStream body = new ByteArrayOutputStream(bytes + 80 * members.size());
    body.writeBytes("{\"calls\":".getBytes(UTF_8));
    for (int i = 0; i < members.size(); i++) {
      body.write(i == 0 ? '[' : ',');
      members.get(i).item.write(body, withNamespaces);
    }
    body.writeBytes("]}".getBytes(UTF_8));
    return body.toByteArray();
  }

  private static boolean isStream(int status, HttpHeaders headers) {
    return status == 200 && headers.firstValue("Content-Type").orElse("").startsWith(MEDIA_TYPE);
  }

  private TimedBody.@Nullable Lines linesOf(HttpResponse.ResponseInfo response) {
    return isStream(response.statusCode(), response.headers()) ? this::receive : null;
  }

  private synchronized void receive(byte[] text) throws IOException {
    isStreaming = true;
    if (text.length > 0) {
      Line line = Line.parse(text);
      if (line.index < 0 || line.index >= members.size()) {
        throw new IOException("a line of the response is malformed");
      }
      lines++;
      settle(members.get(line.index), line, null);
    }
  }

  private synchronized void end(AttemptException failure) {
    sender = null;
    boolean isRejected = failure.problem != null || failure.foreignStatus != 0;
    boolean isUnsent = !isRejected && failure.outcome == Outcome.NONE;
    if (isStreaming || isUnsent) {
      members.forEach(member -> settle(member, null, failure));
      return;
    }

    waiting.keySet().forEach(Lane::pause);
    members.forEach(member -> settleUnstreamed(member, failure));
  }

  /** The other members continue to wait, because their clients may have longer timeouts. */
  private synchronized void leaveUnlessStreaming(Member member, long waitedMs) {
    if (sender != null && !isStreaming) {
      dropConnections.run();
      member.item.lane.pause();
      String message = "no response within " + waitedMs + " ms";
      settleUnstreamed(member, gateway.failure("TIMEOUT", message, Outcome.UNKNOWN, null));
    }
  }

  /** A call is sent alone if it has not run. */
  private void settleUnstreamed(Member member, AttemptException failure) {
    settle(member, null, failure.outcome == Outcome.NONE ? null : failure);
  }

  private synchronized void leave(Member member, String code, String message) {
    Outcome outcome = sender == null ? Outcome.NONE : Outcome.UNKNOWN;
    settle(member, null, gateway.failure(code, message, outcome, null));
  }

  /** A complete response is read to its end, so that the connection can be reused. */
  private void settle(Member member, @Nullable Line line, @Nullable AttemptException failure) {
    if (!member.isDone()) {
      member.line = line;
      member.failure = failure;
      if (waiting.compute(member.item.lane, (lane, n) -> n == 1 ? null : n - 1) == null) {
        member.item.lane.requests.decrementAndGet();
      }
      member.done.countDown();
      if (waiting.isEmpty() && lines < members.size() && sender != null) {
        sender.interrupt();
      }
    }
  }
}
