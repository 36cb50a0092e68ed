package workflow_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/pawltest"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

type (
	before    struct{ Amount int }
	after     struct{ AmountCents int }
	unrelated struct{ Cents int }
)

// release has a type for each place, and passes no received value on.
func release[Input, Result, Message, Argument any](options pawl.WorkerOptions, argument Argument) *pawl.Worker {
	worker := pawl.NewWorker(options)
	pawl.Handle(worker, "load", func(context.Context, pawl.Step[any]) (before, error) { return before{4900}, nil })

	order := workflow.Function[Input, workflow.None]{Name: "order", Version: "1.0.0"}
	order.Handle(worker, func(ctx *workflow.Context, _ Input) (workflow.None, error) {
		_, _ = workflow.Step[Argument, Result]{Type: "load"}.Start(ctx, argument).Get()
		_, _ = workflow.Signal[Message]{Type: "paid"}.Next(ctx).Get()
		for {
			request, err := add.Next(ctx).Get()
			if err != nil {
				return workflow.None{}, err
			}
			request.Reply(0)
		}
	})
	return worker
}

func TestTheWorkerAndTheReplayOfOpenRunsWarnOnceOfARename(t *testing.T) {
	namespace, sale := pawltest.Namespace(t), before{4900}
	type build = func(pawl.WorkerOptions) *pawl.Worker
	logOf := func(worker build, use func(*pawl.Worker)) string {
		log := new(lines)
		use(worker(pawl.WorkerOptions{Connection: namespace.Connection, CacheSize: -1, Logf: log.Logf}))
		return log.String()
	}

	var runs []*pawl.Workflow
	serveRuns := func(t *testing.T) func(*pawl.Worker) {
		return func(worker *pawl.Worker) {
			workflowtest.Serve(t, worker)
			for len(runs) < 2 {
				order := workflow.Function[before, workflow.None]{Name: "order", Version: "1.0.0"}
				var run *pawl.Workflow
				eventually(t, "the deployment", func() bool {
					run, _ = order.Start(background, namespace.Client, sale, api.StartRequest{})
					return run != nil
				})
				equal(t, "<nil>", workflow.Signal[before]{Type: "paid"}.Send(background, run, sale))
				runs = append(runs, run)
			}
			for i := 0; i < 4; i++ {
				equal(t, "0 <nil>", fmt.Sprint(add.Send(background, runs[i%2], 0)))
			}
		}
	}

	for _, each := range []struct {
		place, name string
		worker      build
	}{
		{"", "", func(o pawl.WorkerOptions) *pawl.Worker { return release[before, before, before](o, sale) }},
		{"the input", "AmountCents", func(o pawl.WorkerOptions) *pawl.Worker { return release[after, before, before](o, sale) }},
		{"the result of load", "AmountCents", func(o pawl.WorkerOptions) *pawl.Worker { return release[before, after, before](o, sale) }},
		{"the message paid", "AmountCents", func(o pawl.WorkerOptions) *pawl.Worker { return release[before, before, after](o, sale) }},
		{"the arguments of load", "Cents", func(o pawl.WorkerOptions) *pawl.Worker { return release[before, before, before](o, unrelated{}) }},
	} {
		t.Run(each.place, func(t *testing.T) {
			served := logOf(each.worker, serveRuns(t))
			replayed := logOf(each.worker, func(worker *pawl.Worker) {
				equal(t, "2 <nil>", fmt.Sprint(workflowtest.ReplayOpenRuns(background, namespace.Client, worker)))
			})

			for _, log := range []string{served, replayed} {
				if each.place == "" {
					equal(t, "0", strings.Count(log, "renamed"))
					continue
				}
				equal(t, "1", strings.Count(log, "renamed"))
				contains(t, log, "renamed Amount to "+each.name, "renames_test.go:", each.place+" in workflow")
			}
		})
	}
}
