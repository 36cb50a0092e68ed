package example.pawl.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.pawl.Api;
import example.pawl.Client;
import example.pawl.ClientMiddleware;
import example.pawl.Definition;
import example.pawl.Middleware;
import example.pawl.PawlException;
import example.pawl.StartOptions;
import example.pawl.Step;
import example.pawl.StepException;
import example.pawl.StepType;
import example.pawl.function.WorkflowFunction;
import example.pawl.test.PawlTest;
import example.pawl.test.TestNamespace;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Positive;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.MDC;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.annotation.Validated;

/** An application with a database and the Actuator. */
@PawlTest
@Timeout(120)
@SpringBootTest(
    classes = ApplicationTest.Application.class,
    properties = {
      "pawl.functions.cache-size=0",
      "pawl.mdc-baggage=tenant,absent",
      "pawl.deploy=classpath:workflows/*.yaml",
      "spring.jackson.property-naming-strategy=SNAKE_CASE"
    })
class ApplicationTest {
  static final Definition<Object, Map<String, Object>> PAY = new Definition<>("pay") {};
  private static final List<String> SEEN = new CopyOnWriteArrayList<>();

  record Charge(String orderId, @Positive int amount) {}

  record Receipt(String orderId, Map<String, String> logFields) {}

  @Validated
  static class Payments {
    @Autowired private JdbcTemplate database;

    @PawlStep("payment.charge")
    @Transactional
    Receipt charge(@Valid Charge charge, Step step) {
      database.update("insert into charges values (?)", charge.orderId());
      if (charge.amount() > 100) {
        throw new StepException("https://example.com/declined", step.workflowId());
      }
      return new Receipt(charge.orderId(), MDC.getCopyOfContextMap());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {
    @Bean
    Payments payments(JdbcTemplate database) {
      database.execute("create table charges (id varchar)");
      return new Payments();
    }

    @Bean
    WorkflowFunction<Charge, String> checkout() {
      StepType<Charge, Receipt> charge = new StepType<>("payment.charge") {};
      return new WorkflowFunction<>(
          "checkout", "1.0.0", (ctx, input) -> ctx.start(charge, input).get().orderId()) {};
    }

    @Bean
    Middleware noteSteps() {
      return (step, next) -> {
        SEEN.add(step.type());
        return next.call(step);
      };
    }

    @Bean
    ClientMiddleware noteCalls() {
      return (call, next) -> {
        SEEN.add(call.operation());
        next.run();
      };
    }
  }

  @Autowired private Client client;
  @Autowired private JdbcTemplate database;

  private Api.WorkflowError errorOf(Object input) {
    return assertThrows(PawlException.class, () -> client.execute(PAY, input)).problem();
  }

  @Test
  void aFunctionBeanIsDeployedAndServed(@Autowired WorkflowFunction<Charge, String> checkout) {
    assertThat(client.execute(checkout, new Charge("function", 5))).isEqualTo("function");
  }

  @Test
  void aFailedStepRollsItsTransactionBack() {
    client.execute(PAY, new Charge("paid", 1));
    assertThat(errorOf(new Charge("declined", 101)).type()).endsWith("/declined");
    assertThat(database.queryForList("select id from charges", String.class))
        .contains("paid")
        .doesNotContain("declined");
  }

  @Test
  void invalidInputIsAValidationError() {
    Api.WorkflowError violation = errorOf(new Charge("free", 0));
    assertThat(violation.type()).endsWith("/validation");
    assertThat(violation.detail()).contains("amount");
    assertThat(errorOf(Map.of("amount", "many")).type()).endsWith("/validation");
  }

  @Test
  void aStepHasTheApplicationsMapperLogFieldsAndMiddleware() {
    var workflow =
        client.start(
            PAY,
            new Charge("a", 1),
            new StartOptions().workflowId("w").baggage(Map.of("tenant", "acme", "user", "ada")));
    assertThat(workflow.result())
        .isEqualTo(
            Map.of(
                "order_id",
                "a",
                "log_fields",
                Map.of(
                    "workflowId",
                    "w",
                    "run",
                    workflow.run(),
                    "stepType",
                    "payment.charge",
                    "tenant",
                    "acme",
                    "attempt",
                    "1")));
    assertThat(SEEN).contains("deploy", "start", "payment.charge");
  }

  @Test
  void stepsAndCallsAreObserved(@Autowired MeterRegistry meters) {
    errorOf(new Charge("b", 101));
    assertThat(
            meters
                .get("pawl.step")
                .tags("pawl.step.type", "payment.charge", "error", "StepException")
                .timer()
                .count())
        .isPositive();
    assertThat(
            meters
                .get("pawl.call")
                .tags("pawl.operation", "execute", "error", "PawlException")
                .timer()
                .count())
        .isPositive();
  }

  @Test
  void theActuatorShowsTheWorker(@Autowired HealthEndpoint health) {
    await().forever().until(() -> Status.UP.equals(health.healthForPath("pawl").getStatus()));
  }

  @Test
  void editorsKnowTheProperties() throws Exception {
    assertThat(
            Files.readString(Path.of("target/classes/META-INF/spring-configuration-metadata.json")))
        .contains("pawl.worker.drain-timeout", "The credential.", "pawl.mdc-baggage");
  }

  @Nested
  class Inside {
    @Test
    void theTestAndTheContextShareANamespace(TestNamespace namespace, @Autowired Client injected) {
      assertThat(injected).isSameAs(client);
      assertThat(client.namespace()).isEqualTo(namespace.name()).startsWith("test-");
    }
  }
}
