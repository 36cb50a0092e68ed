package example.pawl.internal;

import example.pawl.PawlException;
import example.pawl.Worker;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The work under one credential and worker ID: its polls, its reports and the final leave. */
final class Session {
  private static final long DEFAULT_LEASE_MS = 10_000;
  private static final int REPORT_REQUESTS_MAX = 4;
  private static final int PROGRESS_STEPS_MAX = 64;
  private static final long PROGRESS_INTERVAL_MS = 1000;
  private static final long SAVE_TIMEOUT_MS = 30_000;
  // A gateway reads the large values of a page before it answers.
  private static final long TURNS_SILENCE_MS = 10_000;
  // After the drain timeout: the time for cancelled handlers, the last reports and the leave.
  private static final long CANCEL_GRACE_MS = 1000;
  private static final long FLUSH_TIMEOUT_MS = 2000;
  private static final long LEAVE_TIMEOUT_MS = 2000;

  private interface Loop {
    void run() throws InterruptedException;
  }

  final Gateways gateways;
  final Tasks tasks;
  final Streams streams = new Streams(this);
  private final Service service;
  private final String path = "workers/" + UUID.randomUUID() + "/";
  private final List<Thread> threads = new ArrayList<>();
  private volatile String token;
  private volatile boolean isClosed;
  private long sequence;
  private long leaseMs = DEFAULT_LEASE_MS;

  Session(Service service, Gateways gateways, String token) {
    this.service = service;
    this.gateways = gateways;
    this.token = token;
    this.tasks = new Tasks(service, this);
  }

  private void start(String name, Loop loop) {
    Thread thread =
        Service.thread(
            "pawl-" + name,
            () -> {
              try {
                loop.run();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    threads.add(thread);
    thread.start();
  }

  /**
   * Takes steps until the worker stops or has a token of another credential, which it then returns.
   *
   * @throws AttemptException if the cluster rejects the worker
   */
  @Nullable String serve() throws AttemptException {
    Reports reports = new Reports(this, tasks);
    for (int i = 0; i < REPORT_REQUESTS_MAX; i++) {
      start("reports", reports::sendBatches);
    }
    start("single-reports", reports::sendSingly);
    start("progress", this::sendProgress);
    start("streams", streams::send);
    boolean hasToken = true;
    while (!service.isStopping()) {
      pollToServe();
      try {
        String next = gateways.tokens.get();
        if (!next.equals(token) && !Tokens.identityOf(next).equals(Tokens.identityOf(token))) {
          return next;
        }
        token = next;
        hasToken = true;
      } catch (PawlException e) {
        if (hasToken && !service.isStopping()) {
          Failures.LOG.log(Level.WARNING, "the worker keeps its token: " + e.getMessage());
        }
        hasToken = false;
      }
    }
    return null;
  }

  private void pollToServe() throws AttemptException {
    Worker.State state = service.state();
    try {
      poll(state == Worker.State.SERVING);
      service.polls = gateways.retries();
      service.notePoll(null);
    } catch (AttemptException e) {
      if (service.isStopping()) {
        return;
      }
      long pause = pauseAfter(service.polls, e);
      boolean mayBeRotated = e.is("UNAUTHENTICATED", "FORBIDDEN") && gateways.tokens.rotates();
      if (isFinal(e) && !mayBeRotated
          || service.polls.isUntrusted() && state == Worker.State.STARTING) {
        throw e;
      }
      if (service.polls.isOutage()) {
        service.notePoll(e);
      }
      Pacer.sleep(pause);
    }
  }

  /** Returns whether the cluster would reject further polls in the same way. */
  private static boolean isFinal(AttemptException failure) {
    return !failure.isRetryable && !failure.is("STALE", "INTERNAL");
  }

  /** Returns the pause after a failed poll, which must not cost the lease of held steps. */
  private long pauseAfter(Retries retries, AttemptException failure) {
    long pause = retries.pauseAfter(failure);
    return tasks.holdsSteps() ? Math.min(pause, leaseMs / 3) : pause;
  }

  private void poll(boolean waits) throws AttemptException {
    try {
      pollOnce(waits);
    } catch (AttemptException e) {
      if (!e.is("STALE")) {
        throw e;
      }
      // The leader has seen the poll twice, as when a proxy repeats a request.
      pollOnce(false);
    }
  }

  private void pollOnce(boolean waits) throws AttemptException {
    // The bounds leave time to abandon a silent gateway and renew the lease through another.
    long waitMs = waits ? gateways.allowedWait(leaseMs / 5) : 0;
    Map<String, Object> poll = new HashMap<>(service.identity);
    poll.put("sequence", ++sequence);
    poll.put("waitMs", waitMs);
    tasks.beginPoll(poll);
    long sent = Pacer.now();
    Assignment.Poll answer =
        gateways.send(
            post("poll", Json.write(poll), leaseMs * 45 / 100, waitMs),
            (headers, status, body) -> Assignment.parsePoll(body));
    leaseMs = answer.leaseMs();
    tasks.endPoll(answer, sent + leaseMs);
  }

  /** Polls during a drain. It closes the session if the cluster rejects that. */
  private void keepLease() throws InterruptedException {
    Retries retries = gateways.retries();
    while (!isClosed) {
      try {
        poll(true);
        retries = gateways.retries();
      } catch (AttemptException e) {
        if (isFinal(e)) {
          if (tasks.holdsSteps()) {
            Failures.LOG.log(Level.WARNING, "cannot finish the steps that have started: " + e);
          }
          tasks.change(() -> isClosed = true);
        } else {
          Thread.sleep(pauseAfter(retries, e));
        }
      }
    }
  }

  /** Completes the steps that have started, and leaves. The drain timeout starts with the stop. */
  void finish(boolean isRejected) throws InterruptedException {
    tasks.drain();
    isClosed = isRejected;
    start("lease", this::keepLease);
    BooleanSupplier isOver = () -> isClosed || tasks.held.isEmpty();
    tasks.await(Long.MAX_VALUE, () -> isOver.getAsBoolean() || service.isStopping());
    tasks.await(TimeUnit.MILLISECONDS.convert(service.settings.drainTimeout()), isOver);
    tasks.cancelAll();
    tasks.await(CANCEL_GRACE_MS, () -> tasks.running() == 0);
    tasks.await(FLUSH_TIMEOUT_MS, () -> isClosed || tasks.held.size() == tasks.running());
    boolean mayLeave = !isClosed;
    isClosed = true;
    threads.forEach(Thread::interrupt);
    for (Thread thread : threads) {
      thread.join();
    }
    tasks.close();
    if (mayLeave) {
      leave();
    }
  }

  /** Ends the session, so that its remaining steps go to other workers and cost no attempt. */
  private void leave() throws InterruptedException {
    Retries retries = gateways.retries();
    long deadline = Pacer.now() + LEAVE_TIMEOUT_MS;
    while (Pacer.now() < deadline) {
      try {
        byte[] body = Json.write(Map.of("sequence", ++sequence, "started", tasks.started()));
        gateways.send(post("leave", body, LEAVE_TIMEOUT_MS / 2, 0), Responses::anyAnswer);
        return;
      } catch (AttemptException e) {
        if (!e.isRetryable) {
          return;
        }
        Thread.sleep(Math.min(retries.pauseAfter(e), LEAVE_TIMEOUT_MS / 10));
      }
    }
  }

  Gateways.Attempt post(String route, byte[] body, long timeoutMs, long waitMs) {
    Map<String, String> headers =
        Gateways.requestHeaders(gateways.headers, token, "application/json");
    headers.put("Pawl-Large-Values", "true");
    return new Gateways.Attempt("POST", path + route, headers, body, timeoutMs, waitMs, false);
  }

  /** Commits a checkpoint. */
  void save(Map<String, Object> request) throws AttemptException {
    call("checkpoint", request, DEFAULT_LEASE_MS / 2, Responses::anyAnswer);
  }

  /** Returns a page of the turns of a function. */
  JsonNode readTurns(Map<String, Object> request) throws AttemptException {
    return call(
        "turns", request, TURNS_SILENCE_MS, Responses.withMembers(List.of("turns", "count")));
  }

  /** Asks for a turn step. If that fails, the run's next input brings one. */
  void wake(String run, String fence) {
    try {
      readTurns(Map.of("fence", fence, "run", run, "step", 0));
    } catch (AttemptException e) {
      Failures.LOG.log(Level.DEBUG, "cannot ask for a turn of the run " + run + ": " + e);
    }
  }

  private JsonNode call(
      String route, Map<String, Object> request, long timeoutMs, Responses.Reader<JsonNode> reader)
      throws AttemptException {
    Retries retries = gateways.retries();
    long deadline = Pacer.now() + SAVE_TIMEOUT_MS;
    while (true) {
      try {
        return gateways.send(post(route, Json.write(request), timeoutMs, 0), reader);
      } catch (AttemptException e) {
        long pause = retries.pauseAfter(e);
        if (!e.isRetryable || isClosed || Pacer.now() + pause > deadline || !Pacer.sleep(pause)) {
          throw e;
        }
      }
    }
  }

  /** An update that fails is repeated with the others. */
  private void sendProgress() throws InterruptedException {
    String warned = "";
    while (true) {
      Thread.sleep(PROGRESS_INTERVAL_MS);
      List<Map<String, Object>> due = tasks.takeDueProgress();
      for (int i = 0; i < due.size(); i += PROGRESS_STEPS_MAX) {
        byte[] body =
            Json.write(
                Map.of("steps", due.subList(i, Math.min(due.size(), i + PROGRESS_STEPS_MAX))));
        try {
          gateways.send(post("progress", body, DEFAULT_LEASE_MS / 2, 0), Responses::anyAnswer);
        } catch (AttemptException e) {
          if (e.problem != null && !e.is(warned)) {
            warned = e.code;
            Failures.LOG.log(Level.WARNING, "cannot report progress: " + e);
          }
        }
      }
    }
  }
}
