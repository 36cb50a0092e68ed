package example.pawl.internal.codec;

import org.jspecify.annotations.Nullable;

/** Marks the data of an event as that of a declared signal or update, which a function reads. */
public record ForFunction(@Nullable Object value) {}
