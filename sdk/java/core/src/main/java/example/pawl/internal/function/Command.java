package example.pawl.internal.function;

import example.pawl.JsonCodec;
import example.pawl.internal.Failures;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A command, with its data as the function has passed it. */
record Command(ObjectNode members, @Nullable Object passed) {
  private static final List<String> IDENTITY =
      List.of("id", "name", "type", "call", "workflow", "workflowId", "operation", "signal");
  private static final List<String> DATA = List.of("arguments", "correlate");
  private static final List<String> ALL_DATA =
      List.of("arguments", "correlate", "until", "value", "values");
  private static final int SHOWN_CHARACTERS_MAX = 200;

  /** Returns whether the commands are the same apart from their data. */
  boolean hasIdentityOf(JsonNode recorded) {
    return kindOf(members).equals(kindOf(recorded))
        && IDENTITY.stream()
            .allMatch(key -> Comparison.isEqual(members.path(key), recorded.path(key)));
  }

  List<Comparison.Difference> differences(JsonNode recorded, Comparison comparison) {
    List<Comparison.Difference> found = new ArrayList<>();
    if (recorded.has("undeliverable")) {
      return found; // The cluster may have removed the output.
    }
    for (String key : comparison.checks() == Execution.Checks.SAME_CODE ? ALL_DATA : DATA) {
      found.addAll(comparison.differences(dataOf(members, key), dataOf(recorded, key), passed));
    }
    return found;
  }

  List<Renames.Rename> renames(JsonNode recorded, JsonCodec codec) {
    return Renames.inArguments(
        codec, dataOf(members, "arguments"), dataOf(recorded, "arguments"), passed);
  }

  /** Returns a clause that names the field, or nothing if the whole value differs. */
  static String shown(Comparison.Difference difference) {
    return difference.path().isEmpty()
        ? ""
        : "; the field %s is now %s, but was %s"
            .formatted(
                Failures.cut(difference.path(), SHOWN_CHARACTERS_MAX),
                shownValue(difference.now()),
                shownValue(difference.recorded()));
  }

  private static String shownValue(JsonNode value) {
    return value.isMissingNode() ? "absent" : Failures.cut(value.toString(), SHOWN_CHARACTERS_MAX);
  }

  private static String kindOf(JsonNode command) {
    String kind = command.path("command").asString();
    return "reject".equals(kind) ? "reply" : kind;
  }

  /** The form of a human task can change. Its other arguments tell it from its neighbours. */
  private static JsonNode dataOf(JsonNode command, String key) {
    return "human".equals(kindOf(command)) && command.get(key) instanceof ObjectNode task
        ? task.deepCopy().without("form")
        : Values.parsed(command.path(key));
  }

  /** Returns a command as a call, with the part of its data that differs from the other one. */
  static String shown(JsonNode command, JsonNode other) {
    String data = textOf(command);
    int common = Arrays.mismatch(data.toCharArray(), textOf(other).toCharArray());
    int start = Math.max(0, common - SHOWN_CHARACTERS_MAX / 2);
    int end = Math.min(data.length(), start + SHOWN_CHARACTERS_MAX);
    return "%s(%s%s%s)"
        .formatted(
            command.path("name").asString(command.path("command").asString()),
            start > 0 ? "..." : "",
            data.substring(start, end),
            end < data.length() ? "..." : "");
  }

  private static String textOf(JsonNode command) {
    return Stream.concat(Stream.of("workflowId"), ALL_DATA.stream())
        .filter(command::has)
        .map(key -> dataOf(command, key).toString())
        .collect(Collectors.joining(", "));
  }
}
