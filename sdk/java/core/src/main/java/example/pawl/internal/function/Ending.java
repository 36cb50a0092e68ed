package example.pawl.internal.function;

import example.pawl.StepException;
import example.pawl.function.CancelledException;
import example.pawl.function.StepFailedException;
import example.pawl.internal.Failures;
import java.io.IOException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Turns the end of a function into its last command, and accounts for what it has left behind. */
final class Ending {
  private static final int LOSERS_MAX = 1024;

  private record Continuation(
      Error thrown, JsonNode input, @Nullable Object passed, String source) {}

  private final Program program;
  private @Nullable Continuation continuation;

  Ending(Program program) {
    this.program = program;
  }

  Error continueWith(@Nullable Object input) {
    if (continuation != null) {
      throw swallowedContinuation();
    }
    JsonNode json = program.encodeInput("continueWith", input);
    try {
      Values.decode(program.codec(), json, program.code().inputType());
    } catch (IOException e) {
      throw program.misuse("the next input does not have the function's type: " + e.getMessage());
    }

    continuation =
        new Continuation(
            new Program.Unwinding("the function is continuing in a new run"),
            json,
            input,
            Defects.caller());
    return continuation.thrown();
  }

  private Error swallowedContinuation() {
    return program.abort(
        Defects.at(
            continuation.source(),
            "the function has swallowed the error of ctx.continueWith; catch Exception instead of"
                + " Throwable or Error"));
  }

  void conclude(@Nullable Object output, @Nullable Throwable error) {
    if (continuation != null && error == null) {
      throw swallowedContinuation();
    }
    boolean continues = continuation != null && error == continuation.thrown();
    boolean isOrderly =
        error == null
            || continues
            || (error instanceof CancelledException || mayFail(error))
                && program.waits().isCancelled()
            || program.waits().lasting.isLoopExit(error);
    Throwable failure = isOrderly ? program.waits().lasting.skippedCleanUp() : error;
    JsonNode problem = failure == null ? null : problemOf(failure);

    program.mailbox().stopListening();
    program.waits().awaitStops();
    if (isOrderly && !program.isSilent()) {
      checkOperations(continues);
      checkMessages(continues);
    }
    program.mailbox().rejectUnanswered();

    Operations operations = program.operations();
    if (problem != null) {
      operations.send(Values.command("fail").set("error", problem), null);
    } else if (program.waits().isCancelled()) {
      operations.send(Values.command("return").putNull("value"), null);
    } else if (continues) {
      operations.send(
          withUnreadError("continue")
              .put("source", continuation.source())
              .set("value", continuation.input()),
          continuation.passed());
    } else {
      ObjectNode command = Excess.withOutput(withUnreadError("return"), program.write(output));
      Stream.concat(operations.losers.stream(), operations.committedLosers.stream())
          .limit(LOSERS_MAX)
          .forEach(loser -> command.withArray("losers").add(loser.id));
      operations.send(command, output);
    }
  }

  /** The cluster stops the run for such an error, and for any work that is still open. */
  private ObjectNode withUnreadError(String kind) {
    ObjectNode command = Values.command(kind);
    program.operations().unreadErrors.stream()
        .filter(failed -> !failed.policy.isHarmless())
        .findFirst()
        .ifPresent(failed -> command.put("unread", failed.name));
    return command;
  }

  private boolean mayFail(Throwable error) {
    return program.operations().tolerated.contains(error);
  }

  /** Returns the error of the run, or fails the turn unless the function means to fail. */
  private JsonNode problemOf(Throwable error) {
    Code code = program.code();
    if (!(error instanceof StepException)
        && !mayFail(error)
        && code.failures().stream().noneMatch(type -> type.isInstance(error))) {
      Long id = program.operations().uncompensated.get(error);
      if (id != null && program.isDelivering(id)) {
        program.storeState();
        throw program.abort(new Program.Uncaught(id));
      } else if (id != null) {
        throw program.abort(
            Defects.escaped(
                error,
                code.source(),
                titleOf(error)
                    + "; retry does not repeat the step, because the function has waited for"
                    + " something else since: correct the function or cancel the run; with ctx.all"
                    + " or pauseOnError, a run pauses at the step"));
      } else if (!(error instanceof StepFailedException)) {
        throw program.abort(Defects.escaped(error, code.source(), ""));
      }
    }

    JsonNode members =
        Values.tree(
            error instanceof StepFailedException failed
                ? failed.problem()
                : Failures.problemOf(error, program.codec()));
    ObjectNode problem = Values.object();
    Stream.of("type", "status", "title", "detail", "message", "data")
        .filter(members::hasNonNull)
        .forEach(key -> problem.set(key, members.get(key)));
    return members.path("dataOmitted").asBoolean() ? problem.put("dataOmitted", true) : problem;
  }

  private void checkOperations(boolean continues) {
    Operations operations = program.operations();
    for (Operations.Started failed : operations.unreadErrors) {
      if (program.waits().isCancelled() && !failed.mayFail) { // The clean-up has failed.
        String text =
            "the function ends with an unread error; call get or cancel on its future: "
                + failed.error().getMessage();
        throw program.abort(
            program.isDelivering(failed.id)
                ? new Program.Uncaught(failed.id)
                : Defects.at(failed.source, text));
      }
    }

    if (!continues) {
      return; // A return names its losers, for the cluster to list.
    }
    for (Operation loser : operations.committedLosers) {
      program.warnOnce(
          "committed",
          loser.source,
          "the function never read the result of "
              + loser.name
              + ", and ctx.commit has discarded its compensation");
    }
  }

  private void checkMessages(boolean continues) {
    if (program.waits().isCancelled()) {
      return;
    }
    for (Mailbox.Message message : program.mailbox().unread.values()) {
      if (!continues && program.mailbox().missed.contains(message.order())) {
        throw program.abort(
            Defects.at(
                message.source(),
                "this wait has taken the signal "
                    + message.input().path("type").asString()
                    + ", which later checks with isDone have missed; take it with ctx.poll before"
                    + " the function returns, and retry"));
      }

      String text =
          "the function has received a message "
              + message.input().path("type").asString()
              + ", but ends without reading it; read its future, or use ctx.poll";
      if (continues) {
        throw program.abort(Defects.at(message.source(), text + ", and retry"));
      }
      program.warn(message.source(), text);
    }
  }

  /** Returns a clause with the title of a step's error, which a message with a detail omits. */
  private static String titleOf(Throwable error) {
    if (error instanceof StepFailedException failed
        && failed.problem().title() != null
        && failed.problem().detail() != null) {
      return "; the step's error is " + failed.problem().title();
    }
    return "";
  }
}
