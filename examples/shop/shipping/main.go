// Command shipping is the shop's shipping service.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"sync"
	"syscall"

	"pawl.example/pawl"
)

type carrier struct {
	mu       sync.Mutex
	bookings map[string]Booking // by idempotency key, because a step can arrive twice
}

func (c *carrier) book(_ context.Context, step pawl.Step[Parcel]) (Booking, error) {
	if step.Input.Address == "nowhere" {
		return Booking{}, &pawl.StepError{
			Type: "https://example.com/errors/undeliverable", Status: 422,
			Title: "Undeliverable address", NonRetryable: true,
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	booked, exists := c.bookings[step.IdempotencyKey]
	if !exists {
		booked = Booking{TrackingID: fmt.Sprintf("parcel-%d", len(c.bookings)+1)}
		c.bookings[step.IdempotencyKey] = booked
		fmt.Printf("shipped %s to %s\n", step.Input.OrderID, step.Input.Address)
	}
	return booked, nil
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	worker := pawl.NewWorker(pawl.WorkerOptions{})
	ShippingBookStep.Handle(worker, (&carrier{bookings: map[string]Booking{}}).book)
	if err := worker.Run(ctx); err != nil {
		log.Fatal(err)
	}
}
