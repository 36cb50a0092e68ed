// Package bridge connects package pawl with the runtime of functions, which imports that package.
// It keeps what they share out of the public interface.
package bridge

import (
	"context"
	"encoding/json"

	"pawl.example/pawl/api"
)

// Rules is the only version of the protocol's rules that this SDK implements.
const Rules = 2

// Assignment has the members of a step that concern its function.
type Assignment struct {
	Fence, Run, Type string
	Input            json.RawMessage
	Operation, Rules int
	// Wake asks for a turn step, unless the run has taken a turn since the one with this fence.
	Wake func(run, fence string) `json:"-"`
}

// TurnReader decodes the page of turns that follow the turn `after` into page.
type TurnReader func(after int, page any) error

// Functions are the functions that are registered with a worker.
type Functions interface {
	// Types returns the step types of their turns.
	Types() []string
	// Deploy deploys the definitions that the cluster does not have yet.
	Deploy(ctx context.Context, namespace string) error
	// WatchOrphans warns of the runs and schedules that a release has left without a worker. It
	// returns after some minutes, or when ctx is done.
	WatchOrphans(ctx context.Context)
	// Open returns a host with an empty cache.
	Open() Host
}

// Host runs functions. Each turn that it returns must get a call of Settle.
type Host interface {
	// Turn serves a turn step. The turn is nil if the function wants none of the inputs.
	Turn(ctx context.Context, step Assignment, read TurnReader) (turn []byte, err error)
	// Carry returns a turn that consumes a step's output, or nil. The time is the cluster's.
	Carry(step Assignment, output []byte, atMs int64) (turn []byte)
	// Settle takes the cluster's verdict on the turn in a report.
	Settle(fence string, isAccepted bool)
	// Close ends the goroutines of all functions.
	Close()
}

// Package pawl sets these when it is initialised. This package cannot name its types.
var (
	Encode  func(value any) ([]byte, error)
	Decode  func(data []byte, out any) error
	Problem func(err error) []byte

	// DecodeChecked is Decode for a caller whose exact.DecodeExpected has failed.
	DecodeChecked func(data []byte, out any) error

	// EncodeRepaired replaces invalid UTF-8, for which Encode returns ErrInvalidString.
	EncodeRepaired   func(value any) ([]byte, error)
	ErrInvalidString error

	// DataOf returns the value that WithData has attached to an error, or nil.
	DataOf func(err error) any
	// ErrorData encodes the data of an error.
	ErrorData func(value any) (data *json.RawMessage, isOmitted bool)
	// DecodeProblem decodes an error response.
	DecodeProblem func(body []byte) *api.Problem
	// FreshState waits for the state of a *pawl.Workflow.
	FreshState func(ctx context.Context, workflow any) (state []byte, oversizedBytes int64, err error)
	// Worker takes a *pawl.Worker, and returns its functions and its pawl.WorkerOptions.
	Worker func(worker any) (functions *Functions, options any)
	// Execute runs the handler of a *pawl.Worker for a pawl.Step[json.RawMessage].
	Execute func(ctx context.Context, worker, step any, isOperation bool) (output []byte, isDetached bool, err error)
	// Serves reports whether a *pawl.Worker has a handler for a step type.
	Serves func(worker any, stepType string) bool
	// FollowContinuations makes a *pawl.Workflow address the continuations of its run.
	FollowContinuations func(workflow any)
)

// AsRejection turns the error of a rejected update into a *workflow.RejectedError. Package workflow
// sets it for the sandbox.
var AsRejection func(err error) error
