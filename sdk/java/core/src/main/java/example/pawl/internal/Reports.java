package example.pawl.internal;

import example.pawl.Outcome;
import example.pawl.StepEffect;
import example.pawl.StepException;
import example.pawl.internal.Task.End;
import example.pawl.internal.function.Defects;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.ByteArrayBuilder;
import tools.jackson.databind.JsonNode;

/** Delivers the results of one session. Only an acknowledgement releases a fence. */
final class Reports {
  /** Small batches let the gateway and the leader work while further handlers run. */
  static final int BATCH_MAX = 64;

  private static final int BATCH_BYTES_MAX = Gateways.LARGE_BODY_BYTES - (64 << 10);

  /** A request costs as much as many quick steps, so a batch waits for those that end soon. */
  private static final long LINGER_NS = 1_000_000;

  private static final int LINGERS_MAX = 8;

  private static final long TIMEOUT_MS = 10_000;

  private final Session session;
  private final Tasks tasks;

  /** One sender at a time gathers a batch, because several would split it into small requests. */
  private final ReentrantLock gathering = new ReentrantLock();

  Reports(Session session, Tasks tasks) {
    this.session = session;
    this.tasks = tasks;
  }

  /** Sends batches until the thread is interrupted. */
  void sendBatches() throws InterruptedException {
    while (true) {
      List<Task> batch;
      gathering.lockInterruptibly();
      try {
        batch = takeBatch();
      } finally {
        gathering.unlock();
      }
      deliver(batch);
    }
  }

  private List<Task> takeBatch() throws InterruptedException {
    tasks.lock.lockInterruptibly();
    try {
      while (tasks.unsent.isEmpty()) {
        tasks.hasUnsent.await();
      }
      for (int i = 0; i < LINGERS_MAX && tasks.expectsReports(); i++) {
        tasks.hasUnsent.awaitNanos(LINGER_NS);
      }
      List<Task> batch = new ArrayList<>();
      int bytes = 0;
      while (!tasks.unsent.isEmpty()) {
        bytes += tasks.unsent.peek().reportBytes();
        if (batch.size() == BATCH_MAX || !batch.isEmpty() && bytes > BATCH_BYTES_MAX) {
          break;
        }
        batch.add(tasks.unsent.remove());
      }
      return batch;
    } finally {
      tasks.lock.unlock();
    }
  }

  /** Sends reports until each is acknowledged or set aside. */
  private void deliver(List<Task> batch) throws InterruptedException {
    Retries retries = session.gateways.retries();
    while (!batch.isEmpty()) {
      try {
        send(batch);
      } catch (AttemptException e) {
        if (e.foreignStatus / 100 == 4 && e.retryAfterMs == 0) {
          // Reports that have not failed alone go first.
          tasks.change(() -> {
            batch.forEach(tasks.aside::addFirst);
            tasks.hasAside.signal();
          });
          return;
        } else if (isRejection(e) && batch.size() > 1) { // One report spoils the request. Find it.
          List<Task> half = batch.subList(0, batch.size() / 2);
          deliver(new ArrayList<>(half));
          half.clear();
        } else {
          Thread.sleep(retries.pauseAfter(e));
        }
      }
    }
  }

  /** Neither a long upload nor a report to which a proxy objects may hold back other reports. */
  void sendSingly() throws InterruptedException {
    Retries retries = session.gateways.retries();
    while (true) {
      Task task = takeAside();
      try {
        send(new ArrayList<>(List.of(task)));
        retries = session.gateways.retries();
      } catch (AttemptException e) {
        tasks.change(() -> tasks.aside.addLast(task));
        Thread.sleep(retries.pauseAfter(e));
      }
    }
  }

  private Task takeAside() throws InterruptedException {
    tasks.lock.lockInterruptibly();
    try {
      while (true) {
        Task task = tasks.aside.poll();
        if (task == null) {
          tasks.hasAside.await();
        } else if (task.cancelled == End.REVOKED && task.isDelayed) {
          tasks.release(task);
        } else {
          return task;
        }
      }
    } finally {
      tasks.lock.unlock();
    }
  }

  /** Removes the acknowledged reports from the batch, and throws if any remain. */
  private void send(List<Task> batch) throws AttemptException {
    JsonNode results;
    try {
      results =
          session.gateways.send(
              session.post("reports", encode(batch), TIMEOUT_MS, 0),
              (headers, status, body) -> resultsOf(body, batch));
    } catch (AttemptException e) {
      if (isRejection(e) && batch.size() == 1 && dropCarriedTurn(batch.get(0))) {
        send(batch);
        return;
      }
      noteFailure(batch, e);
      throw e;
    }
    logUndelivered(batch, results);
    Iterator<JsonNode> each = results.iterator();
    List<Task> sent = List.copyOf(batch);
    batch.clear();
    tasks.change(() -> {
      for (Task task : sent) {
        JsonNode result = each.next();
        if (result.path("retryable").asBoolean()) {
          batch.add(task);
        } else {
          task.decideTurn("accepted".equals(result.path("turn").stringValue(null)));
          tasks.release(task);
        }
      }
    });
    if (!batch.isEmpty()) {
      throw new AttemptException(
          "BUSY", "the cluster has not taken every report", Outcome.UNKNOWN, true, null);
    }
  }

  private static void logUndelivered(List<Task> batch, JsonNode results) {
    for (int i = 0; i < batch.size(); i++) {
      String detail = results.path(i).path("detail").asString("");
      if (!detail.isEmpty() && "OK".equals(results.path(i).path("code").asString())) {
        batch.get(i).logFailure(Failures.undeliverable(detail));
      }
    }
  }

  /** An invalid turn must not cost the result of its step. Returns whether there was one. */
  private boolean dropCarriedTurn(Task task) {
    if (task.turn == null || task.isTurnStep) {
      return false;
    }
    tasks.change(() -> task.decideTurn(false));
    return true;
  }

  private static byte[] encode(List<Task> batch) {
    ByteArrayBuilder body = new ByteArrayBuilder(512 * batch.size());
    try (JsonGenerator out = Json.MAPPER.createGenerator(body)) {
      out.writeStartObject();
      out.writeArrayPropertyStart("reports");
      for (Task task : batch) {
        task.writeReport(out);
      }
      out.writeEndArray();
      out.writeEndObject();
    }
    return body.toByteArray();
  }

  private static @Nullable JsonNode resultsOf(byte[] body, List<Task> batch) {
    JsonNode answer = Json.object(body);
    JsonNode results = answer == null ? null : answer.path("results");
    for (int i = 0; results != null && i < batch.size(); i++) {
      if (!batch.get(i).step.fence.equals(results.path(i).path("fence").stringValue(null))
          || !results.path(i).path("code").isString()) {
        return null;
      }
    }
    return results;
  }

  private static boolean isRejection(AttemptException failure) {
    return failure.is("LIMIT") || failure.problem != null && failure.is("INVALID");
  }

  /**
   * Logs the first failure while reports are delayed. A report that pawl rejects fails its step.
   */
  private void noteFailure(List<Task> batch, AttemptException failure) {
    Task first = batch.get(0);
    if (!isRejection(failure)) {
      boolean wasDelayed =
          tasks.get(() -> tasks.held.values().stream().anyMatch(task -> task.isDelayed));
      tasks.change(() -> batch.forEach(task -> task.isDelayed = true));
      if (!wasDelayed && !failure.is("CANCELLED")) {
        Failures.LOG.log(Level.WARNING, "cannot report results, retrying: " + failure);
      }
    } else if (batch.size() == 1 && !first.isReplaced) {
      String detail = "the handler's result was rejected: " + failure.getMessage();
      StepException replacement =
          first.isTurnStep
              ? Defects.incident("the turn was rejected: " + failure.getMessage())
              : first.end == End.COMPLETED
                  ? Failures.undeliverable(detail)
                  : new StepException("runtime", detail).effect(StepEffect.UNKNOWN).nonRetryable();
      first.logFailure(replacement);
      tasks.change(() -> {
        first.decideTurn(false);
        first.end = End.FAILED;
        first.value = Json.write(Failures.problemOf(replacement));
        first.isReplaced = true;
      });
    }
  }
}
