package pawlotel_test

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/baggage"
	"go.opentelemetry.io/otel/codes"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/pawlotel"
	"pawl.example/pawl/pawltest"
)

func Example() {
	worker := pawl.NewWorker(pawl.WorkerOptions{})
	worker.Use(pawlotel.Tracing())
	if client, err := pawl.NewClient(pawl.ClientOptions{}); err == nil {
		client.Use(pawlotel.ClientTracing())
	}
}

func traceparent(span trace.SpanContext) string {
	return "00-" + span.TraceID().String() + "-" + span.SpanID().String() + "-01"
}

func attributeOf(span sdk.ReadOnlySpan, name attribute.Key) string {
	set := attribute.NewSet(span.Attributes()...)
	value, _ := set.Value(name)
	return value.String()
}

type recordingTransport struct{ traceparents []string }

func (r *recordingTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	r.traceparents = append(r.traceparents, request.Header.Get("Traceparent"))
	return http.DefaultTransport.RoundTrip(request)
}

func TestSpans(t *testing.T) {
	recorder, sent := tracetest.NewSpanRecorder(), new(recordingTransport)
	provider := sdk.NewTracerProvider(sdk.WithSpanProcessor(recorder))
	namespace := pawltest.Namespace(t)
	namespace.Deploy([]byte(`{document: {dsl: '1.0.3', namespace: a, name: pay, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}},
  do: [{charge: {call: charge}}]}`))
	worker := pawl.NewWorker(pawl.WorkerOptions{Connection: namespace.Connection, Logf: t.Logf})
	worker.Use(pawlotel.Tracing(pawlotel.WithTracerProvider(provider)))
	pawl.Handle(worker, "charge", func(ctx context.Context, step pawl.Step[any]) (any, error) {
		current := traceparent(trace.SpanContextFromContext(ctx))
		return nil, &pawl.StepError{Type: "validation", Title: step.Traceparent, Detail: current}
	})
	ctx, stop := context.WithCancel(context.Background())
	ctx, caller := provider.Tracer("test").Start(ctx, "caller")
	done := make(chan error)
	go func() { done <- worker.Run(ctx) }()
	defer func() { stop(); <-done }()

	namespace.HTTPClient = &http.Client{Transport: sent}
	client, _ := pawl.NewClient(pawl.ClientOptions{Connection: namespace.Connection})
	client.Use(pawlotel.ClientTracing(pawlotel.WithTracerProvider(provider)))
	_, err := client.Execute[any](ctx, api.StartRequest{Definition: "pay"})
	failure, spans := err.(*pawl.Error), recorder.Ended()
	step, call := spans[0], spans[len(spans)-1]
	given := "00-" + strings.Repeat("1", 32) + "-" + strings.Repeat("2", 16) + "-01"
	last := len(sent.traceparents) - 1
	_, _ = client.Start(ctx, api.StartRequest{Definition: "missing"}, pawl.Traceparent(given))
	for i, pair := range [][2]any{
		{step.Name(), "execute charge"},
		{step.SpanKind(), trace.SpanKindConsumer},
		{traceparent(step.Parent()), failure.Problem.Title},
		{traceparent(step.SpanContext()), failure.Problem.Detail},
		{step.Parent().TraceID().String(), strings.ReplaceAll(attributeOf(step, "pawl.run"), "-", "")},
		{attributeOf(step, "pawl.attempt"), "1"},
		{attributeOf(step, "error.type"), "validation"},
		{step.Status().Code, codes.Error},
		{step.Events()[0].Name, "exception"},
		{call.Name(), "pawl " + attributeOf(call, "pawl.operation")},
		{call.Parent().SpanID(), caller.SpanContext().SpanID()},
		{attributeOf(call, "pawl.namespace"), namespace.Namespace},
		{attributeOf(call, "error.type"), "WORKFLOW_FAILED"},
		{sent.traceparents[last], traceparent(call.SpanContext())},
		{sent.traceparents[last+1], given},
	} {
		if pair[0] != pair[1] {
			t.Errorf("check %d: got %v, want %v", i, pair[0], pair[1])
		}
	}
}

func TestBaggage(t *testing.T) {
	var got string
	handler := pawlotel.Baggage()(func(ctx context.Context, _ pawl.Step[json.RawMessage]) (json.RawMessage, error) {
		got = baggage.FromContext(ctx).Member("tenant").Value()
		return nil, nil
	})

	step := pawl.Step[json.RawMessage]{StepInfo: pawl.StepInfo{Baggage: "tenant=acme"}}
	if _, err := handler(context.Background(), step); err != nil || got != "acme" {
		t.Fatal(got, err)
	}
}
