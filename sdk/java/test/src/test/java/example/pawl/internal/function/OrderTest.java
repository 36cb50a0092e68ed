package example.pawl.internal.function;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.pawl.function.WorkflowCodeException;
import example.pawl.internal.Json;
import example.pawl.internal.codec.MappedCodec;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.type.TypeFactory;

/**
 * A set or a map can have another order in each JVM, on which no replay may depend at any nesting.
 */
class OrderTest {
  record Box<T>(T inner) {}

  record Container(UnaryOperator<Object> wrap, UnaryOperator<JavaType> typeOf) {
    Container around(Container inner) {
      return new Container(
          value -> wrap.apply(inner.wrap.apply(value)),
          type -> typeOf.apply(inner.typeOf.apply(type)));
    }
  }

  private static final TypeFactory TYPES = Json.MAPPER.getTypeFactory();
  private static final JavaType STRING = TYPES.constructType(String.class);
  private static final List<Container> CONTAINERS =
      List.of(
          generic(List::of, List.class),
          generic(Set::of, Set.class),
          generic(Optional::of, Optional.class),
          generic(Box::new, Box.class),
          new Container(value -> new Object[] {value}, TYPES::constructArrayType),
          new Container(
              value -> Map.of("inner", value),
              type -> TYPES.constructMapType(Map.class, STRING, type)));
  private static final List<Container> NESTINGS =
      CONTAINERS.stream().flatMap(outer -> CONTAINERS.stream().map(outer::around)).toList();

  private static final TreeSet<String> NAMES =
      new TreeSet<>(IntStream.range(0, 30).mapToObj(i -> "seller " + i).toList());
  private static final Comparison CHANGED =
      new Comparison(Json.CODEC, Execution.Checks.CHANGED_CODE);

  private static Container generic(UnaryOperator<Object> wrap, Class<?> raw) {
    return new Container(wrap, type -> TYPES.constructParametricType(raw, type));
  }

  @Test
  void anExactSetKeepsItsOrder() throws IOException {
    for (Container each : NESTINGS) {
      JsonNode sent = Values.tree(each.wrap.apply(NAMES.descendingSet()));
      JavaType type = each.typeOf.apply(TYPES.constructParametricType(Set.class, STRING));
      assertEquals(
          sent,
          Values.tree(Values.decode(MappedCodec.forFunction(Json.CODEC), sent, type)),
          type::toString);
    }
  }

  private static List<Comparison.Difference> differences(Object now, Object recorded) {
    return CHANGED.differences(Values.tree(now), Values.tree(recorded), now);
  }

  private static JsonNode digestOf(Object now) {
    ChangedArguments changed = new ChangedArguments(Json.CODEC);
    changed.note(Values.object(), differences(now, 0), "");
    return ((ChangedArguments.Found)
            assertThrows(WorkflowCodeException.class, changed::throwIfAny).getCause())
        .data;
  }

  @Test
  void theOrderOfASetChangesNeitherAReplayNorAnAcceptedDigest() {
    for (Container each : NESTINGS) {
      Object now = each.wrap.apply(NAMES);
      Object reversed = each.wrap.apply(NAMES.descendingSet());

      assertEquals(List.of(), differences(now, reversed));
      assertEquals(digestOf(now), digestOf(reversed), now::toString);
      assertFalse(differences(each.wrap.apply(List.copyOf(NAMES)), reversed).isEmpty());
    }
  }

  @Test
  void aTemplateIsDeployedWithSortedKeys() {
    Map<String, Integer> sorted = new TreeMap<>(Map.of("a", 1, "b", 2));
    TreeMap<String, Integer> reversed = new TreeMap<>(Comparator.reverseOrder());
    reversed.putAll(sorted);

    for (Container each : NESTINGS) {
      assertEquals(
          Values.tree(Map.of("with", each.wrap.apply(sorted))).toString(),
          Values.sortedTree(Map.of("with", each.wrap.apply(new LinkedHashMap<>(reversed))))
              .toString());
    }
  }
}
