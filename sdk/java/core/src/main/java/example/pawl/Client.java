package example.pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.function.WorkflowFunction;
import example.pawl.internal.Caller;
import example.pawl.internal.Failures;
import example.pawl.internal.FileCalls;
import example.pawl.internal.Json;
import example.pawl.internal.Request;
import example.pawl.internal.function.Values;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Starts, inspects and repairs the workflows of one namespace. It is safe for concurrent use. A
 * failed call throws a {@link PawlException}; an interrupt ends a call with the code CANCELLED.
 */
public final class Client implements AutoCloseable {
  private static final List<String> STARTED = List.of("workflowId", "run", "status", "existing");
  private static final List<String> FINISHED = List.of("run", "workflowId", "repeated");
  private static final int PAGE_SIZE = 50;

  private final Caller caller;

  /** Reads the environment. It does not contact a gateway. */
  public Client() {
    this(Connection.fromEnvironment());
  }

  /** Gives each call 30 seconds, including its retries. */
  public Client(Connection connection) {
    this(connection, Duration.ofSeconds(30));
  }

  public Client(Connection connection, Duration timeout) {
    caller = new Caller(connection, timeout);
  }

  public String namespace() {
    return caller.namespace();
  }

  /** Adds middleware to all calls. The first is the outermost. */
  public Client use(ClientMiddleware middleware) {
    caller.use(middleware);
    return this;
  }

  /** Deploys the YAML or JSON text of a definition. */
  public Api.Deployment deploy(String source) {
    return caller.call(
        new Request("deploy", "POST", "definitions", List.of("name", "version", "existing"))
            .body("application/yaml", source.getBytes(UTF_8)),
        Api.Deployment.class);
  }

  public <I extends @Nullable Object, O extends @Nullable Object> Workflow<O> start(
      Definition<I, O> definition, I input) {
    return start(definition, input, new StartOptions());
  }

  /**
   * Returns once the start is durable. The run may have failed already; see {@link
   * Workflow#started}.
   */
  public <I extends @Nullable Object, O extends @Nullable Object> Workflow<O> start(
      Definition<I, O> definition, I input, StartOptions options) {
    Api.StartedWorkflow started =
        caller.call(startRequest("start", definition, input, options), Api.StartedWorkflow.class);
    if ("faulted".equals(started.status())) {
      System.getLogger("example.pawl")
          .log(
              System.Logger.Level.WARNING,
              "workflow \"{0}\": it failed immediately; its handle has the error",
              started.workflowId());
    }
    // Signals must reach the later runs of a function that continues.
    String run = definition instanceof WorkflowFunction ? null : started.run();
    return new Workflow<>(
        caller, started.workflowId(), run, definition.outputType(), started, false);
  }

  public <I extends @Nullable Object, O extends @Nullable Object> O execute(
      Definition<I, O> definition, I input) {
    return execute(definition, input, new StartOptions());
  }

  /** Starts a workflow and waits for its output, in one request if it finishes soon. */
  public <I extends @Nullable Object, O extends @Nullable Object> O execute(
      Definition<I, O> definition, I input, StartOptions options) {
    Request request =
        startRequest("execute", definition, input, options).waitUntil(Request.NO_LIMIT);
    JsonNode started = caller.call(request);
    if ("completed".equals(started.get("status").asString()) && started.has("output")) {
      return caller.payload(request, started.get("output"), definition.outputType());
    }
    try {
      return workflow(definition, started.get("workflowId").asString())
          .withRun(started.get("run").asString())
          .result();
    } catch (PawlException e) {
      throw e.accepted(request.key());
    }
  }

  private Request startRequest(
      String operation, Definition<?, ?> definition, @Nullable Object input, StartOptions options) {
    Map<String, Object> body =
        Workflow.withDefinition(options.body(caller.codec()), definition, input, caller.codec());
    return options.applyTo(new Request(operation, "POST", "workflows", STARTED)).json(body);
  }

  /** Returns a handle of the newest run with this ID. It does not contact a gateway. */
  public Workflow<@Nullable Object> workflow(String id) {
    return new Workflow<>(caller, id, null, Object.class, null, false);
  }

  /** Returns a handle whose result has the output type of the definition. */
  public <O extends @Nullable Object> Workflow<O> workflow(Definition<?, O> definition, String id) {
    return new Workflow<>(caller, id, null, definition.outputType(), null, false);
  }

  /** Returns a handle of the definition's own schedule. It does not contact a gateway. */
  public <O extends @Nullable Object> ScheduleHandle<O> schedule(Definition<?, O> definition) {
    return new ScheduleHandle<>(caller, definition, definition.name());
  }

  /** Returns a handle of the schedule with this key, such as the ID of a customer. */
  public <O extends @Nullable Object> ScheduleHandle<O> schedule(
      Definition<?, O> definition, String key) {
    return new ScheduleHandle<>(
        caller, definition, definition.name() + ":" + Objects.requireNonNull(key, "key"));
  }

  /** Returns the schedules of a definition. It reads pages as needed. */
  public Stream<Api.Schedule> schedules(Definition<?, ?> definition) {
    Supplier<Request> request =
        () ->
            new Request("schedules", "GET", "schedules", List.of("schedules", "hasMore"))
                .query("definition", definition.name())
                .query("limit", PAGE_SIZE);
    return pages(request, Api.ScheduleList.class, Api.ScheduleList::next)
        .flatMap(page -> page.schedules().stream());
  }

  /** Sends an event to all workflows that listen for it, and keeps it an hour for later ones. */
  public Api.EventReceipt publish(Event event) {
    return publish(event, null);
  }

  public Api.EventReceipt publish(Event event, @Nullable Duration ttl) {
    Request request =
        new Request("publish", "POST", "events", Workflow.RECEIPT)
            .query("ttlMs", ttl == null ? null : ttl.toMillis());
    return caller.call(
        event.applyTo(request).json(event.body(caller.codec())), Api.EventReceipt.class);
  }

  /**
   * Completes the detached step whose {@link Step#idempotencyKey} is {@code key}. It is idempotent.
   */
  public Api.FinishedStep completeStep(String key, @Nullable Object output) {
    return caller.call(
        new Request("complete-step", "POST", "steps/complete", FINISHED)
            .json(Map.of("key", key, "output", Json.embed(caller.codec(), output))),
        Api.FinishedStep.class);
  }

  /** Fails a detached step, as if its handler had thrown the error. */
  public Api.FinishedStep failStep(String key, Throwable error) {
    JsonNode problem = Values.tree(Failures.problemOf(error, caller.codec()));
    return caller.call(
        new Request("fail-step", "POST", "steps/fail", FINISHED)
            .json(Map.of("key", key, "error", problem)),
        Api.FinishedStep.class);
  }

  /** Returns the caller's open human tasks by due time, without their show and form. */
  public Stream<Api.HumanTask> humanTasks() {
    return humanTasks(null, PAGE_SIZE);
  }

  public Stream<Api.HumanTask> humanTasks(@Nullable String workflowId, int pageSize) {
    Supplier<Request> request =
        () ->
            new Request("human-tasks", "GET", "tasks", List.of("tasks", "next"))
                .query("workflowId", workflowId)
                .query("limit", pageSize);
    return pages(request, Api.HumanTaskList.class, Api.HumanTaskList::next)
        .flatMap(page -> page.tasks().stream());
  }

  /** Returns an open human task with its show and form. */
  public Api.HumanTask humanTask(String id) {
    return caller.call(
        new Request(
            "human-task",
            "GET",
            "tasks/" + Request.segment(id),
            List.of("id", "title", "openedAt")),
        Api.HumanTask.class);
  }

  public Api.HumanTaskChange completeHumanTask(String id, @Nullable Object data) {
    return completeHumanTask(id, data, new CallOptions());
  }

  /** Completes a human task with the values for its form. */
  public Api.HumanTaskChange completeHumanTask(
      String id, @Nullable Object data, CallOptions options) {
    return decide(id, data, options);
  }

  public Api.HumanTaskChange completeHumanTask(
      String id, @Nullable Object data, DecisionOptions options) {
    return decide(id, data, options);
  }

  private Api.HumanTaskChange decide(String id, @Nullable Object data, Options<?> options) {
    Map<String, Object> body = options.body(caller.codec());
    body.put("data", Json.embed(caller.codec(), data));
    Request request =
        new Request(
            "complete-human-task",
            "POST",
            "tasks/" + Request.segment(id) + "/complete",
            List.of("id", "state", "actor"));
    return caller.call(options.applyTo(request).json(body), Api.HumanTaskChange.class);
  }

  /** Stores a file, and returns the reference that stands for it in the data of a run. */
  public Api.FileReference upload(byte[] content, String name, String mediaType) {
    return FileCalls.upload(caller, content, name, mediaType);
  }

  /** Returns the content of a stored file. */
  public byte[] download(Api.FileReference reference) {
    return FileCalls.download(caller, reference);
  }

  /**
   * Returns the runs that match a query of "pawl wf ls", newest first. It reads pages as needed.
   */
  public Stream<Api.WorkflowSummary> search(String query) {
    return search(query, PAGE_SIZE);
  }

  public Stream<Api.WorkflowSummary> search(String query, int pageSize) {
    Supplier<Request> request =
        () ->
            new Request("search", "GET", "workflows", List.of("workflows", "next"))
                .query("q", query)
                .query("limit", pageSize);
    return pages(request, Api.WorkflowList.class, Api.WorkflowList::next)
        .flatMap(page -> page.workflows().stream());
  }

  /** Returns the number of runs that match a query. */
  public long count(String query) {
    Supplier<Request> request =
        () ->
            new Request("count", "GET", "workflow-count", List.of("count", "next"))
                .query("q", query);
    return pages(request, Api.WorkflowCount.class, Api.WorkflowCount::next)
        .mapToLong(Api.WorkflowCount::count)
        .sum();
  }

  /** Returns the open incidents, grouped by cause. */
  public Stream<Api.IncidentCause> incidents() {
    Supplier<Request> request =
        () -> new Request("incidents", "GET", "incidents", List.of("causes", "next"));
    return pages(request, Api.IncidentCauseList.class, Api.IncidentCauseList::next)
        .flatMap(page -> page.causes().stream());
  }

  private <P> Stream<P> pages(
      Supplier<Request> request, Class<P> type, Function<P, @Nullable String> next) {
    UnaryOperator<P> following =
        page ->
            next.apply(page) == null
                ? null
                : caller.call(request.get().query("after", next.apply(page)), type);
    return Stream.iterate(caller.call(request.get(), type), Objects::nonNull, following);
  }

  /**
   * Returns the history events of all workflows. It does not contact a gateway.
   *
   * @param after the cursor of an earlier feed, "now", or null for the oldest event
   * @param types the types of history event; empty for all
   * @param definition the name of a definition, or null for all
   */
  public EventFeed events(@Nullable String after, List<String> types, @Nullable String definition) {
    return new EventFeed(caller, after, String.join(",", types), definition);
  }

  public <T> T request(String method, String path, @Nullable Object body, Class<T> type) {
    return request(method, path, body, type, new CallOptions());
  }

  /**
   * Calls any route of the HTTP API, with retries and failover. The path is percent-encoded, may
   * have a query, and is relative to the namespace unless it starts with a slash.
   */
  public <T> T request(
      String method, String path, @Nullable Object body, Class<T> type, CallOptions options) {
    Request request = options.applyTo(new Request("request", method, path, List.of()));
    if (body != null) {
      request.json(Json.embed(caller.codec(), body));
    }
    return caller.payload(request, caller.call(request), type);
  }

  /** Closes the connections once their calls have ended, except those of your own HTTP client. */
  @Override
  public void close() {
    caller.close();
  }
}
