package example.pawl.internal.codec;

import example.pawl.Definition;
import example.pawl.JacksonCodec;
import example.pawl.JsonCodec;
import example.pawl.function.WorkflowFunction;
import example.pawl.internal.Numbers;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A codec that the SDK can inspect and vary, because it knows the mapper.
 *
 * <p>Each mapper has two codecs. An expression of a definition may read what the first one writes,
 * so it writes a BigDecimal as a number, and a time without the name of its zone. The codec {@link
 * #forFunction} keeps both. An application's own {@link JsonCodec} has no such variant.
 */
public final class MappedCodec implements JsonCodec {
  private static Function<JacksonCodec, MappedCodec> unwrapper;

  /** Null in the codec for functions. */
  private final @Nullable MappedCodec forFunction;

  private final Losses losses = new Losses(this);
  private final Map<Class<?>, Optional<Mapper.Bean>> beans = new ConcurrentHashMap<>();
  private final Mapper mapper;

  public MappedCodec(Mapper given) {
    this(
        given.exact(Mapper.Reader.DEFINITION),
        new MappedCodec(given.exact(Mapper.Reader.FUNCTION), null));
  }

  private MappedCodec(Mapper mapper, @Nullable MappedCodec forFunction) {
    this.mapper = mapper;
    this.forFunction = forFunction;
  }

  /** JacksonCodec calls this when it is loaded, which keeps the accessor out of its API. */
  public static void unwrapWith(Function<JacksonCodec, MappedCodec> value) {
    unwrapper = value;
  }

  static JsonCodec unwrap(JsonCodec codec) {
    return codec instanceof JacksonCodec jackson ? unwrapper.apply(jackson) : codec;
  }

  /** Returns the codec for a value that no expression of a definition reads. */
  public static JsonCodec forFunction(JsonCodec codec) {
    return unwrap(codec) instanceof MappedCodec mapped && mapped.forFunction != null
        ? mapped.forFunction
        : codec;
  }

  /** Returns the codec for the input of a definition, which may be declared as a function. */
  public static JsonCodec forInputOf(Definition<?, ?> definition, JsonCodec codec) {
    return definition instanceof WorkflowFunction ? forFunction(codec) : codec;
  }

  Optional<Mapper.Bean> describe(Class<?> type) {
    return beans.computeIfAbsent(
        type,
        key -> {
          try {
            return mapper.describe(key);
          } catch (IOException e) { // Only a serializer of the enclosing class can write it.
            return Optional.empty();
          }
        });
  }

  @Override
  public byte[] write(@Nullable Object value) throws IOException {
    byte[] json = Numbers.requireExact(mapper.write(value));
    if (forFunction != null) {
      losses.check(value, json);
    }
    return json;
  }

  @Override
  public @Nullable Object read(byte[] json, Type type) throws IOException {
    return Numbers.read(json, text -> mapper.read(text, type));
  }
}
