package workflow

import (
	"encoding/json"

	"pawl.example/pawl/internal/function"
)

// Signal declares a message to one workflow, which keeps it until the function takes it.
type Signal[Data any] struct {
	Type string

	_ struct{}
}

// Update declares a signal whose sender waits for a reply.
type Update[Data, Reply any] struct {
	Type string

	_ struct{}
}

// Request is an update that a function has taken. The function answers it once, at any time before
// its end, which rejects the remaining requests.
type Request[Data, Reply any] struct {
	Data Data

	execution *function.Execution
	message   *function.Message
}

func checkData[Data any](data json.RawMessage) error {
	_, err := function.Decode[Data](data)
	return err
}

// Next waits for the next signal. A signal whose data does not fit the type is rejected.
func (s Signal[Data]) Next(ctx *Context) *Future[Data] {
	return start[Data](ctx, func(e *function.Execution) *function.Future {
		require(e, checkDeclaration[Data, None]("signal", nameOf(s.Type)))
		return e.Next(s.Type, &function.Receiver{Check: checkData[Data]})
	})
}

// Poll takes the oldest signal that has arrived, and reports whether there was one. It asks the
// cluster, which takes a turn, but waits for no further signal. The error is [ErrCancelled].
func (s Signal[Data]) Poll(ctx *Context) (data Data, ok bool, err error) {
	return poll(ctx, s.Type, s.Next)
}

// Poll is [Signal.Poll] for an update.
func (u Update[Data, Reply]) Poll(ctx *Context) (request *Request[Data, Reply], ok bool, err error) {
	return poll(ctx, u.Type, u.Next)
}

func poll[Value any](
	ctx *Context, messageType string, next func(*Context) *Future[Value],
) (value Value, ok bool, err error) {
	if err := ctx.execution.Enter(); err != nil {
		return value, false, err
	}

	ctx.execution.SuspendPolled(messageType)
	if value, err = next(ctx).WithTimeout(0).Get(); err == ErrTimeout {
		return value, false, nil
	}
	return value, err == nil, err
}

// SendTo sends the signal from a function to another workflow of the namespace.
func (s Signal[Data]) SendTo(ctx *Context, workflowID string, data Data) *Future[None] {
	return start[None](ctx, func(e *function.Execution) *function.Future {
		require(e, checkDeclaration[Data, None]("signal", nameOf(s.Type)))
		if workflowID == "" {
			e.Abort("the signal %s needs the ID of a workflow", s.Type)
		}

		command := &function.Event{
			Command: "signal", Identity: function.Identity{Type: s.Type, WorkflowID: workflowID},
		}
		return e.Start(e.WithArguments(command, "the data", &data), function.Handling{})
	})
}

// Next waits for the next update. An update whose data does not fit the type is rejected.
func (u Update[Data, Reply]) Next(ctx *Context) *Future[*Request[Data, Reply]] {
	future := start[*Request[Data, Reply]](ctx, func(e *function.Execution) *function.Future {
		require(e, checkDeclaration[Data, Reply]("update", nameOf(u.Type)))
		return e.Next(u.Type, &function.Receiver{IsUpdate: true, Check: checkData[Data]})
	})
	future.convert = func(f *function.Future) (*Request[Data, Reply], error) {
		data, err := function.Receive[Data](ctx.execution, subjectOf(f), f.Value)
		return &Request[Data, Reply]{Data: data, execution: ctx.execution, message: f.Message}, err
	}
	return future
}

// Reply sends the reply.
func (r *Request[Data, Reply]) Reply(reply Reply) {
	if r.execution.Enter() == nil {
		r.execution.Reply(r.message, r.execution.EncodeWhole("the reply", &reply))
	}
}

// Reject gives the sender a [*RejectedError]. It reverses nothing that the function has done.
func (r *Request[Data, Reply]) Reject(message string) { r.RejectWith(message, nil) }

// RejectWith is [Request.Reject] with up to 16 KiB of data for [RejectedError.DecodeData].
func (r *Request[Data, Reply]) RejectWith(message string, data any) {
	if r.execution.Enter() == nil {
		r.execution.Reject(r.message, message, data)
	}
}
