package workflow_test

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/pawltest"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

type (
	code      = func(ctx *workflow.Context) (any, error)
	completed = workflow.Completed[string, string]
)

var (
	subject = workflow.Function[workflow.None, any]{Name: "subject", Version: "1.0.0"}
	work    = workflow.Step[string, string]{Type: "work"}
	undo    = workflow.Step[completed, string]{Type: "undo"}
	echo    = workflow.Step[any, any]{Type: "echo"}
	hold    = workflow.Step[string, string]{Type: "work", Compensate: undo}

	left, right = workflow.Signal[int]{Type: "left"}, workflow.Signal[int]{Type: "right"}
	add         = workflow.Update[int, int]{Type: "add"}
)

// lines collects the log of a worker.
type lines struct {
	mu   sync.Mutex
	text string
}

func (l *lines) Logf(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text += fmt.Sprintf(format, args...) + "\n"
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text
}

// doWork fails for the input "bad", and sleeps if the input is a duration.
func doWork(ctx context.Context, step pawl.Step[string]) (string, error) {
	if step.Input == "bad" {
		return "", &pawl.StepError{Type: "validation", Detail: "declined"}
	}
	if duration, err := time.ParseDuration(step.Input); err == nil {
		return step.Input, workflowtest.Sleep(ctx, duration)
	}
	return step.Input, nil
}

func newWorker(options pawl.WorkerOptions, f workflow.Function[workflow.None, any], body code) *pawl.Worker {
	if options.StallTimeout == 0 {
		options.StallTimeout = time.Hour
	}

	worker := pawl.NewWorker(options)
	f.Handle(worker, func(ctx *workflow.Context, _ workflow.None) (any, error) { return body(ctx) })
	work.Handle(worker, doWork)
	undo.Handle(worker, func(context.Context, pawl.Step[completed]) (string, error) { return "", nil })
	return worker
}

// serve runs a function on a real node, and replays it for every turn.
func serve(t testing.TB, body code) *pawltest.TestNamespace {
	namespace := pawltest.Namespace(t)
	options := pawl.WorkerOptions{Connection: namespace.Connection, CacheSize: -1, Logf: new(lines).Logf}
	worker := newWorker(options, subject, body)
	echo.Handle(worker, func(_ context.Context, step pawl.Step[any]) (any, error) { return step.Input, nil })
	workflowtest.Serve(t, worker)
	return namespace
}

func launch(t testing.TB, namespace *pawltest.TestNamespace) *pawl.Workflow {
	t.Helper()
	run, err := subject.Start(background, namespace.Client, workflow.None{}, api.StartRequest{})
	equal(t, "<nil>", err)
	return run
}

// awaitState waits until a function exposes true.
func awaitState(t testing.TB, run *pawl.Workflow) {
	t.Helper()
	eventually(t, "the state", func() bool {
		isSet, _ := workflow.State[bool](background, run)
		return isSet
	})
}

// trial is one run in a sandbox, whose function is evicted after every turn.
type trial struct {
	*workflowtest.Run[any]
	t   testing.TB
	box *workflowtest.Sandbox
	log *lines
}

func begin(t testing.TB, body code) trial { return beginAs(t, subject, body) }

func beginAs(t testing.TB, f workflow.Function[workflow.None, any], body code) trial {
	log := new(lines)
	box := workflowtest.New(t, newWorker(pawl.WorkerOptions{CacheSize: -1, Logf: log.Logf}, f, body))
	return trial{workflowtest.Start(box, f, "main", workflow.None{}), t, box, log}
}

func (r trial) returns(want string) {
	r.t.Helper()
	output, err := r.Result()
	equal(r.t, want+" <nil>", output, err)
}

func (r trial) fails(parts ...string) {
	r.t.Helper()
	_, err := r.Result()
	contains(r.t, err, parts...)
}

func (r trial) called(want ...string) {
	r.t.Helper()
	var inputs []string
	for _, call := range r.box.Calls {
		if call.Type == work.Type {
			inputs = append(inputs, strings.Trim(call.Input, `"`))
		} else {
			inputs = append(inputs, call.Type)
		}
	}
	equal(r.t, fmt.Sprint(want), inputs)
}

func equal(t testing.TB, want string, values ...any) {
	t.Helper()
	if got := strings.TrimSpace(fmt.Sprintln(values...)); got != want {
		t.Fatalf("got %s, want %s", got, want)
	}
}

func contains(t testing.TB, value any, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(fmt.Sprint(value), part) {
			t.Fatalf("%q is missing from: %v", part, value)
		}
	}
}

// below returns the position that is a number of lines below the caller.
func below(count int) string {
	_, _, line, _ := runtime.Caller(1)
	return fmt.Sprintf("_test.go:%d:", line+count)
}

func eventually(t testing.TB, what string, condition func() bool) {
	t.Helper()
	for end := time.Now().Add(3 * time.Minute); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("gave up waiting for %s", what)
		}
	}
}

func awaitFunctions(t testing.TB, count int) {
	t.Helper()
	dump := make([]byte, 1<<20)
	eventually(t, fmt.Sprint(count, " goroutines of functions"), func() bool {
		return strings.Count(string(dump[:runtime.Stack(dump, true)]), "(*Execution).run(") == count
	})
}
