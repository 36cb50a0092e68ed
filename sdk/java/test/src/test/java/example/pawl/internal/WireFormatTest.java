package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonFormat;
import example.pawl.JacksonCodec;
import example.pawl.JsonCodec;
import java.io.IOException;
import java.time.Month;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** The samples of tests/compat/stored cover the common values. */
class WireFormatTest {
  record Spoken(Locale locale, Map<Locale, Integer> counts) {}

  record Numbered(@JsonFormat(shape = JsonFormat.Shape.NUMBER) Month month) {}

  private static String write(JsonCodec codec, Object value) throws IOException {
    return new String(codec.write(value), UTF_8);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "und",
        "en-US",
        "sr-Latn",
        "sr-Latn-RS",
        "de-DE-1996",
        "de-DE-u-co-phonebk",
        "sr-Latn-RS-ekavsk-u-nu-latn-x-own",
        "ja-JP-u-ca-japanese-x-lvariant-JP"
      })
  void aLocaleReadsBackEqual(String tag) throws IOException {
    Locale locale = Locale.forLanguageTag(tag);
    Spoken spoken = new Spoken(locale, Map.of(locale, 1));
    String json = "{\"locale\":\"%s\",\"counts\":{\"%1$s\":1}}".formatted(locale);

    assertEquals(json, write(Json.CODEC, spoken));
    assertEquals(spoken, Json.CODEC.read(json.getBytes(UTF_8), Spoken.class));
  }

  @Test
  void aMonthIsANumberOnlyWhereItIsDeclaredAsOne() throws IOException {
    assertThrows(IOException.class, () -> Json.CODEC.read("3".getBytes(UTF_8), Month.class));
    assertEquals("{\"month\":3}", write(Json.CODEC, new Numbered(Month.APRIL)));
    assertEquals(
        new Numbered(Month.APRIL),
        Json.CODEC.read("{\"month\":3}".getBytes(UTF_8), Numbered.class));
  }

  @Test
  void aSerializerOfTheApplicationTakesPrecedence() throws IOException {
    ValueSerializer<Locale> languages =
        new ValueSerializer<>() {
          @Override
          public void serialize(Locale value, JsonGenerator out, SerializationContext context) {
            out.writeString(value.getLanguage());
          }
        };
    JsonMapper.Builder builder =
        JsonMapper.builder().addModule(new SimpleModule().addSerializer(Locale.class, languages));
    JsonMapper mapper = JacksonCodec.useJackson2Formats(builder).build();
    List<Object> value = List.of(Locale.US, Month.MARCH);

    assertEquals("[\"en\",\"MARCH\"]", write(new JacksonCodec(mapper), value));
  }

  @Test
  void theTextOfADigestIsThatOfJackson2() {
    assertEquals(
        "[\"é/\\uD83D\\uDE00\",2.0E23]", new String(Json.write(List.of("é/😀", 2e23)), UTF_8));
  }
}
