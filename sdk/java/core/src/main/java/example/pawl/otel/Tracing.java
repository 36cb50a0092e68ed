package example.pawl.otel;

import example.pawl.ClientMiddleware;
import example.pawl.Middleware;
import example.pawl.PawlException;
import example.pawl.Step;
import example.pawl.StepException;
import example.pawl.internal.Version;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Middleware that traces steps and calls. It needs opentelemetry-api on the class path. */
public final class Tracing {
  private static final W3CTraceContextPropagator W3C = W3CTraceContextPropagator.getInstance();

  private Tracing() {}

  /** Runs each step in a span, under the span of its attempt in the trace of the run. */
  public static Middleware steps(OpenTelemetry telemetry) {
    Tracer tracer = telemetry.getTracer("pawl", Version.VERSION);
    return (step, next) -> {
      Span span =
          tracer
              .spanBuilder("execute " + step.type())
              .setSpanKind(SpanKind.CONSUMER)
              .setParent(W3C.extract(Context.root(), step, new Traceparent()))
              .setAttribute("pawl.namespace", step.namespace())
              .setAttribute("pawl.workflow.id", step.workflowId())
              .setAttribute("pawl.run", step.run())
              .setAttribute("pawl.step.type", step.type())
              .setAttribute("pawl.attempt", step.attempt())
              .startSpan();
      Scope scope = span.makeCurrent();
      try (scope) {
        return next.call(step);
      } catch (Exception | Error e) {
        record(span, e);
        throw e;
      } finally {
        span.end();
      }
    };
  }

  /** Runs each call in a span, and sends that span as the traceparent unless the call has one. */
  public static ClientMiddleware calls(OpenTelemetry telemetry) {
    Tracer tracer = telemetry.getTracer("pawl", Version.VERSION);
    return (call, next) -> {
      Span span =
          tracer
              .spanBuilder("pawl " + call.operation())
              .setSpanKind(SpanKind.CLIENT)
              .setAttribute("pawl.namespace", call.namespace())
              .setAttribute("pawl.operation", call.operation())
              .startSpan();
      Scope scope = span.makeCurrent();
      try (scope) {
        W3C.inject(Context.current(), call.headers(), Map::putIfAbsent);
        next.run();
      } catch (RuntimeException e) {
        record(span, e);
        throw e;
      } finally {
        span.end();
      }
    };
  }

  private static void record(Span span, Throwable error) {
    String type =
        error instanceof StepException raised
            ? raised.type()
            : error instanceof PawlException failed ? failed.code() : error.getClass().getName();
    span.setAttribute("error.type", type)
        .setStatus(StatusCode.ERROR, error.toString())
        .recordException(error);
  }

  private static final class Traceparent implements TextMapGetter<Step> {
    @Override
    @SuppressWarnings("deprecation") // An application can have a release that still requires it.
    public Iterable<String> keys(Step step) {
      return List.of("traceparent");
    }

    @Override
    public @Nullable String get(@Nullable Step step, String key) {
      return step != null && "traceparent".equals(key) ? step.traceparent() : null;
    }
  }
}
