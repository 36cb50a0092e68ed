package workflow_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

func startAll(ctx *workflow.Context, inputs ...string) (futures []*workflow.Future[string]) {
	for _, input := range inputs {
		futures = append(futures, hold.Start(ctx, input))
	}
	return futures
}

func TestFirstFollowsTheRecordedOrder(t *testing.T) {
	begin(t, func(ctx *workflow.Context) (any, error) {
		futures := startAll(ctx, "3s", "1s", "2s")
		_ = ctx.Sleep(time.Minute)

		var order []int
		for range futures {
			first, _ := workflow.FirstOf(ctx, futures)
			order, futures[first] = append(order, first), nil
		}
		return order, nil
	}).returns("[1 2 0]")
}

func TestTheErrorOfAllCanBeRepairedAtItsStep(t *testing.T) {
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		values, err := workflow.All(ctx, startAll(ctx, "1s", "bad", "c"))
		if err != nil {
			return nil, fmt.Errorf("wrapped: %w", err)
		}
		return values, nil
	})
	run.fails(incident, "declined")
	run.Skip("b")
	run.returns("[1s b c]")
}

func TestAFailedStepFailsTheRunOnlyAfterACompensation(t *testing.T) {
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		_, err := workflow.All(ctx, startAll(ctx, "1s", "bad", "bad"))
		var failed *workflow.StepFailedError
		if errors.As(err, &failed) && failed.Type == "validation" && failed.Status == 400 {
			_ = ctx.Compensate()
		}
		return nil, err
	})
	run.fails("is faulted: declined")
	run.called("1s", "bad", "bad", "undo")

	begin(t, func(ctx *workflow.Context) (any, error) {
		defer ctx.Sleep(time.Second)
		return work.Start(ctx, "bad").Get()
	}).fails(incident, "PauseOnError")
}

func TestALoopOverRacesLosesNoSignal(t *testing.T) {
	// With a pause, both waits have a signal when they race.
	for _, pause := range []time.Duration{0, time.Second} {
		pause := pause
		run := begin(t, func(ctx *workflow.Context) (any, error) {
			var seen []int
			for len(seen) < 5 {
				waits := []*workflow.Future[int]{left.Next(ctx), right.Next(ctx)}
				if pause > 0 {
					_ = ctx.Sleep(pause)
				}
				first, _ := workflow.FirstOf(ctx, waits)
				value, _ := waits[first].Get()
				seen = append(seen, value)
			}
			return seen, nil
		})
		for value, signal := range []workflow.Signal[int]{right, left, right, left, left} {
			run.Run.Signal(signal, value)
		}
		run.returns("[0 1 2 3 4]")
	}
}

func TestAContinuationLosesNoSignal(t *testing.T) {
	body := func(hasRace bool) code {
		return func(ctx *workflow.Context) (any, error) {
			wait := left.Next(ctx)
			if ctx.Now().Hour() > 0 {
				return wait.Get()
			}
			if hasRace {
				_, _ = ctx.First(wait, work.Start(ctx, "a"))
			}
			_ = ctx.Sleep(time.Hour)
			return nil, ctx.ContinueWith(nil)
		}
	}

	suspended, forgotten := begin(t, body(true)), begin(t, body(false))
	suspended.Run.Signal(left, 7)
	suspended.returns("7")
	forgotten.Run.Signal(left, 7)
	forgotten.fails(incident, "the continuation would lose")
}

func TestANegativeTimeoutExpiresImmediately(t *testing.T) {
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		return errors.Is(left.Next(ctx).WithTimeout(-time.Hour).Wait(), workflow.ErrTimeout), nil
	})
	run.returns("true")
	equal(t, "0s", run.box.Elapsed())
}

func TestATimeoutOfZeroTakesTheWaitingSignals(t *testing.T) {
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		_ = ctx.Sleep(time.Hour)
		for sum := 0; ; {
			value, err := left.Next(ctx).WithTimeout(0).Get()
			if sum += value; errors.Is(err, workflow.ErrTimeout) {
				return sum, nil
			}
		}
	})
	for value := 1; value <= 3; value++ {
		run.Run.Signal(left, value)
	}
	run.returns("6")
}

func TestMalformedAndUnansweredUpdatesAreRejected(t *testing.T) {
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		request, err := add.Next(ctx).Get()
		return request.Data, err
	})
	_, err := run.Run.Update(workflow.Update[string, int]{Type: add.Type}, "one")
	contains(t, err, "was rejected", "does not match")
	_, err = run.Run.Update(add, 2)
	contains(t, err, "was rejected", "without a reply")
	run.returns("2")
}

func TestAShieldWaitsForItsWorkAndReportsAFailedCleanUp(t *testing.T) {
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		defer ctx.Shield(func() error { return work.Start(ctx, "bad").Wait() })
		defer ctx.Shield(func() error { work.Start(ctx, "5s"); return nil })
		return work.Start(ctx, "1m").Get()
	})
	run.Cancel()
	run.fails("is cancelled")
	run.called("1m", "5s", "bad")
	equal(t, "5s", run.box.Elapsed().Round(time.Second))
	contains(t, run.log, "the clean-up has failed: work failed: declined")
}

func TestEventsAndHumanTasks(t *testing.T) {
	ask := workflow.Human[bool]{Name: "ask", Form: map[string]any{"type": "boolean"}}
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		paid, own := workflow.Event[int]{Type: "paid"}, workflow.Correlation{"subject": "1"}
		_, malformed := paid.Next(ctx, own).Get()
		amount, _ := paid.Next(ctx, own).Get()
		task := workflow.Task{Title: "Keep?", Groups: []string{"finance"}, Show: amount}
		decision, err := ask.Start(ctx, task).Get()
		return []any{malformed != nil, decision.Value, decision.At.Year()}, err
	})
	run.box.Publish(api.CloudEvent{Type: "paid", Subject: "1", Data: "nine"})
	run.box.Publish(api.CloudEvent{Type: "paid", Subject: "2", Data: 8})
	run.box.Publish(api.CloudEvent{Type: "paid", Subject: "1", Data: 9})

	task := run.box.Tasks[0]
	equal(t, "Keep? [finance] 9", task.Title, task.Groups, task.Show)
	run.box.Decide(task, true)
	run.returns("[true true 2026]")
}

func TestCallsSchedulesAndRandomValues(t *testing.T) {
	patient, templated, f := undo, work, subject
	patient.Retry = &workflow.Retry{Attempts: 3, Delay: 2 * time.Minute, Jitter: 1, Total: time.Hour}
	templated.Compensate, templated.CompensateUnknown = patient, true
	templated.Type, templated.Arguments = "call", map[string]any{"id": "${ . }"}
	f.Calls, f.CleanUp = []workflow.AnyStep{templated}, time.Minute
	f.Schedule = &workflow.Schedule{Cron: "30 2 * * *", TimeZone: "Europe/Berlin", Overlap: "skip"}

	box := workflowtest.New(t, newWorker(pawl.WorkerOptions{}, f, func(ctx *workflow.Context) (any, error) {
		_ = templated.Start(ctx, fmt.Sprint(ctx.Now().Hour(), " ", ctx.UUID(), ctx.Rand().Int())).Wait()
		return nil, ctx.Compensate()
	}))
	workflowtest.Mock(box, workflow.Step[any, string]{Type: "call"},
		func(context.Context, pawl.Step[any]) (string, error) { return "done", nil })
	workflowtest.Mock(box, undo, func(ctx context.Context, step pawl.Step[completed]) (string, error) {
		if found, _ := step.Checkpoint(new(int)); !found {
			return "", fmt.Errorf("first attempt: %v", step.Save(ctx, 1))
		}
		return "", nil
	})

	box.Skip(48 * time.Hour)
	equal(t, "6 true", len(box.Calls), box.Calls[0].Input != box.Calls[3].Input)
	contains(t, box.Calls[:2], `{"id":"1 `, `"output":"done"`)
}

func TestTheDefinitionDeclaresTheRunLimit(t *testing.T) {
	f := subject
	f.RunLimit = &workflow.RunLimit{Running: 9, Key: ".team", EachRunningFrom: ".slots"}
	text, _ := f.Definition("default")
	contains(t, string(text), `"runLimit":{"each":{"runningFrom":".slots"},"key":".team","running":9}`)

	f.RunLimit = &workflow.RunLimit{Key: ".team", EachRunning: 2}
	text, _ = f.Definition("default")
	contains(t, string(text), `"runLimit":{"each":{"running":2},"key":".team"}`)
}

func TestTheDefinitionDeclaresAHarmlessCall(t *testing.T) {
	f := subject
	f.Calls = []workflow.AnyStep{workflow.Step[int, int]{Type: "ask", Harmless: true}}
	source, err := f.Definition("default")
	contains(t, fmt.Sprint(string(source), err), `"metadata":{"pawl":{"harmless":true}}`)
}

func TestAYAMLChildWithADetachedStep(t *testing.T) {
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		_ = ctx.Sleep(time.Second)
		return workflow.Child[string, string]{Definition: "plain"}.WithID("kid").Detach(ctx, "a").Get()
	})
	run.box.Deploy([]byte("document: {dsl: '1.0.3', namespace: default, name: plain, " +
		"version: '1.0.0'}\ndo: [only: {call: work}]"))

	var key string
	workflowtest.Mock(run.box, work, func(_ context.Context, step pawl.Step[string]) (string, error) {
		key = step.IdempotencyKey
		step.Detach()
		return "", nil
	})
	run.returns("kid")
	run.box.CompleteStep(key, "later")
	output, err := workflowtest.Workflow[string](run.box, "kid").Result()
	equal(t, "later <nil>", output, err)
}

func TestAMessageStartsItsFunctionOnlyOnce(t *testing.T) {
	worker := pawl.NewWorker(pawl.WorkerOptions{StallTimeout: time.Hour})
	counter.Handle(worker, count)
	run := workflowtest.Workflow[int](workflowtest.New(t, worker), "c")

	for _, want := range []string{"11 <nil>", "12 <nil>"} {
		reply, err := run.UpdateWithStart(add, 1, counter, 10)
		equal(t, want, reply, err)
	}
	for _, want := range []string{"12 <nil>", "100 <nil>"} {
		run.SignalWithStart(left, 0, counter, 100)
		output, err := run.Result()
		equal(t, want, output, err)
	}
}
