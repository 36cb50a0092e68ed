package example.pawl.internal.codec;

import example.pawl.JsonCodec;
import example.pawl.internal.Json;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Rules out that a value was read from JSON with a member that {@link Members#excludes}, without
 * building a tree. It gives up at anything but plain classes, collections and maps.
 */
public final class UnknownMembers {
  private final MappedCodec codec;
  private final JsonParser parser;

  private UnknownMembers(MappedCodec codec, JsonParser parser) {
    this.codec = codec;
    this.parser = parser;
  }

  /** Returns false if the value's classes declare all members of the text. */
  public static boolean mayExist(JsonCodec codec, byte[] json, @Nullable Object value) {
    if (!(MappedCodec.unwrap(codec) instanceof MappedCodec mapped)) {
      return true;
    }
    try (JsonParser parser = Json.MAPPER.createParser(json)) {
      return parser.nextToken().isStructStart()
          && new UnknownMembers(mapped, parser).inContainer(Members.contentOf(value));
    }
  }

  /** Consumes the array or the object that the parser has opened, unless it returns true. */
  private boolean inContainer(@Nullable Object source) {
    if (source == null || source instanceof JsonNode) {
      parser.skipChildren();
      return false;
    }

    boolean isArray = parser.isExpectedStartArrayToken();
    return switch (source) {
      case Collection<?> items when isArray -> inItems(items.iterator());
      case Object[] items when isArray -> inItems(Arrays.asList(items).iterator());
      case Map<?, ?> map when !isArray -> inEntries(map);
      default -> isArray || inProperties(source);
    };
  }

  private boolean inItems(Iterator<?> items) {
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      Object item = items.hasNext() ? items.next() : null;
      if (parser.currentToken().isStructStart() && inContainer(Members.contentOf(item))) {
        return true;
      }
    }
    return false;
  }

  private boolean inEntries(Map<?, ?> map) {
    Members members = null;
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      if (parser.nextToken().isStructStart()) {
        members = members != null ? members : new Members(codec, map, MissingNode.getInstance());
        if (inContainer(members.get(name))) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean inProperties(Object source) {
    Mapper.Bean bean = codec.describe(source.getClass()).orElse(null);
    if (bean == null) {
      return true;
    }

    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      Mapper.Property property = bean.plainProperties().get(name);
      if (property == null
          || parser.nextToken().isStructStart()
              && inContainer(Members.contentOf(property.valueIn(source)))) {
        return true;
      }
    }
    return false;
  }
}
