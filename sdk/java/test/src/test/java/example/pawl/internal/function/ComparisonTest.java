package example.pawl.internal.function;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import example.pawl.internal.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks which differences from the history a replay accepts, for all pairs of small values. */
class ComparisonTest {
  /** The values in one inner array are equal, and differ from all others. */
  private static final String GROUPS =
      """
      [[null], [0], [false], [""], ["2"], [2, 2.0], [2.5], [9007199254740992], [9007199254740993],
       [[]], [[null]], [[0, 2]], [[2, 0]], [{}, {"a": null}], [{"a": 0}, {"a": 0, "b": null}],
       [{"a": 0, "b": 2}, {"b": 2, "a": 0}]]
      """;

  private static final List<UnaryOperator<Object>> WRAPPERS =
      List.of(x -> x, x -> List.of(1, x, 1), x -> Map.of("x", x, "y", 1), Optional::of);

  record Order(int id, int count) {}

  private static void check(boolean expected, Object now, Object recorded) {
    for (UnaryOperator<Object> wrapper : WRAPPERS) {
      Object source = wrapper.apply(now);
      boolean repeats =
          Comparison.repeats(Values.tree(source), Values.tree(wrapper.apply(recorded)), source);
      assertEquals(expected, repeats, () -> source + " and " + recorded);
    }
  }

  @Test
  void untypedValuesAreEqualApartFromSpellingAndNullMembers() throws IOException {
    JsonNode groups = Json.MAPPER.readTree(GROUPS);
    for (JsonNode group : groups) {
      for (JsonNode value : group) {
        Object now = value.isNull() ? value : Json.MAPPER.treeToValue(value, Object.class);
        groups.forEach(other -> other.forEach(recorded -> check(group == other, now, recorded)));
      }
    }
  }

  @Test
  void onlyASetCanHaveAnotherOrder() {
    List<Integer> items = List.of(0, 1, 2);
    for (int i = 0; i < 27; i++) {
      List<Integer> recorded = List.of(i / 9, i / 3 % 3, i % 3);
      check(recorded.equals(items), items, recorded);
      check(Set.copyOf(recorded).size() == 3, new TreeSet<>(items), recorded);
    }
  }

  @Test
  void aRecordCanLoseAFieldOrGainAnEmptyOne() {
    for (int i = 0; i < 8; i++) {
      Order now = new Order(i % 2, i / 2 % 2);
      int count = i / 4;
      check(now.equals(new Order(1, count)), now, Map.of("id", 1, "count", count, "lost", 7));
      check(now.equals(new Order(1, 0)), now, Map.of("id", 1));
    }
  }

  @Test
  void aCommandMustKeepItsIdentityAndArguments() {
    var always =
        List.of(
            "command id name type call workflow workflowId operation signal arguments correlate"
                .split(" "));
    var ofSameCode = List.of("until", "value", "values");
    var never = List.of("source", "timeoutMs", "retry", "version");
    var keys = Stream.of(always, ofSameCode, never).flatMap(List::stream).toList();
    ObjectNode members = Values.object();
    keys.forEach(key -> members.put(key, "same"));

    Command command = new Command(members, null);
    for (String key : keys) {
      JsonNode recorded = members.deepCopy().put(key, "other");
      assertEquals(
          !always.contains(key), command.repeats(recorded, Execution.Checks.CHANGED_CODE), key);
      assertEquals(never.contains(key), command.repeats(recorded, Execution.Checks.SAME_CODE), key);
    }
  }
}
