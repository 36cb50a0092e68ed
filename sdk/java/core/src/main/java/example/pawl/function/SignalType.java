package example.pawl.function;

import example.pawl.Event;
import example.pawl.Workflow;
import example.pawl.internal.Json;
import example.pawl.internal.codec.ForFunction;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * A message to one workflow. Create one as {@code new SignalType<Address>("moved") {}}, with Void
 * if it has no data.
 */
public abstract class SignalType<T extends @Nullable Object> {
  final Type dataType = Json.typeArguments(getClass(), SignalType.class)[0];
  private final String name;

  protected SignalType(String name) {
    this.name = name;
  }

  public final String name() {
    return name;
  }

  /** Returns a message for {@link Workflow#signal} or {@link Workflow#signalWithStart}. */
  public final Event with(T data) {
    return new Event(name).data(new ForFunction(data));
  }
}
