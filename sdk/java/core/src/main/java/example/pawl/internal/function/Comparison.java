package example.pawl.internal.function;

import example.pawl.JsonCodec;
import example.pawl.internal.codec.Members;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Compares the data of a command with the data that a history has recorded.
 *
 * <p>Two releases of a class can have different fields, and either may have written the history.
 * The comparison therefore walks the Java value beside its JSON, and skips a field that only one
 * side declares. For a record Item(sku, gift), {"sku": "a", "gift": true} repeats {"sku": "a",
 * "size": 1}. For a map it does not, because the keys of a map are data. A set can have any order.
 */
record Comparison(JsonCodec codec, Execution.Checks checks) {
  /** A value that differs. A side that does not have it is a missing node. */
  record Difference(String path, JsonNode now, JsonNode recorded, @Nullable Object source) {}

  /** Compares numbers by value, because the cluster stores 3.0 as 3. */
  static boolean isEqual(JsonNode first, JsonNode second) {
    return first.equals(
        (a, b) ->
            a.isNumber() && b.isNumber()
                ? a.decimalValue().compareTo(b.decimalValue())
                : a.equals(b) ? 0 : 1,
        second);
  }

  /** Returns the differences of {@code now}, which was written from {@code source}, by name. */
  List<Difference> differences(JsonNode now, JsonNode recorded, @Nullable Object source) {
    return differences("", now, recorded, Members.contentOf(source));
  }

  private List<Difference> differences(
      String path, JsonNode now, JsonNode recorded, @Nullable Object source) {
    if (isEqual(now, recorded) || isAbsent(now) && isAbsent(recorded)) {
      return List.of();
    } else if (now.isObject() && recorded.isObject()) {
      return ofMembers(path, now, recorded, new Members(codec, source, now));
    }

    if (now.isArray() && recorded.isArray() && now.size() == recorded.size()) {
      List<@Nullable Object> items = Members.itemsOf(source, now);
      if (!(source instanceof Set)) {
        return ofItems(path, now, recorded, items);
      } else if (isPermutation(now, recorded, items)) {
        return List.of();
      }
    }
    return List.of(new Difference(path, now, recorded, source));
  }

  private static boolean isAbsent(JsonNode value) {
    return value.isNull() || value.isMissingNode();
  }

  private static boolean isEmpty(JsonNode value) {
    return List.of("null", "false", "0", "0.0", "[]", "{}").contains(value.toString());
  }

  private List<Difference> ofMembers(
      String path, JsonNode now, JsonNode recorded, Members members) {
    Set<String> names = new TreeSet<>();
    now.propertyNames().forEach(names::add);
    recorded.propertyNames().forEach(names::add);

    List<Difference> found = new ArrayList<>();
    for (String name : names) {
      boolean isSkipped =
          !recorded.has(name) && isAdded(members, name, now.get(name))
              || !now.has(name) && isRemoved(members, name, recorded.get(name));
      if (!isSkipped) {
        String inner = path.isEmpty() ? name : path + "." + name;
        found.addAll(differences(inner, now.path(name), recorded.path(name), members.get(name)));
      }
    }
    return found;
  }

  private boolean isAdded(Members members, String name, JsonNode value) {
    if (isEmpty(value)) {
      return members.kind() != Members.Kind.UNTYPED;
    }
    return members.declares(name) && checks == Execution.Checks.CHANGED_CODE;
  }

  /** A codec can also omit a field that the class still has. Its value must then be the same. */
  private boolean isRemoved(Members members, String name, JsonNode recorded) {
    if (members.kind() != Members.Kind.DECLARED || !members.declares(name)) {
      return members.excludes(name);
    }
    try {
      return isEqual(Values.parse(codec.write(members.get(name))), recorded);
    } catch (IOException e) {
      return false;
    }
  }

  private List<Difference> ofItems(
      String path, JsonNode now, JsonNode recorded, List<@Nullable Object> items) {
    List<Difference> found = new ArrayList<>();
    for (int i = 0; i < now.size(); i++) {
      found.addAll(differences(path + "[" + i + "]", now.get(i), recorded.get(i), items.get(i)));
    }
    return found;
  }

  private boolean isPermutation(JsonNode now, JsonNode recorded, List<@Nullable Object> items) {
    // An item with fewer members matches more values, so it must not take the match of another.
    Map<Integer, Deque<JsonNode>> bySize = new TreeMap<>(Collections.reverseOrder());
    recorded.forEach(
        item -> bySize.computeIfAbsent(sizeOf(item), size -> new ArrayDeque<>()).add(item));

    return IntStream.range(0, now.size())
        .allMatch(i ->
            bySize.values().stream().anyMatch(each -> removeMatch(each, now.get(i), items.get(i))));
  }

  private static int sizeOf(JsonNode value) {
    int size = 1;
    for (JsonNode child : value) {
      size += sizeOf(child);
    }
    return size;
  }

  private boolean removeMatch(Deque<JsonNode> unmatched, JsonNode now, @Nullable Object source) {
    for (int left = unmatched.size(); left > 0; left--) {
      JsonNode candidate = unmatched.remove();
      if (differences(now, candidate, source).isEmpty()) {
        return true;
      }
      unmatched.add(candidate);
    }
    return false;
  }
}
