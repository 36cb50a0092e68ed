package example.pawl;

/** States whether a failed attempt at a step did its work. */
public enum StepEffect {
  /** Nothing changed. */
  NONE,
  /** The work may have been done. */
  UNKNOWN,
  /** The work was done, so the step is not retried. */
  DONE
}
