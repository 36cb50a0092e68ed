package pawl

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"
)

const (
	reportBytesMax    = 4 << 20
	errorTextBytesMax = 8192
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
	Number    int             `json:"step"`
	Input     json.RawMessage `json:"input"`
	TimeoutMs *int64          `json:"timeoutMs"`
}

// handler returns the JSON text of the step's output.
type handler func(context.Context, *assignment) ([]byte, error)

func typed[Input, Output any](f func(context.Context, Step[Input]) (Output, error)) handler {
	return func(ctx context.Context, assigned *assignment) ([]byte, error) {
		step := Step[Input]{StepInfo: assigned.StepInfo}
		if err := decodePayload(assigned.Input, &step.Input); err != nil {
			detail := "the input does not match the handler's type: " + err.Error()
			return nil, &StepError{Type: "validation", Status: 400, Detail: detail, NonRetryable: true}
		}
		output, err := f(ctx, step)
		if err != nil {
			return nil, err
		}
		text, err := json.Marshal(&output)
		if err != nil {
			return nil, finalError("the handler's result cannot be serialised: " + err.Error())
		}
		if len(text) > reportBytesMax {
			const format = "the handler's result is too large: %d bytes of JSON"
			return nil, finalError(fmt.Sprintf(format, len(text)))
		}
		return text, nil
	}
}

// finalError is a failure that another attempt would repeat.
func finalError(detail string) *StepError {
	return &StepError{Detail: detail, NonRetryable: true}
}

// errorText returns valid UTF-8 without NUL that fits into an error.
func errorText(text string) string {
	text = strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", "\uFFFD")
	if len(text) <= errorTextBytesMax {
		return text
	}
	end := errorTextBytesMax - len("...")
	for !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + "..."
}

// problemOf returns the JSON text of the problem that reports a handler's error.
func problemOf(err error) []byte {
	var failure *StepError
	if !errors.As(err, &failure) || failure == nil {
		// Unlike a call of Error, Sprint survives a nil pointer in the interface.
		failure = &StepError{Status: 500, Title: fmt.Sprintf("%T", err), Detail: fmt.Sprint(err)}
	}
	text, _ := json.Marshal(struct {
		Type         string `json:"type"`
		Status       int    `json:"status,omitempty"`
		Title        string `json:"title,omitempty"`
		Detail       string `json:"detail,omitempty"`
		Retryable    bool   `json:"retryable"`
		RetryAfterMs int64  `json:"retryAfterMs,omitempty"`
	}{
		errorText(firstOf(failure.Type, "runtime")), failure.Status, errorText(failure.Title),
		errorText(failure.Detail), !failure.NonRetryable, failure.RetryAfter.Milliseconds(),
	})
	return text
}
