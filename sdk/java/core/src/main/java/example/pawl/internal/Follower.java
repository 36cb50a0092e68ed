package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.Api;
import example.pawl.Outcome;
import example.pawl.PawlException;
import java.net.http.HttpHeaders;
import java.util.HashMap;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/** Reads the server-sent events of a workflow, across connections. */
public final class Follower extends Spliterators.AbstractSpliterator<Api.FollowEvent>
    implements Responses.Reader<JsonNode> {
  private final Caller caller;
  private final Request request;
  private final Pacer pacer = new Pacer();
  private volatile @Nullable EventBody body;
  private volatile boolean isFinished;

  private Follower(Caller caller, Request request) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
    this.caller = caller;
    this.request = request;
  }

  public static Stream<Api.FollowEvent> follow(Caller caller, Request request) {
    Follower follower = new Follower(caller, request);
    request.reader = follower;
    return StreamSupport.stream(follower, false).onClose(follower::finish);
  }

  /** Returns the receiver for a response that has events. */
  EventBody newBody() {
    disconnect();
    EventBody opened = new EventBody();
    body = opened;
    return opened;
  }

  @Override
  public @Nullable JsonNode read(HttpHeaders headers, int status, byte[] unused) {
    return EventBody.isIn(status, headers) ? NullNode.getInstance() : null;
  }

  @Override
  public boolean tryAdvance(Consumer<? super Api.FollowEvent> action) {
    try {
      while (!isFinished) {
        Api.FollowEvent event = take(nextFields());
        if (event != null) {
          action.accept(event);
          return true;
        }
      }
      disconnect();
      return false;
    } catch (InterruptedException e) {
      finish();
      Thread.currentThread().interrupt();
      throw new PawlException("CANCELLED", "interrupted", Outcome.NONE, false, e);
    } catch (JacksonException e) {
      finish();
      throw Failures.invalid("an event does not match its type", e);
    }
  }

  /** Returns nothing if the connection has changed. */
  private Map<String, String> nextFields() throws InterruptedException {
    EventBody current = body;
    if (current == null) {
      pacer.pause(Request.NO_LIMIT);
      caller.call(request);
      request.persistent(); // Only the first connection has the client's timeout.
      return Map.of();
    }

    Map<String, String> fields = new HashMap<>();
    for (String line = current.readLine(); line != null; line = current.readLine()) {
      if (line.isEmpty()) {
        return fields;
      }
      String[] field = line.split(": ?", 2);
      fields.put(field[0], field[field.length - 1]);
    }

    disconnect();
    return Map.of();
  }

  private Api.@Nullable FollowEvent take(Map<String, String> fields) {
    String data = fields.get("data");
    if (data != null && "problem".equals(fields.get("event"))) {
      // After the other problems, the next connection can succeed, perhaps with a newer token.
      AttemptException failure = Responses.problem(data.getBytes(UTF_8));
      if (failure != null && !failure.isRetryable && !failure.is("UNAUTHENTICATED")) {
        finish();
        throw failure.toPublic(Outcome.NONE, null);
      }
    }
    if (data == null || !fields.containsKey("id")) {
      return null;
    }

    request.query("after", fields.get("id"));
    if ("result".equals(fields.get("event"))) {
      finish();
    }
    return Json.MAPPER.readValue(data, Api.FollowEvent.class);
  }

  private void finish() {
    isFinished = true;
    disconnect();
  }

  private void disconnect() {
    EventBody current = body;
    body = null;
    if (current != null) {
      current.close();
    }
  }
}
