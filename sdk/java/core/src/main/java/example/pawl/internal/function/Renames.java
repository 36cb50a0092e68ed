package example.pawl.internal.function;

import example.pawl.JsonCodec;
import example.pawl.internal.codec.Members;
import example.pawl.internal.codec.UnknownMembers;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Finds the fields that a release has probably renamed, whose recorded values are then lost.
 *
 * <p>A replay accepts a removed field and an added one. One object with both looks like a rename if
 * the removed field had a value, and the added one is empty, as when {"amount": 4900} has become
 * {"amountCents": 0}.
 *
 * <p>That alone counts if the function has written both objects. A sender may always have had an
 * extra member, and an omitted field may always have been declared, so otherwise the two must also
 * have similar names or the same type.
 *
 * <p>Many extra members have the type of some empty field. Each is therefore found when it arrives,
 * even without such a field, so that its turn can record that it was never read.
 */
final class Renames {
  private static final int SIMILAR_CHARACTERS_MIN = 3;
  private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{N}]");

  /** In one value. More are data, and would fill its turn. */
  private static final int EXTRA_MEMBERS_MAX = 256;

  /**
   * A lost member, or several.
   *
   * @param prefix The path of the object, such as "items[].", without an index or a key.
   * @param isByType One member is lost, and the gained fields have its type, if there are any.
   */
  record Rename(String prefix, Set<String> lost, Set<String> gained, boolean isByType) {
    /** Returns whether a replay must take the lost member for a sender's extra one. */
    boolean mayBeExtra(boolean turnHasExtraMembers) {
      return isByType && (gained.isEmpty() || !turnHasExtraMembers);
    }

    String describe() {
      return "the history has a value in %s, but the type now has the empty %s"
          .formatted(paths(lost), paths(gained));
    }

    private String paths(Set<String> names) {
      return names.stream().map(name -> prefix + name).collect(Collectors.joining(", "));
    }
  }

  /** A rename in the input, a result, a message or arguments, which the subject names. */
  record Found(String subject, Rename rename, String description) {
    /** Open runs depend on this formula. */
    String digest() {
      Set<String> gained = rename.isByType() ? Set.of() : rename.gained();
      return ChangedArguments.digestOf(List.of(subject, rename.prefix(), rename.lost(), gained));
    }
  }

  private final JsonCodec codec;
  private final Set<Rename> found = new LinkedHashSet<>();

  private Renames(JsonCodec codec) {
    this.codec = codec;
  }

  /** Compares arguments, which were written from {@code source}, with the recorded ones. */
  static List<Rename> inArguments(
      JsonCodec codec, JsonNode written, JsonNode recorded, @Nullable Object source) {
    Renames search = new Renames(codec);
    search.visit("", written, recorded, Members.contentOf(source));

    long extras =
        search.found.stream()
            .filter(Rename::isByType)
            .map(each -> each.prefix() + each.lost())
            .distinct()
            .count();
    return search.found.stream()
        .filter(each -> !each.isByType() || extras <= EXTRA_MEMBERS_MAX)
        .toList();
  }

  /** Compares a value with the data from which it was read. */
  static List<Rename> inReceived(JsonCodec codec, JsonNode recorded, @Nullable Object value) {
    if (!UnknownMembers.mayExist(codec, Values.bytesOf(recorded), value)) {
      return List.of(); // Every finding starts with such a member.
    }
    return inArguments(codec, MissingNode.getInstance(), Values.parsed(recorded), value);
  }

  private void visit(String path, JsonNode written, JsonNode recorded, @Nullable Object source) {
    if (source == null || written.equals(recorded)) {
      return;
    }

    if (recorded.isArray()) {
      visitItems(path + "[]", written, recorded, source);
    } else if (recorded.isObject()) {
      visitMembers(path, written, recorded, source);
    }
  }

  private void visitItems(String path, JsonNode written, JsonNode recorded, Object source) {
    if (written.isArray() && written.size() != recorded.size()) {
      return;
    }
    List<@Nullable Object> items = Members.itemsOf(source, recorded);
    boolean isSet = source instanceof Set;
    if (isSet && items.stream().map(Renames::classOf).distinct().count() > 1) {
      return;
    }

    for (int i = 0; i < items.size(); i++) {
      if (!isSet) {
        visit(path, written.path(i), recorded.get(i), items.get(i));
      } else if (recorded.get(i).isObject()) {
        // A set can have any order, so only the items' own fields are known to correspond.
        Members members = membersOf(items.get(i), written.path(i), recorded.get(i));
        checkObject(path + ".", written.path(i), recorded.get(i), members);
      }
    }
  }

  private static Class<?> classOf(@Nullable Object value) {
    return value == null ? Void.class : value.getClass();
  }

  private Members membersOf(@Nullable Object source, JsonNode written, JsonNode recorded) {
    return new Members(codec, source, written.isObject() ? written : recorded);
  }

  private void visitMembers(String path, JsonNode written, JsonNode recorded, Object source) {
    Members members = membersOf(source, written, recorded);
    String prefix = path.isEmpty() ? "" : path + ".";
    checkObject(prefix, written, recorded, members);

    for (Map.Entry<String, JsonNode> member : recorded.properties()) {
      if (member.getValue().isContainer()) {
        String name = member.getKey();
        String inner = members.kind() == Members.Kind.UNTYPED ? path + "[]" : prefix + name;
        visit(inner, written.path(name), member.getValue(), members.get(name));
      }
    }
  }

  private void checkObject(String prefix, JsonNode written, JsonNode recorded, Members members) {
    List<String> removed =
        recorded.properties().stream()
            .filter(each -> members.excludes(each.getKey()) && !isEmpty(each.getValue()))
            .map(Map.Entry::getKey)
            .filter(name -> !written.has(name))
            .toList();
    if (removed.isEmpty()) {
      return;
    }

    Set<String> added = new TreeSet<>(members.propertyNames());
    written.propertyNames().forEach(added::add);
    added.removeIf(name -> recorded.has(name) || !members.declares(name));

    Rename rename = new Rename(prefix, new TreeSet<>(), new TreeSet<>(), false);
    for (String old : removed) {
      for (String name : added) {
        boolean isLoss =
            written.has(name) && isEmpty(written.get(name))
                || (written.has(name) || areSimilar(old, name)) && isUnset(members.get(name));
        if (isLoss) {
          rename.lost().add(old);
          rename.gained().add(name);
        }
      }
    }
    if (!rename.lost().isEmpty()) {
      found.add(rename);
    }

    for (String old : removed) {
      if (members.kind() == Members.Kind.DECLARED && !rename.lost().contains(old)) {
        Set<String> same = new TreeSet<>(added);
        same.removeIf(
            name -> !isUnset(members.get(name)) || !members.hasTypeOf(name, recorded.get(old)));
        found.add(new Rename(prefix, Set.of(old), same, true));
      }
    }
  }

  private static boolean isEmpty(JsonNode value) {
    if (value.isObject()) {
      return value.properties().stream().allMatch(each -> isEmpty(each.getValue()));
    } else if (value.isArray()) {
      return value.isEmpty();
    } else if (value.isNumber()) {
      return value.doubleValue() == 0;
    }
    return value.isString() ? value.stringValue(null).isEmpty() : !value.booleanValue(false);
  }

  private static boolean isUnset(@Nullable Object value) {
    return value == null
        || Boolean.FALSE.equals(value)
        || "".equals(value)
        || value instanceof Number number && number.doubleValue() == 0
        || value instanceof Collection<?> items && items.isEmpty()
        || value instanceof Map<?, ?> map && map.isEmpty();
  }

  private static boolean areSimilar(String first, String second) {
    String one = PUNCTUATION.matcher(first.toLowerCase(Locale.ROOT)).replaceAll("");
    String other = PUNCTUATION.matcher(second.toLowerCase(Locale.ROOT)).replaceAll("");
    return one.equals(other)
        || Math.min(one.length(), other.length()) >= SIMILAR_CHARACTERS_MIN
            && (one.contains(other) || other.contains(one));
  }
}
