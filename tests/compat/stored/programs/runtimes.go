// A function whose steps Go 1.19 and later versions order differently, and one that is steady.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"os/signal"
	"sort"
	"syscall"

	"pawl.example/pawl"
	"pawl.example/pawl/workflow"
)

var (
	book    = workflow.Step[int, int]{Type: "book"}
	proceed = workflow.Signal[any]{Type: "go"}
)

func rank(item int) int { return item * item / 3 % 3 }

// bookSorted books the first half of the items, and the second half after a signal.
func bookSorted(order func(any, func(int, int) bool)) func(*workflow.Context, any) (int, error) {
	return func(ctx *workflow.Context, _ any) (int, error) {
		items := make([]int, 14)
		for i := range items {
			items[i] = i
		}
		order(items, func(a, b int) bool { return rank(items[a]) < rank(items[b]) })

		for i, item := range items {
			if i == len(items)/2 {
				if err := proceed.Next(ctx).Wait(); err != nil {
					return i, err
				}
			}
			if err := book.Start(ctx, item).Wait(); err != nil {
				return i, err
			}
		}
		return len(items), nil
	}
}

func effect(_ context.Context, step pawl.Step[int]) (int, error) {
	ledger, err := os.OpenFile(os.Args[1], os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return 0, err
	}
	defer ledger.Close()
	return step.Input, json.NewEncoder(ledger).Encode([]any{step.WorkflowID, step.Input})
}

func main() {
	worker := pawl.NewWorker(pawl.WorkerOptions{})
	workflow.Function[any, int]{Name: "ties", Version: "1.0.0"}.
		Handle(worker, bookSorted(sort.Slice))
	workflow.Function[any, int]{Name: "steady", Version: "1.0.0"}.
		Handle(worker, bookSorted(sort.SliceStable))
	book.Handle(worker, effect)

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := worker.Run(ctx); err != nil {
		log.Fatal(err)
	}
}
