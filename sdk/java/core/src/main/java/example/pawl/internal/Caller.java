package example.pawl.internal;

import example.pawl.Api;
import example.pawl.Call;
import example.pawl.ClientMiddleware;
import example.pawl.Connection;
import example.pawl.JsonCodec;
import example.pawl.Outcome;
import example.pawl.PawlException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Runs the calls of a client through its middleware, and retries them. */
public final class Caller {
  private static final long PEEK_TIMEOUT_MS = 250;
  private static final long ATTEMPT_TIMEOUT_MS = 10_000;

  /** A shorter attempt would only turn an error without effect into an unknown outcome. */
  private static final long ATTEMPT_TIMEOUT_MS_MIN = 2000;

  private static final long WAIT_MS = 20_000;

  /** How long a signal waits for a run to take a burst from its full mailbox. */
  private static final long MAILBOX_WAIT_MS = 5000;

  private final Gateways gateways;
  private final long timeoutMs;
  private final List<ClientMiddleware> middleware = new CopyOnWriteArrayList<>();

  public Caller(Connection connection, Duration timeout) {
    timeoutMs = Math.min(TimeUnit.MILLISECONDS.convert(timeout), Request.NO_LIMIT);
    if (timeoutMs <= 0) {
      throw Failures.invalid("the timeout must be at least a millisecond, not " + timeout);
    }
    gateways = new Gateways(connection);
  }

  public String namespace() {
    return gateways.namespace;
  }

  public JsonCodec codec() {
    return gateways.codec;
  }

  public void use(ClientMiddleware added) {
    middleware.add(added);
  }

  public void close() {
    gateways.dropConnections();
  }

  /** Makes a call, and returns its answer as a record of {@link Api}. */
  public <T> T call(Request request, Class<T> type) {
    JsonNode answer = call(request);
    try {
      return Json.MAPPER.treeToValue(answer, type);
    } catch (JacksonException e) {
      throw mismatch(request, "its answer", e);
    }
  }

  /** Makes a call. */
  public JsonNode call(Request request) {
    TreeMap<String, String> headers = new TreeMap<>(gateways.headers);
    if (request.traceparent != null) {
      headers.put("traceparent", request.traceparent);
    }
    if (middleware.isEmpty()) {
      return new Attempts(request, headers).run();
    }
    JsonNode[] answer = new JsonNode[1];
    Call call =
        new Call(request.operation, gateways.namespace, request.method, request.path, headers);
    around(
        0,
        call,
        () -> {
          Gateways.checkHeaders(headers);
          answer[0] = new Attempts(request, headers).run();
        });
    return Objects.requireNonNull(
        answer[0], "a client middleware has returned although the call has not succeeded");
  }

  /**
   * Makes one short attempt at a read that the application has not asked for, without middleware.
   */
  public JsonNode peek(Request request) {
    request.limit = Pacer.now();
    Attempts attempts = new Attempts(request, new TreeMap<>(gateways.headers));
    attempts.deadline = request.limit + PEEK_TIMEOUT_MS;
    return attempts.run();
  }

  private void around(int index, Call call, Runnable innermost) {
    if (index == middleware.size()) {
      innermost.run();
    } else {
      middleware.get(index).around(call, () -> around(index + 1, call, innermost));
    }
  }

  /** Converts a part of an answer to a type of the application. */
  @SuppressWarnings("unchecked") // The codec returns an instance of the type.
  public <T> T payload(Request request, @Nullable JsonNode value, Type type) {
    try {
      return (T) Json.decode(gateways.codec, value == null ? Json.NULL : Json.write(value), type);
    } catch (IOException | RuntimeException e) {
      throw mismatch(request, "its result", e);
    }
  }

  private static PawlException mismatch(Request request, String what, Exception cause) {
    return new PawlException(
        "INVALID",
        request.operation
            + " succeeded, but "
            + what
            + " does not match the type: "
            + cause.getMessage(),
        request.key == null ? Outcome.NONE : Outcome.ACCEPTED,
        false,
        cause);
  }

  /** Makes attempts until one succeeds, an error is final, or the time is up. */
  private final class Attempts {
    private final Request request;
    private final TreeMap<String, String> extra;
    private final Retries retries = gateways.retries();
    private final long burstEnd = Pacer.now() + MAILBOX_WAIT_MS;
    private String token = gateways.tokens.get();
    private long deadline = Pacer.now() + timeoutMs;
    private Outcome outcome = Outcome.NONE;
    private boolean hasRenewed;
    private boolean hasWarned;

    Attempts(Request request, TreeMap<String, String> extra) {
      this.request = request;
      this.extra = extra;
    }

    JsonNode run() {
      Responses.Reader<JsonNode> reader =
          request.members.isEmpty() ? Responses::anyAnswer : Responses.withMembers(request.members);
      if (request.reader != null) {
        reader = request.reader;
      }
      long freeWait = request.waits ? WAIT_MS : 0;
      while (true) {
        long sent = Pacer.now();
        try {
          return gateways.send(attempt(), reader);
        } catch (AttemptException e) {
          // The timeout does not count one wait, so that a call can follow up on a wait that broke.
          long waited = Math.min(Pacer.now() - sent, freeWait);
          deadline += waited;
          freeWait -= waited;
          if (request.key != null && e.outcome == Outcome.UNKNOWN) {
            outcome = Outcome.UNKNOWN;
          }
          if (!prepareRetry(e)) {
            throw e.toPublic(e.outcome == Outcome.ACCEPTED ? e.outcome : outcome, request.key);
          }
        }
      }
    }

    private Gateways.Attempt attempt() {
      long now = Pacer.now();
      long timeout = Math.min(ATTEMPT_TIMEOUT_MS, timeoutMs / 3);
      if (!request.isPersistent) {
        timeout = Math.min(timeout, deadline - now);
      }
      long left = Math.max(request.limit - now, 0);
      long waitSeconds =
          request.waits ? Math.min(Math.max(1000, gateways.allowedWait(WAIT_MS)), left) / 1000 : 0;
      Map<String, String> headers = Gateways.requestHeaders(extra, token, request.contentType);
      if (request.key != null) {
        headers.put("Idempotency-Key", request.key);
      }
      if (request.startedRun != null) {
        headers.put("Pawl-Started-Run", request.startedRun);
      }
      if (waitSeconds > 0) {
        headers.put("Prefer", "wait=" + waitSeconds);
      }
      timeout = Math.min(timeout + waitSeconds * 1000, left + ATTEMPT_TIMEOUT_MS_MIN);
      return new Gateways.Attempt(
          request.method,
          request.target(),
          headers,
          request.body,
          timeout + request.transferMs,
          waitSeconds * 1000,
          request.isCombinable());
    }

    private boolean prepareRetry(AttemptException failure) {
      long pause = retries.pauseAfter(failure);
      // An idempotency key belongs to a credential. Under another, the call could act twice.
      if (failure.is("UNAUTHENTICATED") && outcome == Outcome.NONE && !hasRenewed) {
        String rejected = token;
        token = gateways.tokens.get();
        hasRenewed = true;
        return !token.equals(rejected);
      }
      long now = Pacer.now();
      boolean isBurst =
          failure.problem != null
              && "mailbox-full".equals(failure.problem.reason())
              && now + pause < burstEnd;
      boolean isTransient =
          failure.isRetryable
              && (isBurst || !failure.is("QUOTA", "CANCELLED"))
              && !retries.isUntrusted();
      boolean hasTime =
          request.isPersistent
              || deadline - now - pause > Math.min(timeoutMs / 4, ATTEMPT_TIMEOUT_MS_MIN);
      if (!isTransient || !hasTime || now >= request.limit) {
        return false;
      }
      if (!hasWarned && now > deadline) {
        Failures.LOG.log(
            Level.WARNING, request.operation + " keeps waiting for a gateway: " + failure);
        hasWarned = true;
      }
      Pacer.sleep(
          Math.min(
              pause, request.limit - now)); // After an interrupt, the next attempt fails unsent.
      return true;
    }
  }
}
