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
 * <p>A run must be replayed with the conversions that wrote its history, but one worker serves old
 * and new versions of a function. Each mapper therefore has one codec for each {@link Mode}, and
 * any of them leads to the others. An application's own {@link JsonCodec} has no variants.
 */
public final class MappedCodec implements JsonCodec {
  /** The variants of a mapper. PLAIN and TOLERANT differ only where PLAIN fails to read. */
  public enum Mode {
    PLAIN,
    TOLERANT,
    EXACT,

    /**
     * That of a connection with safe defaults. A definition may read what it writes, so it is EXACT
     * except that it writes numbers, and times without the name of their zone. For a value that a
     * function reads, {@link MappedCodec#forFunction} leads to EXACT.
     */
    SAFE
  }

  private record Family(Mapper plain, Map<Mode, MappedCodec> variants, Losses losses) {}

  private static Function<JacksonCodec, MappedCodec> unwrapper;

  private final Family family;
  private final Mode mode;
  private final Map<Class<?>, Optional<Mapper.Bean>> beans = new ConcurrentHashMap<>();
  final Mapper mapper;

  public MappedCodec(Mapper plain) {
    this(new Family(plain, new ConcurrentHashMap<>(), new Losses()), Mode.PLAIN);
  }

  private MappedCodec(Family family, Mode mode) {
    this.family = family;
    this.mode = mode;
    this.mapper =
        switch (mode) {
          case PLAIN -> family.plain();
          case TOLERANT -> family.plain().tolerant();
          case EXACT -> family.plain().exact(Mapper.Reader.FUNCTION);
          case SAFE -> family.plain().exact(Mapper.Reader.DEFINITION);
        };
  }

  /** JacksonCodec calls this when it is loaded, which keeps the accessor out of its API. */
  public static void unwrapWith(Function<JacksonCodec, MappedCodec> value) {
    unwrapper = value;
  }

  static JsonCodec unwrap(JsonCodec codec) {
    return codec instanceof JacksonCodec jackson ? unwrapper.apply(jackson) : codec;
  }

  public static JsonCodec inMode(JsonCodec codec, Mode mode) {
    return unwrap(codec) instanceof MappedCodec mapped ? mapped.variant(mode) : codec;
  }

  /** Returns the codec for data that another release of the application may have written. */
  public static JsonCodec tolerant(JsonCodec codec) {
    return unwrap(codec) instanceof MappedCodec mapped && mapped.mode == Mode.PLAIN
        ? mapped.variant(Mode.TOLERANT)
        : codec;
  }

  /** Returns the codec for a value that no expression of a definition reads. */
  public static JsonCodec forFunction(JsonCodec codec) {
    return unwrap(codec) instanceof MappedCodec mapped && mapped.mode == Mode.SAFE
        ? mapped.variant(Mode.EXACT)
        : codec;
  }

  /** Returns the codec for the input of a definition, which may be declared as a function. */
  public static JsonCodec forInputOf(Definition<?, ?> definition, JsonCodec codec) {
    return definition instanceof WorkflowFunction ? forFunction(codec) : codec;
  }

  MappedCodec variant(Mode wanted) {
    return wanted == mode
        ? this
        : family.variants().computeIfAbsent(wanted, key -> new MappedCodec(family, key));
  }

  Mode mode() {
    return mode;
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
    family.losses().check(this, Losses.Direction.WRITTEN, value, json);
    return json;
  }

  @Override
  public @Nullable Object read(byte[] json, Type type) throws IOException {
    Object value = Numbers.read(json, text -> mapper.read(text, type));
    if (type != Object.class) {
      family.losses().check(this, Losses.Direction.READ, value, json);
    }
    return value;
  }
}
