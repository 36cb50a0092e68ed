package pawl

import (
	"context"
	"encoding/json"
	"sync/atomic"
	"time"

	"pawl.example/pawl/internal/exact"
)

// StepInfo describes one attempt at a step of a workflow.
type StepInfo struct {
	Type       string `json:"type"`
	Namespace  string `json:"namespace"`
	WorkflowID string `json:"workflowId"`
	Run        string `json:"run"`
	// Attempt starts at 1.
	Attempt int `json:"attempt"`
	// IdempotencyKey is the same for all attempts of this step, and unique to it.
	IdempotencyKey string `json:"idempotencyKey"`
	// Fence is "partition-term-index-ordinal". The last three parts increase with every dispatch.
	Fence string `json:"fence"`
	// Deadline is when the enclosing timeouts expire, by the cluster clock, or the zero time.
	Deadline time.Time `json:"deadline"`
	// Traceparent is the W3C trace context of this attempt.
	Traceparent string `json:"traceparent"`
	// Baggage is that of the run's start.
	Baggage Baggage `json:"baggage,omitempty"`

	detached *atomic.Bool
	reporter *reporter
	// arguments is the input before decoding, which does not change when its type gains a field.
	arguments *json.RawMessage
	// assigned is nil in a step that a test has constructed.
	assigned *assignment
	// cancellation is nil in such a step too.
	cancellation *cancellation
	// isOperation means that a function reads the result.
	isOperation bool
}

// Detach leaves the step open when the handler returns without an error, and ignores the handler's
// result. Any process can then finish it with [Client.CompleteStep] or [Client.FailStep].
func (s StepInfo) Detach() {
	if s.detached != nil {
		s.detached.Store(true)
	}
}

// Step is what a handler receives. A test can construct one and call the handler.
type Step[Input any] struct {
	// Input is the task's "with", or its input.
	Input Input
	StepInfo
}

// assignment is a step as a poll delivers it.
type assignment struct {
	StepInfo
	Number     int             `json:"step"`
	Input      json.RawMessage `json:"input"`
	TimeoutMs  *int64          `json:"timeoutMs"`
	Saved      json.RawMessage `json:"checkpoint"`
	AtMostOnce bool            `json:"atMostOnce"`
	// InputReference takes the place of a large input, which must be fetched.
	InputReference string `json:"inputReference"`
	// Only the steps of functions have these.
	Operation int   `json:"operation"`
	Rules     int   `json:"rules"`
	Now       int64 `json:"now"`
}

func typed[Input, Output any](
	f func(context.Context, Step[Input]) (Output, error), shape string,
) Handler {
	return func(ctx context.Context, raw Step[json.RawMessage]) (_ json.RawMessage, err error) {
		defer catchPanic(&err)
		step := Step[Input]{StepInfo: raw.StepInfo}
		if err := decodeShaped(raw.Input, &step.Input, shape); err != nil {
			detail := "the input does not match the handler's type: " + err.Error()
			return nil, &StepError{
				Type: "validation", Status: 400, Detail: detail,
				NonRetryable: true, Effect: EffectNone,
			}
		}
		output, err := f(ctx, step)
		if err != nil {
			return nil, err
		}
		return raw.encodeOutput(&output)
	}
}

func (s StepInfo) encodeOutput(output any) (json.RawMessage, error) {
	if isDetached := s.detached != nil && s.detached.Load(); !isDetached {
		if err := s.checkNotStopped(); err != nil {
			return nil, err
		}
	}

	text, err := encode(output)
	if err == nil && s.isOperation {
		err = exact.CheckUnexported(output)
	}
	if err != nil {
		return nil, undeliverable("the handler's result cannot be serialised: " + err.Error())
	}
	return text, nil
}

// withMiddleware wraps a handler, and checks the output and the panics of the middleware.
func withMiddleware(handler Handler, middleware []Middleware) Handler {
	if len(middleware) == 0 {
		return handler
	}
	wrapped := wrap(handler, middleware)
	return func(ctx context.Context, step Step[json.RawMessage]) (output json.RawMessage, err error) {
		defer catchPanic(&err)
		if output, err = wrapped(ctx, step); err != nil {
			return nil, err
		}
		return step.encodeOutput(output)
	}
}
