package workflowtest

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/internal/bridge"
	"pawl.example/pawl/workflow"
)

const handlerTimeout = time.Minute

// attempt is a call of a handler. Only one runs at a time, so that a test is repeatable.
type attempt struct {
	*assignment
	cancel   context.CancelFunc
	sleeps   chan time.Duration // closed when the handler has returned
	wake     chan struct{}
	untilMs  int64
	report   object
	reported func() pawl.Reported
	streamed func() []json.RawMessage
	noted    int // the chunks that the sandbox has
}

type attemptKey struct{}

// Mock replaces the handler of a step, or supplies one that the worker does not have.
func Mock[Input, Output any](
	box *Sandbox, step workflow.Step[Input, Output],
	handler func(context.Context, pawl.Step[Input]) (Output, error),
) {
	box.mocks[step.Type] = pawl.NewWorker(pawl.WorkerOptions{})
	step.Handle(box.mocks[step.Type], handler)
}

// Sleep lets a handler take virtual time. Call it from the handler's goroutine, with its context.
// It returns the context's error as soon as the step is cancelled.
func Sleep(ctx context.Context, duration time.Duration) error {
	a, ok := ctx.Value(attemptKey{}).(*attempt)
	if !ok {
		panic("workflowtest.Sleep needs the context of a handler in a sandbox")
	}

	if ctx.Err() == nil {
		a.sleeps <- duration
		<-a.wake
	}
	return ctx.Err()
}

// settle serves steps until each has been reported, or sleeps in virtual time.
func (box *Sandbox) settle() {
	box.t.Helper()
	for {
		if box.wakeOne() {
			continue
		}
		if len(box.assigned) == 0 {
			return
		}

		step := box.assigned[0]
		box.assigned = box.assigned[1:]
		switch {
		case step.isRevoked:
			box.report(step, object{"outcome": "returned"})
		case box.registry.Serves(step.Type):
			box.takeTurn(step)
		default:
			box.execute(step)
		}
	}
}

func (box *Sandbox) wakeOne() bool {
	for i, a := range box.sleeping {
		if a.untilMs <= box.nowMs {
			box.sleeping = append(box.sleeping[:i], box.sleeping[i+1:]...)
			a.wake <- struct{}{}
			box.follow(a)
			return true
		}
	}
	return false
}

func (box *Sandbox) revoke(fence string) {
	for _, step := range box.assigned {
		step.isRevoked = step.isRevoked || step.Fence == fence
	}
	for _, a := range box.sleeping {
		if a.Fence == fence {
			a.cancel()
			a.untilMs = box.nowMs
		}
	}
}

func (box *Sandbox) execute(step *assignment) {
	box.t.Helper()
	worker := box.mocks[step.Type]
	if worker == nil {
		worker = box.worker
	}
	if !bridge.Serves(worker, step.Type) {
		box.t.Fatalf("the step %s has no handler; call its Handle, or workflowtest.Mock", step.Type)
	}
	box.Calls = append(box.Calls,
		Call{Type: step.Type, WorkflowID: step.WorkflowID, Input: string(step.Input)})

	a := &attempt{assignment: step, sleeps: make(chan time.Duration, 1), wake: make(chan struct{})}
	ctx, cancel := context.WithCancel(context.WithValue(context.Background(), attemptKey{}, a))
	a.cancel, a.report = cancel, failureReport(errors.New("the handler exited its goroutine"))

	given := pawl.Step[json.RawMessage]{Input: step.Input, StepInfo: step.StepInfo}
	a.reported = given.Record(box.checkpoints[step.IdempotencyKey])
	a.streamed = given.Streamed
	go func() {
		defer close(a.sleeps)
		defer cancel()
		switch output, isDetached, err := bridge.Execute(ctx, worker, given, step.Operation != 0); {
		case err != nil:
			a.report = failureReport(err)
		case isDetached:
			a.report = object{"outcome": "detached"}
		default:
			a.report = object{"outcome": "completed", "output": json.RawMessage(output)}
		}
	}()
	box.follow(a)
}

// follow waits until a handler sleeps or returns.
func (box *Sandbox) follow(a *attempt) {
	timer := time.NewTimer(handlerTimeout)
	defer timer.Stop()

	select {
	case duration, isSleeping := <-a.sleeps:
		if saved := a.reported().Checkpoint; saved != nil {
			box.checkpoints[a.IdempotencyKey] = saved
		}
		for _, data := range a.streamed()[a.noted:] {
			chunk := Chunk{Type: a.Type, WorkflowID: a.WorkflowID, Data: string(data)}
			box.Chunks, a.noted = append(box.Chunks, chunk), a.noted+1
		}
		if isSleeping {
			a.untilMs, box.sleeping = box.nowMs+duration.Milliseconds(), append(box.sleeping, a)
		} else {
			box.report(a.assignment, a.report)
		}
	case <-timer.C:
		a.cancel()
		box.t.Fatalf("the handler of %s has blocked for %v; in a sandbox, wait with workflowtest.Sleep",
			a.Type, handlerTimeout)
	}
}

func failureReport(err error) object {
	return object{"outcome": "failed", "error": json.RawMessage(bridge.Problem(err))}
}

// report returns whether the engine has accepted the report's turn.
func (box *Sandbox) report(step *assignment, report object) bool {
	report["fence"], report["run"], report["step"] = step.Fence, step.Run, step.Step

	var answer struct{ Turn string }
	err := box.ask(object{"request": "report", "report": report}, &answer)
	if failure, ok := errors.AsType[*pawl.Error](err); ok && failure.Code == "INVALID" {
		box.check(err)
	}
	return answer.Turn == "accepted"
}
