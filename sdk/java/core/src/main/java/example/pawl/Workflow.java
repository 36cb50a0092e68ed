package example.pawl;

import example.pawl.function.SignalType;
import example.pawl.function.StateType;
import example.pawl.function.UpdateType;
import example.pawl.internal.Caller;
import example.pawl.internal.Failures;
import example.pawl.internal.Follower;
import example.pawl.internal.Json;
import example.pawl.internal.Pacer;
import example.pawl.internal.Request;
import example.pawl.internal.codec.ForFunction;
import example.pawl.internal.codec.MappedCodec;
import example.pawl.internal.function.Values;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A handle of one run, or of the newest run with an ID. {@code O} is the type of its output. */
public final class Workflow<O extends @Nullable Object> {
  static final List<String> RECEIPT = List.of("id", "source", "duplicate");
  private static final List<String> MEMBERS = List.of("workflowId", "run", "status");
  private static final Duration EXPLAINED_TIMEOUT_MIN = Duration.ofSeconds(2);
  private static final int SHOWN_WAITS_MAX = 3;
  private static final int SHOWN_WAIT_BYTES_MAX = 500;

  private final Caller caller;
  private final String id;
  private final @Nullable String run;
  private final Type outputType;
  private final Api.@Nullable StartedWorkflow started;
  private final boolean waitsThroughIncidents;

  Workflow(
      Caller caller,
      String id,
      @Nullable String run,
      Type outputType,
      Api.@Nullable StartedWorkflow started,
      boolean waitsThroughIncidents) {
    this.caller = caller;
    this.id = id;
    this.run = run;
    this.outputType = outputType;
    this.started = started;
    this.waitsThroughIncidents = waitsThroughIncidents;
  }

  static Map<String, Object> withDefinition(
      Map<String, Object> body,
      Definition<?, ?> definition,
      @Nullable Object input,
      JsonCodec codec) {
    body.put("definition", definition.name());
    body.computeIfAbsent("version", name -> definition.version());
    if (input != null) {
      body.put("input", Json.embed(MappedCodec.forInputOf(definition, codec), input));
    }
    return body;
  }

  public String id() {
    return id;
  }

  /** Returns the run, or null if each call addresses the newest run with the ID. */
  public @Nullable String run() {
    return run;
  }

  /**
   * Returns the answer to the start. Its status is "faulted" if the run failed immediately.
   *
   * @throws IllegalStateException if the handle does not come from a start
   */
  public Api.StartedWorkflow started() {
    if (started == null) {
      throw new IllegalStateException("this handle does not come from a start; call show()");
    }
    return started;
  }

  /** Returns a handle of one run. */
  public Workflow<O> withRun(String value) {
    return new Workflow<>(caller, id, value, outputType, null, waitsThroughIncidents);
  }

  /**
   * Returns a handle whose result keeps waiting during an incident, instead of throwing
   * INCIDENT_OPEN.
   */
  public Workflow<O> waitThroughIncidents() {
    return new Workflow<>(caller, id, run, outputType, started, true);
  }

  private Request request(String operation, String method, String suffix, List<String> members) {
    return new Request(
        operation,
        method,
        (run != null ? "runs/" + Request.segment(run) : "workflows/" + Request.segment(id))
            + suffix,
        members);
  }

  /** Returns a request that excludes other starts of a function under the same ID. */
  private Request ownRequest(String operation, String method, String suffix) {
    return ownRequest(operation, method, suffix, MEMBERS);
  }

  private Request ownRequest(String operation, String method, String suffix, List<String> members) {
    return request(operation, method, suffix, members)
        .startedRun(run == null ? followedRun() : null);
  }

  /**
   * Waits until the workflow completes, through an outage of any length, and returns its output.
   *
   * @throws PawlException WORKFLOW_FAILED, with the workflow's {@link PawlException#problem}
   */
  public O result() {
    return resultBy(Request.NO_LIMIT, Duration.ZERO);
  }

  /** Waits for at most this long, and then throws TIMEOUT or the error of the outage. */
  public O result(Duration timeout) {
    return resultBy(limitOf(timeout), timeout);
  }

  private static long limitOf(Duration timeout) {
    return Pacer.now() + Math.min(TimeUnit.MILLISECONDS.convert(timeout), Request.NO_LIMIT);
  }

  private O resultBy(long limit, Duration timeout) {
    Request request =
        request("result", "GET", "/result", MEMBERS)
            .waitUntil(limit)
            .persistent()
            .query("waitThroughIncidents", waitsThroughIncidents ? true : null);
    if (started != null) { // The ID may have a newer run that is no continuation of this one.
      request.path("runs/" + Request.segment(started.run()) + "/result");
    }
    Pacer pacer = new Pacer();
    while (true) {
      JsonNode result = caller.call(request);
      if ("completed".equals(result.get("status").asString())) {
        return caller.payload(request, result.get("output"), outputType);
      }
      if (Pacer.now() >= limit) {
        throw new PawlException(
            "TIMEOUT",
            "the workflow "
                + id
                + " has not finished in time; it continues"
                + withRun(result.get("run").asString()).waits(timeout),
            Outcome.NONE,
            true,
            null);
      }
      // Once the run is known, wait for that run.
      request.path("runs/" + Request.segment(result.get("run").asString()) + "/result");
      pacer.pause(limit);
    }
  }

  /** Returns a clause on what the run is waiting for, or nothing if that is not known soon. */
  private String waits(Duration timeout) {
    if (timeout.compareTo(EXPLAINED_TIMEOUT_MIN) < 0) { // The program is polling.
      return "";
    }

    JsonNode waits;
    try {
      waits = caller.peek(ownRequest("why", "GET", "/why")).path("waits");
    } catch (PawlException e) {
      return "";
    }

    StringJoiner clause = new StringJoiner("; ", ": ", "").setEmptyValue("");
    for (int i = 0; i < Math.min(waits.size(), SHOWN_WAITS_MAX); i++) {
      clause.add(Failures.cut(waits.get(i).path("message").asString(), SHOWN_WAIT_BYTES_MAX));
    }
    if (waits.size() > SHOWN_WAITS_MAX) {
      clause.add("and " + (waits.size() - SHOWN_WAITS_MAX) + " more");
    }
    return clause.toString();
  }

  /** Returns the state, data, steps and incidents. */
  public Api.Workflow show() {
    return caller.call(ownRequest("show", "GET", ""), Api.Workflow.class);
  }

  /** Explains what the workflow is waiting for. */
  public Api.Explanation why() {
    return caller.call(ownRequest("why", "GET", "/why"), Api.Explanation.class);
  }

  /** Returns all history events, oldest first. */
  public List<Api.HistoryEvent> history() {
    List<Api.HistoryEvent> events = new ArrayList<>();
    Request request = ownRequest("history", "GET", "/history");
    while (true) {
      Api.History page = caller.call(request, Api.History.class);
      events.addAll(0, page.events());
      if (page.previous() == null) {
        return events;
      }
      request
          .path("runs/" + Request.segment(page.run()) + "/history")
          .query("before", page.previous());
    }
  }

  /**
   * Returns the status, the state, the steps' progress and chunks, and the result, as they happen.
   * The stream reconnects through an outage of any length, and misses and repeats no chunk. Close
   * it if you stop before the result.
   */
  public Stream<Api.FollowEvent> follow() {
    return Follower.follow(caller, followRequest());
  }

  /** Does what {@link #follow} does, with the progress and the chunks of awaited descendants. */
  public Stream<Api.FollowEvent> followWithChildren() {
    return Follower.follow(caller, followRequest().query("children", true));
  }

  private Request followRequest() {
    String followed = followedRun();
    Workflow<O> handle = followed == null ? this : withRun(followed);
    return handle.request("follow", "GET", "/follow", MEMBERS);
  }

  /** The ID may have another run, which belongs to another user. */
  private @Nullable String followedRun() {
    return started != null ? started.run() : run;
  }

  /** Issues a token with which a browser can follow this workflow for an hour, without progress. */
  public Api.FollowToken followToken() {
    return followToken(Duration.ofHours(1), false);
  }

  /** Issues a token with which a browser can follow this workflow, and do nothing else. */
  public Api.FollowToken followToken(Duration ttl, boolean showsProgress) {
    return followToken(ttl, showsProgress, false);
  }

  /** Issues such a token, which can also show the chunks of awaited descendants. */
  public Api.FollowToken followToken(Duration ttl, boolean showsProgress, boolean showsChildren) {
    String path = "workflows/" + Request.segment(id) + "/follow-tokens";
    String followed = followedRun();
    Map<String, Object> body =
        new HashMap<>(Map.of("ttlMs", ttl.toMillis(), "progress", showsProgress));
    if (showsChildren) {
      body.put("children", true);
    }
    if (followed != null) {
      body.put("run", followed);
    }
    Request request =
        new Request("follow-token", "POST", path, List.of("token", "expiresAt", "path")).json(body);
    return caller.call(request, Api.FollowToken.class);
  }

  /** Sends an event to this workflow, which keeps it until a listen task consumes it. */
  public Api.EventReceipt signal(Event event) {
    return caller.call(signalRequest("signal", event), Api.EventReceipt.class);
  }

  /** Sends a signal that has no data. */
  public Api.EventReceipt signal(SignalType<@Nullable Void> signal) {
    return signal(new Event(signal.name()));
  }

  private Request signalRequest(String operation, Event event) {
    return event
        .applyTo(ownRequest(operation, "POST", "/signals", RECEIPT))
        .json(event.body(caller.codec()));
  }

  /**
   * Sends an event to the open run of this ID, or starts the definition with the input and the
   * event.
   */
  public <I extends @Nullable Object> Api.EventReceipt signalWithStart(
      Definition<I, ?> definition, I input, Event event) {
    return signalWithStart(definition, input, event, Map.of());
  }

  /** Also sets the {@linkplain StartOptions#baggage baggage} of a new run. */
  public <I extends @Nullable Object> Api.EventReceipt signalWithStart(
      Definition<I, ?> definition, I input, Event event, Map<String, String> baggage) {
    Map<String, Object> body = new StartOptions().baggage(baggage).body(caller.codec());
    return caller.call(withStart(body, definition, input, event), Api.EventReceipt.class);
  }

  private Request withStart(
      Map<String, Object> body, Definition<?, ?> definition, @Nullable Object input, Event event) {
    withDefinition(body, definition, input, caller.codec())
        .put("event", event.body(caller.codec()));
    Request request =
        new Request(
            "signal-with-start",
            "POST",
            "workflows/" + Request.segment(id) + "/signal-with-start",
            RECEIPT);
    return event.applyTo(request).json(body);
  }

  /**
   * Sends an event, and waits for the workflow's pawl.reply. A call with the same idempotency key
   * reads the same reply.
   *
   * @throws PawlException CONFLICT if the run finishes first, or TIMEOUT
   */
  public <R> R signalAndWait(Event event, Class<R> replyType, Duration timeout) {
    return awaitReply(signalRequest("signal-and-wait", event), replyType, timeout);
  }

  public <T extends @Nullable Object, R extends @Nullable Object> R update(
      UpdateType<T, R> update, T data) {
    return update(update, data, new UpdateOptions());
  }

  /**
   * Sends an update to a function, and waits for its reply.
   *
   * @throws PawlException with the reason "signal-rejected" if the function rejects the update
   */
  public <T extends @Nullable Object, R extends @Nullable Object> R update(
      UpdateType<T, R> update, T data, UpdateOptions options) {
    Request request =
        signalRequest("signal-and-wait", new Event(update.name()).data(new ForFunction(data)));
    return awaitReply(options.applyTo(request), update.replyType(), options.timeout);
  }

  public <I extends @Nullable Object, T extends @Nullable Object, R extends @Nullable Object>
      R updateWithStart(Definition<I, ?> definition, I input, UpdateType<T, R> update, T data) {
    return updateWithStart(definition, input, update, data, new UpdateOptions());
  }

  /** Sends an update, after starting the definition with the input if this ID has no open run. */
  public <I extends @Nullable Object, T extends @Nullable Object, R extends @Nullable Object>
      R updateWithStart(
          Definition<I, ?> definition,
          I input,
          UpdateType<T, R> update,
          T data,
          UpdateOptions options) {
    Request request =
        withStart(
            options.body(caller.codec()),
            definition,
            input,
            new Event(update.name()).data(new ForFunction(data)));
    return awaitReply(options.applyTo(request), update.replyType(), options.timeout);
  }

  /**
   * Returns what the function exposes, or null before it has exposed anything. It needs no worker,
   * so it does not wait until the function has taken an earlier signal. Use freshState for that.
   *
   * @throws PawlException LIMIT while the state exceeds 16 KiB
   */
  public <T> @Nullable T state(Class<T> type) {
    return stateAs(type);
  }

  /** Returns a state of a generic type, such as a list of records. */
  public <T> @Nullable T state(StateType<T> type) {
    return stateAs(type.type());
  }

  private <T> @Nullable T stateAs(Type type) {
    Request request = ownRequest("state", "GET", "");
    return stateIn(request, caller.call(request), type);
  }

  /**
   * Returns the state once the function has taken the messages that it can take now. It does not
   * wait for a step, nor for a signal that the function takes only after a step.
   *
   * @throws PawlException TIMEOUT, with a reason such as "no-worker"
   */
  public <T> @Nullable T freshState(Class<T> type, Duration timeout) {
    return freshStateAs(type, timeout);
  }

  /** Returns a fresh state of a generic type. */
  public <T> @Nullable T freshState(StateType<T> type, Duration timeout) {
    return freshStateAs(type.type(), timeout);
  }

  private <T> @Nullable T freshStateAs(Type type, Duration timeout) {
    long limit = limitOf(timeout);
    Request request =
        ownRequest("state", "GET", "/state", List.of("run", "fresh")).waitUntil(limit);
    Pacer pacer = new Pacer();

    JsonNode answer = caller.call(request);
    while (!answer.path("fresh").asBoolean()) {
      if (Pacer.now() >= limit) {
        throw notFresh(answer);
      }
      pacer.pause(limit);
      answer = caller.call(request);
    }
    return stateIn(request, answer, type);
  }

  private PawlException notFresh(JsonNode answer) {
    String detail =
        "the state of the workflow " + id + " is not fresh: " + answer.path("detail").asString();
    JsonNode problem =
        Values.object()
            .put("type", "about:blank")
            .put("title", "Accepted")
            .put("status", 202)
            .put("code", "TIMEOUT")
            .put("detail", detail)
            .put("outcome", "none")
            .put("retryable", true)
            .set("reason", answer.get("reason"));
    return new PawlException(
        "TIMEOUT",
        detail,
        Outcome.NONE,
        true,
        null,
        new PawlException.Details(
            null, Duration.ZERO, Json.MAPPER.convertValue(problem, Api.Problem.class)));
  }

  private <T> @Nullable T stateIn(Request request, JsonNode answer, Type type) {
    JsonNode state = Values.stateOf(answer);
    return state == null ? null : caller.payload(request, state, type);
  }

  private <R extends @Nullable Object> R awaitReply(
      Request request, Type replyType, Duration timeout) {
    long limit = limitOf(timeout);
    request.query("reply", true).waitUntil(limit);
    Pacer pacer = new Pacer();
    JsonNode receipt = caller.call(request);
    try {
      while (!receipt.path("replied").asBoolean()) {
        if (Pacer.now() >= limit) {
          throw new PawlException(
              "TIMEOUT",
              "the workflow " + id + " has not replied in time" + waits(timeout),
              Outcome.ACCEPTED,
              true,
              null);
        }
        pacer.pause(limit);
        receipt = caller.call(request);
      }
    } catch (PawlException e) {
      throw e.accepted(request.key());
    }
    return caller.payload(request, receipt.get("reply"), replyType);
  }

  /** Deletes a finished workflow and its history. It is rejected if a child would remain. */
  public void delete() {
    delete(new CallOptions());
  }

  public void delete(CallOptions options) {
    caller.call(options.applyTo(ownRequest("delete", "DELETE", "")));
  }

  /** Also deletes the workflow's finished children, at any depth. */
  public void deleteWithChildren() {
    deleteWithChildren(new CallOptions());
  }

  public void deleteWithChildren(CallOptions options) {
    caller.call(options.applyTo(ownRequest("delete", "DELETE", "").query("children", true)));
  }

  private Request command(String name, ControlOptions options) {
    return options.applyTo(ownRequest(name, "POST", "/" + name)).json(options.body(caller.codec()));
  }

  public Api.ControlResult cancel() {
    return cancel(new ControlOptions());
  }

  /** Runs the compensations, and then finishes the workflow. */
  public Api.ControlResult cancel(ControlOptions options) {
    return caller.call(command("cancel", options), Api.ControlResult.class);
  }

  public Api.ControlResult terminate() {
    return terminate(new ControlOptions());
  }

  /** Finishes the workflow immediately, without compensation. */
  public Api.ControlResult terminate(ControlOptions options) {
    return caller.call(command("terminate", options), Api.ControlResult.class);
  }

  public Api.ControlResult pause() {
    return pause(new ControlOptions());
  }

  /** Lets running steps finish, and starts no new ones. */
  public Api.ControlResult pause(ControlOptions options) {
    return caller.call(command("pause", options), Api.ControlResult.class);
  }

  public Api.ControlResult resume() {
    return resume(new ControlOptions());
  }

  /** Continues a paused workflow. */
  public Api.ControlResult resume(ControlOptions options) {
    return caller.call(command("resume", options), Api.ControlResult.class);
  }

  public Api.ControlResult retry() {
    return retry(new ControlOptions());
  }

  /** Retries a failed or blocked workflow now. */
  public Api.ControlResult retry(ControlOptions options) {
    return caller.call(command("retry", options), Api.ControlResult.class);
  }

  public Api.ControlResult skip() {
    return skip(new ControlOptions());
  }

  /** Skips the step, wait or compensation that blocks the workflow. */
  public Api.ControlResult skip(ControlOptions options) {
    return caller.call(command("skip", options), Api.ControlResult.class);
  }

  /** States whether a step with an unknown outcome happened. Set {@link ControlOptions#effect}. */
  public Api.ControlResult settle(ControlOptions options) {
    return caller.call(command("settle", options), Api.ControlResult.class);
  }

  public Api.ControlResult giveUp() {
    return giveUp(new ControlOptions());
  }

  /** Resolves an incident as a failure. */
  public Api.ControlResult giveUp(ControlOptions options) {
    return caller.call(command("give-up", options), Api.ControlResult.class);
  }

  /** Changes the variables, or the input of the current task. */
  public Api.ControlResult set(ControlOptions options) {
    return caller.call(command("set", options), Api.ControlResult.class);
  }

  /** Continues the workflow at the task of the options. */
  public Api.ControlResult move(ControlOptions options) {
    return caller.call(command("move", options), Api.ControlResult.class);
  }

  /** Continues the workflow under the version of the options. */
  public Api.ControlResult migrate(ControlOptions options) {
    return caller.call(command("migrate", options), Api.ControlResult.class);
  }

  /** Starts a new run from a step of this one. */
  public Api.ForkResult fork(ControlOptions options) {
    return caller.call(command("fork", options), Api.ForkResult.class);
  }
}
