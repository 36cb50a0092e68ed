package workflow_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/pawltest"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

func TestAFreshStateWaitsForSignalsButNotForSteps(t *testing.T) {
	namespace := serve(t, func(ctx *workflow.Context) (any, error) {
		last := 0
		ctx.Expose(func() any { return last })
		for last < 10 {
			last, _ = left.Next(ctx).Get()
		}
		return workflow.Step[int, int]{Type: "unserved"}.Start(ctx, 0).Get()
	})

	run := launch(t, namespace)
	for i, want := range strings.Fields("1 2 3 4 5 6 7 8 9 10 10") {
		equal(t, "<nil>", left.Send(background, run, i+1))
		state, err := workflow.FreshState[int](background, run)
		equal(t, want+" <nil>", state, err)
	}
}

func TestAFreshStateTimesOutWithoutAWorker(t *testing.T) {
	namespace := pawltest.Namespace(t)
	source, _ := subject.Definition(namespace.Namespace)
	namespace.Deploy(source)
	run := launch(t, namespace)

	hasty, _ := pawl.NewClient(pawl.ClientOptions{Connection: namespace.Connection, Timeout: time.Second / 2})
	defer hasty.Close()
	var failure *pawl.Error
	eventually(t, "an answer within the timeout", func() bool {
		_, err := workflow.FreshState[int](background, hasty.Workflow(run.ID))
		return errors.As(err, &failure) && failure.Response != nil
	})
	equal(t, "TIMEOUT no-worker true",
		failure.Code, failure.Reason(), errors.Is(failure, context.DeadlineExceeded))
}

func TestBaggageReachesFunctionsChildrenAndSteps(t *testing.T) {
	const user = "a b+c,d;e=%é"
	namespace, who := pawltest.Namespace(t), workflow.Step[int, string]{Type: "who"}
	options := pawl.WorkerOptions{Connection: namespace.Connection, CacheSize: -1}

	worker := newWorker(options, subject, func(ctx *workflow.Context) (any, error) {
		if ctx.ParentID() == "" {
			return subject.Child().Start(ctx, workflow.None{}).Get()
		}
		seen, err := who.Start(ctx, 0).Get()
		return []string{ctx.ParentID(), ctx.Baggage().Get("tenant"), seen}, err
	})
	who.Handle(worker, func(_ context.Context, step pawl.Step[int]) (string, error) {
		return step.Baggage.Get("user"), nil
	})

	box := workflowtest.New(t, worker)
	box.Baggage = pawl.EncodeBaggage(map[string]string{"tenant": "acme", "user": user})
	output, err := workflowtest.Start(box, subject, "top", workflow.None{}).Result()
	equal(t, "[top acme "+user+"] <nil>", output, err)

	workflowtest.Serve(t, worker)
	for baggage, want := range map[string]string{
		box.Baggage:                  "[top acme " + user + "] <nil>",
		"tenant = a+b;p=1, user=%20": "[top a+b  ] <nil>",
		"":                           "[top  ] <nil>",
		pawl.EncodeBaggage(map[string]string{"a=1,tenant": "b"}): "INVALID",
	} {
		request := api.StartRequest{WorkflowID: "top", OnReuse: "allow", Baggage: baggage}
		contains(t, fmt.Sprint(subject.Execute(background, namespace.Client, workflow.None{}, request)), want)
	}
}

type shortfall struct{ Cents int64 }

const largeAmount = 1<<53 + 1

func dataOf(err error) string {
	var data shortfall
	found, err := err.(interface{ DecodeData(any) (bool, error) }).DecodeData(&data)
	return fmt.Sprint(data.Cents == largeAmount, found, err != nil)
}

func decline(_ context.Context, step pawl.Step[string]) (int, error) {
	switch step.Input {
	case "panic":
		panic("declined")
	case "wrapped":
		return 0, fmt.Errorf("declined: %w", io.EOF)
	}
	data := map[string]any{
		"data": shortfall{largeAmount}, "large": strings.Repeat("x", 17<<10), "invalid": func() {},
	}
	return 0, (&pawl.StepError{Title: "declined"}).WithData(data[step.Input])
}

func TestErrorsCarryDataAndAMessage(t *testing.T) {
	namespace := pawltest.Namespace(t)
	charge := workflow.Step[string, int]{Type: "charge", Retry: &workflow.Retry{Attempts: 1}}
	pay := workflow.Function[string, int]{
		Name: "pay", Version: "1.0.0", FailOn: func(error) bool { return true },
	}

	worker := pawl.NewWorker(pawl.WorkerOptions{Connection: namespace.Connection, Logf: new(lines).Logf})
	charge.Handle(worker, decline)
	pay.Handle(worker, func(ctx *workflow.Context, kind string) (int, error) {
		failed := charge.Start(ctx, kind).Wait().(*workflow.StepFailedError)
		ctx.Expose(func() any { return failed.Message() + " " + dataOf(failed) })
		return 0, failed
	})
	workflowtest.Serve(t, worker)

	for kind, want := range map[string]string{
		"data": "declined true true false", "none": "declined false false false",
		"large": "declined false false true", "invalid": "declined false false true",
		"panic": "declined false false false", "wrapped": "declined: EOF false false false",
	} {
		_, err := pay.Execute(background, namespace.Client, kind, api.StartRequest{WorkflowID: kind})
		contains(t, err, "WORKFLOW_FAILED")
		equal(t, want, err.(*pawl.Error).Problem.Summary(), dataOf(err))
		state, _ := workflow.State[string](background, namespace.Client.Workflow(kind))
		equal(t, want, state)
	}
}

func TestAFunctionRejectsAndFailsWithData(t *testing.T) {
	body := func(ctx *workflow.Context) (any, error) {
		request, _ := add.Next(ctx).Get()
		request.RejectWith("too low", shortfall{largeAmount})
		return nil, new(pawl.StepError).WithData(shortfall{largeAmount})
	}

	run, simulated := launch(t, serve(t, body)), begin(t, body)
	var errs [4]error
	_, errs[0] = add.Send(background, run, 1)
	_, errs[1] = subject.Result(background, run)
	_, errs[2] = simulated.Run.Update(add, 1)
	_, errs[3] = simulated.Result()
	for i, err := range errs {
		equal(t, fmt.Sprint(i, " true true false"), i, dataOf(err))
	}
}

func TestASandboxDelaysAStart(t *testing.T) {
	box := workflowtest.New(t, newWorker(pawl.WorkerOptions{}, subject,
		func(ctx *workflow.Context) (any, error) { return ctx.Now().UTC().Format(time.DateTime), nil }))

	at := box.Now().Add(48 * time.Hour).In(time.FixedZone("", 5*3600))
	output, err := workflowtest.StartAt(box, subject, "w", workflow.None{}, at).Result()
	equal(t, "2026-01-03 00:00:00 <nil>", output, err)
}
