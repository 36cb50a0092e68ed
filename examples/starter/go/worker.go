// Serves the steps of workflows/order.yaml. Replace the log lines with calls to your services.
package main

import (
	"context"
	"log"
	"os/signal"
	"sync"
	"syscall"

	"pawl.example/pawl"
)

type payment struct{ Amount float64 }

type parcel struct{ Address string }

// payments stands in for the bank, which charges once for each key.
var payments sync.Map

func record(_ context.Context, step pawl.Step[any]) (any, error) {
	log.Printf("%s: %s %v", step.WorkflowID, step.Type, step.Input)
	return nil, nil
}

func charge(_ context.Context, step pawl.Step[payment]) (map[string]string, error) {
	// A step can arrive twice with the same key, so the bank charges once. An order that is
	// placed again has another key, and is paid again.
	key := step.IdempotencyKey
	payments.LoadOrStore(key, step.Input.Amount)
	log.Printf("%s: charge %v", step.WorkflowID, step.Input.Amount)
	return map[string]string{"paymentId": key}, nil
}

func ship(_ context.Context, step pawl.Step[parcel]) (map[string]string, error) {
	if step.Input.Address == "" {
		return nil, &pawl.StepError{
			Type: "validation", Detail: "the order has no address", NonRetryable: true}
	}
	log.Printf("%s: ship %q", step.WorkflowID, step.Input.Address)
	return map[string]string{"shippedTo": step.Input.Address}, nil
}

func newWorker(options pawl.WorkerOptions) *pawl.Worker {
	worker := pawl.NewWorker(options)
	for _, name := range []string{"reserve", "release", "refund"} {
		pawl.Handle(worker, name, record)
	}
	pawl.Handle(worker, "charge", charge)
	pawl.Handle(worker, "ship", ship)
	return worker
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	log.Print("serving; press Ctrl-C to stop")
	worker := newWorker(pawl.WorkerOptions{}) // reads PAWL_URL and PAWL_TOKEN
	if err := worker.Run(ctx); err != nil {
		log.Fatal(err)
	}
}
