package example.pawl.function;

import example.pawl.Client;
import example.pawl.Event;
import example.pawl.internal.Json;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * A published event. Create one as {@code new EventType<Payment>("invoice.paid") {}}, with Void if
 * its data does not matter.
 */
public abstract class EventType<T extends @Nullable Object> {
  final Type dataType = Json.typeArguments(getClass(), EventType.class)[0];
  private final String name;

  protected EventType(String name) {
    this.name = name;
  }

  public final String name() {
    return name;
  }

  /** Returns an event for {@link Client#publish}. */
  public final Event with(T data) {
    return new Event(name).data(data);
  }
}
