package example.pawl.spring;

import static example.pawl.spring.ApplicationTest.PAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import example.pawl.Client;
import example.pawl.Connection;
import example.pawl.Definition;
import example.pawl.Step;
import example.pawl.StepType;
import example.pawl.Worker;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.TestNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import javax.net.ServerSocketFactory;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Mockito;
import org.slf4j.MDC;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.validation.autoconfigure.ValidationAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.validation.annotation.Validated;

/** How an application starts and stops. */
@PawlTest
@Timeout(120)
class LifecycleTest {
  static class Echo {
    @PawlStep("${step:payment.charge}")
    Object charge(Step step, Map<String, Object> input) {
      return input;
    }
  }

  static class TwoInputs {
    @PawlStep("a")
    void run(String first, String second) {}
  }

  static class Asynchronous {
    @PawlStep("a")
    CompletableFuture<String> run() {
      return new CompletableFuture<>();
    }
  }

  static class Twice {
    @PawlStep("a")
    void one() {}

    @PawlStep("a")
    void two() {}
  }

  @Validated
  static class Final {
    @PawlStep("a")
    final void run() {}
  }

  static class Slow {
    final CountDownLatch started = new CountDownLatch(1);
    @Autowired private DataSource source;
    @Autowired private Worker worker;

    @PawlStep("payment.charge")
    Object charge() {
      started.countDown();
      await().forever().until(() -> worker.state() == Worker.State.DRAINING);
      // This pause would let a stop that does not wait close the data source.
      await().pollDelay(Duration.ofMillis(300)).until(() -> true);
      return new JdbcTemplate(source).queryForMap("select 1 as one");
    }
  }

  @TempDir private Path folder;
  private Connection cluster;
  private ApplicationContextRunner application;

  @BeforeEach
  void configure(TestNamespace namespace) throws IOException {
    cluster = namespace.connection();
    Files.writeString(
        folder.resolve("pay.yaml"),
        Files.readString(Path.of("src/test/resources/workflows/pay.yaml"))
            .replace("shop", namespace.name()));
    Files.writeString(folder.resolve("wrong.yaml"), "do: 3");
    application =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(PawlAutoConfiguration.class))
            .withPropertyValues(
                "pawl.url=" + cluster.url(),
                "pawl.token=" + cluster.token(),
                "pawl.namespace=" + namespace.name(),
                deploy("pay"));
  }

  private String deploy(String name) {
    return "pawl.deploy=file:" + folder + "/" + name + "*.yaml";
  }

  private static Health health(ApplicationContext context) {
    return context.getBean(HealthIndicator.class).health();
  }

  static class Virtual {
    @PawlStep("payment.charge")
    boolean charge() {
      return Thread.currentThread().isVirtual();
    }
  }

  @Test
  void handlersKeepPlatformThreadsInAnApplicationWithVirtualOnes(Client client) {
    application
        .withPropertyValues("spring.threads.virtual.enabled=true")
        .withBean(Virtual.class)
        .run(context ->
            assertThat(client.execute(Definition.untyped("pay"), Map.of())).isEqualTo(false));
  }

  @Test
  void underSpringBoot3TheErrorNamesTheUpgradeStep() {
    try (var version = Mockito.mockStatic(SpringBootVersion.class)) {
      version.when(SpringBootVersion::getVersion).thenReturn("3.5.16");
      application.run(context ->
          assertThat(context)
              .getFailure()
              .rootCause()
              .hasMessageContainingAll(
                  "Spring Boot 4", "3.5.16", "JacksonCodec::useJackson2Formats"));
    }
  }

  @Test
  void theHealthIsDownWhileAFunctionIsStalled(Client client) {
    CompletableFuture<Integer> gate = new CompletableFuture<>();
    WorkflowFunction<Integer, Integer> blocked =
        new WorkflowFunction<>("blocked", "1.0.0", (ctx, input) -> gate.get()) {};
    application
        .withBean(WorkflowFunction.class, () -> blocked)
        .withPropertyValues("pawl.functions.stall-timeout=100ms")
        .run(context -> {
          await().forever().until(() -> health(context).getStatus().equals(Status.UP));
          client.start(blocked, 0);
          await().forever().until(() -> health(context).getDetails().containsKey("functions"));
          assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);

          gate.complete(1);
          await().forever().until(() -> health(context).getStatus().equals(Status.UP));
        });
  }

  @Test
  void itStartsWhilePawlIsDown(Client client) throws IOException {
    try (Relay relay = new Relay(ServerSocketFactory.getDefault(), cluster.url())) {
      relay.isDown = true;
      application
          .withBean(Echo.class)
          .withPropertyValues("pawl.url=http://" + relay.address())
          .run(context -> {
            assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
            assertThat(health(context).getDetails())
                .containsEntry("worker", "starting")
                .containsKey("definitions");
            relay.isDown = false;
            await().forever().until(() -> Status.UP.equals(health(context).getStatus()));
            assertThat(client.execute(PAY, Map.of("a", 1))).isEqualTo(Map.of("a", 1));
          });
    }
  }

  @Test
  void itDrainsBeforeTheDataSourceCloses(Client client) {
    application
        .withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class))
        .withBean(Slow.class)
        .run(context -> {
          var workflow = client.start(PAY, Map.of());
          HikariDataSource source = context.getBean(HikariDataSource.class);
          context.getBean(Slow.class).started.await();
          context.close();
          assertThat(source.isClosed()).isTrue();
          assertThat(workflow.show().output()).isEqualTo(Map.of("ONE", 1));
        });
  }

  @Test
  void theDrainEndsAtItsTimeout(Client client) {
    application
        .withPropertyValues("pawl.worker.drain-timeout=1ms")
        .withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class))
        .withBean(Stuck.class)
        .run(context -> {
          var workflow = client.start(PAY, Map.of());
          Stuck stuck = context.getBean(Stuck.class);
          stuck.started.await();
          context.close();
          stuck.interrupted.await();
          assertThat(workflow.show().status()).isEqualTo("running");
        });
  }

  static class Registering {
    Registering(Worker worker) {
      worker.handle(
          new StepType<Object, Map<String, Boolean>>("payment.charge") {},
          (input, step) -> {
            boolean isClean = MDC.get("tenant") == null;
            MDC.put("tenant", "a");
            return Map.of("clean", isClean);
          });
    }
  }

  @Test
  void aBeanRegistersAHandleWhoseLogFieldsEndWithTheStep(Client client) {
    application
        .withBean(Registering.class)
        .run(context -> {
          for (int i = 0; i < 5; i++) {
            assertThat(client.execute(PAY, Map.of())).isEqualTo(Map.of("clean", true));
          }
        });
  }

  static class Stuck {
    final CountDownLatch started = new CountDownLatch(1);
    final CountDownLatch interrupted = new CountDownLatch(1);

    @PawlStep("payment.charge")
    void charge() throws InterruptedException {
      started.countDown();
      try {
        Thread.sleep(20_000);
      } catch (InterruptedException e) {
        interrupted.countDown();
        throw e;
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "TwoInputs, more than one parameter",
    "Asynchronous, is asynchronous",
    "Twice, has the step type a",
    "Final, would bypass the proxy"
  })
  void aWrongMethodFailsTheStart(String name, String message) throws ClassNotFoundException {
    application
        .withConfiguration(AutoConfigurations.of(ValidationAutoConfiguration.class))
        .withBean(Class.forName(getClass().getName() + "$" + name))
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining(message)
                .hasStackTraceContaining(name + "."));
  }

  @Test
  void wrongPropertiesFailTheStart() {
    Map.of(
            deploy("wrong"),
            "wrong.yaml]: INVALID",
            deploy("absent"),
            "matches no file",
            "pawl.token=wrong",
            "UNAUTHENTICATED",
            "pawl.url=pawl:4780",
            "http://HOST:PORT",
            "pawl.worker.concurrency=0",
            "must be from 1",
            "pawl.worker.disabled-steps=typo",
            "[typo], but the step types are [payment.charge]")
        .forEach((property, message) ->
            application
                .withBean(Echo.class)
                .withPropertyValues(property)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message)));
  }

  @ParameterizedTest
  @CsvSource({"pawl.worker.enabled=false", "pawl.worker.disabled-steps=payment.charge"})
  void withoutStepsTheHealthIsThatOfTheGateway(String property) {
    application
        .withBean(Echo.class)
        .withPropertyValues(property)
        .run(context -> {
          assertThat(context.getBean(Worker.class).state()).isEqualTo(Worker.State.STOPPED);
          assertThat(health(context).getStatus()).isEqualTo(Status.UP);
        });
  }

  @Test
  void itCanBeTurnedOff() {
    application
        .withPropertyValues("pawl.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(Client.class));
    application
        .withPropertyValues("management.health.pawl.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(HealthIndicator.class));
  }

  @Test
  void theTokenComesFromAFileOrABean() throws IOException {
    Path file = Files.writeString(folder.resolve("token"), cluster.token());
    application
        .withPropertyValues("pawl.token=", "pawl.token-file=" + file, "pawl.headers.X-Tenant=a")
        .run(context ->
            assertThat(context.getBean(Connection.class).headers())
                .isEqualTo(Map.of("X-Tenant", "a")));
    application
        .withPropertyValues("pawl.token=wrong")
        .withBean(ConnectionCustomizer.class, () -> builder -> builder.tokenSource(cluster::token))
        .run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  void anSslBundleSuppliesTheTrust() throws Exception {
    String command =
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a -addext subjectAltName=IP:127.0.0.1"
            + " -keyout key -out certificate";
    assertThat(
            new ProcessBuilder(command.split(" "))
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor())
        .isZero();
    String certificate = "file:" + folder + "/certificate";
    SslBundle server =
        SslBundle.of(
            new PemSslStoreBundle(
                PemSslStoreDetails.forCertificate(certificate)
                    .withPrivateKey("file:" + folder + "/key"),
                null));
    try (Relay relay =
        new Relay(server.createSslContext().getServerSocketFactory(), cluster.url())) {
      ApplicationContextRunner secure =
          application
              .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
              .withPropertyValues(
                  "pawl.deploy=",
                  "pawl.url=https://" + relay.address(),
                  "spring.ssl.bundle.pem.own.truststore.certificate=" + certificate);
      secure
          .withPropertyValues("pawl.ssl-bundle=own")
          .run(context -> assertThat(context.getBean(Client.class).count("")).isZero());
      secure.run(context -> {
        assertThatThrownBy(() -> context.getBean(Client.class).count(""))
            .hasMessageContaining("PKIX");
        assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
      });
    }
  }
}
