package example.pawl.function;

import example.pawl.Workflow;
import example.pawl.internal.Json;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * A message whose sender waits for a reply. Create one as {@code new UpdateType<Integer,
 * String>("bid") {}}, and send it with {@link Workflow#update}.
 */
public abstract class UpdateType<T extends @Nullable Object, R extends @Nullable Object> {
  private final Type[] types = Json.typeArguments(getClass(), UpdateType.class);
  private final String name;

  protected UpdateType(String name) {
    this.name = name;
  }

  public final String name() {
    return name;
  }

  final Type dataType() {
    return types[0];
  }

  public final Type replyType() {
    return types[1];
  }
}
