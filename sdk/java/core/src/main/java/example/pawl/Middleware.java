package example.pawl;

import org.jspecify.annotations.Nullable;

/**
 * Runs around the handlers of a worker. It can change the input, and replace the output or the
 * error.
 */
@FunctionalInterface
public interface Middleware {
  /** The remaining middleware and the handler. */
  @FunctionalInterface
  interface Next {
    @Nullable Object call(Step step) throws Exception;
  }

  @Nullable Object around(Step step, Next next) throws Exception;
}
