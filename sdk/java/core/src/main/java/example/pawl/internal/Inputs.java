package example.pawl.internal;

import example.pawl.StepEffect;
import example.pawl.StepException;
import java.lang.System.Logger.Level;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Fetches an input that a poll has omitted. Until it arrives, the step counts as not started. */
record Inputs(Session session, Task task) {
  /** A gateway reads the whole value before it answers. */
  private static final long SILENCE_MS = 30_000;

  /** Ends when the task has its input or has ended, or when the thread is interrupted. */
  void fetch() {
    try {
      session.tasks.takeInput(task, read());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (AttemptException e) {
      StepException failure =
          new StepException("runtime", "cannot fetch the input: " + e)
              .status(503)
              .title("Undeliverable input")
              .effect(StepEffect.NONE)
              .temporary();
      session.tasks.endWithoutInput(task, e.is("STALE") ? null : failure);
    }
  }

  private byte[] read() throws AttemptException, InterruptedException {
    Assignment step = task.step;
    byte[] request =
        Json.write(
            Map.of(
                "fence", step.fence,
                "run", step.run,
                "step", step.number,
                "reference", step.inputReference));
    Retries retries = session.gateways.retries();
    boolean hasWarned = false;
    while (true) {
      try {
        return session.gateways.send(
            session.post("input", request, SILENCE_MS, 0), (_, _, body) -> inputOf(body));
      } catch (AttemptException e) {
        if (!e.isRetryable) {
          throw e;
        }

        long pause = retries.pauseAfter(e);
        if (retries.isOutage() && !hasWarned && !e.is("CANCELLED")) {
          Failures.LOG.log(
              Level.WARNING,
              "cannot fetch the input of the step %s of the workflow %s, retrying: %s"
                  .formatted(step.type, step.workflowId, e));
          hasWarned = true;
        }
        Thread.sleep(pause);
      }
    }
  }

  private static byte @Nullable [] inputOf(byte[] body) {
    try (JsonParser parser = Json.MAPPER.createParser(body)) {
      boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
      while (isObject && parser.nextName() != null) {
        boolean isInput = "input".equals(parser.currentName());
        parser.nextToken();
        if (isInput) {
          return Json.slice(parser, body);
        }
        parser.skipChildren();
      }
      return null;
    }
  }
}
