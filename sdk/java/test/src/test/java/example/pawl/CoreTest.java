package example.pawl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.pawl.function.WorkflowFunction;
import example.pawl.otel.Tracing;
import example.pawl.test.PawlTest;
import example.pawl.test.TestNamespace;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** What the conformance suite does not cover. */
@PawlTest
@Timeout(120)
class CoreTest {
  record Item(String name, Instant at) {}

  private static final Item ITEM = new Item("a", Instant.EPOCH);
  private static final StepType<List<Item>, Item> FIRST = new StepType<>("first") {};
  private static final Definition<List<Item>, Item> TYPED = new Definition<>("only") {};
  private static final Definition<Object, Object> ONLY = Definition.untyped("only");

  private static void deploy(TestNamespace namespace, String version, String tasks) {
    namespace.deploy(
        "document: {dsl: '1.0.3', namespace: a, name: only, version: '"
            + version
            + "', metadata: {pawl: {defaults: standard}}}\ndo: ["
            + tasks
            + "]");
  }

  private static PawlException fails(String code, Outcome outcome, Executable call) {
    PawlException error = assertThrows(PawlException.class, call);
    assertEquals(
        List.of(code, outcome), List.of(error.code(), error.outcome()), error.getMessage());
    return error;
  }

  @Test
  void handlesKeepTheirTypes(TestNamespace namespace, Client client, Worker worker) {
    deploy(namespace, "1.0.0", "a: {call: first}");
    worker.handle(FIRST, (items, step) -> items.get(0)).start();
    assertEquals(ITEM, client.execute(TYPED, List.of(ITEM)));
    PawlException mismatch =
        fails(
            "WORKFLOW_FAILED",
            Outcome.ACCEPTED,
            () -> client.execute(ONLY, Map.of("not", "a list")));
    assertTrue(mismatch.problem().type().endsWith("validation"));
    fails(
        "INVALID",
        Outcome.ACCEPTED,
        () -> client.execute(new Definition<List<Item>, Integer>("only") {}, List.of(ITEM)));
    fails("INVALID", Outcome.NONE, () -> client.start(ONLY, Double.NaN));
    assertEquals(3, client.count("definition = only"));
  }

  @Test
  void reusedThreadsServeManySteps(TestNamespace namespace, Client client) {
    deploy(namespace, "1.0.0", "a: {for: {in: '[range(50)]'}, do: [b: {call: any}]}");
    AtomicInteger threads = new AtomicInteger();
    try (Worker worker =
        Worker.builder()
            .connection(namespace.connection())
            .threadFactory(task -> {
              threads.incrementAndGet();
              return new Thread(task);
            })
            .build()) {
      worker.handle("any", step -> 1).start();
      assertEquals(1, client.execute(ONLY, Map.of()));
    }
    assertTrue(threads.get() > 0 && threads.get() < 50, threads.toString());
  }

  /** Before Java 25.0.3, the timer of an idle virtual thread can delay the sleeps of all others. */
  @Test
  void noVirtualThreadStaysIdle(TestNamespace namespace, Client client)
      throws InterruptedException {
    deploy(namespace, "1.0.0", "a: {for: {in: '[range(5)]'}, do: [b: {call: any}]}");
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    try (Worker worker =
        Worker.builder()
            .connection(namespace.connection())
            .threadFactory(Thread.ofVirtual().factory())
            .build()) {
      worker.handle(
          "any",
          step -> {
            threads.add(Thread.currentThread());
            return Thread.currentThread().isVirtual();
          });
      worker.start();
      assertEquals(true, client.execute(ONLY, Map.of()));
      for (Thread thread : threads) {
        assertTrue(thread.join(Duration.ofSeconds(20)), thread + " waits for another step");
      }
    }
  }

  @Test
  void aHandlerHasTheApplicationsClassLoader(TestNamespace namespace, Client client) {
    deploy(namespace, "1.0.0", "a: {call: any}");
    Thread starter = Thread.currentThread();
    ClassLoader before = starter.getContextClassLoader();
    ClassLoader application = new ClassLoader(before) {};

    starter.setContextClassLoader(application);
    try (Worker worker = Worker.builder().connection(namespace.connection()).build()) {
      worker.handle("any", step -> Thread.currentThread().getContextClassLoader() == application);
      worker.start();
      assertEquals(true, client.execute(ONLY, Map.of()));
    } finally {
      starter.setContextClassLoader(before);
    }
  }

  @Test
  void computingHandlersStallNeitherStepsNorFunctions(TestNamespace namespace, Client client)
      throws InterruptedException {
    deploy(namespace, "1.0.0", "a: {call: compute}");
    int processors = Runtime.getRuntime().availableProcessors();
    CountDownLatch computing = new CountDownLatch(processors);
    AtomicBoolean isReleased = new AtomicBoolean();
    StepType<Integer, Integer> increment = new StepType<>("increment") {};
    WorkflowFunction<Integer, Integer> further =
        new WorkflowFunction<>("further", "1.0.0", (ctx, n) -> ctx.start(increment, n).get()) {};

    try (Worker worker =
        Worker.builder().connection(namespace.connection()).concurrency(processors + 2).build()) {
      worker.handle(
          "compute",
          step -> {
            computing.countDown();
            while (!isReleased.get()) {
              Thread.onSpinWait();
            }
            return 0;
          });
      worker.handle(increment, (n, step) -> n + 1).register(further).start();
      try {
        for (int i = 0; i < processors; i++) {
          client.start(ONLY, Map.of());
        }
        computing.await();
        assertEquals(2, client.execute(further, 1));
      } finally {
        isReleased.set(true);
      }
    }
  }

  @Test
  void anOperatorRepairsAWorkflow(TestNamespace namespace, Client client) {
    for (String version : List.of("1.0.0", "2.0.0")) {
      deploy(namespace, version, "a: {call: absent}, b: {call: absent}, c: {call: absent}");
    }
    Workflow<Object> workflow =
        client.start(
            ONLY,
            Map.of(),
            new StartOptions().version("1.0.0").priority(1).attributes(Map.of("shop", "a")));
    fails("TIMEOUT", Outcome.NONE, () -> workflow.result(Duration.ofMillis(50)));
    workflow.terminate(new ControlOptions().dryRun(true));
    workflow.pause(new ControlOptions().reason("repair"));
    workflow.set(new ControlOptions().variables(Map.of("fixed", true)));
    workflow.migrate(new ControlOptions().version("2.0.0").repeat(true));
    workflow.move(new ControlOptions().task("c").input(Map.of()));
    Api.Workflow shown = workflow.show();
    assertEquals(
        List.of("2.0.0", Map.of("fixed", true), Map.of("shop", "a")),
        List.of(shown.version(), shown.variables(), shown.attributes()));
    workflow.resume();
    workflow.skip(new ControlOptions().output(7));
    assertEquals(7, workflow.result());
    assertNotEquals(
        workflow.run(),
        workflow.fork(new ControlOptions().task("c").input(Map.of()).workflowId("fork")).run());
    client.workflow("fork").terminate();
    client.workflow("fork").delete();
    fails("NOT_FOUND", Outcome.NONE, () -> client.workflow("fork").show());
    assertEquals(0, client.incidents().count());
  }

  @Test
  void anInterruptEndsAWait(TestNamespace namespace, Client client) {
    deploy(namespace, "1.0.0", "a: {call: absent}");
    Workflow<Object> workflow = client.start(ONLY, Map.of());
    Thread.currentThread().interrupt();
    fails("CANCELLED", Outcome.NONE, workflow::result);
    assertTrue(Thread.interrupted());
  }

  @Test
  void theCallersHttpClientIsUsedUnlessItRedirects(TestNamespace namespace) {
    AtomicInteger requests = new AtomicInteger();
    CookieManager counter =
        new CookieManager() {
          @Override
          public Map<String, List<String>> get(URI uri, Map<String, List<String>> headers)
              throws IOException {
            requests.incrementAndGet();
            return super.get(uri, headers);
          }
        };
    Connection.Builder connection =
        Connection.builder()
            .url(namespace.connection().url())
            .token(namespace.connection().token())
            .namespace(namespace.name());
    assertEquals(
        0,
        new Client(
                connection
                    .httpClient(HttpClient.newBuilder().cookieHandler(counter).build())
                    .build())
            .count(""));
    assertEquals(1, requests.get());
    connection.httpClient(
        HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build());
    fails("INVALID", Outcome.NONE, () -> new Client(connection.build()));
    assertFalse(connection.build().toString().contains(namespace.connection().token()));
  }

  @Test
  void theCallersHttpClientSendsConcurrentCallsAlone(TestNamespace namespace) throws Exception {
    deploy(namespace, "1.0.0", "a: {set: {done: true}}");
    Set<String> routes = ConcurrentHashMap.newKeySet();
    CookieManager recorder =
        new CookieManager() {
          @Override
          public Map<String, List<String>> get(URI uri, Map<String, List<String>> headers) {
            routes.add(uri.getPath().replaceAll(".*/", ""));
            return Map.of();
          }
        };
    Connection connection =
        Connection.builder()
            .url(namespace.connection().url())
            .token(namespace.connection().token())
            .namespace(namespace.name())
            .httpClient(HttpClient.newBuilder().cookieHandler(recorder).build())
            .build();
    ExecutorService callers = Executors.newFixedThreadPool(32);
    try (Client client = new Client(connection)) {
      Callable<Object> start = () -> client.start(ONLY, Map.of());
      for (Future<Object> started : callers.invokeAll(Collections.nCopies(128, start))) {
        started.get();
      }
    } finally {
      callers.shutdown();
    }
    assertEquals(Set.of("workflows"), routes);
  }

  @Test
  void stepsAndCallsHaveSpans(TestNamespace namespace, Client client, Worker worker) {
    deploy(namespace, "1.0.0", "a: {call: first}");
    InMemorySpanExporter spans = InMemorySpanExporter.create();
    OpenTelemetrySdk telemetry =
        OpenTelemetrySdk.builder()
            .setTracerProvider(
                SdkTracerProvider.builder()
                    .setSampler(Sampler.alwaysOn())
                    .addSpanProcessor(SimpleSpanProcessor.create(spans))
                    .build())
            .build();
    AtomicReference<String> attempt = new AtomicReference<>();
    AtomicReference<String> sent = new AtomicReference<>();
    worker
        .use(Tracing.steps(telemetry))
        .handle(
            "first",
            step -> {
              attempt.set(step.traceparent());
              throw new StepException("validation", "no");
            })
        .start();
    client
        .use(Tracing.calls(telemetry))
        .use((call, next) -> {
          sent.set(call.headers().get("traceparent"));
          next.run();
        });
    fails("WORKFLOW_FAILED", Outcome.ACCEPTED, () -> client.execute(ONLY, Map.of()));
    List<SpanData> ended = spans.getFinishedSpanItems();
    assertEquals(
        List.of("execute first validation", "pawl execute WORKFLOW_FAILED"),
        ended.stream()
            .map(span ->
                span.getName()
                    + " "
                    + span.getAttributes().get(AttributeKey.stringKey("error.type")))
            .toList());
    assertTrue(
        attempt.get().contains(ended.get(0).getTraceId() + "-" + ended.get(0).getParentSpanId()));
    assertTrue(sent.get().contains(ended.get(1).getSpanId()));
  }
}
