package example.pawl.function;

import example.pawl.internal.function.Values;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Limits the runs of a function that execute at a time. Further runs wait. Each method returns a
 * changed copy.
 */
public final class RunLimit {
  private final ObjectNode settings;

  public RunLimit() {
    this(Values.object());
  }

  private RunLimit(ObjectNode settings) {
    this.settings = settings;
  }

  /** Sets the limit for all keys together. */
  public RunLimit running(int count) {
    return new RunLimit(settings.deepCopy().put("running", count));
  }

  /** Sets a jq expression on the input, such as ".team". */
  public RunLimit key(String expression) {
    return new RunLimit(settings.deepCopy().put("key", expression));
  }

  /** Sets the limit for each key. */
  public RunLimit eachRunning(int count) {
    return each(Values.object().put("running", count));
  }

  /** Takes that limit from the input of a key's newest start, by a jq expression. */
  public RunLimit eachRunningFrom(String expression) {
    return each(Values.object().put("runningFrom", expression));
  }

  private RunLimit each(JsonNode rule) {
    ObjectNode copy = settings.deepCopy();
    copy.set("each", rule);
    return new RunLimit(copy);
  }

  JsonNode settings() {
    return settings;
  }
}
