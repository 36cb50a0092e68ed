package example.pawl;

import example.pawl.internal.codec.Leftovers;
import example.pawl.internal.codec.MappedCodec;
import example.pawl.internal.codec.Mapper;
import example.pawl.internal.codec.Spellings;
import example.pawl.internal.codec.WireFormat;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * A codec that uses a copy of a mapper of Jackson. It keeps offsets, private fields, type IDs and
 * the order of sets, and never truncates or rounds a number. It sends a BigDecimal to a function
 * with its scale, and to YAML as a number.
 */
public final class JacksonCodec implements JsonCodec {
  static {
    MappedCodec.unwrapWith(codec -> codec.mapped);
  }

  private final MappedCodec mapped;

  /**
   * Writes what the mapper writes. Reads enums, locales and the names of properties as either
   * Jackson 2 or 3 spells them, so that Java programs with different mappers can exchange them.
   */
  public JacksonCodec(JsonMapper mapper) {
    JsonMapper.Builder copy = Spellings.applyTo(mapper.rebuild()).addModule(Leftovers.module());
    mapped = new MappedCodec(new Mapper(copy.build()));
  }

  /**
   * Makes a mapper treat enums, months, years, locales, dates, final fields and names such as
   * getURL as Jackson 2 and the default codec do. Apply your own settings afterwards.
   */
  public static JsonMapper.Builder useJackson2Formats(JsonMapper.Builder builder) {
    return WireFormat.applyTo(builder);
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
