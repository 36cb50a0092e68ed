package example.pawl.internal.codec;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/** Converts a Locale to the text of its toString, such as "sr_RS_#Latn", and back. */
final class Locales {
  private static final Pattern MISREAD =
      Pattern.compile("(?<variant>.*?)_?#(?<script>[A-Z][a-z]{3})?[-_]?(?<extensions>.*)");

  private Locales() {}

  /** Jackson reads the script and the extensions as a part of the variant. */
  private static @Nullable Object corrected(@Nullable Object value) {
    if (!(value instanceof Locale read)) {
      return value;
    }
    Matcher parts = MISREAD.matcher(read.getVariant());
    if (!parts.matches()) {
      return read;
    }

    // The variants of ja_JP_JP and th_TH_TH are valid in no tag, and imply their extensions.
    Locale plain = Locale.of(read.getLanguage(), read.getCountry(), parts.group("variant"));
    if (plain.hasExtensions()) {
      return plain;
    }
    return Locale.forLanguageTag(
        Stream.of(
                plain.getLanguage().isEmpty() ? "und" : plain.getLanguage(),
                parts.group("script"),
                plain.getCountry(),
                plain.getVariant().replace('_', '-'),
                parts.group("extensions"))
            .filter(part -> part != null && !part.isEmpty())
            .collect(Collectors.joining("-")));
  }

  static final class Reader extends DelegatingDeserializer {
    Reader(ValueDeserializer<?> inner) {
      super(inner);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> inner) {
      return new Reader(inner);
    }

    @Override
    public @Nullable Object deserialize(JsonParser in, DeserializationContext context) {
      return corrected(super.deserialize(in, context));
    }
  }

  static final class KeyReader extends KeyDeserializer {
    private final KeyDeserializer inner;

    KeyReader(KeyDeserializer inner) {
      this.inner = inner;
    }

    @Override
    public @Nullable Object deserializeKey(String key, DeserializationContext context) {
      return corrected(inner.deserializeKey(key, context));
    }
  }

  static final class KeyWriter extends ValueSerializer<Locale> {
    @Override
    public void serialize(Locale key, JsonGenerator out, SerializationContext context) {
      out.writeName(key.toString());
    }
  }
}
