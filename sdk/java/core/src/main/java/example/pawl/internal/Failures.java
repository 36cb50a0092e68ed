package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.Outcome;
import example.pawl.PawlException;
import example.pawl.StepEffect;
import example.pawl.StepException;
import java.lang.System.Logger;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Builds errors, and the problems that report them to the cluster. */
public final class Failures {
  public static final Logger LOG = System.getLogger("example.pawl");
  private static final int TEXT_BYTES_MAX = 8192;
  private static final int MESSAGE_BYTES_MAX = 2048;
  private static final int CAUSE_BYTES_MAX = 256;
  private static final int CAUSES_MAX = 8;
  private static final int FRAMES_MAX = 20;

  private Failures() {}

  public static PawlException invalid(String message) {
    return new PawlException("INVALID", message, Outcome.NONE, false, null);
  }

  public static PawlException invalid(String message, Throwable cause) {
    return new PawlException(
        "INVALID", message + ": " + messageOf(cause), Outcome.NONE, false, cause);
  }

  /** Fails a step whose handler has succeeded. An older cluster recognises the title. */
  static StepException undeliverable(String detail) {
    return new StepException("runtime", detail)
        .title("Undeliverable result")
        .effect(StepEffect.DONE)
        .nonRetryable();
  }

  static String messageOf(Throwable error) {
    return Objects.requireNonNullElse(error.getMessage(), error.getClass().getName());
  }

  /** Returns the error and its first causes. */
  static List<Throwable> chain(Throwable error) {
    return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
        .limit(CAUSES_MAX + 1)
        .toList();
  }

  /** Replaces NUL and unpaired surrogates, which the cluster does not store. */
  static String storable(String text) {
    StringBuilder result = new StringBuilder(text.length());
    text.codePoints()
        .map(c -> c == 0 || Character.getType(c) == Character.SURROGATE ? 0xFFFD : c)
        .forEach(result::appendCodePoint);
    return result.toString();
  }

  static boolean isContinuation(byte value) {
    return (value & 0xC0) == 0x80;
  }

  public static String cut(String text, int bytesMax) {
    byte[] bytes = storable(text).getBytes(UTF_8);
    if (bytes.length <= bytesMax) {
      return new String(bytes, UTF_8);
    }
    int end = bytesMax - "...".length();
    while (isContinuation(bytes[end])) {
      end--;
    }
    return new String(bytes, 0, end, UTF_8) + "...";
  }

  /** Returns the step exception among the causes, or else a retryable runtime error. */
  public static StepException asStepException(Throwable error) {
    List<Throwable> chain = chain(error);
    for (Throwable each : chain) {
      if (each instanceof StepException raised) {
        return raised;
      }
    }
    StringBuilder detail = new StringBuilder(cut(messageOf(error), MESSAGE_BYTES_MAX));
    for (Throwable cause : chain.subList(1, chain.size())) {
      detail
          .append("\nCaused by: ")
          .append(cause.getClass().getName())
          .append(": ")
          .append(cut(messageOf(cause), CAUSE_BYTES_MAX));
    }
    detail.append('\n');
    Arrays.stream(error.getStackTrace())
        .limit(FRAMES_MAX)
        .forEach(frame -> detail.append("\nat ").append(frame));
    return new StepException("runtime", detail.toString())
        .status(500)
        .effect(StepEffect.UNKNOWN)
        .title(error.getClass().getName());
  }

  /** Returns the problem object that reports an error. */
  public static Map<String, Object> problemOf(Throwable error) {
    StepException failure = asStepException(error);
    Map<String, Object> problem = new LinkedHashMap<>();
    problem.put("type", cut(failure.type(), TEXT_BYTES_MAX));
    if (failure.effect() != null) {
      problem.put("effect", failure.effect().name().toLowerCase(Locale.ROOT));
    }
    // An older cluster ignores the effect, but must not repeat work that is done either.
    if (!failure.isRetryable() || failure.effect() == StepEffect.DONE) {
      problem.put("retryable", false);
    } else if (failure.isTemporary()) {
      problem.put("retryable", true);
    }

    if (failure.status() != 0) {
      problem.put("status", failure.status());
    }
    if (failure.title() != null) {
      problem.put("title", cut(failure.title(), TEXT_BYTES_MAX));
    }
    if (failure.getMessage() != null) {
      problem.put("detail", cut(failure.getMessage(), TEXT_BYTES_MAX));
    }
    if (!failure.retryAfter().isZero()) {
      problem.put("retryAfterMs", failure.retryAfter().toMillis());
    }
    return problem;
  }
}
