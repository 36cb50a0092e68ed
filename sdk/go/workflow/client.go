package workflow

import (
	"context"
	"errors"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/internal/bridge"
	"pawl.example/pawl/internal/function"
)

// The calls of clients. Each takes a context.Context, which a function does not have.

// payload encodes a value inside a request as a function would.
type payload struct{ value any }

func (p payload) MarshalJSON() ([]byte, error) { return function.EncodeWhole(p.value) }

func (f Function[Input, Output]) request(input Input, r api.StartRequest) api.StartRequest {
	if r.Definition, r.Input = f.Name, (payload{&input}); r.Version == "" {
		r.Version = f.Version
	}
	return r
}

// Start is [pawl.Client.Start] for this version of the function. The other members of r are its
// options. The handle follows the function when it continues in a new run.
func (f Function[Input, Output]) Start(
	ctx context.Context, c *pawl.Client, input Input, r api.StartRequest, opts ...pawl.CallOption,
) (*pawl.Workflow, error) {
	started, err := c.Start(ctx, f.request(input, r), opts...)
	if err == nil {
		bridge.FollowContinuations(started)
	}
	return started, err
}

// Execute starts the function, and waits for its output.
func (f Function[Input, Output]) Execute(
	ctx context.Context, c *pawl.Client, input Input, r api.StartRequest, opts ...pawl.CallOption,
) (Output, error) {
	return c.Execute[Output](ctx, f.request(input, r), opts...)
}

// Result is [pawl.Workflow.Result] for a workflow of this function.
func (f Function[Input, Output]) Result(ctx context.Context, w *pawl.Workflow) (Output, error) {
	return w.Result[Output](ctx)
}

// Send sends the signal, and returns once it is durable.
func (s Signal[Data]) Send(
	ctx context.Context, w *pawl.Workflow, data Data, opts ...pawl.CallOption,
) error {
	_, err := w.Signal(ctx, api.CloudEvent{Type: s.Type, Data: payload{&data}}, opts...)
	return err
}

// SendWithStart is [Signal.Send], but first starts the definition of r if the ID has no open run.
func (s Signal[Data]) SendWithStart(
	ctx context.Context, w *pawl.Workflow, data Data, r api.SignalWithStartRequest,
	opts ...pawl.CallOption,
) error {
	r.Event = &api.CloudEvent{Type: s.Type, Data: payload{&data}}
	_, err := w.SignalWithStart(ctx, r, opts...)
	return err
}

// Send sends the update, and waits for its reply or a [*RejectedError].
func (u Update[Data, Reply]) Send(
	ctx context.Context, w *pawl.Workflow, data Data, opts ...pawl.CallOption,
) (Reply, error) {
	event := api.CloudEvent{Type: u.Type, Data: payload{&data}}
	reply, err := w.SignalAndWait[Reply](ctx, event, opts...)
	return reply, asRejection(err)
}

// SendWithStart is [Update.Send], but first starts the definition of r if the ID has no open run.
func (u Update[Data, Reply]) SendWithStart(
	ctx context.Context, w *pawl.Workflow, data Data, r api.SignalWithStartRequest,
	opts ...pawl.CallOption,
) (Reply, error) {
	r.Event = &api.CloudEvent{Type: u.Type, Data: payload{&data}}
	reply, err := w.SignalWithStartAndWait[Reply](ctx, r, opts...)
	return reply, asRejection(err)
}

func init() { bridge.AsRejection = asRejection }

func asRejection(err error) error {
	if failure, ok := errors.AsType[*pawl.Error](err); ok && failure.Reason() == "signal-rejected" {
		return &RejectedError{Message: failure.Message, cause: err}
	}
	return err
}

// State returns what [Context.Expose] stored last, or the zero value. It needs no worker, and also
// works after the run. The error has the code "LIMIT" while the state exceeds 16 KiB.
func State[Value any](ctx context.Context, w *pawl.Workflow) (value Value, err error) {
	shown, err := w.Show(ctx)
	if err != nil {
		return value, err
	}
	return function.DecodeState[Value](shown.State, shown.OversizedState)
}

// FreshState is [State], but first waits until the function has taken the messages and results that
// it can take now. It waits for no step. At the deadline of ctx, or else after the client's Timeout,
// the [*pawl.Error] has the code "TIMEOUT" and a reason such as "no-worker".
func FreshState[Value any](ctx context.Context, w *pawl.Workflow) (value Value, err error) {
	state, oversizedBytes, err := bridge.FreshState(ctx, w)
	if err != nil {
		return value, err
	}
	return function.DecodeState[Value](state, oversizedBytes)
}
