package example.pawl;

import com.fasterxml.jackson.databind.ObjectMapper;
import example.pawl.internal.Json;
import example.pawl.internal.codec.Jackson2Mapper;
import example.pawl.internal.codec.MappedCodec;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * A codec that uses a mapper of Jackson 2, but never truncates or rounds a number. It logs a
 * warning when the mapper loses something that {@link #exact(ObjectMapper)} would keep.
 */
public final class JacksonCodec implements JsonCodec {
  static {
    MappedCodec.unwrapWith(codec -> codec.mapped);
  }

  private final MappedCodec mapped;

  public JacksonCodec(ObjectMapper mapper) {
    mapped = new MappedCodec(new Jackson2Mapper(mapper, false));
  }

  /** Returns the {@linkplain #exact(ObjectMapper) exact} variant of the default codec. */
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
  public static JsonCodec exact(ObjectMapper mapper) {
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
