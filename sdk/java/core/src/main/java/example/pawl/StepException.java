package example.pawl;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Fails a step with an error that a catch clause can match. It may be the cause of the exception
 * that the handler throws. Any other exception is a retryable runtime error of unknown effect.
 */
public class StepException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String type;
  private final transient @Nullable Object data;
  private int status;
  private @Nullable String title;
  private boolean isRetryable = true;
  private Duration retryAfter = Duration.ZERO;
  private @Nullable StepEffect effect;
  private boolean isTemporary;

  /** The type is a URI, or the last segment of a standard type such as "communication". */
  public StepException(String type, @Nullable String detail) {
    this(type, detail, null);
  }

  public StepException(String type, @Nullable String detail, @Nullable Throwable cause) {
    this(type, detail, cause, null);
  }

  /** The data reaches whatever catches the error, unless it exceeds 16 KiB of JSON. */
  public StepException(
      String type, @Nullable String detail, @Nullable Throwable cause, @Nullable Object data) {
    super(detail, cause);
    this.data = data;
    this.type = Objects.requireNonNull(type, "type");
  }

  /** It is static because an instance method could clash with one of an existing subclass. */
  public static @Nullable Object dataOf(StepException error) {
    return error.data;
  }

  public final String type() {
    return type;
  }

  /** Sets an HTTP-style status code. The default is that of the type. */
  public final StepException status(int value) {
    status = value;
    return this;
  }

  public final int status() {
    return status;
  }

  public final StepException title(String value) {
    title = value;
    return this;
  }

  public final @Nullable String title() {
    return title;
  }

  /** Prevents another attempt, whatever the retry policy specifies. */
  public final StepException nonRetryable() {
    isRetryable = false;
    return this;
  }

  public final boolean isRetryable() {
    return isRetryable;
  }

  /** States whether this attempt did its work. By default, the type and the status decide. */
  public final StepException effect(StepEffect value) {
    effect = Objects.requireNonNull(value);
    return this;
  }

  public final @Nullable StepEffect effect() {
    return effect == null && isTemporary ? StepEffect.UNKNOWN : effect;
  }

  /** States that a retry can help, whatever the status. The default effect is then UNKNOWN. */
  public final StepException temporary() {
    isTemporary = true;
    return this;
  }

  public final boolean isTemporary() {
    return isTemporary;
  }

  /** Sets the minimum delay before the next attempt. */
  public final StepException retryAfter(Duration value) {
    retryAfter = Objects.requireNonNull(value);
    return this;
  }

  public final Duration retryAfter() {
    return retryAfter;
  }
}
