package main

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"pawl.example/pawl"
)

type arguments struct {
	SleepMs, Bytes, Status              int
	Type, Title, Detail, Message, Until string
	Retryable, Panic                    bool
}

type object = map[string]any

var ledger *os.File

func write(line object) {
	text, _ := json.Marshal(line)
	if _, err := ledger.Write(append(text, '\n')); err != nil {
		panic(err)
	}
}

func begin(step pawl.StepInfo) {
	var deadline any
	if !step.Deadline.IsZero() {
		deadline = step.Deadline.UnixMilli()
	}
	write(object{
		"event": "begin", "type": step.Type, "workflowId": step.WorkflowID, "run": step.Run,
		"attempt": step.Attempt, "fence": step.Fence, "idempotencyKey": step.IdempotencyKey,
		"deadlineMs": deadline, "traceparent": step.Traceparent,
	})
}

func handle(ctx context.Context, step pawl.Step[arguments]) (any, error) {
	begin(step.StepInfo)
	switch in := step.Input; step.Type {
	case "record":
		time.Sleep(time.Duration(in.SleepMs) * time.Millisecond)
	case "fail":
		return nil, &pawl.StepError{
			Type: in.Type, Status: in.Status, Title: in.Title, Detail: in.Detail,
			NonRetryable: !in.Retryable,
		}
	case "throw":
		if in.Panic {
			panic(in.Message)
		}
		return nil, errors.New(in.Message)
	case "hold", "busy":
		for _, err := os.Stat(in.Until); err != nil; _, err = os.Stat(in.Until) {
			if step.Type == "hold" && ctx.Err() != nil {
				write(object{"event": "cancelled", "fence": step.Fence})
				return nil, ctx.Err()
			}
			time.Sleep(10 * time.Millisecond)
		}
	case "unserialisable":
		return object{"value": math.NaN()}, nil
	case "large":
		return strings.Repeat("x", in.Bytes), nil
	}
	return object{"fence": step.Fence}, nil
}

func work(path string, concurrency int, drain time.Duration) (err error) {
	if ledger, err = os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644); err != nil {
		return err
	}
	worker := pawl.NewWorker(pawl.WorkerOptions{Concurrency: concurrency, DrainTimeout: drain})
	for _, name := range strings.Fields("record fail throw hold busy unserialisable large") {
		pawl.Handle(worker, name, handle)
	}
	pawl.Handle(worker, "echo", func(_ context.Context, step pawl.Step[any]) (any, error) {
		begin(step.StepInfo)
		return step.Input, nil
	})
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	return worker.Run(ctx)
}
