package main

import (
	"context"
	_ "embed"
	"testing"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/pawltest"
)

//go:embed workflows/order.yaml
var definition []byte

func TestShippingNeedsAnAddress(t *testing.T) {
	if _, err := ship(context.Background(), pawl.Step[parcel]{}); err == nil {
		t.Fatal("shipped an order without an address")
	}
}

func countPayments() (count int) {
	payments.Range(func(_, _ any) bool { count++; return true })
	return count
}

func TestAnOrderShipsAndIsChargedOnce(t *testing.T) {
	before := countPayments()
	namespace := pawltest.Namespace(t)
	namespace.Deploy(definition)
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go newWorker(pawl.WorkerOptions{Connection: namespace.Connection}).Run(ctx)

	order := map[string]any{"item": "book", "amount": 20, "address": "1 Main St"}
	request := api.StartRequest{Definition: "order", Input: order}
	output, err := namespace.Client.Execute[map[string]string](ctx, request)
	if output["shippedTo"] != "1 Main St" {
		t.Fatal(output, err)
	}
	if count := countPayments() - before; count != 1 {
		t.Fatalf("charged %d times", count)
	}
}
