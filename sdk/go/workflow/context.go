package workflow

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/internal/function"
)

// Context gives a function its operations, and values that are the same in every replay. Only the
// function's own goroutine can use it. It is no context.Context, because a function does no I/O.
type Context struct {
	execution  *function.Execution
	calls      map[string]string // the JSON of each step in Function.Calls, by name
	checkInput func(json.RawMessage) error
	randoms    int
}

// WorkflowID returns the ID of the workflow.
func (ctx *Context) WorkflowID() string { return ctx.execution.WorkflowID }

// Run returns the ID of the run.
func (ctx *Context) Run() string { return ctx.execution.Run }

// ParentID returns the ID of the workflow that has started this one as a child, or "".
func (ctx *Context) ParentID() string { return ctx.execution.ParentID }

// Baggage returns the baggage of the run's start, which its steps and children get too.
func (ctx *Context) Baggage() pawl.Baggage { return pawl.Baggage(ctx.execution.Baggage) }

// Version returns the version of the run, which can be one of [Function.Also].
func (ctx *Context) Version() string { return ctx.execution.Version }

// Now returns the time of the last result or message, or of the start, by the cluster clock in UTC.
func (ctx *Context) Now() time.Time {
	if ctx.execution.Enter() != nil {
		return time.Time{}
	}
	return time.UnixMilli(ctx.execution.NowMs).UTC()
}

// After starts a timer. To wait until a time, pass its difference from [Context.Now].
func (ctx *Context) After(duration time.Duration) *Future[None] {
	return start[None](ctx, func(e *function.Execution) *function.Future {
		command := &function.Event{Command: "sleep", Until: e.NowMs + milliseconds(duration)}
		return e.Start(command, function.Handling{})
	})
}

// Sleep waits for a duration, or returns [ErrCancelled].
func (ctx *Context) Sleep(duration time.Duration) error { return ctx.After(duration).Wait() }

// SleepUntil waits until a time, or returns [ErrCancelled]. A time in the past ends the wait as soon
// as possible.
func (ctx *Context) SleepUntil(end time.Time) error { return ctx.Sleep(end.Sub(ctx.Now())) }

// Err returns [ErrCancelled] once the function has received the run's cancellation, and otherwise
// nil. From then on, operations start only inside [Context.Shield].
func (ctx *Context) Err() error {
	err := ctx.execution.Enter()
	if err == nil && ctx.execution.IsCancelled {
		return ErrCancelled
	}
	return err
}

// Shield calls block, whose operations the run's cancellation does not reach, and waits for the
// steps, children and signals that block has started. It returns the error of block, or else
// [ErrCancelled] if the cancellation has arrived in the meantime.
func (ctx *Context) Shield(block func() error) error {
	if err := ctx.execution.Enter(); err != nil {
		return err
	}
	return ctx.execution.Shield(block)
}

// Compensate runs the pending compensations, the newest first. It first waits for the open steps
// that have one. The errors of earlier operations then need not be read.
func (ctx *Context) Compensate() error {
	if err := ctx.execution.Enter(); err != nil {
		return err
	}
	return publicError(ctx.execution.Compensate())
}

// Commit discards the pending compensations.
func (ctx *Context) Commit() {
	if ctx.execution.Enter() == nil {
		ctx.execution.Commit()
	}
}

// Settle states what the step of a [*StepFailedError] has done, so that no operator has to.
// [pawl.EffectUnknown] declares that the function has dealt with the doubt.
func (ctx *Context) Settle(err error, effect pawl.Effect) {
	if ctx.execution.Enter() == nil {
		ctx.execution.Settle(err, string(effect))
	}
}

// Expose publishes up to 16 KiB of state, which clients read with [State]. The worker calls read
// whenever the function waits, and at its end.
func (ctx *Context) Expose(read func() any) {
	if ctx.execution.Enter() == nil {
		ctx.execution.Expose(read)
	}
}

// SetAttributes changes the attributes by which searches find the run. A value is a string, a number
// or a boolean, or nil to remove the attribute.
func (ctx *Context) SetAttributes(values map[string]any) {
	e := ctx.execution
	if e.Enter() == nil && len(values) > 0 && e.CheckJobValue("an attribute", values) == nil {
		e.Issue(&function.Event{Command: "attributes", Values: e.Encode("an attribute", values)})
	}
}

// ContinueWith returns [ErrContinued], which the function must return. After its deferred calls, a
// new run of the latest version starts with this input, the same ID and the waiting messages. The
// input must fit the function's own input type.
func (ctx *Context) ContinueWith(input any) error {
	if err := ctx.execution.Enter(); err != nil {
		return err
	}
	if err := ctx.execution.CheckJobValue("the next input", input); err != nil {
		return err
	}

	data := ctx.execution.EncodeWhole("the next input", input)
	if err := ctx.checkInput(data); err != nil {
		ctx.execution.Abort("the next input does not have the function's type: %v", err)
	}
	ctx.execution.ContinueWith(data)
	return ErrContinued
}

// IsReplaying reports whether the running code repeats recorded turns, or is a deferred call of a
// function that the worker has evicted. Use it for logs and metrics, and never for an operation.
func (ctx *Context) IsReplaying() bool { return ctx.execution.IsSilent() }

// Logf writes to the worker's Logf, with the IDs of the workflow and the run, except in a replay.
func (ctx *Context) Logf(format string, args ...any) { ctx.execution.Logf(format, args...) }

// Rand returns a generator whose numbers follow from the run's ID. They are not secret.
func (ctx *Context) Rand() *rand.Rand { return rand.New(randomSource{ctx}) }

// UUID returns a UUID of version 4 that follows from the run's ID. It is not secret.
func (ctx *Context) UUID() string {
	b := ctx.randomBytes()
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:16])
}

// randomBytes must never change, because open runs depend on its values.
func (ctx *Context) randomBytes() [sha256.Size]byte {
	if ctx.execution.Enter() != nil {
		// The run is paused. A constant could keep math/rand in a loop.
		return sha256.Sum256([]byte(time.Now().String()))
	}
	ctx.randoms++
	return sha256.Sum256(fmt.Appendf(nil, "%s:%d", ctx.Run(), ctx.randoms))
}

type randomSource struct{ ctx *Context }

func (s randomSource) Int63() int64 {
	b := s.ctx.randomBytes()
	return int64(binary.BigEndian.Uint64(b[:]) >> 1)
}

func (randomSource) Seed(int64) { panic("the generator of a workflow cannot be seeded") }
