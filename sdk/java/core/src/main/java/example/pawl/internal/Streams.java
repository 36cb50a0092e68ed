package example.pawl.internal;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Sends the chunks that the handlers of a session stream. */
final class Streams {
  private static final int REQUEST_BYTES_MAX = 192 << 10;
  private static final int REQUEST_STREAMS_MAX = 64;
  private static final long REQUEST_TIMEOUT_MS = 5000;
  private static final long QUIET_MS = 1000;
  private static final long RETRY_MS = 200;
  private static final long END_MS = 10_000;

  private final Session session;

  /** The one that was sent last is at the end. */
  private final Set<Chunks> open = new LinkedHashSet<>();

  Streams(Session session) {
    this.session = session;
  }

  synchronized void append(Task task, byte[] chunk) {
    if (task.hasReturned) {
      return;
    }

    Chunks chunks = task.chunks;
    if (chunks == null) {
      chunks = new Chunks(task.step.fence);
      task.chunks = chunks;
      open.add(chunks);
    }
    if (!chunks.isDone) {
      chunks.append(chunk);
      notifyAll();
    }
  }

  /**
   * Waits until the leader has the last chunk of a task, or cannot get it. Followers thus get that
   * chunk before whatever the report causes.
   */
  void end(Task task) {
    task.hasReturned = true;
    Chunks chunks = task.chunks;
    if (chunks != null) { // Most steps do not stream, and need no lock.
      awaitEnd(task, chunks);
    }
  }

  private synchronized void awaitEnd(Task task, Chunks chunks) {
    boolean wasInterrupted = Thread.interrupted();
    long deadline = Pacer.now() + END_MS;
    chunks.isEnding = task.cancelled == null;
    notifyAll();

    try {
      while (!chunks.isDone && task.cancelled == null && Pacer.now() < deadline) {
        wait(Math.max(deadline - Pacer.now(), 1));
      }
    } catch (InterruptedException e) {
      wasInterrupted = true;
    }

    chunks.isDone = true;
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  void send() throws InterruptedException {
    String warned = "";
    while (true) {
      List<Chunks.Part> parts = takeDue();
      byte[] body =
          Json.write(Map.of("streams", parts.stream().map(Chunks.Part::members).toList()));

      try {
        JsonNode next =
            session.gateways.send(
                session.post("progress", body, REQUEST_TIMEOUT_MS, 0), nextOf(parts.size()));
        acknowledge(parts, next);
      } catch (AttemptException e) {
        if (e.isRetryable) {
          Thread.sleep(RETRY_MS);
          continue;
        }

        reject(parts);
        if (parts.size() == 1 && !e.is(warned)) {
          warned = e.code;
          Failures.LOG.log(Level.WARNING, "a step continues without streaming: " + e);
        }
      }
    }
  }

  private static Responses.Reader<JsonNode> nextOf(int count) {
    return (headers, status, body) -> {
      JsonNode answer = Json.object(body);
      JsonNode next = answer == null ? null : answer.get("next");
      return next != null && next.isArray() && next.size() == count ? next : null;
    };
  }

  private synchronized List<Chunks.Part> takeDue() throws InterruptedException {
    while (true) {
      open.removeIf(chunks -> chunks.isDone);
      List<Chunks.Part> parts = dueParts();
      if (!parts.isEmpty()) {
        return parts;
      }
      wait(open.isEmpty() ? 0 : QUIET_MS / 4);
    }
  }

  private List<Chunks.Part> dueParts() {
    long now = Pacer.now();
    int space = REQUEST_BYTES_MAX;
    List<Chunks.Part> parts = new ArrayList<>();

    for (Chunks chunks : open.stream().filter(each -> each.isDue(now)).toList()) {
      if (chunks.isSuspect && !parts.isEmpty()) {
        break;
      }

      Chunks.Part part = chunks.part(space);
      parts.add(part);
      space -= part.bytes();
      chunks.quietUntil = now + QUIET_MS;
      open.remove(chunks);
      open.add(chunks);
      if (chunks.isSuspect || space <= 0 || parts.size() == REQUEST_STREAMS_MAX) {
        break;
      }
    }
    return parts;
  }

  private synchronized void acknowledge(List<Chunks.Part> parts, JsonNode next) {
    for (int i = 0; i < parts.size(); i++) {
      parts.get(i).chunks().acknowledge(parts.get(i), next.get(i).asLong());
    }
    notifyAll();
  }

  /** One stream's chunk must not stop the others. */
  private synchronized void reject(List<Chunks.Part> parts) {
    for (Chunks.Part part : parts) {
      part.chunks().isSuspect = true;
      part.chunks().isDone |= parts.size() == 1;
    }
    notifyAll();
  }
}
