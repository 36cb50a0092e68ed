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
  /** Selects the oldest events that a wait takes. */
  public enum Since {
    /** Takes all kept events, even those that an earlier run has taken. */
    ANY,
    /** Ignores the events from before the start of the run. */
    RUN
  }

  final Type dataType = Json.typeArguments(getClass(), EventType.class)[0];
  final @Nullable Since since;
  private final String name;

  /** A wait pauses its run at an event that an earlier run of the function has taken. */
  protected EventType(String name) {
    this.name = name;
    this.since = null;
  }

  protected EventType(String name, Since since) {
    this.name = name;
    this.since = since;
  }

  public final String name() {
    return name;
  }

  /** Returns an event for {@link Client#publish}. */
  public final Event with(T data) {
    return new Event(name).data(data);
  }
}
