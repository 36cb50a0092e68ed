package example.pawl.internal.function;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares the data of a command with the data that a history has recorded. */
final class Comparison {
  private Comparison() {}

  /** Compares numbers by value, because the cluster stores 3.0 as 3. */
  static boolean isEqual(JsonNode first, JsonNode second) {
    return first.equals(
        (a, b) ->
            a.isNumber() && b.isNumber()
                ? a.decimalValue().compareTo(b.decimalValue())
                : a.equals(b) ? 0 : 1,
        second);
  }

  /**
   * Returns whether {@code now}, which was written from {@code source}, repeats the recorded data.
   * A set can have another order, and a class can have lost a field or gained an empty one.
   */
  static boolean repeats(JsonNode now, JsonNode recorded, @Nullable Object source) {
    if (isEqual(now, recorded) || isAbsent(now) && isAbsent(recorded)) {
      return true;
    }
    Object value = source instanceof Optional<?> optional ? optional.orElse(null) : source;
    if (now.isObject() && recorded.isObject()) {
      return repeatsMembers(now, recorded, value);
    }
    return now.isArray()
        && recorded.isArray()
        && now.size() == recorded.size()
        && repeatsItems(now, recorded, value);
  }

  private static boolean isAbsent(JsonNode value) {
    return value.isNull() || value.isMissingNode();
  }

  private static boolean isEmpty(JsonNode value) {
    return List.of("null", "false", "0", "0.0", "[]", "{}").contains(value.toString());
  }

  private static boolean repeatsMembers(JsonNode now, JsonNode recorded, @Nullable Object source) {
    boolean isClass = source != null && !(source instanceof Map || source instanceof Iterable);
    Map<String, @Nullable Object> members = membersOf(source);
    for (Map.Entry<String, JsonNode> member : now.properties()) {
      String key = member.getKey();
      boolean isGained = isClass && !recorded.has(key) && isEmpty(member.getValue());
      if (!isGained && !repeats(member.getValue(), recorded.path(key), members.get(plain(key)))) {
        return false;
      }
    }

    // A codec can omit a null field, which the class has not lost.
    return recorded.properties().stream()
        .allMatch(
            member ->
                now.has(member.getKey())
                    || member.getValue().isNull()
                    || isClass && !members.containsKey(plain(member.getKey())));
  }

  private static boolean repeatsItems(JsonNode now, JsonNode recorded, @Nullable Object source) {
    Object[] items =
        source instanceof Collection<?> all
            ? all.toArray()
            : source instanceof Object[] array ? array : new Object[0];
    Deque<JsonNode> unmatched = new ArrayDeque<>();
    recorded.forEach(unmatched::add);

    for (int i = 0; i < now.size(); i++) {
      int candidates = source instanceof Set ? unmatched.size() : 1;
      while (!repeats(now.get(i), unmatched.element(), i < items.length ? items[i] : null)) {
        if (--candidates == 0) {
          return false;
        }
        unmatched.add(unmatched.remove());
      }
      unmatched.remove();
    }
    return true;
  }

  private static Map<String, @Nullable Object> membersOf(@Nullable Object source) {
    Map<String, @Nullable Object> members = new HashMap<>();
    if (source instanceof Map<?, ?> map) {
      map.forEach((key, value) -> members.put(plain(String.valueOf(key)), value));
      return members;
    }

    for (Class<?> type = source == null ? null : source.getClass();
        type != null;
        type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        try {
          members.putIfAbsent(
              plain(field.getName()), field.trySetAccessible() ? field.get(source) : null);
        } catch (IllegalAccessException e) {
          throw new AssertionError(e);
        }
      }
    }
    return members;
  }

  /** Removes the differences between naming strategies, such as orderId and order_id. */
  private static String plain(String name) {
    return name.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
  }
}
