package example.pawl.function;

import org.jspecify.annotations.Nullable;

/** The input of a compensation. The output is null if the outcome of the step is unknown. */
public record Completed<I extends @Nullable Object, O extends @Nullable Object>(
    I input, @Nullable O output) {}
