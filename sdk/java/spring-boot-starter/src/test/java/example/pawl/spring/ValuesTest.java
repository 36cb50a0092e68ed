package example.pawl.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static tools.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import example.pawl.Client;
import example.pawl.Connection;
import example.pawl.Definition;
import example.pawl.Event;
import example.pawl.JacksonCodec;
import example.pawl.JsonCodec;
import example.pawl.StepType;
import example.pawl.UpdateOptions;
import example.pawl.Worker;
import example.pawl.function.FunctionOptions;
import example.pawl.function.SignalType;
import example.pawl.function.UpdateType;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.Replay;
import example.pawl.test.TestNamespace;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JsonMapperBuilderCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import tools.jackson.databind.json.JsonMapper;

/** Values under an application's mapper. */
@PawlTest
@Timeout(300)
class ValuesTest {
  private static final Logger LOG = Logger.getLogger("example.pawl");
  private static final UpdateType<Void, Void> PING = new UpdateType<>("ping") {};
  private static final SignalType<Void> GO = new SignalType<>("go") {};
  private static final StepType<Invoice, Invoice> LOAD = new StepType<>("load") {};
  private static final StepType<List<Payment>, List<Payment>> PAY = new StepType<>("pay") {};
  private static final List<Payment> PAYMENTS = List.of(new Card("1"), new Cash(2));
  private static final Invoice INVOICE =
      new Invoice(
          new BigDecimal("100.00"),
          OffsetDateTime.parse("2027-03-31T21:30-04:00"),
          ZonedDateTime.parse("2027-01-01T10:00Z[Europe/London]"),
          new Account(7),
          new LinkedHashSet<>(Stream.of(DayOfWeek.values()).map(Slot::new).toList()));

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Card.class, name = "card"),
    @JsonSubTypes.Type(value = Cash.class, name = "cash")
  })
  sealed interface Payment {}

  record Card(String number) implements Payment {}

  record Cash(int coins) implements Payment {}

  record Slot(DayOfWeek day) {}

  record Invoice(
      BigDecimal total,
      OffsetDateTime issued,
      ZonedDateTime due,
      Account account,
      Set<Slot> slots) {}

  static final class Account {
    public String name = "main";
    private final long cents;

    Account() {
      this(0);
    }

    Account(long cents) {
      this.cents = cents;
    }

    @Override
    public String toString() {
      return name + " " + cents;
    }
  }

  static final class Intact {
    @JsonFormat(shape = JsonFormat.Shape.STRING)
    public BigDecimal total = new BigDecimal("1.50");

    public BigDecimal round = new BigDecimal("100");
    public OffsetDateTime issued = OffsetDateTime.parse("2027-03-31T21:30Z");
    public List<Payment> payments = PAYMENTS;
    private final Object lock = new Object();
    @JsonIgnore private int ignored;
    private boolean isActive;

    public boolean isActive() {
      return isActive;
    }

    public void setActive(boolean value) {
      isActive = value;
      ignored = lock.hashCode();
    }
  }

  record Before(String id, int age) {}

  record After(String id, boolean gift, String phone) {
    public boolean isValid() {
      return true;
    }
  }

  private final List<String> lines = new CopyOnWriteArrayList<>();
  private ApplicationContextRunner application;

  @BeforeEach
  void configure(TestNamespace namespace) {
    LOG.setFilter(record -> lines.add(record.getMessage()));
    application =
        new ApplicationContextRunner()
            .withBean(
                JsonMapper.class,
                () -> JsonMapper.builder().enable(FAIL_ON_UNKNOWN_PROPERTIES).build())
            .withConfiguration(AutoConfigurations.of(PawlAutoConfiguration.class))
            .withPropertyValues(
                "pawl.url=" + namespace.connection().url(),
                "pawl.token=" + namespace.connection().token(),
                "pawl.namespace=" + namespace.name());
  }

  @AfterEach
  void releaseTheLog() {
    LOG.setFilter(null);
  }

  Connection connect(String... properties) {
    AtomicReference<Connection> connection = new AtomicReference<>();
    application
        .withPropertyValues(properties)
        .run(context -> connection.set(context.getBean(Connection.class)));
    return connection.get();
  }

  private static Worker workerOf(Connection connection) {
    return Worker.builder()
        .connection(connection)
        .cacheSize(0)
        .build()
        .handle(LOAD, (input, step) -> input)
        .handle(PAY, (input, step) -> input);
  }

  private static WorkflowFunction<Invoice, String> billing(
      String version, FunctionOptions options) {
    return new WorkflowFunction<>(
        "bill",
        version,
        (ctx, input) -> {
          ctx.start(LOAD, INVOICE).get();
          Invoice loaded = ctx.start(LOAD, input).get();
          ctx.next(PING).get().reply(null);
          ctx.next(GO).get();
          return "1.0.0".equals(ctx.version())
              ? loaded.total() + " " + loaded.issued()
              : loaded + " " + ctx.start(PAY, PAYMENTS).get();
        },
        options) {};
  }

  @Test
  void aNewVersionHasExactValuesWhileAnOldRunReplays() {
    checkNewVersion("pawl.exact-values=true", new FunctionOptions().exactValues());
  }

  @Test
  void safeDefaultsIncludeExactValues() {
    checkNewVersion("pawl.defaults=safe", new FunctionOptions().defaults("safe"));
  }

  @Test
  void safeDefaultsSendNumbersAndOffsetsToYaml(TestNamespace namespace) {
    namespace.deploy(
        """
        document: { dsl: 1.0.3, namespace: default, name: types, version: 1.0.0 }
        do:
          - load:
              call: load
              output:
                as: '[($workflow.input.total | type), (.total | type), .issued, .account.cents]'
        """);

    Connection safe = connect("pawl.defaults=safe");
    try (Worker worker = workerOf(safe);
        Client client = new Client(safe)) {
      worker.start();
      assertThat(client.start(new Definition<Invoice, List<String>>("types") {}, INVOICE).result())
          .containsExactly("number", "number", "2027-03-31T21:30:00-04:00", "7");
    }
  }

  private void checkNewVersion(String property, FunctionOptions options) {
    Connection plain = connect();
    var old = billing("1.0.0", new FunctionOptions());
    try (Worker worker = workerOf(plain);
        Client client = new Client(plain)) {
      worker.register(old).start();
      client.workflow("old").updateWithStart(old, INVOICE, PING, null);
    }
    for (String loss :
        List.of(
            "total loses the scale",
            "issued loses its offset",
            "due loses its offset",
            "cents is not sent",
            "slots loses the order")) {
      assertThat(lines).filteredOn(line -> line.contains(loss)).as(loss).hasSize(1);
    }
    assertThat(lines).anyMatch(line -> line.contains("pawl.defaults=safe"));

    Connection exact = connect(property);
    var next = billing("2.0.0", options.also("1.0.0"));
    assertThat(Replay.openRuns(exact, next)).isEqualTo(1);
    try (Worker worker = workerOf(exact);
        Client client = new Client(exact)) {
      worker.register(next).start();
      client.workflow("old").signal(GO);
      assertThat(client.workflow("old").result()).isEqualTo("100 2027-04-01T01:30Z");

      var run = client.start(next, INVOICE);
      run.update(PING, null);
      run.signal(GO);
      assertThat(run.result()).isEqualTo(INVOICE + " " + PAYMENTS);
    }
  }

  @Test
  void anExplicitNullIsStillNoPrimitive() {
    JsonCodec codec = connect("pawl.exact-values=true").codec();
    assertThatIOException()
        .isThrownBy(() -> codec.read("{\"age\":null}".getBytes(UTF_8), Before.class));
  }

  @Test
  void aMapperOfJackson2IsRejectedUnlessTheApplicationHasChosenAnother() {
    Class<?> older = com.fasterxml.jackson.databind.ObjectMapper.class;
    application.withBean(older).run(context -> assertThat(context).hasNotFailed());
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(PawlAutoConfiguration.class))
        .withBean(older)
        .run(context -> assertThat(context).getFailure().hasMessageContaining("of Jackson 2"));
  }

  static class Upgraded {
    @Bean
    @Order(-1)
    JsonMapperBuilderCustomizer jackson2() {
      return JacksonCodec::useJackson2Formats;
    }
  }

  @Test
  void theFormatsOfJackson2YieldToTheApplicationsSettings(TestNamespace namespace) {
    List<Object> value = List.of(Month.MARCH, Locale.US, ChronoUnit.DAYS);
    ApplicationContextRunner boot =
        new ApplicationContextRunner()
            .withConfiguration(
                AutoConfigurations.of(JacksonAutoConfiguration.class, PawlAutoConfiguration.class))
            .withPropertyValues(
                "pawl.url=" + namespace.connection().url(),
                "pawl.token=" + namespace.connection().token());
    ApplicationContextRunner upgraded = boot.withUserConfiguration(Upgraded.class);
    String setting = "spring.jackson.datatype.enum.write-enums-using-to-string=true";

    Map.of(
            boot,
            "[3,'en-US','Days']",
            boot.withPropertyValues("spring.jackson.use-jackson2-defaults=true"),
            "[2,'en-US','DAYS']",
            upgraded,
            "['MARCH','en_US','DAYS']",
            upgraded.withPropertyValues(setting),
            "['MARCH','en_US','Days']")
        .forEach((runner, json) ->
            runner.run(context ->
                assertThat(context.getBean(Connection.class).codec().write(value))
                    .asString(UTF_8)
                    .isEqualTo(json.replace('\'', '"'))));
  }

  static final class Label {
    private final List<String> lines = new ArrayList<>();

    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public final List<String> derived = new ArrayList<>();

    public List<String> getLines() {
      return lines;
    }
  }

  @Test
  void aListThatTheMapperCannotSetIsLogged() throws IOException {
    new JacksonCodec(new JsonMapper())
        .read("{\"lines\":[\"a\"],\"derived\":[\"b\"]}".getBytes(UTF_8), Label.class);
    assertThat(lines).singleElement().asString().contains("lines arrives empty");
  }

  record Unported(@com.fasterxml.jackson.databind.annotation.JsonSerialize String orderId) {}

  @com.fasterxml.jackson.databind.annotation.JsonNaming
  @tools.jackson.databind.annotation.JsonNaming
  record Ported(String orderId) {}

  @Test
  void aValueThatDependsOnJackson2IsRejected() throws IOException {
    JsonCodec codec = connect().codec();
    Object tree = new com.fasterxml.jackson.databind.ObjectMapper().createObjectNode().put("a", 1);

    assertThatIOException().isThrownBy(() -> codec.write(tree)).withMessageContaining("Jackson 2");
    assertThatIOException()
        .isThrownBy(() -> codec.write(List.of(new Unported("1"))))
        .withMessageContaining("JsonSerialize");
    assertThatIOException()
        .isThrownBy(() -> codec.read("{}".getBytes(UTF_8), Unported.class))
        .withMessageContaining("JsonSerialize");
    assertThat(codec.write(new Ported("1"))).asString(UTF_8).isEqualTo("{\"orderId\":\"1\"}");
  }

  @Test
  void onlyALossIsLogged() throws IOException {
    JsonCodec codec = connect().codec();
    Intact intact = new Intact();
    intact.setActive(true);
    codec.read(codec.write(intact), Intact.class);
    connect("pawl.exact-values=true").codec().write(INVOICE);
    assertThat(lines).isEmpty();

    codec.write(PAYMENTS);
    assertThat(lines).hasSize(2).allMatch(line -> line.contains("loses its type ID"));
  }

  @Test
  void aValueThatYamlMayReadGetsAnotherRemedyThanTheExactCodec() throws IOException {
    connect().codec().write(INVOICE);
    assertThat(lines)
        .anyMatch(line -> line.contains("let its reader set the scale"))
        .noneMatch(line -> line.contains("JacksonCodec.exact") || line.contains("exact-values"));
  }

  record Page<T>(T first, @JsonFormat(shape = JsonFormat.Shape.NUMBER) BigDecimal sum) {}

  @Test
  void theExactCodecCoversGenericTypesAndFollowsAnnotations() throws IOException {
    JsonCodec codec = connect("pawl.exact-values=true").codec();
    assertThat(codec.write(new Page<>(new Cash(2), BigDecimal.ONE)))
        .asString(UTF_8)
        .isEqualTo("{\"first\":{\"@type\":\"cash\",\"coins\":2},\"sum\":1}");

    BigDecimal wide = new BigDecimal("12345678901234567890123.4500");
    assertThat(codec.read(codec.write(wide), BigDecimal.class)).isEqualTo(wide);
  }

  private static <T> Void greet(
      WorkflowContext ctx, T customer, StepType<T, T> step, SignalType<T> moved) {
    ctx.start(step, ctx.start(step, customer).get()).get();
    while (true) {
      ctx.start(step, ctx.next(moved).get()).get();
      ctx.next(PING).get().reply(null);
    }
  }

  @Test
  void releasesWithDifferentFieldsServeOneRunInTurn() {
    StepType<After, After> step = new StepType<>("greet") {};
    var old =
        new WorkflowFunction<Before, Void>(
            "greet",
            "1.0.0",
            (ctx, input) ->
                greet(
                    ctx,
                    input,
                    new StepType<Before, Before>("greet") {},
                    new SignalType<Before>("moved") {})) {};
    var next =
        new WorkflowFunction<After, Void>(
            "greet",
            "1.0.0",
            (ctx, input) -> greet(ctx, input, step, new SignalType<After>("moved") {})) {};

    Connection connection = connect();
    for (var release : List.of(old, next, old, next)) {
      try (Worker worker = workerOf(connection);
          Client client = new Client(connection)) {
        worker
            .register(release)
            .handle(step, (input, unused) -> new After(input.id(), true, "555"))
            .start();
        var run = client.workflow("customer");
        Object invalid = Map.of("unknown", 1); // A replay must reject it again.
        Object valid = release == old ? new Before("b", 1) : Map.of("id", "b", "gift", true);

        Stream.of(invalid, valid)
            .forEach(data ->
                run.signalWithStart(old, new Before("a", 40), new Event("moved").data(data)));
        run.update(PING, null, new UpdateOptions().timeout(Duration.ofMinutes(1)));
      }
    }
    assertThat(lines).filteredOn(line -> line.contains("rejected a message")).hasSize(4);
  }
}
