package example.pawl.internal.function;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.annotation.JsonAlias;
import example.pawl.JsonCodec;
import example.pawl.internal.Json;
import example.pawl.internal.codec.MappedCodec;
import example.pawl.internal.codec.UnknownMembers;
import example.pawl.internal.function.ComparisonTest.Item;
import example.pawl.internal.function.ComparisonTest.Order;
import example.pawl.internal.function.ComparisonTest.Sparse;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Checks which changes of a class look like a rename. */
class RenamesTest {
  record Aliased(@JsonAlias("amount") int amountCents) {}

  record Price(BigDecimal total) {}

  record Basket(
      List<Price> prices, Map<String, Price[]> byShop, Optional<Price> best, Object note) {}

  private static String named(List<Renames.Rename> found) {
    return found.stream()
        .filter(each -> !each.gained().isEmpty())
        .map(each -> paths(each, each.lost()) + " > " + paths(each, each.gained()))
        .collect(Collectors.joining("; "));
  }

  private static String paths(Renames.Rename rename, Set<String> names) {
    return rename.prefix() + String.join(", " + rename.prefix(), names);
  }

  private static String passed(JsonCodec codec, Object value, Object recorded) {
    return named(
        Renames.inArguments(codec, Values.encode(codec, value), Values.tree(recorded), value));
  }

  @Test
  void theSharedCasesHold() throws IOException {
    Map<String, Type> types =
        Map.of(
            "Item",
            Item.class,
            "Sparse",
            Sparse.class,
            "Order",
            Order.class,
            "untyped",
            Object.class);
    JsonNode cases = Json.MAPPER.readTree(new File("../../../tests/sdk/functions/renames.json"));
    assertFalse(cases.isEmpty());

    for (JsonNode each : cases) {
      for (JsonCodec codec : List.of(Json.CODEC, MappedCodec.forFunction(Json.CODEC))) {
        Object value =
            Values.decode(codec, each.get("value"), types.get(each.get("type").asString()));
        JsonNode recorded = each.get("recorded");
        assertEquals(
            List.of(each.get("passed").asString(""), each.get("received").asString("")),
            List.of(
                passed(codec, value, recorded), named(Renames.inReceived(codec, recorded, value))),
            each.get("name").asString());
      }
    }
  }

  @Test
  void anAliasThatReadsTheOldNameLosesNothing() throws IOException {
    JsonNode recorded = Values.tree(Map.of("amount", 4900));
    Object value = Values.decode(Json.CODEC, recorded, Aliased.class);
    assertEquals("", named(Renames.inReceived(Json.CODEC, recorded, value)));
  }

  @Test
  void onlyAnUnknownMemberNeedsTheSearch() throws IOException {
    Map<String, Boolean> cases =
        Map.of(
            "{'prices':[{'total':1},null],'byShop':{'a':[{'total':2}]},'best':{'total':3}}", false,
            "{'note':{'any':[{'thing':1}]}}", false,
            "{'note':[[]],'gone':1}", true,
            "{'prices':[{'total':1},{'gone':1}]}", true,
            "{'byShop':{'a':[],'b':[{'gone':1}]}}", true,
            "{'best':{'gone':1}}", true);

    for (Map.Entry<String, Boolean> each : cases.entrySet()) {
      byte[] json = each.getKey().replace('\'', '"').getBytes(StandardCharsets.UTF_8);
      Object value = Json.CODEC.read(json, Basket.class);
      assertEquals(
          each.getValue(), UnknownMembers.mayExist(Json.CODEC, json, value), each.getKey());
      assertEquals(
          each.getValue(), !Renames.inReceived(Json.CODEC, Values.parse(json), value).isEmpty());
    }
  }

  @Test
  void aRenameIsFoundUnderEachCodec() {
    JsonCodec own = new OwnCodec();
    for (JsonCodec codec : List.of(Json.CODEC, MappedCodec.forFunction(Json.CODEC), own)) {
      assertEquals("sum > total", passed(codec, new Price(BigDecimal.ZERO), Map.of("sum", 49)));
    }
  }

  @Test
  void theItemsOfASetAreNotMistakenForEachOther() {
    List<Object> items = List.of(new Price(null), new Aliased(1));
    assertEquals(
        "", passed(Json.CODEC, new LinkedHashSet<>(items), List.of(items.get(1), items.get(0))));
    assertEquals(
        "[].sum > [].total", passed(Json.CODEC, Set.of(items.get(0)), List.of(Map.of("sum", 49))));
  }
}
