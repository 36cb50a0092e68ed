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
	return releaseAs[Input, Result, Message](options, argument, "1.0.0")
}

func releaseAs[Input, Result, Message, Argument any](
	options pawl.WorkerOptions, argument Argument, version string, also ...string,
) *pawl.Worker {
	worker := pawl.NewWorker(options)
	pawl.Handle(worker, "load", func(context.Context, pawl.Step[any]) (before, error) { return before{4900}, nil })

	order := workflow.Function[Input, workflow.None]{Name: "order", Version: version, Also: also}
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

func TestARenamePausesUntilAnOperatorAccepts(t *testing.T) {
	namespace := pawltest.Namespace(t)
	run := beginOrder(t, namespace, releaseAs[before, before, before](uncached(namespace), before{4900}, "1.0.0"))

	next := releaseAs[after, after, after](uncached(namespace), unrelated{}, "1.0.0")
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
	worker := releaseAs[after, after, after](uncached(namespace), after{}, "1.0.0")
	beginOrder(t, namespace, worker)
	equal(t, "1 <nil>", fmt.Sprint(workflowtest.ReplayOpenRuns(background, namespace.Client, worker)))
}

func TestAVersionWithoutSafeDefaultsIsServedOnlyThroughAlso(t *testing.T) {
	namespace, sale := pawltest.Namespace(t), before{4900}
	order := workflow.Function[before, workflow.None]{Name: "order", Version: "1.0.0"}
	text, _ := order.Definition(namespace.Connection.Namespace)
	unsafe := strings.Replace(string(text), `,"with":{"defaults":"safe"}`, "", 1)
	_, err := namespace.Client.Deploy(background, []byte(unsafe))
	equal(t, "<nil>", err)

	same := release[before, before, before](uncached(namespace), sale)
	contains(t, same.Run(background), "raise the version", "without safe defaults, so list it in Also")

	next := releaseAs[before, before, before](uncached(namespace), sale, "1.1.0", "1.0.0")
	beginOrder(t, namespace, next)
	equal(t, "1 <nil>", fmt.Sprint(workflowtest.ReplayOpenRuns(background, namespace.Client, next)))
}

func TestDefaultsChangesNothing(t *testing.T) {
	order := workflow.Function[int, int]{Name: "order", Version: "1.0.0"}
	without, _ := order.Definition("default")
	order.Defaults = "safe"
	with, _ := order.Definition("default")
	equal(t, string(without), string(with))

	order.Defaults = "save"
	_, err := order.Definition("default")
	contains(t, err, `must be "safe", not "save"`)
}

func TestARenameToAnUnrelatedNameIsFoundByItsType(t *testing.T) {
	namespace := pawltest.Namespace(t)
	beginOrder(t, namespace, release[before, before, before](uncached(namespace), before{4900}))

	next := release[unrelated, before, before](uncached(namespace), before{4900})
	_, err := workflowtest.ReplayOpenRuns(background, namespace.Client, next)
	contains(t, err, "order has probably renamed Amount to Cents in the input")
}

func TestAMemberThatWasNeverReadIsNotLost(t *testing.T) {
	type note struct{ Text string }
	namespace := pawltest.Namespace(t)
	beginOrder(t, namespace, release[note, before, before](uncached(namespace), before{4900}))

	next := release[unrelated, before, before](uncached(namespace), before{4900})
	equal(t, "1 <nil>", fmt.Sprint(workflowtest.ReplayOpenRuns(background, namespace.Client, next)))
}
