package workflow

import (
	"time"

	"pawl.example/pawl/internal/function"
)

// Future is the outcome of an operation that has started. Only its function's goroutine can use it.
type Future[Value any] struct {
	handle
	convert func(*function.Future) (Value, error) // nil: decode the result
}

// handle is the untyped part of a future.
type handle struct {
	execution *function.Execution
	future    *function.Future // nil after a misuse, which makes every later Enter fail or exit
}

// AnyFuture is a [*Future] of any type.
type AnyFuture interface {
	Wait() error
	Done() bool
	Cancel()

	untyped() *handle
}

func (f *Future[Value]) untyped() *handle {
	if f == nil {
		return nil
	}
	return &f.handle
}

// start returns the future that begin creates, unless the caller may not use the context.
func start[Value any](ctx *Context, begin func(*function.Execution) *function.Future) *Future[Value] {
	f := &Future[Value]{handle: handle{execution: ctx.execution}}
	if ctx.execution.Enter() == nil {
		f.future = begin(ctx.execution)
	}
	return f
}

// Get waits for the outcome. The error is a [*StepFailedError], [ErrCancelled] or [ErrTimeout].
func (f *Future[Value]) Get() (value Value, err error) {
	if err := f.Wait(); err != nil {
		return value, err
	}
	return f.value()
}

func (f *Future[Value]) value() (Value, error) {
	if f.convert != nil {
		return f.convert(f.future)
	}

	// The work has succeeded, so an error would send the function down the wrong path.
	value, err := function.Receive[Value](f.execution, subjectOf(f.future), f.future.Value)
	if err != nil {
		f.execution.Abort("the result of %s does not match its type: %v; correct the type, and retry",
			f.future.Name, err)
	}
	return value, nil
}

func subjectOf(f *function.Future) string {
	if f.Message != nil {
		return "the message " + f.Name
	}
	return "the result of " + f.Name
}

// Wait is [Future.Get] without the value.
func (f *Future[Value]) Wait() error {
	if err := f.execution.Enter(); err != nil {
		return err
	}
	f.execution.Wait(f.future)
	return publicError(f.future.Err)
}

// Done reports whether the outcome has arrived. Outcomes arrive only while the function waits. To
// check for a signal without keeping its future, use [Signal.Poll].
func (f *Future[Value]) Done() bool {
	return f.execution.Enter() != nil || f.execution.Done(f.future)
}

// Cancel cancels the operation, which then has the error [ErrCancelled]. It reverses nothing, and
// an operation that has finished keeps its outcome. An unread message goes to the next wait.
func (f *Future[Value]) Cancel() {
	if f.execution.Enter() == nil {
		f.execution.Cancel(f.future)
	}
}

// WithTimeout cancels the operation unless it finishes within a duration from now. Its error is then
// [ErrTimeout]. The method replaces an earlier timeout, and returns f. A negative duration counts
// as zero.
func (f *Future[Value]) WithTimeout(duration time.Duration) *Future[Value] {
	if f.execution.Enter() == nil {
		f.execution.SetTimeout(f.future, milliseconds(duration))
	}
	return f
}

// First waits until one of the futures is done, and returns the one that finished first, also if it
// has failed. The error is [ErrCancelled] if the run's cancellation came first. A nil future is
// ignored, like a nil channel in a select statement.
//
// The other operations continue. A wait for a signal or an update that loses takes no message until
// the function uses it again.
func (ctx *Context) First(futures ...AnyFuture) (AnyFuture, error) {
	index, err := FirstOf(ctx, futures)
	if err != nil {
		return nil, err
	}
	return futures[index], nil
}

// FirstOf is [Context.First] for a slice, and returns the winner's index. To take the futures in the
// order in which they finish, set each winner to nil.
func FirstOf[F AnyFuture](ctx *Context, futures []F) (int, error) {
	if err := ctx.execution.Enter(); err != nil {
		return -1, err
	}

	untyped, count := unwrap(ctx, futures)
	if count == 0 {
		ctx.execution.Abort("there is no future to wait for")
	}
	return ctx.execution.First(untyped)
}

// All waits for all futures, and returns their values in the same order. It returns the first error
// as soon as that arrives. The other operations then continue, and their errors need not be read.
func All[Value any](ctx *Context, futures []*Future[Value]) (_ []Value, err error) {
	if err := ctx.execution.Enter(); err != nil {
		return nil, err
	}

	untyped, count := unwrap(ctx, futures)
	if count < len(futures) {
		ctx.execution.Abort("one of the futures is nil")
	}
	if failed := ctx.execution.All(untyped); failed != nil {
		return nil, publicError(failed.Err)
	}

	values := make([]Value, len(futures))
	for i, f := range futures {
		if values[i], err = f.value(); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// unwrap also counts the futures that are not nil. One that never finishes stands for the others.
func unwrap[F AnyFuture](ctx *Context, futures []F) (untyped []*function.Future, count int) {
	untyped = make([]*function.Future, len(futures))
	never := new(function.Future)
	for i, f := range futures {
		var h *handle
		if AnyFuture(f) != nil {
			h = f.untyped()
		}

		switch {
		case h == nil:
			untyped[i] = never
		case h.execution != ctx.execution:
			ctx.execution.Abort("a future belongs to another run; keep futures in local variables")
		default:
			untyped[i], count = h.future, count+1
		}
	}
	return untyped, count
}
