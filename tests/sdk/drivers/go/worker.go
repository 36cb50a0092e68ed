package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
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
	Cause, Kind, URL                    string
	Data                                []byte
	Effect                              pawl.Effect
	Retryable, Temporary, Panic, Late   bool
	Text                                string
	Value                               json.RawMessage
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

func explode(in arguments) error {
	err := errors.New(in.Message)
	if in.Cause != "" {
		err = fmt.Errorf("%s: %w", in.Message, errors.New(in.Cause))
	}
	if in.Panic {
		panic(err)
	}
	return err
}

func wrapOutput(name string) pawl.Middleware {
	return func(next pawl.Handler) pawl.Handler {
		return func(ctx context.Context, step pawl.Step[json.RawMessage]) (json.RawMessage, error) {
			output, err := next(ctx, step)
			if err != nil || step.Type != "wrapped" {
				return output, err
			}
			return json.Marshal(object{name: output})
		}
	}
}

// recordStates appends the worker's states to a file until stop is called.
func recordStates(worker *pawl.Worker, path string) (stop func()) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return func() {}
	}
	var last pawl.WorkerState
	record := func() {
		if state := worker.State(); state != last {
			last = state
			fmt.Fprintln(file, state)
		}
	}
	done := make(chan struct{})
	go func() {
		for ticker := time.NewTicker(10 * time.Millisecond); ; record() {
			select {
			case <-ticker.C:
			case done <- struct{}{}:
				return
			}
		}
	}()
	return func() { <-done; record() }
}

func resume(step pawl.Step[arguments]) error {
	ctx, large := context.Background(), strings.Repeat("x", 20000)
	if step.Attempt == 1 {
		return fmt.Errorf("again: %v", step.Save(ctx, step.Input.Value))
	}
	step.Log(step.Input.Text)
	step.Log(step.Progress(large).Error())
	step.Log(step.Save(ctx, large).Error())
	var checkpoint json.RawMessage
	if _, err := step.Checkpoint(&checkpoint); err != nil {
		return err
	}
	_ = step.Progress(checkpoint)
	for _, err := os.Stat(step.Input.Until); err != nil; _, err = os.Stat(step.Input.Until) {
		time.Sleep(10 * time.Millisecond)
	}
	failure := &pawl.Error{Code: "OK"}
	errors.As(step.Save(ctx, 2), &failure)
	write(object{"event": "saved", "code": failure.Code})
	return nil
}

// copyRows stops without an error when it sees its cancellation.
func copyRows(ctx context.Context, step pawl.Step[arguments]) {
	for _, err := os.Stat(step.Input.Until); err != nil; _, err = os.Stat(step.Input.Until) {
		switch step.Type {
		case "copy.polling":
			if time.Sleep(10 * time.Millisecond); ctx.Err() != nil {
				return
			}
		case "copy.waiting":
			select {
			case <-time.After(10 * time.Millisecond):
			case <-ctx.Done():
				return
			}
		case "copy.saving":
			if time.Sleep(200 * time.Millisecond); step.Save(context.Background(), 1) != nil {
				return
			}
		}
	}
	write(object{"event": "copied", "workflowId": step.WorkflowID})
}

func handle(ctx context.Context, step pawl.Step[arguments]) (any, error) {
	begin(step.StepInfo)
	switch in := step.Input; step.Type {
	case "record":
		time.Sleep(time.Duration(in.SleepMs) * time.Millisecond)
	case "fail":
		if in.Late {
			<-ctx.Done()
			write(object{"event": "cancelled", "fence": step.Fence})
		}
		failure := &pawl.StepError{
			Type: in.Type, Status: in.Status, Title: in.Title, Detail: in.Detail,
			NonRetryable: !in.Retryable, Effect: in.Effect, Temporary: in.Temporary,
		}
		if in.Data != nil {
			return nil, failure.WithData(in.Data)
		}
		return nil, failure
	case "copy.polling", "copy.waiting", "copy.saving":
		copyRows(ctx, step)
	case "ledger.post":
		return post(in.URL, step.IdempotencyKey)
	case "throw":
		return nil, explode(in)
	case "hold", "busy":
		for _, err := os.Stat(in.Until); err != nil; _, err = os.Stat(in.Until) {
			if step.Type == "hold" && ctx.Err() != nil {
				write(object{"event": "cancelled", "fence": step.Fence})
				return nil, ctx.Err()
			}
			time.Sleep(10 * time.Millisecond)
		}
	case "unserialisable":
		cycle := object{}
		cycle["self"] = cycle
		values := object{
			"": math.NaN(), "nan": math.NaN(), "set": make(chan int), "cycle": cycle,
			"date": time.Date(10000, 1, 1, 0, 0, 0, 0, time.UTC),
		}
		return object{"value": values[in.Kind]}, nil
	case "bytes":
		reversed := make([]byte, len(in.Data))
		for i, value := range in.Data {
			reversed[len(reversed)-1-i] = value
		}
		return object{"data": reversed}, nil
	case "context":
		return object{"before": nil}, nil
	case "wrapped":
		fields, pairs := object{}, pawl.LogFields(ctx)
		for i := 0; i < len(pairs); i += 2 {
			fields[pairs[i].(string)] = pairs[i+1]
		}
		return fields, nil
	case "detach":
		step.Detach()
	case "stream":
		return nil, stream(step)
	case "resume":
		return nil, resume(step)
	case "large":
		return strings.Repeat("x", in.Bytes), nil
	}
	return object{"fence": step.Fence}, nil
}

func work(path string, concurrency int, drain time.Duration) (err error) {
	if ledger, err = os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644); err != nil {
		return err
	}
	worker := pawl.NewWorker(pawl.WorkerOptions{
		Connection: connection(), Concurrency: concurrency, DrainTimeout: drain,
	})
	if os.Getenv("DRIVER_RELAY") != "" {
		relay.Handle(worker, runRelay)
	}
	worker.Use(wrapOutput("outer"), wrapOutput("inner"))
	const types = "record fail throw hold busy unserialisable large bytes context wrapped " +
		"detach resume stream ledger.post copy.polling copy.waiting copy.saving"
	for _, name := range strings.Fields(types) {
		pawl.Handle(worker, name, handle)
	}
	pawl.Handle(worker, "echo", func(_ context.Context, step pawl.Step[any]) (any, error) {
		begin(step.StepInfo)
		return step.Input, nil
	})
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	defer recordStates(worker, os.Getenv("DRIVER_STATES"))()
	return worker.Run(ctx)
}
