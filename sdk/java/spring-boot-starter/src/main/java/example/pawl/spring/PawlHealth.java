package example.pawl.spring;

import example.pawl.Client;
import example.pawl.PawlException;
import example.pawl.Worker;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The Actuator indicator "pawl". Only its nested class needs the health API. */
final class PawlHealth {
  private final WorkerLifecycle lifecycle;
  private final Deployer deployer;
  private final Client client;

  PawlHealth(WorkerLifecycle lifecycle, Deployer deployer, Client client) {
    this.lifecycle = lifecycle;
    this.deployer = deployer;
    this.client = client;
  }

  /** Passes the status and the details to {@code build}. */
  <T> T check(BiFunction<String, Map<String, String>, T> build) {
    Map<String, String> details = new TreeMap<>();
    Worker worker = lifecycle.worker().orElse(null);
    boolean isUp = true;
    if (worker != null) {
      Worker.State state = worker.state();
      boolean isStalled = worker.isStalled();
      isUp = state == Worker.State.SERVING && !isStalled;
      details.put("worker", state.name().toLowerCase(Locale.ROOT));
      if (isStalled) {
        details.put("functions", "stalled");
      }
      worker.error().ifPresent(error -> details.put("error", error.getMessage()));
    } else {
      try {
        client.request("GET", "/readyz", null, Object.class);
      } catch (PawlException e) {
        isUp = false;
        details.put("error", e.getMessage());
      }
    }
    String failure = deployer.failure();
    if (failure != null) {
      details.put("definitions", failure);
    }
    return build.apply(isUp && failure == null ? "UP" : "DOWN", details);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  @ConditionalOnProperty(name = "management.health.pawl.enabled", matchIfMissing = true)
  static class Indicator {
    @Bean
    HealthIndicator pawlHealthIndicator(PawlHealth health) {
      return () ->
          health.check((status, details) -> Health.status(status).withDetails(details).build());
    }
  }
}
