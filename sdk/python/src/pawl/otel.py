"""Tracing with OpenTelemetry. Needs the package `opentelemetry-api`, or the extra `otel`."""

from collections.abc import Generator
from typing import Any

from opentelemetry import trace
from opentelemetry.context import Context
from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

from pawl import __version__
from pawl._errors import PawlError, StepError
from pawl._middleware import Call, Middleware
from pawl._step import Step

__all__ = ["tracing"]

# The cluster understands only this format, whichever propagators the application has configured.
_W3C = TraceContextTextMapPropagator()


def _observe(span: trace.Span) -> Generator[None, Any]:
    try:
        yield
    except Exception as error:
        kind = (
            error.type if isinstance(error, StepError)
            else error.code if isinstance(error, PawlError)
            else type(error).__name__
        )
        span.set_attribute("error.type", kind)
        raise


def tracing(tracer_provider: trace.TracerProvider | None = None) -> Middleware[Step[Any] | Call]:
    """Return middleware for workers and clients that records a span for each step and each call."""
    tracer = trace.get_tracer("pawl", __version__, tracer_provider)

    def trace_step(step: Step[Any]) -> Generator[None, Any]:
        parent = _W3C.extract({"traceparent": step.traceparent or ""}, Context())
        attributes: dict[str, str | int] = {
            "pawl.namespace": step.namespace, "pawl.workflow.id": step.workflow_id,
            "pawl.run": step.run, "pawl.step.type": step.type, "pawl.attempt": step.attempt,
        }
        with tracer.start_as_current_span(
            f"execute {step.type}", parent, trace.SpanKind.CONSUMER, attributes
        ) as span:
            yield from _observe(span)

    def trace_call(call: Call) -> Generator[None, Any]:
        attributes = {"pawl.namespace": call.namespace, "pawl.operation": call.operation}
        with tracer.start_as_current_span(
            f"pawl {call.operation}", None, trace.SpanKind.CLIENT, attributes
        ) as span:
            if "traceparent" not in map(str.lower, call.headers):
                _W3C.inject(call.headers)
            yield from _observe(span)

    def middleware(subject: Step[Any] | Call) -> Generator[None, Any]:
        yield from trace_call(subject) if isinstance(subject, Call) else trace_step(subject)

    return middleware
