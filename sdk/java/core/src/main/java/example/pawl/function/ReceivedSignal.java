package example.pawl.function;

import org.jspecify.annotations.Nullable;

/** A signal that {@link WorkflowContext#poll} has taken. The data is null if its type is Void. */
public record ReceivedSignal<T extends @Nullable Object>(T data) {}
