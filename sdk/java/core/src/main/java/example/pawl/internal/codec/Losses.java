package example.pawl.internal.codec;

import example.pawl.internal.Failures;
import example.pawl.internal.Json;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Warns when a codec that is not exact changes a value.
 *
 * <p>It walks the JSON beside the Java value, so an annotation or a mapper that prevents a loss
 * also prevents its warning. For example, 100.00 beside a JSON number loses its scale, but not
 * beside a string. A warning names the field once, and never its value. A check never fails a
 * conversion.
 */
final class Losses {
  enum Direction {
    WRITTEN,
    READ
  }

  /** A kind of loss, with a remedy that needs no other codec. */
  private enum Loss {
    SCALE(
        "loses the scale of its BigDecimal, as when 100.00 arrives as 100",
        "the amount is the same, so let its reader set the scale"),
    ORDER("loses the order of its Set, whose enums hash differently in each JVM", "use a List"),
    ZONE("loses its offset or time zone, which can change its date", "declare it as a String"),
    TYPE_ID(
        "loses its type ID in a collection or a generic class",
        "put it into a record that declares its type"),
    FIELD("is not sent, because the field has no getter", "add a getter"),
    ITEMS("arrives empty, because the mapper cannot set the field", "add a setter");

    private final String text;
    private final String remedy;

    Loss(String text, String remedy) {
      this.text = text;
      this.remedy = remedy;
    }
  }

  // A check costs as much as the conversion. It covers the first values of a class, then a sample.
  private static final int CHECKED_FIRST = 200;
  private static final int SAMPLE_INTERVAL = 101;

  private record Usage(Direction direction, Class<?> type) {}

  private final Map<Usage, AtomicLong> counts = new ConcurrentHashMap<>();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  void check(MappedCodec codec, Direction direction, @Nullable Object value, byte[] json) {
    if (codec.mode() == MappedCodec.Mode.EXACT || isAlwaysExact(value)) {
      return;
    }
    Object sample =
        value instanceof List<?> list && !list.isEmpty() && list.get(0) != null
            ? list.get(0)
            : value;
    long count =
        counts
            .computeIfAbsent(new Usage(direction, sample.getClass()), key -> new AtomicLong())
            .incrementAndGet();
    if (count > CHECKED_FIRST && count % SAMPLE_INTERVAL != 0) {
      return;
    }

    try {
      new Walk(codec, direction)
          .visit("a value", Members.contentOf(value), Json.MAPPER.readTree(json));
    } catch (IOException | RuntimeException e) {
      Failures.LOG.log(Level.DEBUG, "cannot check a value for losses", e);
    }
  }

  private static boolean isAlwaysExact(@Nullable Object value) {
    return value == null
        || value instanceof String
        || value instanceof Boolean
        || value instanceof JsonNode
        || value instanceof Number && !(value instanceof BigDecimal);
  }

  private final class Walk {
    private final MappedCodec codec;
    private final Direction direction;

    Walk(MappedCodec codec, Direction direction) {
      this.codec = codec;
      this.direction = direction;
    }

    private void warn(String place, Loss loss) {
      if (!warned.add(place + " " + loss)) {
        return;
      }

      // Only the data of functions is converted tolerantly. A definition can read any other value,
      // and its expressions would compare the exact codec's BigDecimal as text.
      String remedy =
          codec.mode() == MappedCodec.Mode.TOLERANT
              ? "to keep it, set defaults(\"safe\") on the connection, or pawl.defaults=safe, and"
                  + " in the FunctionOptions of a new version of each function"
              : loss.remedy + "; exact values suit only data that no YAML definition reads";
      Failures.LOG.log(Level.WARNING, place + " " + loss.text + "; " + remedy);
    }

    void visit(String place, @Nullable Object value, JsonNode json) throws IOException {
      if (isAlwaysExact(value)) {
        return;
      }

      if (value instanceof BigDecimal number) {
        boolean hasZeros = number.scale() > Math.max(0, number.stripTrailingZeros().scale());
        if (direction == Direction.WRITTEN && json.isNumber() && hasZeros) {
          warn(place, Loss.SCALE);
        }
      } else if (value instanceof OffsetDateTime time) {
        checkTime(place, time.toZonedDateTime(), json);
      } else if (value instanceof ZonedDateTime time) {
        checkTime(place, time, json);
      } else if (json.isArray()) {
        visitItems(place, value, json);
      } else if (json.isObject()) {
        visitMembers(place, value, json);
      }
    }

    private void visitItems(String place, Object value, JsonNode json) throws IOException {
      List<@Nullable Object> items = Members.itemsOf(value, json);
      for (int i = 0; i < items.size(); i++) {
        if (items.get(i) != value) {
          checkTypeId(items.get(i), json.get(i));
        }
        visit(place, items.get(i), json.get(i));
      }

      // Only a replay depends on the order, and the data of functions is read tolerantly.
      if (direction == Direction.READ
          && codec.mode() == MappedCodec.Mode.TOLERANT
          && value.getClass() == HashSet.class
          && items.size() > 1
          && hasEnum(items.get(0))) {
        warn(place, Loss.ORDER);
      }
    }

    private boolean hasEnum(@Nullable Object value) {
      return value instanceof Enum
          || value instanceof Record
              && propertiesOf(codec, value).stream()
                  .filter(each -> isComponent(value, each))
                  .anyMatch(each -> hasEnum(each.valueIn(value)));
    }

    private void visitMembers(String place, Object value, JsonNode json) throws IOException {
      Members members = new Members(codec, value, json);
      if (members.kind() == Members.Kind.GUESSED) {
        return;
      }
      boolean isBean = members.kind() == Members.Kind.DECLARED;

      for (Map.Entry<String, JsonNode> member : json.properties()) {
        Object inner = members.get(member.getKey());
        if (!isBean || inner != value && value.getClass().getTypeParameters().length > 0) {
          checkTypeId(inner, member.getValue());
        }
        if (isBean
            && direction == Direction.READ
            && !member.getValue().isEmpty()
            && isEmpty(inner)) {
          checkItems(value, json, member.getKey());
        }
        visit(isBean ? nameOf(value, member.getKey()) : place, inner, member.getValue());
      }
      if (isBean && direction == Direction.WRITTEN && !(value instanceof Record)) {
        checkFields(value, members);
      }
    }

    /**
     * Jackson 3 skips a final field, which Jackson 2 filled. An annotation can also intend that.
     */
    private void checkItems(Object value, JsonNode json, String name) throws IOException {
      MappedCodec exact = codec.variant(MappedCodec.Mode.EXACT);
      Object complete = exact.mapper.read(Json.write(json), value.getClass());
      if (!isEmpty(new Members(exact, complete, json).get(name))) {
        warn(nameOf(value, name), Loss.ITEMS);
      }
    }

    private void checkTime(String place, ZonedDateTime time, JsonNode json) {
      ZonedDateTime sent;
      try {
        sent =
            json.isNumber() && direction == Direction.WRITTEN
                ? time.withZoneSameInstant(ZoneOffset.UTC)
                : ZonedDateTime.parse(json.asString());
      } catch (DateTimeException e) { // The application has chosen its own format.
        return;
      }

      if (sent.isEqual(time) && !sent.getZone().normalized().equals(time.getZone().normalized())) {
        warn(place, Loss.ZONE);
      }
    }

    /**
     * Java erases the item type of a collection, but Jackson finds the ID of an item on its own.
     */
    private void checkTypeId(@Nullable Object item, JsonNode json) throws IOException {
      if (direction == Direction.WRITTEN
          && !isAlwaysExact(item)
          && codec.describe(item.getClass()).filter(Mapper.Bean::hasTypeId).isPresent()
          && !Json.MAPPER.readTree(codec.mapper.write(item)).equals(json)) {
        warn(item.getClass().getName(), Loss.TYPE_ID);
      }
    }

    /** A field without a getter can still arrive, under another name or from a constructor. */
    private void checkFields(Object value, Members written) {
      for (Mapper.Property field : propertiesOf(codec.variant(MappedCodec.Mode.EXACT), value)) {
        if (!written.declares(field.name()) && !arrives(value, field)) {
          warn(nameOf(value, field.name()), Loss.FIELD);
        }
      }
    }

    private boolean arrives(Object value, Mapper.Property field) {
      try {
        Object sent = field.valueIn(value);
        Object received =
            field.valueIn(codec.mapper.read(codec.mapper.write(value), value.getClass()));
        return Objects.deepEquals(sent, received)
            || sent != null && received != null && !isComparable(sent);
      } catch (IOException e) { // No Java program receives the value as this class.
        return true;
      }
    }
  }

  private static boolean isEmpty(@Nullable Object value) {
    return value instanceof Collection<?> items && items.isEmpty()
        || value instanceof Map<?, ?> map && map.isEmpty();
  }

  /** Two locks, for example, are never equal. */
  private static boolean isComparable(Object value) {
    return value.getClass().isArray()
        || value instanceof Enum
        || value.hashCode() != System.identityHashCode(value);
  }

  private static boolean isComponent(Object record, Mapper.Property property) {
    return Arrays.stream(record.getClass().getRecordComponents())
        .anyMatch(component -> component.getAccessor().equals(property.accessor()));
  }

  private static List<Mapper.Property> propertiesOf(MappedCodec codec, Object value) {
    return codec.describe(value.getClass()).map(Mapper.Bean::properties).orElse(List.of());
  }

  private static String nameOf(Object owner, String property) {
    return owner.getClass().getName() + "." + property;
  }
}
