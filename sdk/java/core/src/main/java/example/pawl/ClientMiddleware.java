package example.pawl;

/** Runs once around each call of a client, including its retries. */
@FunctionalInterface
public interface ClientMiddleware {
  /** Must run {@code next}, which makes the call, and must throw if that throws. */
  void around(Call call, Runnable next);
}
