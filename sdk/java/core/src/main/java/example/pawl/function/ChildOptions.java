package example.pawl.function;

import example.pawl.internal.function.Values;
import java.time.Duration;
import tools.jackson.databind.node.ObjectNode;

/** The options of a child workflow. Each method returns a changed copy. */
public final class ChildOptions {
  final ObjectNode members;

  public ChildOptions() {
    this(Values.object());
  }

  private ChildOptions(ObjectNode members) {
    this.members = members;
  }

  /** Sets the ID. The child fails with status 409 if an open run has that ID. */
  public ChildOptions workflowId(String value) {
    return new ChildOptions(members.deepCopy().put("workflowId", value));
  }

  /** Selects a version. By default, a function starts in its latest version. */
  public ChildOptions version(String value) {
    return new ChildOptions(members.deepCopy().put("version", value));
  }

  /** Makes the child's point of no return that of its parent too. */
  public ChildOptions commitWorkflow() {
    return new ChildOptions(members.deepCopy().put("commit", "workflow"));
  }

  /** Fails the child if it takes longer than this. */
  public ChildOptions timeout(Duration value) {
    return new ChildOptions(
        members.deepCopy().put("timeoutMs", Values.positiveMs("timeout", value)));
  }
}
