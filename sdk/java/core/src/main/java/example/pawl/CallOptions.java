package example.pawl;

/** The options of a write that has no others. */
public final class CallOptions extends Options<CallOptions> {
  public CallOptions() {}

  @Override
  CallOptions self() {
    return this;
  }
}
