package example.pawl;

import example.pawl.function.WorkflowFunction;
import example.pawl.internal.Json;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * The name of a definition, with the types of its input and output. Create one as {@code new
 * Definition<Order, Receipt>("order") {}}, or generate it with {@code pawl def types}.
 */
public abstract class Definition<I extends @Nullable Object, O extends @Nullable Object> {
  private final String name;
  private final @Nullable String version;
  private final Type inputType;
  private final Type outputType;

  /** Selects the latest version. */
  protected Definition(String name) {
    this(name, null);
  }

  protected Definition(String name, @Nullable String version) {
    this.name = name;
    this.version = version;
    Class<?> parent = this instanceof WorkflowFunction ? WorkflowFunction.class : Definition.class;
    this.inputType = Json.typeArguments(getClass(), parent)[0];
    this.outputType = Json.typeArguments(getClass(), parent)[1];
  }

  /** For generated code: also checks the output against a {@link JsonShape}. */
  protected Definition(String name, @Nullable String version, String shape) {
    this.name = name;
    this.version = version;
    this.inputType = Json.typeArguments(getClass(), Definition.class)[0];
    this.outputType = new Json.Shaped(Json.typeArguments(getClass(), Definition.class)[1], shape);
  }

  /** Returns a definition whose values are maps, lists, strings, numbers and booleans. */
  public static Definition<@Nullable Object, @Nullable Object> untyped(String name) {
    return new Definition<>(name) {};
  }

  public final String name() {
    return name;
  }

  public final @Nullable String version() {
    return version;
  }

  final Type inputType() {
    return inputType;
  }

  final Type outputType() {
    return outputType;
  }

  /** Returns the type of the output. Only the SDK can interpret that of generated code. */
  public static Type outputTypeOf(Definition<?, ?> definition) {
    return definition.outputType;
  }
}
