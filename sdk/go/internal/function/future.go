package function

import (
	"cmp"
	"container/list"
	"encoding/json"
	"errors"
	"maps"
	"slices"
)

// Handling has the options of an operation that the SDK implements itself.
type Handling struct {
	WaitForStopMs int64
	PauseOnError  bool
	IsReversible  bool // a compensation reverses its work
	IsHarmless    bool // its error need not be read
	SeesSpelling  bool // the type of its result does; see exact.Traits
}

// Future is the outcome of an operation, or of a wait for a message.
type Future struct {
	Name    string
	Value   json.RawMessage
	Message *Message
	Err     error

	Handling
	kind, source string
	id           int    // of the operation, or of the stop that has replaced it
	unsent       *Event // its command, until the function is idle
	order        int    // its position among all outcomes, or zero while it is pending

	deadlineMs int64
	timer      *Future // enforces the deadline
	timed      *Future // the future whose timer this is

	receiver *Receiver     // only in a wait for a message
	listener *list.Element // while that wait listens
	polling  polling

	isShielded  bool
	isRead      bool
	isDismissed bool // its error need not be read
	isCommitted bool
}

// operations are the operations of an execution.
type operations struct {
	open map[int]*Future
	// unread has the errors and the reversible results that the function has not read.
	unread map[int]*Future
	// withheld has the futures whose input was undeliverable.
	withheld []*Future

	lastID, lastOrder int
	errors            int // counts the futures that have ended with one
	compensatedID     int // of the last compensation that has completed
	compensatedOrder  int
}

func (f *Future) isDone() bool { return f.order != 0 }

// isWork distinguishes the operations that have an effect from those that only wait.
func (f *Future) isWork() bool {
	return f.kind == "step" || f.kind == "child" || f.kind == "signal"
}

// inOrder returns the values by their keys, because commands must not depend on a map's order.
func inOrder[Value any](values map[int]Value) []Value {
	keys := slices.Sorted(maps.Keys(values))
	sorted := make([]Value, len(keys))
	for i, key := range keys {
		sorted[i] = values[key]
	}
	return sorted
}

// Start starts an operation.
func (e *Execution) Start(command *Event, handling Handling) *Future {
	f := &Future{
		Name: cmp.Or(command.Name, command.Command), Handling: handling,
		kind: command.Command, source: e.source,
	}
	if !e.admit(f) {
		return f
	}

	if command.Undeliverable != "" {
		e.withhold(f, command.Undeliverable)
	} else {
		e.send(f, command)
	}
	return f
}

func (e *Execution) send(f *Future, command *Event) {
	e.lastID++
	f.id, f.kind, f.unsent = e.lastID, command.Command, command
	command.ID, command.Source = f.id, f.source
	e.open[f.id] = f
	e.Issue(command)
}

// finish takes the result or the error of an operation.
func (e *Execution) finish(f *Future, input *Event) {
	delete(e.open, f.id)
	switch {
	case f.timed != nil:
		e.resolve(f, nil)
		e.interrupt(f.timed, ErrTimeout)
	case f.kind == "stop":
		e.resolve(f, f.Err)
	case input.Error != nil:
		failure := &Failure{
			Name: f.Name, Problem: *input.Error,
			id: f.id, source: f.source, hasDeadline: f.deadlineMs != 0, mayFail: input.MayFail,
			execution: e,
		}
		e.resolve(f, failure)
		failure.order, e.unread[f.id] = f.order, f
	default:
		f.Value = input.Value
		if e.resolve(f, nil); f.IsReversible {
			e.unread[f.id] = f
		}
	}
}

func (e *Execution) resolve(f *Future, err error) {
	e.lastOrder++
	f.order, f.Err = e.lastOrder, err
	if err != nil {
		e.errors++
	}
	e.stopTimer(f)
}

// interrupt ends a pending future with an error, and cancels its operation.
func (e *Execution) interrupt(f *Future, err error) {
	if f.isDone() {
		return
	}
	if f.kind == "stop" {
		f.Err = err
		return
	}

	delete(e.open, f.id)
	switch {
	case f.receiver != nil:
		e.stopListening(f)
	case f.unsent != nil:
		f.unsent.isWithdrawn = true
	case f.WaitForStopMs > 0:
		f.Err = err
		e.stopTimer(f)
		e.send(f, &Event{
			Command: "stop", Identity: Identity{Operation: f.id}, TimeoutMs: f.WaitForStopMs,
		})
		return
	default:
		e.Issue(&Event{Command: "cancel", Identity: Identity{ID: f.id}})
	}
	e.resolve(f, err)
}

// Cancel cancels a future. An operation that has finished keeps its outcome.
func (e *Execution) Cancel(f *Future) {
	f.isDismissed = true
	e.suspend(f)
	e.interrupt(f, ErrCancelled)
}

// SetTimeout replaces the timeout of a future.
func (e *Execution) SetTimeout(f *Future, durationMs int64) {
	e.stopTimer(f)
	f.deadlineMs = e.NowMs + durationMs
	e.startTimer(f)
}

func (e *Execution) startTimer(f *Future) {
	if f.deadlineMs != 0 && f.timer == nil && !f.isDone() && f.kind != "stop" {
		f.timer = &Future{source: e.source, timed: f}
		e.send(f.timer, &Event{
			Command: "sleep", Identity: Identity{Name: "timeout"}, Until: f.deadlineMs,
		})
	}
}

func (e *Execution) stopTimer(f *Future) {
	if f.timer != nil {
		e.interrupt(f.timer, nil)
		f.timer = nil
	}
}

// Done reports whether a future has its outcome.
func (e *Execution) Done(f *Future) bool {
	e.listen(f)
	if f.receiver != nil && !f.isDone() {
		e.notePoll(f)
	}
	return f.isDone()
}

// Wait waits for the outcome of a future, which then counts as read.
func (e *Execution) Wait(f *Future) {
	e.listen(f)
	e.await(f.isDone)
	e.markRead(f)
}

func (e *Execution) markRead(f *Future) {
	f.isRead = true
	delete(e.unread, f.id)
	if f.Message != nil && !f.receiver.IsUpdate {
		delete(e.unhandled, f.Message.order)
	}
}

// earliest returns the index of the matching future that finished first, or -1.
func earliest(futures []*Future, matches func(*Future) bool) int {
	found := -1
	for i, f := range futures {
		if f.isDone() && matches(f) && (found < 0 || f.order < futures[found].order) {
			found = i
		}
	}
	return found
}

// First returns the index of the future that finishes first, or the run's cancellation.
func (e *Execution) First(futures []*Future) (index int, err error) {
	e.listen(futures...)
	e.await(func() bool {
		index = earliest(futures, (*Future).isDone)
		return index >= 0
	})

	winner := futures[index]
	if winner.Err == nil {
		e.markRead(winner)
	}
	e.suspend(futures...)

	if winner.Err == ErrCancelled && e.IsCancelled && !winner.isShielded {
		e.countRejection()
		return -1, ErrCancelled
	}
	return index, nil
}

// All waits until all futures have succeeded, or returns the first one that fails.
func (e *Execution) All(futures []*Future) (failed *Future) {
	e.listen(futures...)

	// Only a new error makes it look at all futures again, so a wide fan-out takes linear time.
	pending, errors := futures, 0
	e.await(func() bool {
		if errors != e.errors {
			errors = e.errors
			if index := earliest(futures, func(f *Future) bool { return f.Err != nil }); index >= 0 {
				failed = futures[index]
			}
		}
		for len(pending) > 0 && pending[0].isDone() {
			pending = pending[1:]
		}
		return failed != nil || len(pending) == 0
	})

	for _, f := range futures {
		if f.isDismissed = true; failed == nil {
			e.markRead(f)
		}
	}
	e.suspend(futures...)
	return failed
}

// Compensate runs the pending compensations, and waits for them.
func (e *Execution) Compensate() error {
	f := e.Start(&Event{Command: "compensate"}, Handling{})
	if e.Wait(f); f.Err == nil {
		e.compensatedID, e.compensatedOrder = f.id, f.order
	}
	return f.Err
}

// Settle states what the step of an error has done.
func (e *Execution) Settle(err error, effect string) {
	failure, ok := errors.AsType[*Failure](err)
	if !ok || failure.execution != e {
		e.Abort("Settle takes the *StepFailedError of a step of this run, not %v", err)
	}
	e.Issue(&Event{
		Command: "settle", Identity: Identity{Operation: failure.id}, Effect: effect, Source: e.source,
	})
}

// Commit discards the pending compensations.
func (e *Execution) Commit() {
	if e.isRejecting() {
		e.noteSkipped("Commit")
		return
	}

	for _, f := range e.unread {
		f.isCommitted = f.isCommitted || f.order > e.compensatedOrder
	}
	for _, f := range e.open {
		f.isCommitted = true // The cluster may have its result already.
	}
	e.Issue(&Event{Command: "commit"})
}
