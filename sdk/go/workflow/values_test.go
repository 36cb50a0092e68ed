package workflow_test

import (
	"context"
	"testing"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/pawltest"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

type price struct {
	Currency string
	cents    int
}

const lostCents = "JSON would lose the unexported field cents"

func TestAFunctionSendsNoValueThatWouldLoseAField(t *testing.T) {
	lost := price{"EUR", 500}
	begin(t, func(ctx *workflow.Context) (any, error) {
		return echo.Start(ctx, lost).Get()
	}).fails("INCIDENT_OPEN", "the input", lostCents)
	begin(t, func(*workflow.Context) (any, error) { return lost, nil }).
		fails("INCIDENT_OPEN", "the output", lostCents)

	run := begin(t, func(ctx *workflow.Context) (any, error) {
		ctx.Expose(func() any { return lost }) // Its private fields are meant to stay private.
		return nil, nil
	})
	_, err := run.Result()
	equal(t, "<nil>", err)
}

func TestNeitherAClientNorAHandlerSendsOne(t *testing.T) {
	namespace := pawltest.Namespace(t)
	pay := workflow.Function[price, workflow.None]{Name: "pay", Version: "1.0.0"}
	_, err := pay.Start(background, namespace.Client, price{"EUR", 500}, api.StartRequest{})
	contains(t, err, lostCents)

	quote := workflow.Step[string, price]{Type: "quote"}
	options := pawl.WorkerOptions{Connection: namespace.Connection, Logf: new(lines).Logf}
	worker := newWorker(options, subject, func(ctx *workflow.Context) (any, error) {
		return quote.Start(ctx, "lamp").Get()
	})
	quote.Handle(worker, func(context.Context, pawl.Step[string]) (price, error) {
		return price{"EUR", 500}, nil
	})

	_, err = workflowtest.Start(workflowtest.New(t, worker), subject, "main", workflow.None{}).Result()
	contains(t, err, lostCents)

	workflowtest.Serve(t, worker)
	_, err = pawl.Result[any](background, launch(t, namespace))
	contains(t, err, lostCents)
}
