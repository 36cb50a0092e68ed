package main

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/workflow"
)

// counted is the input of a run with a chosen number of steps.
type counted struct {
	payload
	Count int `json:"count"`
}

var (
	stages  = []workflow.Step[payload, payload]{{Type: "bench.a"}, {Type: "bench.b"}, {Type: "bench.c"}}
	decline = workflow.Step[int, int]{Type: "bench.decline"}
)

func runSteps(ctx *workflow.Context, document payload) (_ payload, err error) {
	for _, stage := range stages {
		if document, err = stage.Start(ctx, document).Get(); err != nil {
			return document, err
		}
	}
	if document.Data.Stage != len(stages) {
		return document, errors.New("a stage is missing")
	}
	return document, nil
}

func runLong(ctx *workflow.Context, input counted) (_ int, err error) {
	for i := 0; i < input.Count && err == nil; i++ {
		input.payload, err = stages[0].Start(ctx, input.payload).Get()
	}
	return input.Data.Stage, err
}

func runFailing(ctx *workflow.Context, input counted) (int, error) {
	futures := make([]*workflow.Future[int], input.Count)
	for i := range futures {
		futures[i] = decline.Start(ctx, i)
	}
	for _, future := range futures {
		if future.Wait() == nil {
			return 0, errors.New("a step has succeeded")
		}
	}
	return input.Count, nil
}

// serveFunctions is the Go counterpart of code_worker.py. It prints a line when all sleepers sleep.
func serveFunctions(sleepers int) error {
	worker := pawl.NewWorker(pawl.WorkerOptions{
		Name: "code_worker", Concurrency: 256,
		Logf: func(string, ...any) {}, // Each declined step would print a line.
	})
	for _, stage := range stages {
		stage.Handle(worker, func(_ context.Context, step pawl.Step[payload]) (payload, error) {
			step.Input.Data.Stage++
			return step.Input, nil
		})
	}
	decline.Handle(worker, func(context.Context, pawl.Step[int]) (int, error) {
		return 0, &pawl.StepError{Status: 402, Detail: "declined"}
	})

	workflow.Function[payload, payload]{Name: "steps", Version: "2.0.0"}.Handle(worker, runSteps)
	workflow.Function[counted, int]{Name: "long", Version: "1.0.0"}.Handle(worker, runLong)
	workflow.Function[counted, int]{Name: "failing", Version: "1.0.0"}.Handle(worker, runFailing)

	var sleeping atomic.Int64
	sleeper := workflow.Function[any, any]{Name: "sleeper", Version: "1.0.0"}
	sleeper.Handle(worker, func(ctx *workflow.Context, document any) (any, error) {
		if sleeping.Add(1) == int64(sleepers) {
			fmt.Println()
		}
		return document, ctx.Sleep(24 * time.Hour)
	})
	return worker.Run(context.Background())
}
