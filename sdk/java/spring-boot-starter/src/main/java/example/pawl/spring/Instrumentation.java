package example.pawl.spring;

import example.pawl.Call;
import example.pawl.ClientMiddleware;
import example.pawl.Middleware;
import example.pawl.Step;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.Set;
import org.slf4j.MDC;

/** The middleware for MDC fields and Micrometer observations. */
final class Instrumentation {
  private Instrumentation() {}

  /** Baggage is payload, so only the chosen keys reach the log. */
  static Middleware logFields(Set<String> baggageKeys) {
    return (step, next) -> {
      step.baggage().entrySet().stream()
          .filter(entry -> baggageKeys.contains(entry.getKey()))
          .forEach(entry -> MDC.put(entry.getKey(), entry.getValue()));
      step.logFields().forEach((name, value) -> MDC.put(name, value.toString()));

      try {
        return next.call(step);
      } finally {
        MDC.clear(); // The handler's own fields must not reach the thread's next step either.
      }
    };
  }

  static Middleware steps(ObservationRegistry registry) {
    return (step, next) -> {
      ReceiverContext<Step> context =
          new ReceiverContext<>(
              (carrier, key) -> "traceparent".equals(key) ? carrier.traceparent() : null,
              Kind.CONSUMER);
      context.setCarrier(step);
      return Observation.createNotStarted("pawl.step", () -> context, registry)
          .contextualName("execute " + step.type())
          .lowCardinalityKeyValue("pawl.namespace", step.namespace())
          .lowCardinalityKeyValue("pawl.step.type", step.type())
          .highCardinalityKeyValue("pawl.workflow.id", step.workflowId())
          .highCardinalityKeyValue("pawl.run", step.run())
          .highCardinalityKeyValue("pawl.attempt", Integer.toString(step.attempt()))
          .observeChecked(() -> next.call(step));
    };
  }

  static ClientMiddleware calls(ObservationRegistry registry) {
    return (call, next) -> {
      SenderContext<Call> context =
          new SenderContext<>(
              (carrier, key, value) -> call.headers().putIfAbsent(key, value), Kind.CLIENT);
      context.setCarrier(call);
      Observation.createNotStarted("pawl.call", () -> context, registry)
          .contextualName("pawl " + call.operation())
          .lowCardinalityKeyValue("pawl.namespace", call.namespace())
          .lowCardinalityKeyValue("pawl.operation", call.operation())
          .observe(next);
    };
  }
}
