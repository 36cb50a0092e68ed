// Package workflowtest tests workflow functions: in a sandbox that skips time, and against the open
// runs of a cluster.
package workflowtest

import (
	"encoding/json"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/internal/bridge"
	"pawl.example/pawl/internal/function"
	"pawl.example/pawl/workflow"
)

// Sandbox runs the functions and handlers of a worker on the engine of the pawl program, without a
// cluster. Time passes only in [Sandbox.Skip], and while the test waits for a result or a reply.
// Each call returns when all that can happen now has happened. Use it from the test's goroutine.
type Sandbox struct {
	// Calls has every attempt at a step, in order.
	Calls []Call
	// Chunks has what the handlers have streamed, in order.
	Chunks []Chunk
	// Tasks has the human tasks that have opened, in order.
	Tasks []OpenedTask
	// Baggage is that of the runs that the test starts from now on; see [pawl.EncodeBaggage].
	Baggage string

	t        testing.TB
	engine   *engine
	worker   *pawl.Worker
	mocks    map[string]*pawl.Worker // each serves one step type
	registry *function.Registry
	host     *function.Host

	startMs, nowMs int64
	assigned       []*assignment
	sleeping       []*attempt
	histories      map[string]*history        // by run
	checkpoints    map[string]json.RawMessage // by idempotency key
}

// Call is an attempt at a step.
type Call struct {
	Type, WorkflowID string
	// Input is JSON.
	Input string

	_ struct{}
}

// Chunk is a value that a handler has streamed.
type Chunk struct {
	Type, WorkflowID string
	// Data is JSON.
	Data string

	_ struct{}
}

// OpenedTask is a human task that a function has opened.
type OpenedTask struct {
	workflow.Task

	id string
}

// New starts "pawl def simulate" from PATH until the test ends, and deploys the worker's functions.
// The worker needs no connection, and is not run. At the end of the test, the sandbox replays each
// run many times, and fails the test if a function is not deterministic.
func New(t testing.TB, worker *pawl.Worker) *Sandbox {
	t.Helper()
	started, err := startEngine()
	if err != nil {
		t.Fatalf("cannot run pawl def simulate; install pawl or add it to PATH: %v", err)
	}

	box := &Sandbox{
		t: t, engine: started, worker: worker, registry: function.RegistryOf(worker),
		mocks: map[string]*pawl.Worker{}, histories: map[string]*history{},
		checkpoints: map[string]json.RawMessage{},
	}
	options := box.registry.Options
	options.IsStrict = true
	box.host = function.NewHost(box.registry, options)
	t.Cleanup(box.close)

	for _, each := range box.registry.Definitions {
		for _, version := range append(append([]string(nil), each.Also...), each.Version) {
			text, err := each.Document("default", version)
			box.check(err)
			box.check(box.ask(object{"request": "deploy", "definition": json.RawMessage(text)}, nil))
		}
	}
	return box
}

func (box *Sandbox) close() {
	for _, each := range box.sleeping {
		each.cancel()
		close(each.wake)
	}
	box.host.Close()
	box.engine.stop()
	box.checkReplays()
}

// Deploy deploys a YAML definition of the namespace "default", such as a child.
func (box *Sandbox) Deploy(source []byte) {
	box.t.Helper()
	box.check(box.ask(object{"request": "deploy", "definition": string(source)}, nil))
}

// Now returns the virtual time, which starts on 1 January 2026.
func (box *Sandbox) Now() time.Time { return time.UnixMilli(box.nowMs).UTC() }

// Elapsed returns the virtual time that has passed.
func (box *Sandbox) Elapsed() time.Duration { return box.Now().Sub(time.UnixMilli(box.startMs)) }

// Skip moves the clock, and runs all that happens on the way.
func (box *Sandbox) Skip(duration time.Duration) {
	box.t.Helper()
	for untilMs := box.nowMs + duration.Milliseconds(); box.nowMs < untilMs; {
		box.advance(untilMs)
	}
}

// Publish publishes an event.
func (box *Sandbox) Publish(event api.CloudEvent) {
	box.t.Helper()
	box.check(box.act(object{"request": "publish", "event": box.encode(event)}, nil))
}

// Decide completes one of Tasks with the value for its form.
func (box *Sandbox) Decide(task OpenedTask, value any) {
	box.t.Helper()
	box.check(box.act(object{"request": "decide", "task": task.id, "output": box.encode(value)}, nil))
}

// CompleteStep completes the detached step whose idempotency key is key.
func (box *Sandbox) CompleteStep(key string, output any) {
	box.t.Helper()
	box.check(box.act(object{"request": "finish", "key": key, "output": box.encode(output)}, nil))
}

func (box *Sandbox) check(err error) {
	if err != nil {
		box.t.Helper()
		box.t.Fatal(err)
	}
}

func (box *Sandbox) encode(value any) json.RawMessage {
	box.t.Helper()
	text, err := function.EncodeWhole(value)
	box.check(err)
	return text
}

// ask sends a request, and notes what has happened in the engine. It returns a rejection.
func (box *Sandbox) ask(request object, answer any) error {
	news, err := box.engine.exchange(request)
	box.check(err)

	if box.nowMs = news.Now; box.startMs == 0 {
		box.startMs = news.Now
	}
	box.assigned = append(box.assigned, news.Steps...)
	for _, fence := range news.Revoked {
		box.revoke(fence)
	}
	for _, warning := range news.Warnings {
		box.host.WarnOnce(warning.Source + ": " + warning.Message)
	}
	for _, opened := range news.Tasks {
		a := opened.Arguments
		box.Tasks = append(box.Tasks, OpenedTask{id: opened.ID, Task: workflow.Task{
			Title: a.Title, Users: a.Users, Groups: a.Groups, ExceptUsers: a.Except, Show: a.Show,
		}})
	}

	if news.Error != nil {
		problem := bridge.DecodeProblem(news.Error)
		return &pawl.Error{
			Code: problem.Code, Message: problem.Detail, Outcome: pawl.OutcomeNone, Response: problem,
		}
	}
	if answer != nil {
		box.check(json.Unmarshal(news.Answer, answer))
	}
	return nil
}

// act is ask, and then serves the steps that follow.
func (box *Sandbox) act(request object, answer any) error {
	box.t.Helper()
	err := box.ask(request, answer)
	box.settle()
	return err
}

// advance moves the clock to the next timer, but not past a limit other than zero. It returns false
// if nothing can happen any more.
func (box *Sandbox) advance(limitMs int64) bool {
	box.t.Helper()
	for _, each := range box.sleeping {
		if limitMs == 0 || each.untilMs < limitMs {
			limitMs = each.untilMs
		}
	}

	request := object{"request": "advance"}
	if limitMs != 0 {
		request["until"] = limitMs
	}
	var answer struct{ Idle bool }
	beforeMs := box.nowMs
	box.check(box.ask(request, &answer))

	hasWork := len(box.assigned) > 0
	box.settle()
	return !answer.Idle || hasWork || box.nowMs > beforeMs
}
