package example.pawl.internal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** A step as a poll delivers it. */
final class Assignment {
  String type;
  String namespace;
  String workflowId;
  String run;
  String idempotencyKey;
  String fence;
  String traceparent;
  String baggage = "";
  @Nullable String deadline;
  int attempt;
  long number = -1;

  /** When the step times out, by {@link Pacer#now}. */
  long expires = Long.MAX_VALUE;

  /** The time that was left until then when the step arrived. */
  long timeoutMs = Long.MAX_VALUE;

  boolean isAtMostOnce;
  byte[] input = Json.NULL;

  /** Takes the place of a large input, which must be fetched. */
  @Nullable String inputReference;

  byte @Nullable [] checkpoint;

  /** The operation of a function that this step performs, or 0. */
  long operation;

  int rules = 1;

  /** The cluster clock minus {@link Pacer#now}, for the steps of a function. */
  long clockOffset;

  /** The answer to a poll. */
  record Poll(List<Assignment> steps, List<String> revoked, long leaseMs) {}

  /** Parses a poll's answer without decoding the inputs. Returns null if it is not one. */
  static @Nullable Poll parsePoll(byte[] body) throws IOException {
    List<Assignment> steps = null;
    List<String> revoked = null;
    long leaseMs = 0;
    try (JsonParser parser = Json.MAPPER.createParser(body)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return null;
      }
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        boolean isArray = parser.nextToken() == JsonToken.START_ARRAY;
        if (isArray && "steps".equals(name)) {
          steps = new ArrayList<>();
          while (parser.nextToken() != JsonToken.END_ARRAY) {
            steps.add(parse(parser, body));
          }
        } else if (isArray && "revoked".equals(name)) {
          revoked = Arrays.asList(parser.readValueAs(String[].class));
        } else if ("leaseMs".equals(name)) {
          leaseMs = parser.getLongValue();
        } else {
          parser.skipChildren();
        }
      }
    }
    return steps == null || revoked == null || leaseMs <= 0
        ? null
        : new Poll(steps, revoked, leaseMs);
  }

  private static Assignment parse(JsonParser parser, byte[] body) throws IOException {
    Assignment step = new Assignment();
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      if (parser.nextToken() == JsonToken.VALUE_NULL) {
        continue;
      }
      switch (name) {
        case "type" -> step.type = parser.getString();
        case "namespace" -> step.namespace = parser.getString();
        case "workflowId" -> step.workflowId = parser.getString();
        case "run" -> step.run = parser.getString();
        case "idempotencyKey" -> step.idempotencyKey = parser.getString();
        case "fence" -> step.fence = parser.getString();
        case "traceparent" -> step.traceparent = parser.getString();
        case "baggage" -> step.baggage = parser.getString();
        case "deadline" -> step.deadline = parser.getString();
        case "attempt" -> step.attempt = parser.getIntValue();
        case "step" -> step.number = parser.getLongValue();
        case "timeoutMs" -> {
          step.timeoutMs = parser.getLongValue();
          step.expires = Pacer.now() + Math.min(step.timeoutMs, Request.NO_LIMIT);
        }
        case "atMostOnce" -> step.isAtMostOnce = parser.getBooleanValue();
        case "inputReference" -> step.inputReference = parser.getString();
        case "operation" -> step.operation = parser.getLongValue();
        case "rules" -> step.rules = parser.getIntValue();
        case "now" -> step.clockOffset = parser.getLongValue() - Pacer.now();
        case "input" -> step.input = Json.slice(parser, body);
        case "checkpoint" -> step.checkpoint = Json.slice(parser, body);
        default -> parser.skipChildren();
      }
    }
    if (step.fence == null || step.run == null || step.type == null || step.number < 0) {
      throw new IOException("a step is incomplete");
    }
    return step;
  }
}
