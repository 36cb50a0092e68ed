package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import example.pawl.JacksonCodec;
import example.pawl.JsonCodec;
import example.pawl.internal.codec.MappedCodec;
import java.io.IOException;
import java.sql.Date;
import java.time.Month;
import java.time.Year;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** The default codec and a mapper with the defaults of Jackson 3 read each other's values. */
class SpellingsTest {
  private static final JsonMapper MAPPER = new JsonMapper();
  private static final JsonCodec OWN = new JacksonCodec(MAPPER);
  private static final List<JsonCodec> CODECS =
      List.of(Json.CODEC, OWN, MappedCodec.forFunction(Json.CODEC), MappedCodec.forFunction(OWN));

  enum Size {
    SMALL("LARGE"),
    LARGE("big"),
    @JsonAlias("xl")
    HUGE("big"),
    @JsonProperty("none")
    ZERO("nothing");

    private final String text;

    Size(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  @JsonIgnoreProperties(ignoreUnknown = true)
  static final class Link {
    private transient String address = "";
    private transient int across;
    private transient int down;

    public String getURL() {
      return address;
    }

    public void setURL(String value) {
      address = value;
    }

    public int getxAxis() {
      return across;
    }

    public void setxAxis(int value) {
      across = value;
    }

    @JsonIgnore
    public int getyAxis() {
      return down;
    }

    public void setyAxis(int value) {
      down = value;
    }

    public void settle(int value) {
      down = value;
    }
  }

  static final class Both {
    public String url = "";
    private transient String address = "";

    public void setURL(String value) {
      address = value;
    }
  }

  record Terms(ChronoUnit unit, Map<ChronoUnit, Year> years, Map<Locale, Locale> names, Date day) {}

  private static final Terms TERMS =
      new Terms(
          ChronoUnit.HALF_DAYS,
          Map.of(ChronoUnit.DAYS, Year.of(2027)),
          Map.of(Locale.forLanguageTag("sr-Latn-RS"), Locale.forLanguageTag("zh-Hant-TW")),
          new Date(0));

  private static final String OLD_TERMS =
      "{'unit':'HALF_DAYS','years':{'DAYS':'2027'},'names':{'sr_RS_#Latn':'zh_TW_#Hant'},"
          + "'day':'1970-01-01'}";

  private static <T> T read(JsonCodec codec, String json, Class<T> type) throws IOException {
    return type.cast(codec.read(json.replace('\'', '"').getBytes(UTF_8), type));
  }

  @Test
  void aMapperWritesWhatItWritesOutsidePawl() throws IOException {
    List<Object> value = List.of(TERMS, Month.MARCH, new Link());
    assertArrayEquals(MAPPER.writeValueAsBytes(value), OWN.write(value));
  }

  @Test
  void everyCodecReadsBothSpellings() throws IOException {
    for (JsonCodec reader : CODECS) {
      assertEquals(TERMS, reader.read(OWN.write(TERMS), Terms.class));
      assertEquals(TERMS, read(reader, OLD_TERMS, Terms.class));
      assertEquals(Month.MARCH, read(reader, "'MARCH'", Month.class));
      assertEquals("a", read(reader, "{'URL':'a'}", Link.class).address);

      Link link = read(reader, "{'url':'a','xAxis':7,'yAxis':8}", Link.class);
      assertEquals(List.of("a", 7, 0), List.of(link.address, link.across, link.down));
    }
    assertEquals(0, read(OWN, "{'tle':9}", Link.class).down);
  }

  /** It has no setters. Only some getters have the names of their fields. */
  static class Label {
    private final List<String> lines = new ArrayList<>();
    private final List<String> items = new ArrayList<>();
    private final Map<String, Integer> table = new HashMap<>();

    public List<String> getLines() {
      return lines;
    }

    public List<String> getCodes() {
      return items;
    }

    public Map<String, Integer> getCounts() {
      return table;
    }

    public List<String> getAll() {
      return List.of(lines.getFirst());
    }

    public List<String> getErrors() {
      return lines.isEmpty() ? List.of() : List.of("unread");
    }
  }

  static final class NamedLabel extends Label {
    public final String name;

    @JsonCreator
    NamedLabel(@JsonProperty("name") String name) {
      this.name = name;
    }
  }

  @Test
  void aMapperOfJackson3FillsFinalFieldsButNoComputedCollection() throws IOException {
    String json =
        "{'all':['a'],'errors':['unread'],'codes':['b'],'counts':{'c':1},'lines':['a'],'name':'n'}";
    for (Class<? extends Label> type : List.of(Label.class, NamedLabel.class)) {
      Label received = read(OWN, json, type);
      for (Label label : List.of(received, type.cast(OWN.read(OWN.write(received), type)))) {
        assertEquals(
            List.of(List.of("a"), List.of("b"), Map.of("c", 1)),
            List.of(label.getLines(), label.getCodes(), label.getCounts()));
      }
    }
  }

  @Test
  void theOtherSpellingIsNoUnknownConstant() throws IOException {
    JsonMapper lenient =
        JsonMapper.builder().enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL).build();
    assertEquals(TERMS, read(new JacksonCodec(lenient), OLD_TERMS, Terms.class));
  }

  @Test
  void anAmbiguousOrAnnotatedSpellingIsLeftToTheMapper() throws IOException {
    assertEquals(Size.LARGE, read(Json.CODEC, "'LARGE'", Size.class));
    assertEquals(Size.SMALL, read(OWN, "'LARGE'", Size.class));
    assertEquals(Size.HUGE, read(OWN, "'xl'", Size.class));
    assertThrows(IOException.class, () -> read(Json.CODEC, "'big'", Size.class));
    assertThrows(IOException.class, () -> read(OWN, "'ZERO'", Size.class));

    JsonCodec separate =
        new JacksonCodec(
            JsonMapper.builder().disable(MapperFeature.FIX_FIELD_NAME_UPPER_CASE_PREFIX).build());
    Both both = read(separate, "{'URL':'a','url':'b'}", Both.class);
    assertEquals(List.of("a", "b"), List.of(both.address, both.url));
  }
}
