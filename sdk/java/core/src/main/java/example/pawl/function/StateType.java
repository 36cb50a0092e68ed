package example.pawl.function;

import example.pawl.internal.Json;
import java.lang.reflect.Type;

/** A generic type of an exposed state, such as {@code new StateType<List<Greeting>>() {}}. */
public abstract class StateType<T> {
  private final Type type = Json.typeArguments(getClass(), StateType.class)[0];

  protected StateType() {}

  public final Type type() {
    return type;
  }
}
