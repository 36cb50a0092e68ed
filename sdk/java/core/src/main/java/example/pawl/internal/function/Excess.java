package example.pawl.internal.function;

import example.pawl.StepException;
import example.pawl.function.WorkflowCodeException;
import example.pawl.internal.Json;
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

  private static final int VALUE_BYTES_MAX = 64 << 20;
  private static final int TURN_BYTES_MAX = VALUE_BYTES_MAX + (1 << 20);

  private Excess() {}

  static void checkJobInput(String operation, byte[] json) {
    String cause;
    if (json.length > VALUE_BYTES_MAX) {
      cause = excess(json.length);
    } else if (Json.repair(json) != json) {
      cause = "a string that is cut inside a character; cut text between characters";
    } else {
      return;
    }

    String detail = Defects.caller() + ": the input of " + operation + " has " + cause;
    throw new StepException("validation", detail).status(400).title("Undeliverable input");
  }

  private static String excess(int bytes) {
    return bytes + " bytes, and the limit is 64 MiB; store the data in a file";
  }

  /** Completes a return. Without an output, the cluster fails a job, and stops other functions. */
  static ObjectNode withOutput(ObjectNode command, byte[] json) {
    String cause;
    if (json.length > VALUE_BYTES_MAX) {
      cause = excess(json.length);
    } else if (Json.repair(json) != json) {
      cause = "a string that is cut inside a character; cut text between characters";
    } else {
      return command.set("value", Values.unparsed(json));
    }
    return command.put("undeliverable", "the output of the function has " + cause);
  }

  /** Throws if no request can carry the turn. */
  static void checkTurn(JsonNode turn, int turnBytes) {
    if (turnBytes <= TURN_BYTES_MAX) {
      return;
    }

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
    throw new WorkflowCodeException(
        place + subject + " has " + excess(Json.write(culprit).length) + ", and retry", null);
  }

  static String ofState(int bytes) {
    return "the state of ctx.expose has "
        + bytes
        + " bytes, and the limit is 16 KiB; clients cannot read it until it fits";
  }
}
