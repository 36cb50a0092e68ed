package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.Api;
import example.pawl.Outcome;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/** Distinguishes the answers and errors of a gateway from the responses of other servers. */
final class Responses {
  private static final int EXCERPT_BYTES_MAX = 200;

  /** Decodes a 2xx response. Returns null, or throws, if it is not the expected answer. */
  interface Reader<T> {
    @Nullable T read(HttpHeaders headers, int status, byte[] body) throws IOException;
  }

  private Responses() {}

  /** Accepts a JSON object with these members. Only "next" may be null. */
  static Reader<JsonNode> withMembers(List<String> names) {
    return (headers, status, body) -> {
      JsonNode answer = Json.object(body);
      for (String name : names) {
        if (answer == null || !("next".equals(name) ? answer.has(name) : answer.hasNonNull(name))) {
          return null;
        }
      }
      return answer;
    };
  }

  /** Accepts the answer of any route by its headers. A few routes, such as /readyz, return text. */
  static @Nullable JsonNode anyAnswer(HttpHeaders headers, int status, byte[] body) {
    if (headers.firstValue("Pawl-Api").isEmpty()) {
      return null;
    }
    if (status == 204) {
      return NullNode.getInstance();
    }
    boolean isText = headers.firstValue("Content-Type").orElse("").startsWith("text/plain");
    return isText
        ? Json.MAPPER.getNodeFactory().stringNode(new String(body, UTF_8))
        : Json.object(body);
  }

  static <T> T decode(String url, HttpHeaders headers, int status, byte[] body, Reader<T> reader)
      throws AttemptException {
    AttemptException failure;
    try {
      T answer = status / 100 == 2 ? reader.read(headers, status, body) : null;
      if (answer != null) {
        return answer;
      }
      failure = status >= 400 ? problem(body) : null;
    } catch (IOException | JacksonException e) {
      failure = null;
    }
    if (failure == null) {
      failure = foreign(url, headers, status, body);
    }
    failure.retryAfterMs = retryAfterMs(headers);
    throw failure;
  }

  static @Nullable AttemptException problem(byte[] body) {
    JsonNode form = Json.object(body);
    if (form == null
        || !form.path("code").isString()
        || !form.path("outcome").isString()
        || !form.path("retryable").isBoolean()) {
      return null;
    }
    Api.Problem problem = Json.MAPPER.treeToValue(form, Api.Problem.class);
    Outcome outcome =
        switch (problem.outcome()) {
          case "none" -> Outcome.NONE;
          case "accepted" -> Outcome.ACCEPTED;
          default -> Outcome.UNKNOWN;
        };
    AttemptException failure =
        new AttemptException(
            problem.code(), form.path("detail").asString(), outcome, problem.retryable(), null);
    failure.problem = problem;
    return failure;
  }

  private static AttemptException foreign(
      String url, HttpHeaders headers, int status, byte[] body) {
    String excerpt =
        new String(body, 0, Math.min(body.length, EXCERPT_BYTES_MAX), UTF_8)
            .replaceAll("[\\s\\p{C}]+", " ")
            .strip();
    String message =
        url
            + " answered HTTP "
            + status
            + ", which is not a pawl response"
            + headers.firstValue("Location").map(to -> "; Location: " + to).orElse("")
            + (excerpt.isEmpty() ? "" : "; body: " + excerpt);
    AttemptException failure =
        new AttemptException("NETWORK", message, Outcome.UNKNOWN, true, null);
    failure.foreignStatus = status;
    return failure;
  }

  private static long retryAfterMs(HttpHeaders headers) {
    String text = headers.firstValue("Retry-After").orElse("");
    if (text.matches("\\d+")) {
      return 1000 * (text.length() > 9 ? Integer.MAX_VALUE : Long.parseLong(text));
    }
    // The server's clock may differ from ours.
    Instant now = headers.firstValue("Date").flatMap(Responses::date).orElseGet(Instant::now);
    return date(text).map(at -> Math.max(0, Duration.between(now, at).toMillis())).orElse(0L);
  }

  private static Optional<Instant> date(String text) {
    try {
      return Optional.of(
          ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant());
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }
}
