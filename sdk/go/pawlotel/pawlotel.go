// Package pawlotel traces the steps of a worker and the calls of a client with OpenTelemetry. It is
// a module of its own, so that the SDK has no dependencies.
package pawlotel

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"pawl.example/pawl"
)

// Option configures the middleware.
type Option func(*settings)

type settings struct{ provider trace.TracerProvider }

// WithTracerProvider selects the provider. The default is the global one.
func WithTracerProvider(provider trace.TracerProvider) Option {
	return func(s *settings) { s.provider = provider }
}

func tracerOf(options []Option) trace.Tracer {
	s := settings{provider: otel.GetTracerProvider()}
	for _, option := range options {
		option(&s)
	}
	return s.provider.Tracer("pawl", trace.WithInstrumentationVersion(pawl.Version))
}

// Tracing returns worker middleware that runs each step in a span, under the span of its attempt in
// the trace of the run.
func Tracing(options ...Option) pawl.Middleware {
	tracer := tracerOf(options)
	return func(next pawl.Handler) pawl.Handler {
		return func(ctx context.Context, step pawl.Step[json.RawMessage]) (json.RawMessage, error) {
			carrier := propagation.MapCarrier{"traceparent": step.Traceparent}
			ctx, span := tracer.Start(propagation.TraceContext{}.Extract(ctx, carrier),
				"execute "+step.Type, trace.WithSpanKind(trace.SpanKindConsumer), trace.WithAttributes(
					attribute.String("pawl.namespace", step.Namespace),
					attribute.String("pawl.workflow.id", step.WorkflowID),
					attribute.String("pawl.run", step.Run),
					attribute.String("pawl.step.type", step.Type),
					attribute.Int("pawl.attempt", step.Attempt),
				))
			defer span.End()
			output, err := next(ctx, step)
			recordError(span, err)
			return output, err
		}
	}
}

// Baggage returns worker middleware that puts the run's baggage into the context of each handler.
// Instrumented clients then send it to the services that the handler calls. To start a run with the
// current baggage, set the request's Baggage to baggage.FromContext(ctx).String().
func Baggage() pawl.Middleware {
	return func(next pawl.Handler) pawl.Handler {
		return func(ctx context.Context, step pawl.Step[json.RawMessage]) (json.RawMessage, error) {
			carrier := propagation.MapCarrier{"baggage": string(step.Baggage)}
			return next(propagation.Baggage{}.Extract(ctx, carrier), step)
		}
	}
}

// ClientTracing returns client middleware that runs each call in a span, and sends that span as the
// traceparent unless the call has one.
func ClientTracing(options ...Option) pawl.ClientMiddleware {
	tracer := tracerOf(options)
	return func(next pawl.Invoker) pawl.Invoker {
		return func(ctx context.Context, call *pawl.Call) error {
			ctx, span := tracer.Start(ctx, "pawl "+call.Operation,
				trace.WithSpanKind(trace.SpanKindClient), trace.WithAttributes(
					attribute.String("pawl.namespace", call.Namespace),
					attribute.String("pawl.operation", call.Operation),
				))
			defer span.End()
			if call.Headers.Get("Traceparent") == "" {
				propagation.TraceContext{}.Inject(ctx, propagation.HeaderCarrier(call.Headers))
			}
			err := next(ctx, call)
			recordError(span, err)
			return err
		}
	}
}

func recordError(span trace.Span, err error) {
	if err == nil {
		return
	}
	var raised *pawl.StepError
	var failed *pawl.Error
	kind := pawl.AsStepError(err).Title
	if errors.As(err, &raised) && raised != nil {
		if kind = raised.Type; kind == "" {
			kind = "runtime"
		}
	} else if errors.As(err, &failed) && failed != nil {
		kind = failed.Code
	}
	span.SetAttributes(attribute.String("error.type", kind))
	span.SetStatus(codes.Error, fmt.Sprint(err))
	span.RecordError(err)
}
