package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.pawl.JacksonCodec;
import example.pawl.JsonCodec;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class NumbersTest {
  private final JsonCodec codec =
      new JacksonCodec(JsonMapper.builderWithJackson2Defaults().build());

  record Price(long cents) {}

  private Object read(String json, Class<?> type) throws IOException {
    return codec.read(json.getBytes(UTF_8), type);
  }

  @Test
  void aNumberSurvivesOrIsRejected() throws IOException {
    for (String text : List.of("99999999999999.99", "18446744073709551617", "1E-400", "1E+400")) {
      assertThrows(IOException.class, () -> codec.write(List.of(new BigDecimal(text))), text);
      assertEquals("\"" + text, codec.read(codec.write("\"" + text), String.class));
    }
    for (String text : List.of("19.900000000000000000", "18446744073709551615", "2E+23")) {
      assertEquals(text, new String(codec.write(new BigDecimal(text)), UTF_8));
    }
    List<Number> primitives = List.of(Long.MIN_VALUE, 2e23, Double.MIN_VALUE, 19.99 * 100);
    assertEquals(primitives, codec.read(codec.write(primitives), List.class));
    assertEquals("2.0E23", new String(Json.write(2e23), UTF_8));
  }

  @Test
  void aHandwrittenTypeRejectsOnlyFractions() throws IOException {
    assertThrows(IOException.class, () -> read("{\"cents\":1.5}", Price.class));
    assertThrows(IOException.class, () -> read("[1e+2,1.5]", int[].class));
    assertThrows(IOException.class, () -> read("1.5", BigInteger.class));
    assertEquals(BigInteger.TEN.pow(20), read("1e+20", BigInteger.class));
    assertEquals(new Price(0), read("{\"cents\":null}", Price.class));
  }
}
