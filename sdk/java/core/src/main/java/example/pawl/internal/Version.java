package example.pawl.internal;

/** The version of the SDK. */
public final class Version {
  public static final String VERSION = "0.9.0";

  private Version() {}
}
