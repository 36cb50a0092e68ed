package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.JacksonCodec;
import example.pawl.JsonCodec;
import example.pawl.JsonShape;
import example.pawl.internal.codec.Leftovers;
import example.pawl.internal.codec.WireFormat;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.RawValue;

/** The JSON of the protocol. The values of the application go through its {@link JsonCodec}. */
public final class Json {
  /** Stored digests depend on its text, which escapes a surrogate pair as Jackson 2 did. */
  public static final JsonMapper MAPPER =
      WireFormat.applyTo(JsonMapper.builderWithJackson2Defaults())
          .addModule(Leftovers.module())
          .disable(
              DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
              DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(
              DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS,
              DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .build();

  public static final JsonCodec CODEC = new JacksonCodec(MAPPER);
  static final byte[] NULL = "null".getBytes(UTF_8);

  /** Its group is the escape of a surrogate that is not part of a pair. */
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\(?:\\\\|u[dD][89abAB]..\\\\u[dD][c-fC-F]..|(u[dD][89a-fA-F]..))");

  private Json() {}

  /** Replaces each half of a character with U+FFFD. Returns the same array if there is none. */
  public static byte[] repair(byte[] json) {
    String text = new String(json, UTF_8);
    if (!text.contains("\\ud") && !text.contains("\\uD")) {
      return json; // This search is far quicker than that of the pattern.
    }
    String repaired =
        ESCAPE
            .matcher(text)
            .replaceAll(escape -> escape.group(1) == null ? "$0" : Character.toString(0xFFFD));
    return repaired.equals(text) ? json : repaired.getBytes(UTF_8);
  }

  /** Serialises a message of the protocol. */
  public static byte[] write(@Nullable Object message) {
    try {
      return MAPPER.writeValueAsBytes(message);
    } catch (JacksonException e) {
      throw Failures.invalid("the request cannot be serialised", e);
    }
  }

  /** Serialises a value of the application; {@code what} names it in the error. */
  public static byte[] encode(JsonCodec codec, String what, @Nullable Object value) {
    try {
      return codec.write(value);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      throw Failures.invalid(what + " cannot be serialised", e);
    }
  }

  /** The type of a generated handle, with its {@link JsonShape}. */
  public record Shaped(Type type, String shape) implements Type {}

  /** Decodes an input, an output or a reply. */
  public static @Nullable Object decode(JsonCodec codec, byte[] json, Type type)
      throws IOException {
    if (type instanceof Shaped shaped) {
      return JsonShape.check("value", shaped.shape(), codec.read(json, shaped.type()));
    }
    Object value = codec.read(json, type);
    if (value == null
        && type instanceof Class<?> kind
        && kind.isAnnotationPresent(JsonShape.NotNull.class)) {
      throw new IOException("value must not be null");
    }
    return value;
  }

  /** Returns a value of the application in a form that a message can contain. */
  public static Object embed(JsonCodec codec, @Nullable Object value) {
    return raw(encode(codec, "the request", value));
  }

  static Object raw(byte[] json) {
    return new RawValue(new String(json, UTF_8));
  }

  /** Returns null unless the text is one JSON object. */
  static @Nullable JsonNode object(byte[] json) {
    try (JsonParser parser = MAPPER.createParser(json)) {
      JsonNode node = MAPPER.readTree(parser);
      return node != null && node.isObject() && parser.nextToken() == null ? node : null;
    } catch (JacksonException e) {
      return null;
    }
  }

  /** Returns the text of the value at which the parser stands, and skips it. */
  static byte[] slice(JsonParser parser, byte[] json) {
    int start = (int) parser.currentTokenLocation().getByteOffset();
    parser.skipChildren().finishToken();
    return Arrays.copyOfRange(json, start, (int) parser.currentLocation().getByteOffset());
  }

  /** Returns the type arguments with which an anonymous class extends its parent. */
  public static Type[] typeArguments(Class<?> subclass, Class<?> parent) {
    if (subclass.getGenericSuperclass() instanceof ParameterizedType type
        && type.getRawType() == parent) {
      return type.getActualTypeArguments();
    }
    throw new IllegalArgumentException(
        "extend " + parent.getSimpleName() + " directly, and with type arguments");
  }
}
