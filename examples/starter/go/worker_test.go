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

func TestAnOrderShips(t *testing.T) {
	namespace := pawltest.Namespace(t)
	namespace.Deploy(definition)
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go newWorker(pawl.WorkerOptions{Connection: namespace.Connection}).Run(ctx)

	order := map[string]any{"item": "book", "amount": 20, "address": "1 Main St"}
	request := api.StartRequest{Definition: "order", Input: order}
	output, err := pawl.Execute[map[string]string](ctx, namespace.Client, request)
	if output["shippedTo"] != "1 Main St" {
		t.Fatal(output, err)
	}
}
