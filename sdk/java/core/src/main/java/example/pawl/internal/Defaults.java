package example.pawl.internal;

/**
 * The setting {@code defaults}. {@link example.pawl.internal.function.Behaviour} has its meaning
 * for a function, and {@link example.pawl.internal.codec.MappedCodec.Mode#SAFE} for a connection.
 */
public final class Defaults {
  public static final String SAFE = "safe";

  private Defaults() {}

  /** Throws IllegalArgumentException for any other value than "safe". */
  public static void requireSafe(String value) {
    if (!SAFE.equals(value)) {
      throw new IllegalArgumentException("defaults must be \"safe\", not \"" + value + "\"");
    }
  }
}
