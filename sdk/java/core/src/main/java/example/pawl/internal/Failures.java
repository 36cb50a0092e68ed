package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.JsonCodec;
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
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Builds errors, and the problems that report them to the cluster. */
public final class Failures {
  public static final Logger LOG = System.getLogger("example.pawl");
  private static final int TEXT_BYTES_MAX = 8192;
  private static final int MESSAGE_BYTES_MAX = 2048;
  private static final int CAUSE_BYTES_MAX = 256;
  private static final int CAUSES_MAX = 8;
  private static final int FRAMES_MAX = 20;

  /** The cluster applies the exact limit, to a more compact encoding. */
  private static final int DATA_BYTES_MAX = 65_536;

  private Failures() {}

  public static PawlException invalid(String message) {
    return new PawlException("INVALID", message, Outcome.NONE, false, null);
  }

  public static PawlException invalid(String message, Throwable cause) {
    return new PawlException(
        "INVALID", message + ": " + messageOf(cause), Outcome.NONE, false, cause);
  }

  /** Fails a step whose handler has succeeded. An older cluster recognises the title. */
  public static StepException undeliverable(String detail) {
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

  /** Returns whether an error states that its step has happened, or that it has not. */
  static boolean provesEffect(Throwable error) {
    StepEffect effect = asStepException(error).effect();
    return effect == StepEffect.NONE || effect == StepEffect.DONE;
  }

  /** Returns the problem object that reports an error. */
  public static Map<String, Object> problemOf(Throwable error) {
    return problemOf(error, Json.CODEC);
  }

  /** Returns the problem object, whose data the codec writes. */
  public static Map<String, Object> problemOf(Throwable error, JsonCodec codec) {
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

    if (!chain(error).contains(failure)) { // The detail has the causes and the stack trace.
      problem.put("message", cut(messageOf(error), MESSAGE_BYTES_MAX));
    }
    problem.putAll(dataMembers(StepException.dataOf(failure), codec));
    return problem;
  }

  /** Returns the members for the data of an error. Unusable data must not hide that error. */
  public static Map<String, Object> dataMembers(@Nullable Object data, JsonCodec codec) {
    if (data == null) {
      return Map.of();
    }

    try {
      byte[] json =
          Json.encode(data instanceof JsonNode ? Json.CODEC : codec, "the data of an error", data);
      if (json.length <= DATA_BYTES_MAX) {
        return Map.of("data", Json.raw(json));
      }
    } catch (PawlException e) {
      LOG.log(Logger.Level.WARNING, e.getMessage());
    }
    return Map.of("dataOmitted", true);
  }
}
