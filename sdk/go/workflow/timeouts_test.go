package workflow_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

func TestIsTimeoutAcceptsTheTimeoutThatErrTimeoutMisses(t *testing.T) {
	work := workflow.Step[string, string]{Type: "work", Harmless: true}
	limited := work
	limited.Timeout = time.Second

	run := begin(t, func(ctx *workflow.Context) (any, error) {
		return []bool{
			workflow.IsTimeout(fmt.Errorf("wrapped: %w", limited.Start(ctx, "1m").Wait())),
			workflow.IsTimeout(work.Start(ctx, "1m").WithTimeout(time.Second).Wait()),
			workflow.IsTimeout(work.Start(ctx, "bad").Wait()),
			errors.Is(limited.Start(ctx, "1m").WithTimeout(time.Hour).Wait(), workflow.ErrTimeout),
		}, nil
	})
	run.returns("[true true false false]")
	equal(t, "", run.log)

	line := below(2)
	run = begin(t, func(ctx *workflow.Context) (any, error) {
		return errors.Is(limited.Start(ctx, "1m").Wait(), workflow.ErrTimeout), nil
	})
	run.returns("false")
	contains(t, run.log, line, "use workflow.IsTimeout")
}

// expire returns the error of a call that reaches its deadline.
func expire(t *testing.T, limit time.Duration, call func(context.Context) (any, error)) (failure *pawl.Error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(background, limit)
	defer cancel()

	_, err := call(ctx)
	if !errors.Is(err, context.DeadlineExceeded) || !errors.As(err, &failure) {
		t.Fatal(err)
	}
	return failure
}

func TestADeadlineExplainsWhatTheRunWaitsFor(t *testing.T) {
	namespace := serve(t, func(ctx *workflow.Context) (any, error) {
		return workflow.Step[int, int]{Type: "unserved"}.Start(ctx, 0).Get()
	})
	run := launch(t, namespace)
	execute := func(id string) func(context.Context) (any, error) {
		return func(ctx context.Context) (any, error) {
			request := api.StartRequest{WorkflowID: id, OnConflict: "use-existing"}
			return subject.Execute(ctx, namespace.Client, workflow.None{}, request)
		}
	}

	for _, each := range []struct {
		call func(context.Context) (any, error)
		want string
	}{
		{func(ctx context.Context) (any, error) { return subject.Result(ctx, run) }, "none false"},
		{func(ctx context.Context) (any, error) { return add.Send(ctx, run, 1) }, "unknown true"},
		{execute(run.ID), "unknown true"},
		{execute(""), "unknown true"},
	} {
		var failure *pawl.Error
		eventually(t, "the run to reach its step", func() bool {
			failure = expire(t, 2*time.Second, each.call)
			return strings.Contains(failure.Message, "unserved")
		})
		equal(t, "CANCELLED "+each.want, failure.Code, failure.Outcome, failure.IdempotencyKey != "")
	}
}

func TestAStartThatWaitsAgainHasOneKey(t *testing.T) {
	keys := make(chan string, 8)
	gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		keys <- r.Header.Get("Idempotency-Key")
		w.Header().Set("Pawl-Api", "1")
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"workflowId":"w","run":"r","existing":false,"status":%s}`,
			[]string{`"running"`, `"completed","output":7`}[len(keys)-1])
	}))
	defer gateway.Close()

	client, _ := pawl.NewClient(pawl.ClientOptions{Connection: pawl.Connection{URL: gateway.URL, Token: "t"}})
	ctx, cancel := context.WithTimeout(background, 20*time.Second)
	defer cancel()
	output, err := subject.Execute(ctx, client, workflow.None{}, api.StartRequest{})
	equal(t, "7 <nil>", output, err)
	equal(t, <-keys, <-keys)
}

// silence answers no request, and passes on the context of each that asks why.
type silence chan context.Context

func (s silence) RoundTrip(request *http.Request) (*http.Response, error) {
	if strings.HasSuffix(request.URL.Path, "/why") {
		s <- request.Context()
	}
	<-request.Context().Done()
	return nil, request.Context().Err()
}

func TestAnExplanationDoesNotOutlastTheDeadline(t *testing.T) {
	asked := make(silence, 8)
	client, err := pawl.NewClient(pawl.ClientOptions{Connection: pawl.Connection{
		URL: "http://gateway.invalid", Token: "t", HTTPClient: &http.Client{Transport: asked},
	}})
	equal(t, "<nil>", err)
	client.Use(func(next pawl.Invoker) pawl.Invoker {
		return func(ctx context.Context, call *pawl.Call) error {
			equal(t, "result", call.Operation)
			return next(ctx, call)
		}
	})

	var deadline time.Time
	result := func(ctx context.Context) (any, error) {
		deadline, _ = ctx.Deadline()
		return subject.Result(ctx, client.Workflow("w"))
	}
	equal(t, "CANCELLED", expire(t, time.Second, result).Code)
	equal(t, "0", len(asked))

	eventually(t, "a longer wait to ask", func() bool {
		expire(t, 2*time.Second, result)
		return len(asked) > 0
	})
	limit, isLimited := (<-asked).Deadline()
	equal(t, "true false", isLimited, limit.After(deadline))
}

func TestAnAttemptTimeoutStartsAtEachDispatch(t *testing.T) {
	hang := workflow.Step[int, int]{
		Type: "hang", AttemptTimeout: 200 * time.Millisecond,
		Retry: &workflow.Retry{Attempts: 2, Delay: time.Millisecond},
	}
	namespace := serve(t, func(ctx *workflow.Context) (any, error) {
		step := hang.Start(ctx, 0)
		_ = ctx.Sleep(4 * hang.AttemptTimeout)
		isQueued := !step.Done()
		ctx.Expose(func() any { return true })
		return []bool{isQueued, workflow.IsTimeout(step.Wait())}, nil
	})
	run := launch(t, namespace)
	awaitState(t, run)

	worker := pawl.NewWorker(pawl.WorkerOptions{Connection: namespace.Connection, Logf: new(lines).Logf})
	hang.Handle(worker, func(ctx context.Context, _ pawl.Step[int]) (int, error) {
		<-ctx.Done()
		return 0, ctx.Err()
	})
	workflowtest.Serve(t, worker)
	output, err := subject.Result(background, run)
	equal(t, "[true true] <nil>", output, err)
}

func TestAnAttemptThatTimesOutIsRetried(t *testing.T) {
	limited := work
	limited.AttemptTimeout = time.Second
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		return workflow.IsTimeout(limited.Start(ctx, "1h").Wait()), nil
	})
	run.returns("true")
	equal(t, "10", len(run.box.Calls))
}
