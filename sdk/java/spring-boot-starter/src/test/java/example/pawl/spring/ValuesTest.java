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
import example.pawl.function.SignalType;
import example.pawl.function.UpdateType;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.internal.codec.MappedCodec;
import example.pawl.test.PawlTest;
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
    private final transient Object lock = new Object();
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

  record After(String id, int age, boolean gift, String phone) {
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

  @Test
  void aFunctionHasExactValues() {
    var bill =
        new WorkflowFunction<Invoice, String>(
            "bill",
            "1.0.0",
            (ctx, input) -> ctx.start(LOAD, input).get() + " " + ctx.start(PAY, PAYMENTS).get()) {};

    Connection connection = connect();
    try (Worker worker = workerOf(connection);
        Client client = new Client(connection)) {
      worker.register(bill).start();
      assertThat(client.execute(bill, INVOICE)).isEqualTo(INVOICE + " " + PAYMENTS);
    }
    assertThat(lines).noneMatch(line -> line.contains("loses"));
  }

  @Test
  void theRemovedPropertyAndOtherDefaultsAreRejected() {
    assertThat(connect("pawl.defaults=safe")).isNotNull();
    Map.of(
            "pawl.exact-values=true", "pawl.exact-values was removed",
            "pawl.exactValues=false", "pawl.exact-values was removed",
            "pawl.defaults=save", "must be \"safe\"")
        .forEach((property, message) ->
            application
                .withPropertyValues(property)
                .run(context ->
                    assertThat(context).getFailure().rootCause().hasMessageContaining(message)));
  }

  @Test
  void yamlReceivesNumbersAndOffsets(TestNamespace namespace) {
    namespace.deploy(
        """
        document: { dsl: 1.0.3, namespace: default, name: types, version: 1.0.0 }
        do:
          - load:
              call: load
              output:
                as: '[($workflow.input.total | type), (.total | type), .issued, .account.cents]'
        """);

    Connection safe = connect();
    try (Worker worker = workerOf(safe);
        Client client = new Client(safe)) {
      worker.start();
      assertThat(client.start(new Definition<Invoice, List<String>>("types") {}, INVOICE).result())
          .containsExactly("number", "number", "2027-03-31T21:30:00-04:00", "7");
    }
  }

  @Test
  void anExplicitNullIsStillNoPrimitive() {
    JsonCodec codec = MappedCodec.forFunction(connect().codec());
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
  void aFinalListIsFilled() throws IOException {
    Label label =
        (Label)
            new JacksonCodec(new JsonMapper())
                .read("{\"lines\":[\"a\"],\"derived\":[\"b\"]}".getBytes(UTF_8), Label.class);
    assertThat(label.getLines()).containsExactly("a");
    assertThat(label.derived).isEmpty();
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
    codec.write(PAYMENTS);
    MappedCodec.forFunction(codec).write(INVOICE);
    assertThat(lines).isEmpty();

    codec.write(INVOICE);
    assertThat(lines)
        .satisfiesExactly(
            line -> assertThat(line).contains("total loses the scale", "let its reader set"),
            line -> assertThat(line).contains("due loses its offset or time zone"));
  }

  record Page<T>(T first, @JsonFormat(shape = JsonFormat.Shape.NUMBER) BigDecimal sum) {}

  @Test
  void theCodecOfFunctionsCoversGenericTypesAndFollowsAnnotations() throws IOException {
    JsonCodec codec = MappedCodec.forFunction(connect().codec());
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
            .handle(step, (input, unused) -> new After(input.id(), input.age(), true, "555"))
            .start();
        var run = client.workflow("customer");
        Object invalid = Map.of("age", "many"); // A replay must reject it again.
        Object valid =
            release == old ? new Before("b", 1) : Map.of("id", "b", "age", 1, "gift", true);

        Stream.of(invalid, valid)
            .forEach(data ->
                run.signalWithStart(old, new Before("a", 40), new Event("moved").data(data)));
        run.update(PING, null, new UpdateOptions().timeout(Duration.ofMinutes(1)));
      }
    }
    assertThat(lines).filteredOn(line -> line.contains("rejected a message")).hasSize(4);
  }
}
