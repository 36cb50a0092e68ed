package example.pawl;

import org.jspecify.annotations.Nullable;

/** Executes a step. Its thread is interrupted when the step is revoked or the drain times out. */
@FunctionalInterface
public interface Handler<I extends @Nullable Object, O extends @Nullable Object> {
  O handle(I input, Step step) throws Exception;
}
