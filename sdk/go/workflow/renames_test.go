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
	return releaseAs[Input, Result, Message](options, "", argument, "1.0.0")
}

func releaseAs[Input, Result, Message, Argument any](
	options pawl.WorkerOptions, defaults string, argument Argument, version string, also ...string,
) *pawl.Worker {
	worker := pawl.NewWorker(options)
	pawl.Handle(worker, "load", func(context.Context, pawl.Step[any]) (before, error) { return before{4900}, nil })

	order := workflow.Function[Input, workflow.None]{Name: "order", Version: version, Also: also, Defaults: defaults}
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

// beginOrder returns a run that has passed every place, and has no worker.
func beginOrder(t *testing.T, namespace *pawltest.TestNamespace, worker *pawl.Worker) (run *pawl.Workflow) {
	t.Run("begin", func(t *testing.T) {
		workflowtest.Serve(t, worker)
		order := workflow.Function[before, workflow.None]{Name: "order", Version: "1.0.0"}
		eventually(t, "the deployment", func() bool {
			run, _ = order.Start(background, namespace.Client, before{4900}, api.StartRequest{})
			return run != nil
		})
		equal(t, "<nil>", workflow.Signal[before]{Type: "paid"}.Send(background, run, before{4900}))
		equal(t, "0 <nil>", fmt.Sprint(add.Send(background, run, 0)))
	})
	return run
}

func uncached(namespace *pawltest.TestNamespace) pawl.WorkerOptions {
	return pawl.WorkerOptions{Connection: namespace.Connection, CacheSize: -1, Logf: new(lines).Logf}
}

func TestSafeDefaultsPauseAtARenameUntilAnOperatorAccepts(t *testing.T) {
	namespace := pawltest.Namespace(t)
	run := beginOrder(t, namespace, releaseAs[before, before, before](uncached(namespace), "safe", before{4900}, "1.0.0"))

	next := releaseAs[after, after, after](uncached(namespace), "safe", unrelated{}, "1.0.0")
	message := []string{"renames_test.go:", "order has probably renamed Amount to AmountCents in the input", "the 4 operations"}
	_, err := workflowtest.ReplayOpenRuns(background, namespace.Client, next)
	contains(t, err, message...)

	workflowtest.Serve(t, next)
	equal(t, "<nil>", workflow.Signal[int]{Type: "add"}.Send(background, run, 0))
	_, err = pawl.Result[any](background, run)
	contains(t, err, message...)

	_, err = run.Retry(background, api.RetryRequest{AcceptArguments: true})
	equal(t, "<nil>", err)
	equal(t, "0 <nil>", fmt.Sprint(add.Send(background, run, 0)))
	equal(t, "1 <nil>", fmt.Sprint(workflowtest.ReplayOpenRuns(background, namespace.Client, next)))
}

func TestASendersExtraMemberPausesNoRunOfUnchangedCode(t *testing.T) {
	namespace := pawltest.Namespace(t)
	worker := releaseAs[after, after, after](uncached(namespace), "safe", after{}, "1.0.0")
	beginOrder(t, namespace, worker)
	equal(t, "1 <nil>", fmt.Sprint(workflowtest.ReplayOpenRuns(background, namespace.Client, worker)))
}

func TestOnlyANewVersionGainsSafeDefaults(t *testing.T) {
	namespace, sale := pawltest.Namespace(t), before{4900}
	run := beginOrder(t, namespace, release[before, before, before](uncached(namespace), sale))

	same := releaseAs[before, before, before](uncached(namespace), "safe", sale, "1.0.0")
	contains(t, same.Run(background), "raise the version", `adding or removing Defaults: "safe"`)

	next := func() *pawl.Worker {
		return releaseAs[after, before, before](uncached(namespace), "safe", sale, "1.1.0", "1.0.0")
	}
	equal(t, "1 <nil>", fmt.Sprint(workflowtest.ReplayOpenRuns(background, namespace.Client, next())))
	workflowtest.Serve(t, next())
	equal(t, "0 <nil>", fmt.Sprint(add.Send(background, run, 0)))

	_, err := workflow.Function[int, int]{Name: "order", Version: "1.2.0", Defaults: "save"}.Definition("default")
	contains(t, err, `must be "safe", not "save"`)
}
