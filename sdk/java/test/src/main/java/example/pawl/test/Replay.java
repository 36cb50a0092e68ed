package example.pawl.test;

import example.pawl.Api;
import example.pawl.Client;
import example.pawl.Connection;
import example.pawl.JsonCodec;
import example.pawl.Outcome;
import example.pawl.PawlException;
import example.pawl.Workflow;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowFunction;
import example.pawl.internal.function.Deadline;
import example.pawl.internal.function.Deployment;
import example.pawl.internal.function.Execution;
import example.pawl.internal.function.Registry;
import example.pawl.internal.function.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Checks changed code against the runs that it will have to continue. */
public final class Replay {
  private static final String OPEN_RUNS =
      "definition = %s and status in (running, waiting, paused)";
  private static final int SHOWN_PROBLEMS_MAX = 20;

  private Replay() {}

  /**
   * Replays every open run of these functions, and returns their number. It only reads from the
   * cluster, and runs no step.
   *
   * @throws WorkflowCodeException if the code does not repeat a history, or is missing the version
   *     of a run
   * @throws example.pawl.PawlException if a worker would reject one of the versions
   */
  public static int openRuns(Connection connection, WorkflowFunction<?, ?>... functions) {
    if (functions.length == 0) {
      throw new IllegalArgumentException("pass the functions whose runs are to be replayed");
    }
    Registry registry = new Registry();
    Stream.of(functions).forEach(function -> registry.add(function, Set.of()));

    int count = 0;
    List<String> problems = new ArrayList<>();
    try (Client client = new Client(connection)) {
      Deployment.rejectUnsafeVersions(client, registry);
      for (String name : Stream.of(functions).map(WorkflowFunction::name).distinct().toList()) {
        for (Api.WorkflowSummary run :
            client.search(OPEN_RUNS.formatted(Values.tree(name))).toList()) {
          count++;
          try {
            replay(client, registry, connection.codec(), run);
          } catch (WorkflowCodeException e) {
            problems.add("\nworkflow " + run.workflowId() + ": " + e.getMessage());
          }
        }
      }
    }

    if (!problems.isEmpty()) {
      throw new WorkflowCodeException(
          problems.size()
              + " of "
              + count
              + " open runs do not replay"
              + problems.stream().limit(SHOWN_PROBLEMS_MAX).collect(Collectors.joining()),
          null);
    }
    return count;
  }

  private static void replay(
      Client client, Registry registry, JsonCodec codec, Api.WorkflowSummary run) {
    String type = Registry.typeOf(run.definition(), run.version());
    if (!registry.types().contains(type)) {
      throw new WorkflowCodeException(
          "no function serves "
              + type
              + "; list that version in FunctionOptions.also, or keep its function",
          null);
    }

    Workflow<?> handle = client.workflow(run.workflowId()).withRun(run.run());
    List<JsonNode> turns =
        handle.history().stream()
            .filter(event -> "turn-accepted".equals(event.event()))
            .map(event -> Values.tree(event.value()))
            .toList();
    try (Execution execution = registry.execution(type, codec, Execution.Checks.CHANGED_CODE)) {
      execution.accept(Values.tree(handle.show().acceptedArguments()));
      execution.replay(turns, Deadline.IN_TESTS);
      execution.closeAndCheck();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new PawlException("CANCELLED", "the replay was interrupted", Outcome.NONE, false, e);
    }
  }
}
