package workflow_test

import (
	"strings"
	"testing"
	"time"

	"pawl.example/pawl/workflow"
)

func drain(ctx *workflow.Context) (values []int, _ error) {
	for {
		value, ok, err := left.Poll(ctx)
		if !ok {
			return values, err
		}
		values = append(values, value)
	}
}

func TestPollTakesEverySignalInOrder(t *testing.T) {
	namespace := serve(t, func(ctx *workflow.Context) (any, error) {
		_ = right.Next(ctx).Wait()
		first, _ := drain(ctx)
		second, err := drain(ctx)
		return [][]int{first, second}, err
	})

	run := launch(t, namespace)
	for value, signal := range []workflow.Signal[int]{left, left, left, right} {
		equal(t, "<nil>", signal.Send(background, run, value))
	}
	output, err := subject.Result(background, run)
	equal(t, "[[0 1 2] <nil>] <nil>", output, err)
}

func TestPollTakesAnUpdateAndReportsACancel(t *testing.T) {
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		for {
			if request, ok, err := add.Poll(ctx); err != nil {
				return nil, err
			} else if ok {
				request.Reply(request.Data + 1)
			}
			_ = ctx.Sleep(time.Hour)
		}
	})
	reply, err := run.Run.Update(add, 1)
	equal(t, "2 <nil>", reply, err)
	run.Cancel()
	run.fails("is cancelled")
	equal(t, "", run.log)
}

func TestACheckThatMissesASignalPausesTheRun(t *testing.T) {
	line := strings.TrimSuffix(below(2), ":")
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		for !left.Next(ctx).Done() {
			_ = ctx.Sleep(time.Hour)
		}
		return nil, nil
	})

	run.Run.Signal(left, 1)
	run.fails(incident, line, "an earlier wait is still open")
}

func TestASignalThatDoneHasMissedPausesTheRunUntilPollTakesIt(t *testing.T) {
	isRepaired, line := false, below(2)
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		for i := 0; !left.Next(ctx).Done() && i < 1; i++ {
			_ = ctx.Sleep(time.Hour)
		}
		if isRepaired {
			return drain(ctx)
		}
		return nil, nil
	})

	run.Run.Signal(left, 1)
	run.Run.Signal(left, 2)
	run.fails(incident, line, "later checks with Done have missed")

	isRepaired = true
	run.Retry()
	run.returns("[1 2]")
}

func TestKeptWaitsCanBeCheckedInAnyOrder(t *testing.T) {
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		first := left.Next(ctx)
		first.Done()
		second := left.Next(ctx)
		for !first.Done() || !second.Done() {
			second.Done()
			_ = ctx.Sleep(time.Hour)
		}
		return workflow.All(ctx, []*workflow.Future[int]{first, second})
	})
	for value := 1; value <= 2; value++ {
		run.Run.Signal(left, value)
		run.box.Skip(time.Hour)
	}
	run.returns("[1 2]")
	equal(t, "", run.log)
}
