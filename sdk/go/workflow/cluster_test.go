package workflow_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/pawltest"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

var (
	background = context.Background()
	counter    = workflow.Function[int, int]{Name: "counter", Version: "1.0.0+build"}
)

// count continues in a new run after each update.
func count(ctx *workflow.Context, sum int) (int, error) {
	ctx.Expose(func() any { return sum })
	added := add.Next(ctx)
	if first, err := ctx.First(added, left.Next(ctx)); first != added {
		return sum, err
	}

	if request, _ := added.Get(); request.Data < 0 {
		request.Reject("too low")
	} else {
		sum += request.Data
		request.Reply(sum)
	}
	return 0, ctx.ContinueWith(sum)
}

func TestAClientFollowsAnEntity(t *testing.T) {
	namespace := pawltest.Namespace(t)
	worker := pawl.NewWorker(pawl.WorkerOptions{Connection: namespace.Connection})
	counter.Handle(worker, count)
	workflowtest.Serve(t, worker)

	run, err := counter.Start(background, namespace.Client, 10, api.StartRequest{WorkflowID: "c"})
	equal(t, "<nil>", err)
	reply, err := add.Send(background, run, 5)
	equal(t, "15 <nil>", reply, err)
	var rejected *workflow.RejectedError
	if _, err = add.Send(background, run, -1); !errors.As(err, &rejected) {
		t.Fatal(err)
	}
	state, err := workflow.State[int](background, run)
	equal(t, "too low 15 <nil>", rejected.Message, state, err)

	again := api.SignalWithStartRequest{Definition: counter.Name, Input: 100}
	equal(t, "<nil>", left.SendWithStart(background, run, 0, again))
	output, err := counter.Result(background, run)
	equal(t, "15 <nil>", output, err)

	reply, err = add.SendWithStart(background, run, 1, again)
	equal(t, "101 <nil>", reply, err)
	output, err = counter.Result(background, run)
	equal(t, "15 <nil>", output, err)
}

func TestATurnNeedsNoSlotAndARevokedStepConfirmsItsStop(t *testing.T) {
	namespace, started := pawltest.Namespace(t), make(chan bool, 64)
	long := workflow.Step[int, int]{Type: "long", WaitForStop: time.Hour}
	options := pawl.WorkerOptions{Connection: namespace.Connection, Concurrency: 1}

	worker := newWorker(options, subject, func(ctx *workflow.Context) (any, error) {
		step := long.Start(ctx, 0)
		_ = left.Next(ctx).Wait()
		step.Cancel()
		return []bool{step.Done(), errors.Is(step.Wait(), workflow.ErrCancelled)}, ctx.Err()
	})
	long.Handle(worker, func(ctx context.Context, _ pawl.Step[int]) (int, error) {
		started <- true
		<-ctx.Done()
		return 0, ctx.Err()
	})
	workflowtest.Serve(t, worker)

	run, err := subject.Start(background, namespace.Client, workflow.None{}, api.StartRequest{})
	equal(t, "<nil>", err)
	<-started
	equal(t, "<nil>", left.Send(background, run, 0))
	output, err := subject.Result(background, run)
	equal(t, "[false true] <nil>", output, err)
}

func TestAGoroutineThatUsesAnIdleFunctionOpensAnIncidentWithoutAnInput(t *testing.T) {
	namespace, gate := pawltest.Namespace(t), make(chan bool)
	options := pawl.WorkerOptions{Connection: namespace.Connection, Logf: new(lines).Logf}
	line := below(5)
	workflowtest.Serve(t, newWorker(options, subject, func(ctx *workflow.Context) (any, error) {
		ctx.Expose(func() any { return "waiting" })
		go func() {
			<-gate
			work.Start(ctx, "late")
		}()
		return left.Next(ctx).Get()
	}))

	run, err := subject.Start(background, namespace.Client, workflow.None{}, api.StartRequest{})
	equal(t, "<nil>", err)
	state, err := workflow.FreshState[string](background, run)
	equal(t, "waiting <nil>", state, err)

	close(gate)
	_, err = subject.Result(background, run)
	contains(t, err, incident, line, "outside its function's goroutine")
}

// proxy rejects each request with the word "huge" for its size.
type proxy struct{}

func (proxy) RoundTrip(request *http.Request) (*http.Response, error) {
	if request = request.Clone(request.Context()); request.ContentLength > 0 {
		body, _ := io.ReadAll(request.Body)
		if bytes.Contains(body, []byte("huge")) {
			return &http.Response{StatusCode: http.StatusRequestEntityTooLarge, Body: http.NoBody}, nil
		}
		request.Body, request.GetBody = io.NopCloser(bytes.NewReader(body)), nil
		request.ContentLength = int64(len(body))
	}
	return http.DefaultTransport.RoundTrip(request)
}

func TestOversizedValuesAreErrors(t *testing.T) {
	namespace := pawltest.Namespace(t)
	options := pawl.WorkerOptions{Connection: namespace.Connection, Logf: new(lines).Logf}
	options.HTTPClient = &http.Client{Transport: proxy{}}
	workflowtest.Serve(t, newWorker(options, subject, func(ctx *workflow.Context) (any, error) {
		ctx.Expose(func() any { return strings.Repeat("x", 16<<10) })
		_ = work.Start(ctx, "a").Wait()
		return work.Start(ctx, "huge"+strings.Repeat(" ", 1<<20)).Get()
	}))

	_, err := subject.Execute(background, namespace.Client, workflow.None{}, api.StartRequest{WorkflowID: "w"})
	contains(t, err, incident, "the turn was rejected")
	_, err = workflow.State[string](background, namespace.Client.Workflow("w"))
	contains(t, err, "LIMIT")
}

func TestTheCacheIsBoundedAndOpenRunsReplay(t *testing.T) {
	namespace := pawltest.Namespace(t)
	release := func(f workflow.Function[workflow.None, any], input string, hours ...int) *pawl.Worker {
		options := pawl.WorkerOptions{Connection: namespace.Connection, CacheSize: 2}
		return newWorker(options, f, func(ctx *workflow.Context) (any, error) {
			_ = work.Start(ctx, input+ctx.Version()).Wait()
			for _, each := range hours {
				ctx.After(time.Duration(each) * time.Hour)
			}
			ctx.Expose(func() any { return true })
			return left.Next(ctx).Get()
		})
	}

	t.Run("serve", func(t *testing.T) {
		workflowtest.Serve(t, release(subject, "a", 1, 2))
		for i := 0; i < 5; i++ {
			run, err := subject.Start(background, namespace.Client, workflow.None{}, api.StartRequest{})
			equal(t, "<nil>", err)
			eventually(t, "the wait", func() bool {
				isWaiting, _ := workflow.State[bool](background, run)
				return isWaiting
			})
		}
		awaitFunctions(t, 2)
	})

	newer, both := subject, subject
	newer.Version, both.Version, both.Also = "2.0.0", "2.0.0", []string{"1.0.0"}
	for want, worker := range map[string]*pawl.Worker{
		"5 <nil>":                 release(both, "a", 2, 3),
		`now does work("b1.0.0")`: release(subject, "b", 1, 2),
		"timers in another order": release(subject, "a", 2, 1),
		"no function serves":      release(newer, "a", 1, 2),
	} {
		contains(t, fmt.Sprint(workflowtest.ReplayOpenRuns(background, namespace.Client, worker)), want)
	}
	awaitFunctions(t, 0)

	changed := subject
	changed.CleanUp = time.Second
	contains(t, release(changed, "a").Run(background), "1.0.0")
}

func TestEachCustomerHasASchedule(t *testing.T) {
	namespace := pawltest.Namespace(t)
	worker := pawl.NewWorker(pawl.WorkerOptions{Connection: namespace.Connection})
	report := workflow.Function[int, int]{
		Name: "report", Version: "1.0.0", Schedule: &workflow.Schedule{Every: 24 * time.Hour},
	}
	report.Handle(worker, func(_ *workflow.Context, input int) (int, error) { return input, nil })
	workflowtest.Serve(t, worker)

	for i := 0; i < 60; i++ { // more than a page
		_, err := report.ScheduleFor(namespace.Client, fmt.Sprint(i)).
			Set(background, workflow.Schedule{Every: time.Hour, Input: i})
		equal(t, "<nil>", err)
	}
	handle := report.ScheduleFor(namespace.Client, "7")
	_, err := handle.Set(background, workflow.Schedule{Every: time.Hour, Input: "seven"})
	contains(t, err, "INVALID", "the function's type")

	run, err := handle.Trigger(background)
	equal(t, "<nil>", err)
	output, err := report.Result(background, run)
	equal(t, "7 <nil>", output, err)

	paused, _ := handle.Pause(background)
	own, _ := report.OwnSchedule(namespace.Client).Show(background)
	resumed, _ := handle.Resume(background)
	equal(t, "true false false <nil>", paused.Paused, own.Paused, resumed.Paused,
		handle.Delete(background))

	keys := map[string]bool{}
	report.Schedules(background, namespace.Client)(func(each api.Schedule, err error) bool {
		keys[each.Key] = true
		return err == nil
	})
	equal(t, "60 false", len(keys), keys["7"])
}

func TestAResultHasTheSameSpellingInAReplay(t *testing.T) {
	namespace := pawltest.Namespace(t)
	price := workflow.Step[string, json.Number]{Type: "price"}
	var outputs []any
	for _, cacheSize := range []int{1, -1} {
		options := pawl.WorkerOptions{Connection: namespace.Connection, CacheSize: cacheSize}
		worker := newWorker(options, subject, func(ctx *workflow.Context) (any, error) {
			seen := ""
			for _, text := range strings.Fields("9.90 3.0 1e3 -0.00001 0.0001 12.5 100") {
				number, _ := price.Start(ctx, text).Get()
				seen += " " + number.String()
			}
			return seen, nil
		})
		price.Handle(worker, func(_ context.Context, step pawl.Step[string]) (json.Number, error) {
			return json.Number(step.Input), nil
		})

		t.Run(fmt.Sprint("cache ", cacheSize), func(t *testing.T) {
			workflowtest.Serve(t, worker)
			output, err := subject.Execute(background, namespace.Client, workflow.None{}, api.StartRequest{})
			equal(t, "<nil>", err)
			outputs = append(outputs, output)
		})
	}
	equal(t, strings.TrimSpace(fmt.Sprint(outputs[1])), outputs[0])
}
