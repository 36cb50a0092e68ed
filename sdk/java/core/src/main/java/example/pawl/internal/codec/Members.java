package example.pawl.internal.codec;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import example.pawl.JsonCodec;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Relates the members of a JSON object to the Java value that the object stands for. */
public final class Members {
  /** The source of the names. */
  public enum Kind {
    /** A map or a tree, whose names are data. */
    UNTYPED,
    /** A class whose properties the mapper has listed. */
    DECLARED,
    /** A class with an application's own codec or serializer. Its fields suggest the names. */
    GUESSED
  }

  private final Map<String, Supplier<@Nullable Object>> values = new HashMap<>();
  private final Map<String, Mapper.Property> properties = new HashMap<>();
  private final JsonCodec codec;
  private final @Nullable Object source;
  private Kind kind = Kind.UNTYPED;
  private boolean keepsExtras;
  private boolean isWrapper;

  public Members(JsonCodec codec, @Nullable Object source, JsonNode json) {
    this.codec = codec;
    this.source = source;
    if (source instanceof Map<?, ?> map) {
      map.forEach((key, value) ->
          values.put(
              keyOf(key instanceof Enum<?> named ? named.name() : String.valueOf(key)),
              () -> value));
    } else if (source != null
        && MappedCodec.unwrap(codec) instanceof MappedCodec mapped
        && mapped.describe(source.getClass()).isPresent()) {
      kind = Kind.DECLARED;
      addProperties(mapped, source, "", "");
      isWrapper =
          json.size() == 1
              && !declares(json.propertyNames().iterator().next())
              && json.iterator().next().isObject()
              && !keepsExtras;
    } else if (source != null && !(source instanceof Iterable)) {
      kind = Kind.GUESSED;
      addFields(source);
    }
  }

  private void addProperties(MappedCodec codec, Object owner, String prefix, String suffix) {
    Mapper.Bean bean = codec.describe(owner.getClass()).orElseThrow();
    keepsExtras |= bean.keepsExtras();

    for (Mapper.Property property : bean.properties()) {
      JsonUnwrapped unwrapped = property.unwrapped();
      Object inner = unwrapped == null ? null : property.valueIn(owner);
      if (inner != null && codec.describe(inner.getClass()).isPresent()) {
        addProperties(codec, inner, prefix + unwrapped.prefix(), unwrapped.suffix() + suffix);
      } else {
        values.put(prefix + property.name() + suffix, () -> property.valueIn(owner));
        properties.put(prefix + property.name() + suffix, property);
      }
    }
  }

  private void addFields(Object owner) {
    for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        Mapper.Property property = new Mapper.Property(field.getName(), field, null);
        values.putIfAbsent(keyOf(field.getName()), () -> property.valueIn(owner));
      }
    }
  }

  /** Only the mapper knows the spelling. Otherwise orderId and order_id count as one name. */
  private String keyOf(String name) {
    return kind == Kind.DECLARED
        ? name
        : name.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the names that the mapper has listed, which are none for another kind. */
  public Set<String> propertyNames() {
    return kind == Kind.DECLARED && !isWrapper ? values.keySet() : Set.of();
  }

  public boolean declares(String name) {
    return kind != Kind.UNTYPED && values.containsKey(keyOf(name));
  }

  /** Returns whether the class may have lost a field of this name, even if it keeps extras. */
  public boolean excludes(String name) {
    return kind != Kind.UNTYPED && !declares(name);
  }

  /** Returns whether a listed property is written as the same type of JSON value. */
  public boolean hasTypeOf(String name, JsonNode value) {
    Class<?> type = properties.containsKey(name) ? properties.get(name).type() : Object.class;
    if (type == Object.class || JsonNode.class.isAssignableFrom(type)) {
      return false;
    } else if (type == boolean.class || type == Boolean.class) {
      return value.isBoolean();
    } else if (type.isPrimitive() && type != char.class || Number.class.isAssignableFrom(type)) {
      return value.isNumber() || type == BigDecimal.class && value.isString();
    } else if (type.isArray() && type != byte[].class || Collection.class.isAssignableFrom(type)) {
      return value.isArray();
    }

    boolean isBean =
        MappedCodec.unwrap(codec) instanceof MappedCodec mapped
            && mapped.describe(type).isPresent();
    return isBean || Map.class.isAssignableFrom(type) ? value.isObject() : value.isString();
  }

  /** Returns the value behind a member, or null. In {"card": {...}}, a type ID wraps the source. */
  public @Nullable Object get(String name) {
    return isWrapper ? source : contentOf(values.getOrDefault(keyOf(name), () -> null).get());
  }

  /** Returns the value behind each item of a JSON array, or null where that is unknown. */
  public static List<@Nullable Object> itemsOf(@Nullable Object source, JsonNode json) {
    Object[] items =
        source instanceof Collection<?> all
            ? all.toArray()
            : source instanceof Object[] array ? array : null;
    if (items == null) {
      boolean followsTypeId = json.size() == 2 && json.get(0).isString(); // ["card", {...}]
      items = new Object[] {null, followsTypeId ? source : null};
    }
    return Arrays.stream(Arrays.copyOf(items, json.size())).map(Members::contentOf).toList();
  }

  public static @Nullable Object contentOf(@Nullable Object value) {
    return value instanceof Optional<?> optional ? contentOf(optional.orElse(null)) : value;
  }
}
