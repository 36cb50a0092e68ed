package main

import (
	"context"
	"testing"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/pawltest"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

var sofa = Cart{Item: "sofa", Amount: 900, Address: "1 Main St"}

func countPayments() (count int) {
	payments.Range(func(_, _ any) bool { count++; return true })
	return count
}

func TestAnApprovedOrderShipsAndIsChargedOnce(t *testing.T) {
	before := countPayments()
	namespace := pawltest.Namespace(t)
	ctx := context.Background()
	workflowtest.Serve(t, newWorker(pawl.WorkerOptions{Connection: namespace.Connection}))

	run, err := order.Start(ctx, namespace.Client, sofa, api.StartRequest{})
	if err != nil {
		t.Fatal(err)
	}
	if err := approved.Send(ctx, run, workflow.None{}); err != nil {
		t.Fatal(err)
	}
	if receipt, err := order.Result(ctx, run); receipt.ShippedTo != sofa.Address {
		t.Fatal(receipt, err)
	}
	if count := countPayments() - before; count != 1 {
		t.Fatalf("charged %d times", count)
	}
}

// A sandbox runs the engine of the pawl program, and skips the waiting.
func TestAnOrderThatIsNeverApprovedIsRefunded(t *testing.T) {
	box := workflowtest.New(t, newWorker(pawl.WorkerOptions{}))
	if receipt, err := workflowtest.Start(box, order, "order-1", sofa).Result(); !receipt.Expired {
		t.Fatal(receipt, err)
	}
	if len(box.Calls) != 4 || box.Calls[2].Type != "refund" || box.Calls[3].Type != "release" {
		t.Fatal(box.Calls)
	}
}
