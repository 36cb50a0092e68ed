package example.pawl.internal.function;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import example.pawl.JsonCodec;
import example.pawl.function.WorkflowCodeException;
import example.pawl.internal.Json;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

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

  private static final Comparison CHANGED =
      new Comparison(Json.CODEC, Execution.Checks.CHANGED_CODE);

  record Item(String sku, int count, boolean gift) {}

  record Sparse(String id, @JsonInclude(JsonInclude.Include.NON_EMPTY) String note) {
    Sparse {
      note = Objects.requireNonNullElse(note, "");
    }
  }

  record Order(Item main, List<Item> items, Map<String, Item> byName, Object extra) {}

  record Renamed(@JsonProperty("to") @JsonInclude(JsonInclude.Include.NON_NULL) String address) {
    public boolean isValid() {
      return true;
    }
  }

  record Open(int id, @JsonAnyGetter Map<String, Object> extras) {}

  record Flat(@JsonUnwrapped(prefix = "a_") Sparse inner) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
  record Card(int id, int pin) {}

  record Wallet(Card card) {}

  private static void check(boolean expected, Object now, Object recorded) {
    for (UnaryOperator<Object> wrapper : WRAPPERS) {
      Object source = wrapper.apply(now);
      boolean repeats =
          CHANGED
              .differences(Values.tree(source), Values.tree(wrapper.apply(recorded)), source)
              .isEmpty();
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
  void theSharedCasesHold() throws IOException {
    Map<String, Type> types =
        Map.of(
            "Item",
            Item.class,
            "Sparse",
            Sparse.class,
            "Order",
            Order.class,
            "untyped",
            Object.class);
    JsonNode cases = Json.MAPPER.readTree(new File("../../../tests/sdk/functions/fields.json"));
    assertFalse(cases.isEmpty());

    for (JsonNode each : cases) {
      Type type = types.get(each.get("type").asString());
      Object value = Values.decode(Json.CODEC, each.get("value"), type);
      var found = CHANGED.differences(Values.tree(value), each.get("recorded"), value);

      assertEquals(
          each.get("differs").stringValue(null),
          found.isEmpty() ? null : found.get(0).path(),
          each.get("name").asString());
      if (found.isEmpty()) {
        Values.decode(Json.CODEC, each.get("recorded"), type);
      }
    }
  }

  @Test
  void theMapperDecidesWhichNamesAreDeclared() {
    check(true, new Renamed("a"), Map.of("to", "a"));
    check(false, new Renamed(null), Map.of("to", "a"));
    check(true, new Open(1, Map.of("x", 1)), Map.of("x", 1));
    check(false, new Open(1, Map.of("x", 1)), Map.of("id", 1));
    check(false, new Open(1, Map.of("x", 2)), Map.of("id", 1, "x", 1));
    check(true, new Open(1, Map.of("x", 0)), Map.of("id", 1));
    check(true, new Open(1, Map.of()), Map.of("id", 1, "removed", 1));
    check(true, new Flat(new Sparse("1", "n")), Map.of("a_id", "1"));
    check(false, new Flat(new Sparse("1", "")), Map.of("a_id", "1", "a_note", "n"));
    check(true, new Wallet(new Card(1, 2)), Map.of("card", Map.of("Card", Map.of("id", 1))));
    check(false, new Wallet(new Card(1, 2)), Map.of("card", Map.of("Bank", Map.of("id", 1))));
  }

  @Test
  void anItemWithAnOmittedFieldTakesNoOtherItemsMatch() {
    List<Sparse> items = List.of(new Sparse("1", "n"), new Sparse("1", ""));
    check(true, new LinkedHashSet<>(items), List.of(items.get(1), items.get(0)));
  }

  @Test
  void fieldsCanAlsoChangeUnderAnApplicationsOwnCodec() {
    JsonCodec own = new OwnCodec();
    Comparison comparison = new Comparison(own, Execution.Checks.CHANGED_CODE);
    Item now = new Item("a", 2, true);

    var found =
        comparison.differences(Values.tree(now), Values.tree(Map.of("count", 1, "lost", 7)), now);
    assertEquals(List.of("count"), found.stream().map(Comparison.Difference::path).toList());
  }

  private static boolean repeats(Command command, JsonNode recorded, Execution.Checks checks) {
    return command.hasIdentityOf(recorded)
        && command.differences(recorded, new Comparison(Json.CODEC, checks)).isEmpty();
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
          !always.contains(key), repeats(command, recorded, Execution.Checks.CHANGED_CODE), key);
      assertEquals(
          never.contains(key), repeats(command, recorded, Execution.Checks.SAME_CODE), key);
    }
  }

  private static JsonNode changesOf(Object now) {
    ChangedArguments changed = new ChangedArguments(Json.CODEC);
    changed.note(Values.object(), CHANGED.differences(Values.tree(now), Values.tree(0), now), "");
    return ((ChangedArguments.Found)
            assertThrows(WorkflowCodeException.class, changed::throwIfAny).getCause())
        .data;
  }

  @Test
  void aDigestDoesNotDependOnTheOrderOfASetOrAMap() {
    TreeMap<String, Integer> map = new TreeMap<>(Map.of("a", 1, "b", 2));
    assertEquals(
        changesOf(List.of(map, map.keySet())),
        changesOf(List.of(map.descendingMap(), map.descendingKeySet())));
    assertNotEquals(changesOf(List.of("a", "b")), changesOf(List.of("b", "a")));
  }
}
