package example.pawl.internal;

/** The option {@code defaults}, which has no effect because everything is safe. */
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
