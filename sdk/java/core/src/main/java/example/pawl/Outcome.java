package example.pawl;

/** States whether a failed call may have changed something. */
public enum Outcome {
  /** The call had no effect. */
  NONE,
  /** The call may have taken effect. Repeat it with {@link PawlException#idempotencyKey}. */
  UNKNOWN,
  /** The call took effect, and then the workflow, the wait or the decoding of the result failed. */
  ACCEPTED
}
