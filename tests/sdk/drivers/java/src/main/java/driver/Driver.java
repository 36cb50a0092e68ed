package driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import example.pawl.Api;
import example.pawl.Client;
import example.pawl.Connection;
import example.pawl.ControlOptions;
import example.pawl.DecisionOptions;
import example.pawl.Definition;
import example.pawl.Event;
import example.pawl.EventFeed;
import example.pawl.PawlException;
import example.pawl.StartOptions;
import example.pawl.StepEffect;
import example.pawl.StepException;
import example.pawl.Worker;
import example.pawl.Workflow;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/** Runs the Java SDK for the conformance suite; tests/sdk/README.md has the contract. */
public final class Driver {
  static final ObjectMapper JSON =
      JsonMapper.builderWithJackson2Defaults()
          .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
          .changeDefaultPropertyInclusion(all ->
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .build();

  private Driver() {}

  public static void main(String[] words) throws IOException, InterruptedException {
    if ("rehearse".equals(words[0])) {
      Rehearsal.run();
      return;
    }
    if ("tenants".equals(words[0])) {
      new Tenants(Path.of(words[1]), Path.of(words[2])).run(words[3]);
      return;
    }
    Connection.Builder connection = Connection.builder();
    JSON.readTree(System.getenv().getOrDefault("DRIVER_HEADERS", "{}"))
        .properties()
        .forEach(header -> connection.header(header.getKey(), header.getValue().asString()));
    String tokenFile = System.getenv("DRIVER_TOKEN_FROM");
    if (tokenFile != null) {
      connection.tokenSource(() -> {
        try {
          return Files.readString(Path.of(tokenFile));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    }
    if ("worker".equals(words[0])) {
      new Steps(Path.of(words[1]))
          .serve(
              Relay.addIfWanted(
                  Worker.builder()
                      .connection(connection.build())
                      .concurrency(Integer.parseInt(words[2]))
                      .reuseThreads(System.getenv("DRIVER_NEW_THREADS") == null)
                      .drainTimeout(Duration.ofMillis(Long.parseLong(words[3])))
                      .build()));
      return;
    }
    Client client = new Client(connection.build(), Duration.ofMillis(Long.parseLong(words[1])));
    client.use((call, next) -> {
      call.headers().put("X-Operation", call.operation());
      next.run();
    });
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    PrintStream output = new PrintStream(System.out, true, UTF_8);
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      JsonNode command = JSON.readTree(line);
      Thread thread =
          new Thread(() -> output.println(JSON.valueToTree(answer(client, command)).toString()));
      thread.setDaemon(true);
      thread.start();
    }
  }

  /** Returns a map of names and values, which may be null. */
  static Map<String, Object> object(Object... pairs) {
    Map<String, Object> map = new HashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      map.put((String) pairs[i], pairs[i + 1]);
    }
    return map;
  }

  private static Object answer(Client client, JsonNode command) {
    try {
      return object("id", command.get("id"), "ok", execute(client, command));
    } catch (PawlException e) {
      return object(
          "id",
          command.get("id"),
          "error",
          object(
              "code",
              e.code(),
              "reason",
              e.reason(),
              "values",
              e.values(),
              "outcome",
              e.outcome().name().toLowerCase(Locale.ROOT),
              "message",
              e.getMessage(),
              "problem",
              e.problem(),
              "cause",
              Objects.toString(e.getCause(), null)));
    } catch (IOException | RuntimeException e) {
      return object(
          "id", command.get("id"), "error", object("code", "LOCAL", "message", e.toString()));
    }
  }

  private static Object execute(Client client, JsonNode command) throws IOException {
    UnaryOperator<String> text = name -> command.path(name).stringValue(null);
    Workflow<Object> workflow = client.workflow(command.path("workflowId").asString());
    Object data = JSON.readValue(command.path("dataJson").asString("null"), Object.class);
    Event event = new Event(text.apply("type")).data(data);
    int pageSize = command.path("pageSize").asInt();
    return switch (text.apply("op")) {
      case "deploy" -> client.deploy(text.apply("source"));
      case "start" -> start(client, text);
      case "result" -> object("outputJson", JSON.writeValueAsString(workflow.result()));
      case "show" -> workflow.show();
      case "why" -> workflow.why();
      case "history" -> workflow.history();
      case "signal" -> workflow.signal(event);
      case "signal-with-start" ->
          workflow.signalWithStart(Definition.untyped(text.apply("definition")), null, event);
      case "signal-and-wait" ->
          object("reply", workflow.signalAndWait(event, Object.class, Duration.ofMinutes(2)));
      case "publish" -> client.publish(event);
      case "completeStep" -> client.completeStep(text.apply("key"), data);
      case "failStep" ->
          client.failStep(
              text.apply("key"),
              new StepException(text.apply("type"), text.apply("detail"), null, "data")
                  .effect(StepEffect.NONE)
                  .nonRetryable());
      case "humanTasks" ->
          client.humanTasks(text.apply("workflowId"), pageSize).map(Api.HumanTask::id).toList();
      case "humanTask" -> client.humanTask(text.apply("key"));
      case "completeHumanTask" ->
          client.completeHumanTask(
              text.apply("key"), data, new DecisionOptions().revision(text.apply("revision")));
      case "upload", "download" -> transfer(client, text);
      case "cancel" -> workflow.cancel();
      case "terminate" -> workflow.terminate();
      case "delete" -> {
        if (command.has("children")) {
          workflow.deleteWithChildren();
        } else {
          workflow.delete();
        }
        yield null;
      }
      case "pause" -> workflow.pause();
      case "resume" -> workflow.resume();
      case "retry" -> workflow.retry();
      case "settle" ->
          workflow.settle(new ControlOptions().effect(StepEffect.NONE).stepKey(text.apply("key")));
      case "request" ->
          client.request(text.apply("method"), text.apply("path"), null, Object.class);
      case "search" ->
          client
              .search(text.apply("query"), pageSize)
              .map(Api.WorkflowSummary::workflowId)
              .toList();
      case "follow" -> follow(workflow, command.has("children"), Path.of(text.apply("path")));
      case "followToken" ->
          workflow
              .withRun(command.path("key").stringValue(null))
              .followToken(
                  Duration.ofMillis(command.get("count").asLong()), true, command.has("children"));
      case "events" -> follow(client, command);
      default -> throw new IllegalArgumentException("unknown op " + text.apply("op"));
    };
  }

  private static Object transfer(Client client, UnaryOperator<String> text) throws IOException {
    Path path = Path.of(text.apply("path"));
    if ("upload".equals(text.apply("op"))) {
      return client.upload(Files.readAllBytes(path), text.apply("key"), text.apply("type"));
    }
    var reference = JSON.readValue(text.apply("dataJson"), Api.FileReference.class);
    return Files.write(path, client.download(reference)).toString();
  }

  private static Object start(Client client, UnaryOperator<String> text) throws IOException {
    StartOptions options =
        new StartOptions()
            .workflowId(text.apply("workflowId"))
            .onConflict(text.apply("onConflict"))
            .idempotencyKey(text.apply("idempotencyKey"));
    if (text.apply("startAt") != null) {
      options.startAt(OffsetDateTime.parse(text.apply("startAt")).toInstant());
    }
    Object input = JSON.readValue(Objects.toString(text.apply("inputJson"), "null"), Object.class);
    Api.StartedWorkflow started =
        client.start(Definition.untyped(text.apply("definition")), input, options).started();
    return object(
        "workflowId",
        started.workflowId(),
        "run",
        started.run(),
        "status",
        started.status(),
        "existing",
        started.existing(),
        "error",
        started.error());
  }

  private static Object follow(Workflow<?> workflow, boolean children, Path path)
      throws IOException {
    try (Stream<Api.FollowEvent> events =
            children ? workflow.followWithChildren() : workflow.follow();
        PrintStream file = new PrintStream(Files.newOutputStream(path), true, UTF_8)) {
      events.forEach(event -> file.println(JSON.valueToTree(event).toString()));
    }
    return null;
  }

  private static Object follow(Client client, JsonNode command) throws IOException {
    EventFeed feed =
        client.events(
            command.path("after").stringValue(null),
            List.of(JSON.treeToValue(command.get("types"), String[].class)),
            null);
    List<Api.FeedEvent> events =
        Stream.generate(feed::next).limit(command.get("count").asInt()).toList();
    return object("events", events, "cursor", feed.cursor());
  }
}
