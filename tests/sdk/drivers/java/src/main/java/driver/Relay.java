package driver;

import example.pawl.Definition;
import example.pawl.StepType;
import example.pawl.Worker;
import example.pawl.function.SignalType;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import tools.jackson.databind.JsonNode;

/** The function relay, which tests/sdk/README.md describes. */
final class Relay {
  record Leg(JsonNode rows, JsonNode other, boolean isLast) {}

  private static final StepType<JsonNode, JsonNode> ECHO = new StepType<>("echo") {};
  private static final SignalType<Object> GO = new SignalType<>("go") {};
  private static final Definition<Leg, JsonNode> CHILD = new Definition<>("relay", "1.0.0") {};
  private static final boolean IS_CHANGED = "changed".equals(System.getenv("DRIVER_RELAY"));

  private Relay() {}

  static Worker addIfWanted(Worker worker) {
    return System.getenv("DRIVER_RELAY") == null
        ? worker
        : worker.register(new WorkflowFunction<Leg, JsonNode>("relay", "1.0.0", Relay::run) {});
  }

  private static JsonNode run(WorkflowContext ctx, Leg input) {
    if (input.isLast()) {
      return input.rows();
    }

    JsonNode echoed = ctx.start(ECHO, IS_CHANGED ? input.other() : input.rows()).get();
    ctx.next(GO).get();
    JsonNode rows = ctx.child(CHILD, new Leg(echoed, null, true)).get();
    ctx.continueWith(new Leg(rows, null, true));
    return null;
  }
}
