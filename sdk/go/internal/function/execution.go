package function

import (
	"cmp"
	"encoding/json"
	"fmt"
	"runtime"
	"sync/atomic"
	"time"
)

const (
	// A stall is counted in ticks, so that a process that was stopped as a whole loses only one.
	stallTicks = 10
	// A function that ignores this many rejected calls is in an endless loop.
	rejectionsMax = 10_000
)

// Execution is one call of a function. The function's goroutine and the journal take turns: the
// first owns the fields from an input until it is idle, and the second owns them in between.
//
// The exported methods are for the function's goroutine, which must call Enter first.
type Execution struct {
	// HasAcceptedInput means that the recorded run got past its input.
	HasAcceptedInput bool
	// isJob means that the run's version may fail, whatever this worker declares.
	isJob bool

	Version, WorkflowID, Run, StartedBy string
	Baggage, ParentID                   string
	NowMs                               int64
	Exposed                             func() any

	exposedAt  string // the source line
	definition *Definition
	options    *Options
	onMisuse   func(*defect) // called by the other goroutine, if it is set

	inputs chan *Event   // closed to discard the execution
	idle   chan struct{} // has room for one value, so the function never waits for the journal

	// Any goroutine can read these.
	defect      atomic.Pointer[defect] // the first one
	isDiscarded atomic.Bool
	isReplaying atomic.Bool

	phase      phase
	source     string // the line of the latest call
	current    *Event // the latest input
	issued     []*Event
	state      json.RawMessage // nil if it has not changed
	uncaught   uncaught
	rejections int
	// foundRenames are those that the journal has yet to take, if a rename pauses the run.
	foundRenames []foundRename

	operations
	mailbox
	cancellation
	continuation *Event
}

type phase int

const (
	unstarted phase = iota
	running
	exposing // in the callback of Expose
	finished
)

func newExecution(definition *Definition, version string, options *Options) *Execution {
	return &Execution{
		Version: version, definition: definition, options: options, source: definition.Source,
		inputs: make(chan *Event, 1), idle: make(chan struct{}, 1),
		operations: operations{open: map[int]*Future{}, unread: map[int]*Future{}},
	}
}

// wants reports whether the function is waiting for an input.
func (e *Execution) wants(input *Event) bool {
	switch {
	case e.phase != running:
		return e.phase == unstarted && input.Input == "start"
	case input.Input == "cancel":
		return !e.IsCancelled
	case input.Input == "signal":
		return e.listeners[input.Type] != nil
	default:
		return e.open[input.ID] != nil
	}
}

// deliver runs the function until it is idle, and returns its commands. After an error, the
// function may still be running, and the caller can only discard the execution.
func (e *Execution) deliver(input *Event) ([]*Event, error) {
	if e.phase == unstarted {
		e.phase = running
		go e.run(input)
	} else {
		e.inputs <- input
	}

	e.awaitIdle()
	if found := e.defect.Load(); found != nil {
		return nil, found
	}
	if e.uncaught != 0 {
		return nil, e.uncaught
	}

	commands := e.issued[:0]
	for _, command := range e.issued {
		if f := e.open[command.ID]; f != nil {
			f.unsent = nil
		}
		if !command.isWithdrawn {
			commands = append(commands, command)
		}
	}
	e.issued, e.current = nil, nil
	return commands, nil
}

func (e *Execution) awaitIdle() {
	ticker := time.NewTicker(e.options.StallTimeout/stallTicks + 1)
	defer ticker.Stop()
	for ticks := 0; ticks < stallTicks; ticks++ {
		select {
		case <-e.idle:
			return
		case <-ticker.C:
		}
	}

	source, trace := locate(e)
	e.defect.CompareAndSwap(nil, defectAt(cmp.Or(source, e.definition.Source),
		"the function has computed or blocked for %v; wait only for futures, and move other work "+
			"into a step%s", e.options.StallTimeout, trace))
}

// discard ends the function's goroutine at its current or next call of the SDK.
func (e *Execution) discard() {
	if !e.isDiscarded.Swap(true) {
		close(e.inputs)
	}
}

func (e *Execution) run(start *Event) {
	own := tags.acquire(e)
	defer tags.release(own)

	e.WorkflowID, e.Run, e.StartedBy = start.WorkflowID, start.Run, start.StartedBy
	e.Baggage, e.ParentID = start.Baggage, start.ParentWorkflowID
	e.current, e.NowMs, e.isJob = start, start.At, start.MayFail

	defer func() {
		if value := recover(); value != nil {
			e.defect.Store(defectAt(cmp.Or(Caller(), e.source), "panic: %v%s", value, traceback()))
		} else if e.phase != finished && !e.isDiscarded.Load() {
			e.defect.CompareAndSwap(nil, defectAt(Caller(), "the function has exited its goroutine"))
		}
		close(e.idle)
	}()

	own.call(func() { e.conclude(e.definition.Body(e, start.Value)) })
	e.phase = finished
}

// Enter checks that the caller may use the execution, and notes its line. After an error, the
// caller must not touch the execution.
func (e *Execution) Enter() error {
	at := callSite()
	if caller := tags.owner(at.tag); caller != e {
		found := defectAt(cmp.Or(at.source, e.definition.Source), "the context or a future is used "+
			"outside its function's goroutine; start several operations and wait for their "+
			"futures, or start child workflows")
		if e.defect.CompareAndSwap(nil, found) {
			// The function may have finished, so that no turn can report this.
			e.options.Logf("pawl: workflowId=%q run=%s: %v", e.WorkflowID, e.Run, found)
			if e.onMisuse != nil {
				e.onMisuse(found)
			}
		}
		if caller != nil {
			// Its own run must not take the error for that of a step.
			caller.defect.CompareAndSwap(nil, found)
		}
		return found
	}

	if at.isPanicking {
		// An operation would enter the history, which the corrected function could not replay.
		// The panic continues, because only run can recover its value.
		e.defect.CompareAndSwap(nil, defectAt(at.source,
			"the function has panicked, and a deferred call has then used the context"))
		e.countRejection()
		return e.defect.Load()
	}

	e.exitIfAbandoned()
	e.source = cmp.Or(at.source, e.source)
	return nil
}

// exitIfAbandoned uses Goexit, which no recover can stop. A deferred call that uses the SDK arrives
// here again, and so ends before it has any effect.
func (e *Execution) exitIfAbandoned() {
	if e.isDiscarded.Load() || e.defect.Load() != nil {
		runtime.Goexit()
	}
}

// Abort opens an incident at the line of the latest call. It does not return.
func (e *Execution) Abort(format string, args ...any) { e.abortAt(e.source, format, args...) }

func (e *Execution) abortAt(source, format string, args ...any) {
	e.defect.CompareAndSwap(nil, defectAt(source, format, args...))
	runtime.Goexit()
}

func (e *Execution) countRejection() {
	if e.rejections++; e.rejections > rejectionsMax {
		e.Abort("the function ignores its cancellation; return when a call returns ErrCancelled")
	}
}

// Issue adds a command to the current turn.
func (e *Execution) Issue(command *Event) {
	e.forbidInExpose()
	e.issued = append(e.issued, command)
}

// await takes inputs until the condition holds.
func (e *Execution) await(condition func() bool) {
	if condition() {
		return
	}
	e.forbidInExpose()
	e.checkSignalTypes()
	e.expose()

	for !condition() {
		e.idle <- struct{}{}
		input := <-e.inputs
		e.exitIfAbandoned()
		e.apply(input)
	}
}

func (e *Execution) apply(input *Event) {
	e.current = input
	if input.At > e.NowMs {
		e.NowMs = input.At
	}

	switch input.Input {
	case "signal":
		e.receive(input)
	case "cancel":
		e.cancelRun()
	default:
		e.finish(e.open[input.ID], input)
	}
}

// expose also calls the callback in a replay, where it may draw a random value or read a future.
func (e *Execution) expose() {
	if e.Exposed == nil {
		return
	}

	source := e.source
	e.phase = exposing
	value := e.Exposed()
	e.phase, e.source = running, source
	if !e.isReplaying.Load() {
		e.state = e.encodeState(value)
	}
}

func (e *Execution) forbidInExpose() {
	if e.phase == exposing {
		e.Abort("the callback of Expose must only read variables")
	}
}

// IsSilent reports whether the running code repeats recorded turns, or unwinds after an eviction.
// Any goroutine can call it.
func (e *Execution) IsSilent() bool { return e.isReplaying.Load() || e.isDiscarded.Load() }

// Logf writes a line of the function to the worker's log. Any goroutine can call it.
func (e *Execution) Logf(format string, args ...any) {
	if !e.IsSilent() {
		e.options.Logf("workflowId=%q run=%s: %s", e.WorkflowID, e.Run, fmt.Sprintf(format, args...))
	}
}

func (e *Execution) warn(text string) {
	if !e.IsSilent() {
		e.options.Logf("pawl: workflowId=%q run=%s: %s", e.WorkflowID, e.Run, text)
	}
}

// WarnOnce logs a warning about the code, unless the worker has logged it for any run. Any goroutine
// can call it.
func (e *Execution) WarnOnce(text string) {
	if e.IsSilent() {
		return
	}
	if _, isKnown := e.options.warnings.LoadOrStore(text, true); !isKnown {
		e.warn(text)
	}
}
