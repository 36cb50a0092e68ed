package example.pawl.function;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The result of a human task. It has no user and no time if an operator has skipped the task. */
public record Decision<T extends @Nullable Object>(
    T value, @Nullable String by, @Nullable Instant at) {}
