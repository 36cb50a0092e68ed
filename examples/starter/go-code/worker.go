// An order as a function. Replace the log lines with calls to your services.
package main

import (
	"context"
	"errors"
	"log"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/workflow"
)

type Cart struct {
	Item    string  `json:"item"`
	Amount  float64 `json:"amount"`
	Address string  `json:"address"`
}

type Receipt struct {
	ShippedTo string `json:"shippedTo,omitempty"`
	Expired   bool   `json:"expired,omitempty"`
}

// A compensation receives the Input and the Output of its step.
type (
	Reservation = workflow.Completed[string, workflow.None]
	Payment     = workflow.Completed[float64, string]
)

var (
	order    = workflow.Function[Cart, Receipt]{Name: "order", Version: "1.0.0"}
	approved = workflow.Signal[workflow.None]{Type: "approved"}

	reserve = workflow.Step[string, workflow.None]{Type: "reserve", Compensate: release}
	release = workflow.Step[Reservation, workflow.None]{Type: "release"}
	refund  = workflow.Step[Payment, workflow.None]{Type: "refund"}
	// The point of no return: a cancel waits for the shipment, which makes the order final.
	ship = workflow.Step[string, Receipt]{Type: "ship", Commit: workflow.CommitWorkflow}

	// An attempt that hangs is retried. The wait for a free worker does not count.
	charge = workflow.Step[float64, string]{
		Type: "charge", Compensate: refund, AttemptTimeout: 30 * time.Second,
	}
)

// runOrder is replayed, so effects, clocks and goroutines belong in steps.
func runOrder(ctx *workflow.Context, cart Cart) (Receipt, error) {
	if err := reserve.Start(ctx, cart.Item).Wait(); err != nil {
		return Receipt{}, err
	}
	if err := charge.Start(ctx, cart.Amount).Wait(); err != nil {
		return Receipt{}, err
	}

	if cart.Amount > 40 {
		err := approved.Next(ctx).WithTimeout(48 * time.Hour).Wait()
		if errors.Is(err, workflow.ErrTimeout) {
			return Receipt{Expired: true}, ctx.Compensate()
		} else if err != nil {
			return Receipt{}, err
		}
	}

	return ship.Start(ctx, cart.Address).Get()
}

// payments stands in for the bank, which charges once for each key.
var payments sync.Map

func record[Input any](_ context.Context, step pawl.Step[Input]) (workflow.None, error) {
	log.Printf("%s: %s %v", step.WorkflowID, step.Type, step.Input)
	return workflow.None{}, nil
}

func chargeCard(_ context.Context, step pawl.Step[float64]) (string, error) {
	// A step can arrive twice with the same key, so the bank charges once. An order that is
	// placed again has another key, and is paid again.
	key := step.IdempotencyKey
	payments.LoadOrStore(key, step.Input)
	log.Printf("%s: charge %v", step.WorkflowID, step.Input)
	return key, nil
}

func shipParcel(_ context.Context, step pawl.Step[string]) (Receipt, error) {
	log.Printf("%s: ship %q", step.WorkflowID, step.Input)
	return Receipt{ShippedTo: step.Input}, nil
}

func newWorker(options pawl.WorkerOptions) *pawl.Worker {
	worker := pawl.NewWorker(options)
	order.Handle(worker, runOrder)
	reserve.Handle(worker, record[string])
	release.Handle(worker, record[Reservation])
	charge.Handle(worker, chargeCard)
	refund.Handle(worker, record[Payment])
	ship.Handle(worker, shipParcel)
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
