package example.pawl;

import example.pawl.internal.Json;
import example.pawl.internal.codec.MappedCodec;
import example.pawl.internal.codec.Mapper;
import example.pawl.internal.codec.WireFormat;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * A codec that uses a mapper of Jackson, but never truncates or rounds a number. It logs a warning
 * when the mapper loses something that {@link #exact(JsonMapper)} would keep.
 */
public final class JacksonCodec implements JsonCodec {
  static {
    MappedCodec.unwrapWith(codec -> codec.mapped);
  }

  private final MappedCodec mapped;

  /**
   * Uses a copy of the mapper that writes enums, months, locales, dates and the names of getters as
   * the default codec does, so that all Java programs of a cluster can read each other's values.
   */
  public JacksonCodec(JsonMapper mapper) {
    this(new Mapper(WireFormat.applyTo(mapper.rebuild()).build()));
  }

  private JacksonCodec(Mapper mapper) {
    mapped = new MappedCodec(mapper);
  }

  /** Returns a codec in which the mapper also decides about those values and names. */
  public static JacksonCodec verbatim(JsonMapper mapper) {
    return new JacksonCodec(new Mapper(mapper));
  }

  /** Returns the {@linkplain #exact(JsonMapper) exact} variant of the default codec. */
  public static JsonCodec exact() {
    return MappedCodec.inMode(Json.CODEC, MappedCodec.Mode.EXACT);
  }

  /**
   * Returns a codec that keeps offsets, time zones, private fields, type IDs and the order of sets,
   * and writes a BigDecimal as a string to keep its scale. It uses a copy of the mapper. It applies
   * to clients and handlers; a function needs {@link
   * example.pawl.function.FunctionOptions#exactValues}. Do not use it for handlers that YAML calls,
   * because an expression compares such a string as text.
   */
  public static JsonCodec exact(JsonMapper mapper) {
    return MappedCodec.inMode(new JacksonCodec(mapper), MappedCodec.Mode.EXACT);
  }

  @Override
  public byte[] write(@Nullable Object value) throws IOException {
    return mapped.write(value);
  }

  @Override
  public @Nullable Object read(byte[] json, Type type) throws IOException {
    return mapped.read(json, type);
  }
}
