package example.pawl;

import example.pawl.function.StepOptions;
import example.pawl.internal.Json;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * The name of a step type, with the types of its input and output. Create one as {@code new
 * StepType<Charge, Receipt>("payment.charge") {}}, or generate it with {@code pawl def types}.
 */
public abstract class StepType<I extends @Nullable Object, O extends @Nullable Object> {
  private final String name;
  private final Type inputType;
  private final Type outputType = Json.typeArguments(getClass(), StepType.class)[1];
  private final StepOptions options;

  protected StepType(String name) {
    this(name, new StepOptions());
  }

  /** The options apply whenever a function starts a step of this type. */
  protected StepType(String name, StepOptions options) {
    this.name = name;
    this.options = options;
    this.inputType = Json.typeArguments(getClass(), StepType.class)[0];
  }

  /** For generated code: also checks the input against a {@link JsonShape}. */
  protected StepType(String name, String shape) {
    this.name = name;
    this.options = new StepOptions();
    this.inputType = new Json.Shaped(Json.typeArguments(getClass(), StepType.class)[0], shape);
  }

  public final String name() {
    return name;
  }

  final Type inputType() {
    return inputType;
  }

  // These are static because an instance method could clash with one of an existing subclass.

  public static StepOptions optionsOf(StepType<?, ?> step) {
    return step.options;
  }

  public static Type outputTypeOf(StepType<?, ?> step) {
    return step.outputType;
  }

  /** Returns the type for {@link Step#input}. Only the SDK can interpret that of generated code. */
  public static Type inputTypeOf(StepType<?, ?> step) {
    return step.inputType;
  }
}
