package workflow_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/pawltest"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

func TestOldAndNewStructsTakeTurnsInOneRun(t *testing.T) {
	type before struct{ ID string }
	type after struct {
		ID    string
		Phone string `json:",omitempty"`
		Since time.Time
	}

	var executions atomic.Int32
	namespace := serve(t, func(ctx *workflow.Context) (any, error) {
		customer := []any{before{"c"}, after{ID: "c", Phone: "2"}}[executions.Add(1)%2]
		workflow.Human[bool]{Name: "ask"}.Start(ctx, workflow.Task{
			Title: "?", Users: []string{"ada"}, Show: customer,
		})
		_ = workflow.Child[any, any]{Definition: "absent"}.Start(ctx, customer).Wait()
		_ = workflow.Signal[any]{Type: "s"}.SendTo(ctx, "absent", customer).Wait()

		reused := []any{customer}
		future := echo.Start(ctx, reused)
		reused[0] = nil
		return "done", future.Wait()
	})

	output, err := subject.Result(background, launch(t, namespace))
	equal(t, "done <nil> true", output, err, executions.Load() >= 4)
}

func TestAnOperatorAcceptsOneChangeOfArguments(t *testing.T) {
	type mail struct{ Subject string }
	var title atomic.Value
	title.Store("Welcom")
	body := func(ctx *workflow.Context) (any, error) {
		var sent any
		for i := 0; i < 3; i++ {
			sent, _ = echo.Start(ctx, mail{title.Load().(string)}).Get()
		}
		if title.Load() == "another operation" {
			_ = ctx.Sleep(0)
		}
		ctx.Expose(func() any { return true })
		_, _ = left.Next(ctx).Wait(), left.Next(ctx).Wait()
		return sent, nil
	}
	namespace := serve(t, body)
	run := launch(t, namespace)
	awaitState(t, run)

	check := func() string {
		worker := newWorker(pawl.WorkerOptions{}, subject, body)
		return fmt.Sprint(workflowtest.ReplayOpenRuns(background, namespace.Client, worker))
	}
	retry := func(accepts bool) error {
		_, err := run.Retry(background, api.RetryRequest{AcceptArguments: accepts})
		return err
	}
	result := func() string { return fmt.Sprint(subject.Result(background, run)) }

	title.Store("Welcome")
	contains(t, check(), `the field Subject is now "Welcome", but was "Welcom"`)
	equal(t, "<nil>", left.Send(background, run, 0))
	contains(t, result(), incident, "the field Subject", "3 operations")
	equal(t, "<nil> 1 <nil>", retry(true), check())

	title.Store("another operation")
	equal(t, "<nil>", left.Send(background, run, 0))
	contains(t, result(), incident, "now does sleep")
	contains(t, retry(true), "CONFLICT")

	title.Store("Hello")
	equal(t, "<nil>", retry(false))
	contains(t, result(), incident, `is now "Hello"`)
	equal(t, "<nil> map[Subject:Welcom] <nil>", retry(true), result())
}

// seen passes on what a type keeps of each JSON text.
func seen[Result any](ctx *workflow.Context, texts string) {
	for _, text := range strings.Fields(texts) {
		result, _ := workflow.Step[string, Result]{Type: "raw"}.Start(ctx, text).Get()
		_ = work.Start(ctx, fmt.Sprintf("saw %v", result)).Wait()
	}
}

type verbatim string

func (v *verbatim) UnmarshalJSON(text []byte) error { *v = verbatim(text); return nil }

func TestTypesThatSeeTheirSpellingReplay(t *testing.T) {
	const text = `{"z":"a&b<\u00e9\/\u2028","a":[1,{"y":1,"b":2}]}`
	namespace := pawltest.Namespace(t)
	raw := workflow.Signal[json.RawMessage]{Type: "raw"}
	options := pawl.WorkerOptions{Connection: namespace.Connection}

	worker := newWorker(options, subject, func(ctx *workflow.Context) (any, error) {
		data, _ := raw.Next(ctx).Get()
		_ = work.Start(ctx, string(data)).Wait()
		seen[json.RawMessage](ctx, text)
		seen[struct{ Z verbatim }](ctx, text)
		seen[float64](ctx, "-0")
		seen[any](ctx, "100000000000000000000 0.30000000000000004 1234567890123456.5 9007199254740993")
		ctx.Expose(func() any { return true })
		return left.Next(ctx).Get()
	})
	pawl.Handle(worker, "raw", func(_ context.Context, step pawl.Step[string]) (json.RawMessage, error) {
		return json.RawMessage(step.Input), nil
	})
	workflowtest.Serve(t, worker)

	run := launch(t, namespace)
	equal(t, "<nil>", raw.Send(background, run, json.RawMessage(text)))
	awaitState(t, run)
	equal(t, "1 <nil>", fmt.Sprint(workflowtest.ReplayOpenRuns(background, namespace.Client, worker)))
}

func TestAnUndecodableResultGetsOneWarningBeforeItsStep(t *testing.T) {
	type payment struct{ Method fmt.Stringer }
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		for i := 0; i < 2; i++ {
			workflow.Step[string, []*payment]{Type: "work"}.Start(ctx, "a").Cancel()
		}
		return nil, nil
	})
	run.returns("<nil>")
	equal(t, "1", strings.Count(run.log.String(), "the interface fmt.Stringer in the field Method"))
}

func TestFurtherWorkersCauseFewReplays(t *testing.T) {
	const workers, pages, pageSize = 3, 20, 12
	namespace := pawltest.Namespace(t)
	pause := workflow.Step[int, int]{Type: "pause"}
	options := pawl.WorkerOptions{Connection: namespace.Connection, Concurrency: 4}

	var executions atomic.Int32
	body := func(ctx *workflow.Context) (_ any, err error) {
		executions.Add(1)
		for page := 0; page < pages && err == nil; page++ {
			futures := make([]*workflow.Future[int], pageSize)
			for i := range futures {
				futures[i] = pause.Start(ctx, i)
			}
			_, err = workflow.All(ctx, futures)
		}
		return nil, err
	}
	for i := 0; i < workers; i++ {
		worker := newWorker(options, subject, body)
		pause.Handle(worker, func(_ context.Context, step pawl.Step[int]) (int, error) {
			time.Sleep(time.Duration(step.Input*7%10) * time.Millisecond)
			return 0, nil
		})
		workflowtest.Serve(t, worker)
	}

	_, err := subject.Execute(background, namespace.Client, workflow.None{}, api.StartRequest{})
	if err != nil || executions.Load() > 2*workers {
		t.Fatalf("%d executions: %v", executions.Load(), err)
	}
}
