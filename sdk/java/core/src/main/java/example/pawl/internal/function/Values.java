package example.pawl.internal.function;

import example.pawl.JsonCodec;
import example.pawl.Outcome;
import example.pawl.PawlException;
import example.pawl.internal.Failures;
import example.pawl.internal.Json;
import example.pawl.internal.Numbers;
import example.pawl.internal.RawJson;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;

/** Converts between the application's values and the JSON trees of commands and inputs. */
public final class Values {
  private static final double EXACT_INTEGER_MAX = 0x1p53;

  private Values() {}

  public static ObjectNode object() {
    return Json.MAPPER.createObjectNode();
  }

  public static ObjectNode command(String kind) {
    return object().put("command", kind);
  }

  public static JsonNode parse(byte[] json) {
    try {
      return Json.MAPPER.readTree(json);
    } catch (JacksonException e) {
      throw Failures.invalid("the value is not JSON", e);
    }
  }

  /** Converts a part of the protocol, which does not depend on the application's codec. */
  public static JsonNode tree(@Nullable Object value) {
    return parse(Json.write(value));
  }

  /** Map.of has another order in each JVM, but all workers must deploy the same text. */
  public static JsonNode sortedTree(Map<String, ?> value) {
    try {
      return parse(
          Json.MAPPER
              .writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
              .writeValueAsBytes(value));
    } catch (JacksonException e) {
      throw Failures.invalid("the arguments cannot be serialised", e);
    }
  }

  public static JsonNode encode(JsonCodec codec, @Nullable Object value) {
    return parse(Json.encode(codec, "the value", value));
  }

  /** Wraps JSON text in a node that can only be written or decoded, which saves parsing it. */
  static JsonNode unparsed(byte[] json) {
    return new POJONode(new RawJson(json));
  }

  /** Returns a node that can be inspected, also for an unparsed one. */
  public static JsonNode parsed(JsonNode value) {
    return value.isPojo() ? parse(bytesOf(value)) : value;
  }

  static byte[] bytesOf(@Nullable JsonNode value) {
    return value instanceof POJONode node && node.getPojo() instanceof RawJson raw
        ? raw.bytes()
        : Json.write(value);
  }

  /** Void accepts any value, because a schedule and the command line send {} for no input. */
  @SuppressWarnings("unchecked") // The codec returns an instance of the type.
  public static <T extends @Nullable Object> T decode(
      JsonCodec codec, @Nullable JsonNode value, Type type) throws IOException {
    try {
      return type == Void.class ? null : (T) Json.decode(codec, bytesOf(value), type);
    } catch (RuntimeException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Returns a result as a replay will read it, where 3.0 is 3, or null if that is unsure. */
  static @Nullable JsonNode asRecorded(byte[] json) {
    return Numbers.hasOnlyIntegers(json) ? unparsed(json) : asRecorded(parse(json));
  }

  private static @Nullable JsonNode asRecorded(JsonNode value) {
    if (value.isDouble() && value.asDouble() == Math.rint(value.asDouble())) {
      boolean isExact =
          Math.abs(value.asDouble()) <= EXACT_INTEGER_MAX
              && Double.compare(value.asDouble(), -0.0) != 0;
      return isExact ? LongNode.valueOf(value.asLong()) : null;
    }

    for (int i = 0; value instanceof ArrayNode array && i < array.size(); i++) {
      JsonNode item = asRecorded(array.get(i));
      if (item == null) {
        return null;
      }
      array.set(i, item);
    }
    for (Map.Entry<String, JsonNode> member : value.properties()) {
      JsonNode item = asRecorded(member.getValue());
      if (item == null) {
        return null;
      }
      member.setValue(item);
    }
    return value;
  }

  /** Returns the state in the description of a workflow, and throws if it was too large. */
  public static @Nullable JsonNode stateOf(JsonNode workflow) {
    long bytes = workflow.path("oversizedState").asLong();
    if (bytes > 0) {
      throw new PawlException(
          "LIMIT",
          "the state has " + bytes + " bytes; expose at most 16 KiB",
          Outcome.NONE,
          false,
          null);
    }
    return workflow.get("state");
  }

  public static long positiveMs(String name, Duration value) {
    if (value.toMillis() < 1) {
      throw new IllegalArgumentException(name + " must be at least a millisecond, not " + value);
    }
    return value.toMillis();
  }
}
