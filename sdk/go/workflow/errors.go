package workflow

import (
	"errors"
	"regexp"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/internal/function"
)

// Test for these errors with [errors.Is].
var (
	// ErrCancelled means that the run or the future was cancelled. [Context.Err] tells them apart.
	ErrCancelled = function.ErrCancelled
	// ErrTimeout means that the time of [Future.WithTimeout] has passed. [IsTimeout] also accepts
	// the timeouts in the declaration of a step or a child.
	ErrTimeout = function.ErrTimeout
	// ErrContinued is the result of [Context.ContinueWith].
	ErrContinued = function.ErrContinued
)

// StepFailedError is the error of a step, a child or another operation whose retries are over.
type StepFailedError struct {
	// Step is the name of the operation.
	Step string
	// Type is a URI, or the name of a standard type such as "timeout".
	Type          string
	Status        int
	Title, Detail string
	// Problem is the error as the cluster has recorded it.
	Problem api.WorkflowError

	cause error
}

func (e *StepFailedError) Error() string {
	problem := api.WorkflowError{Type: e.Type, Title: e.Title, Detail: e.Detail}
	return (&function.Failure{Name: e.Step, Problem: problem}).Error()
}

// Message returns the text of the error without its causes and its stack trace.
func (e *StepFailedError) Message() string {
	return api.WorkflowError{Message: e.Problem.Message, Detail: e.Detail, Title: e.Title}.Summary()
}

// DecodeData decodes the Data of the [pawl.StepError] into out, and reports whether there was any.
// Data that exceeded the limits gives an error.
func (e *StepFailedError) DecodeData(out any) (found bool, err error) {
	return (&pawl.Error{Problem: &e.Problem}).DecodeData(out)
}

// Unwrap returns an error by which the worker finds the failed operation.
func (e *StepFailedError) Unwrap() error { return e.cause }

// Is matches no other error. It lets the worker warn of a timeout that [ErrTimeout] misses.
func (e *StepFailedError) Is(target error) bool {
	if failure, ok := e.cause.(*function.Failure); ok && target == ErrTimeout && e.Type == "timeout" {
		failure.WarnOfErrTimeout()
	}
	return false
}

// IsTimeout reports whether err is [ErrTimeout], or a [*StepFailedError] of the type "timeout".
func IsTimeout(err error) bool {
	var failed *StepFailedError
	return (errors.As(err, &failed) && failed.Type == "timeout") || errors.Is(err, ErrTimeout)
}

var standardType = regexp.MustCompile(`^https://(?:serverlessworkflow\.io/spec/1\.0\.0/errors/(.+)` +
	`|pawl\.dev/errors/(outcome-unknown|breaker-open|quota-exceeded))$`)

func publicError(err error) error {
	failure, ok := err.(*function.Failure)
	if !ok {
		return err
	}

	problem := failure.Problem
	return &StepFailedError{
		Step: failure.Name, Type: standardType.ReplaceAllString(problem.Type, "$1$2"),
		Status: int(problem.Status), Title: problem.Title, Detail: problem.Detail,
		Problem: problem, cause: failure,
	}
}

// RejectedError tells a client that the function has rejected its update.
type RejectedError struct {
	Message string

	cause error
}

func (e *RejectedError) Error() string { return "workflow: the update was rejected: " + e.Message }

// DecodeData is [pawl.Error.DecodeData] for the data of [Request.RejectWith].
func (e *RejectedError) DecodeData(out any) (found bool, err error) {
	if failure, ok := errors.AsType[*pawl.Error](e.cause); ok {
		return failure.DecodeData(out)
	}
	return false, nil
}

// Unwrap returns the [*pawl.Error] of the call.
func (e *RejectedError) Unwrap() error { return e.cause }
