package example.pawl.internal;

import example.pawl.Api;
import example.pawl.Outcome;
import example.pawl.PawlException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One request that has failed. */
final class AttemptException extends Exception {
  private static final long serialVersionUID = 1L;

  final String code;
  final Outcome outcome;
  final boolean isRetryable;
  long retryAfterMs;

  /** The status of a response that is not from a gateway, or 0. */
  int foreignStatus;

  transient Api.@Nullable Problem problem;

  AttemptException(
      String code,
      String message,
      Outcome outcome,
      boolean isRetryable,
      @Nullable Throwable cause) {
    super(message, cause, false, false);
    this.code = code;
    this.outcome = outcome;
    this.isRetryable = isRetryable;
  }

  boolean is(String... codes) {
    return List.of(codes).contains(code);
  }

  boolean isUntrusted() {
    return Failures.chain(this).stream().anyMatch(CertificateException.class::isInstance);
  }

  PawlException toPublic(Outcome overall, @Nullable String key) {
    return new PawlException(
        code,
        getMessage(),
        overall,
        isRetryable,
        getCause(),
        new PawlException.Details(key, Duration.ofMillis(retryAfterMs), problem));
  }

  @Override
  public String toString() {
    return code + ": " + getMessage();
  }
}
