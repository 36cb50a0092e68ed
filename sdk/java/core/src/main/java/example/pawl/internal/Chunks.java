package example.pawl.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The chunks of one attempt. The lock of {@link Streams} guards them.
 *
 * <p>The leader answers with the number of the chunk that it expects next. A new leader expects the
 * first one, so an attempt keeps its chunks, and asks once a second while it has no new ones.
 */
final class Chunks {
  private static final int KEPT_BYTES_MAX = 1 << 20;

  /** An element of a request's "streams". */
  record Part(Chunks chunks, Map<String, Object> members, int bytes, boolean isLast) {}

  long quietUntil;

  /** They were in a rejected request, and go alone. */
  boolean isSuspect;

  /** The handler has returned. */
  boolean isEnding;

  /** Nothing more is sent. */
  boolean isDone;

  private final String fence;
  private final Map<Long, byte[]> kept = new HashMap<>();
  private long oldest;
  private long count;
  private long next;
  private int size;

  Chunks(String fence) {
    this.fence = fence;
  }

  void append(byte[] chunk) {
    kept.put(count++, chunk);
    size += chunk.length;
    while (size > KEPT_BYTES_MAX) {
      size -= kept.remove(oldest++).length;
    }
  }

  boolean isDue(long now) {
    return next < count || isEnding || now >= quietUntil;
  }

  /** Returns the next chunks. The last of them can exceed the space. */
  Part part(int space) {
    long first = Math.max(next, oldest);
    List<Object> chunks = new ArrayList<>();
    int bytes = 0;
    while (first + chunks.size() < count && bytes < space) {
      byte[] chunk = kept.get(first + chunks.size());
      chunks.add(Json.raw(chunk));
      bytes += chunk.length + 1;
    }

    boolean isLast = isEnding && first + chunks.size() == count;
    Map<String, Object> members =
        Map.of("fence", fence, "oldest", oldest, "first", first, "chunks", chunks, "last", isLast);
    return new Part(this, members, bytes, isLast);
  }

  void acknowledge(Part part, long expected) {
    next = Math.min(expected, count);
    isDone |= part.isLast() && next == count;
  }
}
