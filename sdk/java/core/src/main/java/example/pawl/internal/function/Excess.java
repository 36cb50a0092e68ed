package example.pawl.internal.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.StepException;
import example.pawl.function.WorkflowCodeException;
import example.pawl.internal.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Names a value that is too large. The cluster does so for a turn that a request can carry. */
final class Excess {
  private static final Map<String, String> SUBJECTS =
      Map.of(
          "continue", "the input of the continuation",
          "reply", "the reply to an update",
          "attributes", "the change of the attributes");

  /** A turn has up to 2 MiB, and other members too. */
  private static final int OUTPUT_BYTES_MAX = (2 << 20) - (64 << 10);

  private static final int VALUE_BYTES_MAX = 1 << 20;
  private static final int VALUE_PARTS_MAX = 131_072;

  private Excess() {}

  static void checkJobInput(String operation, byte[] json) {
    String cause;
    if (json.length > VALUE_PARTS_MAX && isTooLarge(Values.parse(json))) {
      cause = "more than 1 MiB or 131,072 values; pass large data by reference";
    } else if (Json.repair(json) != json) {
      cause = "a string that is cut inside a character; cut text between characters";
    } else {
      return;
    }

    String detail = Defects.caller() + ": the input of " + operation + " has " + cause;
    throw new StepException("validation", detail).status(400).title("Undeliverable input");
  }

  /** Compares a lower bound, because a replay must repeat every value that a cluster has stored. */
  private static boolean isTooLarge(JsonNode value) {
    List<JsonNode> nodes = new ArrayList<>(List.of(value));
    long size = 0;
    long keys = 0;
    for (int i = 0; i < nodes.size(); i++) {
      JsonNode node = nodes.get(i);
      size += node.isString() ? node.asString().getBytes(UTF_8).length : 0;
      for (String key : node.propertyNames()) {
        size += key.getBytes(UTF_8).length;
        keys++;
      }
      nodes.addAll(node.values());
    }

    long parts = nodes.size() + keys;
    return parts > VALUE_PARTS_MAX || size + parts > VALUE_BYTES_MAX;
  }

  /** Completes a return. Without an output, the cluster fails a job, and stops other functions. */
  static ObjectNode withOutput(ObjectNode command, byte[] json) {
    String cause;
    if (json.length > OUTPUT_BYTES_MAX) {
      cause = json.length + " bytes, and the limit is 1 MiB; pass large data by reference";
    } else if (Json.repair(json) != json) {
      cause = "a string that is cut inside a character; cut text between characters";
    } else {
      return command.set("value", Values.unparsed(json));
    }
    return command.put("undeliverable", "the output of the function has " + cause);
  }

  static WorkflowCodeException ofTurn(JsonNode turn, int turnBytes) {
    JsonNode culprit = turn;
    for (JsonNode event : turn.path("events")) {
      if (Json.write(event).length > turnBytes / 2) {
        culprit = event;
      }
    }

    String subject =
        SUBJECTS.getOrDefault(
            culprit.path("command").asString(),
            culprit.has("name")
                ? "the input of " + culprit.get("name").asString()
                : "the function's turn");
    String place = culprit.has("source") ? culprit.get("source").asString() + ": " : "";
    return new WorkflowCodeException(
        place
            + subject
            + " has "
            + Json.write(culprit).length
            + " bytes, and the limit is 1 MiB; pass large data by reference, and retry",
        null);
  }

  static String ofState(int bytes) {
    return "the state of ctx.expose has "
        + bytes
        + " bytes, and the limit is 16 KiB; clients cannot read it until it fits";
  }
}
