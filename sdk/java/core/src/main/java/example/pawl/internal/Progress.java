package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The progress value and the log of one attempt. */
final class Progress {
  private static final int LOG_BYTES_MAX = 8192;

  /** A new leader knows no progress until it is repeated. */
  private static final long REPEAT_MS = 5000;

  private byte @Nullable [] value;
  private String log = "";
  private long due = Long.MAX_VALUE;
  private long sequence;

  synchronized void set(byte[] json) {
    value = json;
    due = 0;
  }

  synchronized void log(String text) {
    byte[] all =
        (log + Failures.storable(text) + (text.endsWith("\n") ? "" : "\n")).getBytes(UTF_8);
    int start = Math.max(0, all.length - LOG_BYTES_MAX);
    while (Failures.isContinuation(all[start])) {
      start++;
    }
    log = new String(all, start, all.length - start, UTF_8);
    due = 0;
  }

  /** Returns the number of the next checkpoint. */
  synchronized long nextSequence() {
    return ++sequence;
  }

  /** Returns the update to send now, or null. */
  synchronized @Nullable Map<String, Object> takeDue(String fence) {
    if (Pacer.now() < due) {
      return null;
    }
    due = Pacer.now() + REPEAT_MS;
    Map<String, Object> update = new HashMap<>(Map.of("fence", fence));
    if (value != null) {
      update.put("progress", Json.raw(value));
    }
    if (!log.isEmpty()) {
      update.put("log", log);
    }
    return update;
  }
}
