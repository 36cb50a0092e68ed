// The Go counterpart of trip.py.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/workflow"
)

type booking = workflow.Completed[string, string]

var (
	trip    = workflow.Function[any, []any]{Name: "trip", Version: "1.0.0"}
	double  = workflow.Function[int, int]{Name: "double", Version: "1.0.0"}
	book    = workflow.Step[string, string]{Type: "book", Compensate: release}
	release = workflow.Step[booking, string]{Type: "release"}
	note    = workflow.Step[[]any, []any]{Type: "note"}
	proceed = workflow.Signal[string]{Type: "go"}
	review  = workflow.Human[bool]{Name: "review", Form: map[string]any{"type": "boolean"}}
)

func must[Value any](value Value, err error) Value {
	if err != nil {
		panic(err)
	}
	return value
}

func effect[Value any](name string, value Value) (Value, error) {
	ledger := must(os.OpenFile(os.Args[1], os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600))
	defer ledger.Close()
	return value, json.NewEncoder(ledger).Encode([]any{name, value})
}

func travel(ctx *workflow.Context, _ any) ([]any, error) {
	seen := []any{must(book.Start(ctx, "room").Get()), must(book.Start(ctx, "car").Get()),
		ctx.Rand().Int31(), ctx.Now()}
	var failure *workflow.StepFailedError
	if errors.As(book.Start(ctx, "full").Wait(), &failure) {
		seen = append(seen, failure.Status)
	}
	must(ctx.After(time.Millisecond).Get())
	seen = append(seen, must(double.Child().Start(ctx, 4).Get()), must(proceed.Next(ctx).Get()))
	must(note.Start(ctx, seen).Get())

	second := proceed.Next(ctx).WithTimeout(36500 * 24 * time.Hour)
	decision := review.Start(ctx, workflow.Task{Title: "Travel?", Users: []string{"clerk"}})
	result := []any{seen, must(second.Get()), must(decision.Get()).Value}
	return result, ctx.Compensate()
}

func main() {
	worker := pawl.NewWorker(pawl.WorkerOptions{})
	trip.Handle(worker, travel)
	double.Handle(worker, func(_ *workflow.Context, n int) (int, error) { return 2 * n, nil })
	book.Handle(worker, func(_ context.Context, step pawl.Step[string]) (string, error) {
		if step.Input == "full" {
			return "", &pawl.StepError{Type: "validation", Status: 402, Effect: pawl.EffectNone}
		}
		return effect("book", step.Input)
	})
	release.Handle(worker, func(_ context.Context, step pawl.Step[booking]) (string, error) {
		return effect("release", step.Input.Output)
	})
	note.Handle(worker, func(_ context.Context, step pawl.Step[[]any]) ([]any, error) {
		return effect("note", step.Input)
	})

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := worker.Run(ctx); err != nil {
		log.Fatal(err)
	}
}
