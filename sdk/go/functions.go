package pawl

import (
	"context"
	"encoding/json"
	"errors"
	"sync/atomic"
	"time"

	"pawl.example/pawl/internal/bridge"
)

// The worker's side of package workflow: deployment, turn steps, and the turns in reports.

const deployInterval = time.Second

func init() {
	bridge.Encode, bridge.Decode = encode, decodePayload
	bridge.DecodeChecked = func(data []byte, out any) error { return decodeChecked(data, out, "") }
	bridge.EncodeRepaired, bridge.ErrInvalidString = encodeRepaired, errInvalidString
	bridge.Problem, bridge.DataOf = problemOf, dataOf
	bridge.FollowContinuations = func(workflow any) { workflow.(*Workflow).canContinue = true }
	bridge.ErrorData, bridge.DecodeProblem = encodeErrorData, decodeProblem
	bridge.FreshState = func(ctx context.Context, workflow any) ([]byte, int64, error) {
		return workflow.(*Workflow).freshState(ctx)
	}

	bridge.Worker = func(worker any) (*bridge.Functions, any) {
		return &worker.(*Worker).functions, worker.(*Worker).options
	}
	bridge.Serves = func(worker any, stepType string) bool {
		return worker.(*Worker).handlers[stepType] != nil
	}
	bridge.Execute = func(ctx context.Context, worker, given any, isOperation bool) ([]byte, bool, error) {
		w, step := worker.(*Worker), given.(Step[json.RawMessage])
		step.detached, step.isOperation = new(atomic.Bool), isOperation
		ctx = step.watchCancellation(context.WithValue(ctx, stepKey{}, &step.StepInfo))
		output, err := withMiddleware(w.handlers[step.Type], w.middleware)(ctx, step)
		return output, step.detached.Load(), err
	}
}

// deploy deploys the functions through an outage of any length, or until ctx is done.
func (s *service) deploy(ctx context.Context) error {
	for ; ; sleep(ctx, deployInterval) {
		err := s.functions.Deploy(ctx, s.gateways.namespace)
		if err == nil || ctx.Err() != nil {
			return nil
		}
		if failure, ok := errors.AsType[*Error](err); !ok || !failure.Retryable {
			return err
		}

		s.setHealth(WorkerStarting, err)
		s.options.Logf("pawl: cannot deploy the functions, retrying: %v", err)
	}
}

func (t *task) forHost() bridge.Assignment {
	return bridge.Assignment{
		Fence: t.Fence, Run: t.Run, Type: t.Type, Input: t.Input,
		Operation: t.Operation, Rules: t.Rules,
	}
}

// takeTurn serves a turn step.
func (s *session) takeTurn(ctx context.Context, t *task) (turn []byte, err error) {
	step := t.forHost()
	step.Wake = s.wake
	return s.host.Turn(ctx, step, func(after int, page any) error {
		request := map[string]any{
			"fence": t.Fence, "run": t.Run, "step": t.Number, "after": after, "rules": bridge.Rules,
		}
		if failure := s.persist(ctx, "/turns", request, page); failure != nil {
			return failure
		}
		return nil
	})
}

// wake asks for a turn step. If that fails, the run's next input brings one.
func (s *session) wake(run, fence string) {
	request := map[string]any{"fence": fence, "run": run, "step": 0}
	_ = s.persist(context.Background(), "/turns", request, &struct{}{})
}

// carry returns the turn that the report of a completed step can take along, or nil.
func (ts *tasks) carry(t *task, output []byte) []byte {
	if ts.host == nil || t.Now == 0 || t.isDetached.Load() || t.ctx.Err() != nil ||
		len(output) > largeBodyBytes {
		return nil
	}
	return ts.host.Carry(t.forHost(), output, t.Now+time.Since(t.received).Milliseconds())
}

// settle passes on the verdict on a task's turn, if it has one. The caller holds the lock.
func (ts *tasks) settle(t *task, isAccepted bool) {
	if t.turn != nil {
		t.turn = nil
		ts.host.Settle(t.Fence, isAccepted)
	}
}

// dropTurn removes the turn from a report that the gateway has rejected, and reports whether it had
// one. The result of a step may be acceptable alone.
func (ts *tasks) dropTurn(t *task, rejection *Error) bool {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	if t.turn == nil {
		return false
	}

	ts.settle(t, false)
	if t.isTurn {
		t.outcome, t.value = failed, problemOf(&StepError{
			Detail: "the turn was rejected: " + rejection.Message, NonRetryable: true, Effect: EffectNone,
		})
	}
	return true
}

// abandonTurns frees the runs whose turns a closed session cannot deliver, for the next session.
func (ts *tasks) abandonTurns() {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	for _, t := range ts.held {
		ts.settle(t, false)
	}
}

// stoppedReport returns the report of a revoked step, for which its function may be waiting.
func (t *task) stoppedReport() (outcome string, value []byte) {
	if t.cancel == nil {
		return returned, nil
	}
	return failed, problemOf(&StepError{Detail: "the step was revoked", Effect: EffectUnknown})
}
