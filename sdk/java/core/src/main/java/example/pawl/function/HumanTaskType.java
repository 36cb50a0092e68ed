package example.pawl.function;

import example.pawl.internal.Json;
import example.pawl.internal.function.Values;
import java.lang.reflect.Type;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A kind of human task, with the type of its decision. Create one as {@code new
 * HumanTaskType<Boolean>("approve", Map.of("type", "boolean")) {}}.
 */
public abstract class HumanTaskType<T extends @Nullable Object> {
  final Type valueType = Json.typeArguments(getClass(), HumanTaskType.class)[0];
  final JsonNode form;
  private final String name;

  protected HumanTaskType(String name) {
    this(name, Map.of());
  }

  /** The form is the JSON Schema of the decision. */
  protected HumanTaskType(String name, Map<String, ?> form) {
    this.name = name;
    this.form = Values.tree(form);
  }

  public final String name() {
    return name;
  }
}
