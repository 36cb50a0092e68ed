package pawl

import (
	"strings"
	"time"

	"pawl.example/pawl/api"
)

// Outcome states whether a failed call may have changed something.
type Outcome string

const (
	// OutcomeNone means that the call had no effect.
	OutcomeNone Outcome = "none"
	// OutcomeUnknown means that the call may have taken effect.
	OutcomeUnknown Outcome = "unknown"
	// OutcomeAccepted means that the call started a workflow, and then the workflow or the wait for
	// it failed.
	OutcomeAccepted Outcome = "accepted"
)

// Error is a failed call. Find it with [errors.As].
type Error struct {
	// Code is one of pawl's error codes, such as "NOT_FOUND".
	Code      string
	Message   string
	Outcome   Outcome
	Retryable bool
	// RetryAfter is the pause that the gateway asked for, or zero.
	RetryAfter time.Duration
	// IdempotencyKey repeats a call whose outcome is unknown; see [IdempotencyKey].
	IdempotencyKey string
	// Problem is the error that ended the workflow if Code is "WORKFLOW_FAILED", and otherwise nil.
	Problem *api.WorkflowError
	// Response is the gateway's error response, or nil if it sent none.
	Response *api.Problem

	cause         error
	foreignStatus int // of a response that is not from a gateway
}

func (e *Error) Error() string { return "pawl: " + e.Code + ": " + e.Message }

// Reason returns a stable refinement of Code, such as "run-finished", or else Code in the same
// spelling, such as "not-found".
func (e *Error) Reason() string {
	if e.Response == nil || e.Response.Reason == "" {
		return strings.ReplaceAll(strings.ToLower(e.Code), "_", "-")
	}
	return e.Response.Reason
}

// Values returns the values of the reason, or nil.
func (e *Error) Values() map[string]any {
	if e.Response == nil {
		return nil
	}
	return e.Response.Values
}

// Unwrap returns the underlying network or context error, if any.
func (e *Error) Unwrap() error { return e.cause }

func invalid(message string) *Error {
	return &Error{Code: "INVALID", Message: message, Outcome: OutcomeNone}
}

func invalidBecause(message string, cause error) *Error {
	failure := invalid(message + ": " + cause.Error())
	failure.cause = cause
	return failure
}

// Effect states whether a failed attempt at a step did its work.
type Effect string

const (
	// EffectNone means that nothing changed.
	EffectNone Effect = "none"
	// EffectUnknown means that the work may have been done.
	EffectUnknown Effect = "unknown"
	// EffectDone means that the work was done, so the step is not retried.
	EffectDone Effect = "done"
)

// StepError fails a step with an error that a catch clause can match. A handler returns a pointer
// to it, optionally wrapped. Any other error is a retryable runtime error of unknown effect.
type StepError struct {
	// Type is a URI, or the last segment of a standard type such as "communication".
	// The default is "runtime".
	Type string
	// Status is an HTTP-style status code. The default is that of the type.
	Status int
	Title  string
	Detail string
	// NonRetryable prevents another attempt, whatever the retry policy specifies.
	NonRetryable bool
	// RetryAfter is the minimum delay before the next attempt.
	RetryAfter time.Duration
	// Effect is inferred from the type and the status if it is empty. A value that is not one of
	// the constants counts as [EffectUnknown].
	Effect Effect
	// Temporary states that another attempt can help, whatever the status. It makes
	// [EffectUnknown] the default effect.
	Temporary bool
}

func (e *StepError) Error() string {
	switch {
	case e.Title != "" && e.Detail != "":
		return e.Title + ": " + e.Detail
	case e.Title != "" || e.Detail != "":
		return e.Title + e.Detail
	default:
		return "step failed: " + e.Type
	}
}
