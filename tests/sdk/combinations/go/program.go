package main

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/workflow"
)

type none = workflow.None

type input struct {
	Job          string        `json:"job"`
	Index        int           `json:"index"`
	Do           []instruction `json:"do"`
	Team         string        `json:"team,omitempty"`
	Organisation string        `json:"organisation,omitempty"`
	Plan         int           `json:"plan,omitempty"`
}

type instruction struct {
	Op        string       `json:"op"`
	Label     string       `json:"label,omitempty"`
	Kind      string       `json:"kind,omitempty"`
	Result    string       `json:"result,omitempty"`
	Function  string       `json:"function,omitempty"`
	ID        string       `json:"id,omitempty"`
	Link      string       `json:"link,omitempty"`
	Input     *input       `json:"input,omitempty"`
	TimeoutMs ms           `json:"timeoutMs,omitempty"`
	WithinMs  ms           `json:"withinMs,omitempty"`
	CancelMs  ms           `json:"cancelMs,omitempty"`
	WaitMs    ms           `json:"waitMs,omitempty"`
	CleanUp   *instruction `json:"cleanUp,omitempty"`
	Heard     *instruction `json:"heard,omitempty"`
	Missed    *instruction `json:"missed,omitempty"`
}

type ms int64

func (m ms) duration() time.Duration { return time.Duration(m) * time.Millisecond }

type order struct {
	Label   string `json:"label"`
	Kind    string `json:"kind"`
	Result  string `json:"result"`
	Version string `json:"version"`
}

var (
	work    = workflow.Step[order, string]{Type: "work"}
	undo    = workflow.Step[workflow.Completed[order, string], none]{Type: "undo"}
	goAhead = workflow.Signal[none]{Type: "go"}
	results = map[string]string{
		"ok": "ok", "large": strings.Repeat("x", 1_100_000), "cut": "cut 😀"[:6],
	}
)

func doWork(_ context.Context, step pawl.Step[order]) (string, error) {
	if step.Input.Result == "fail" {
		return "", &pawl.StepError{Type: "validation", Detail: "declined", Effect: pawl.EffectNone}
	}
	return results[step.Input.Result], nil
}

func doUndo(context.Context, pawl.Step[workflow.Completed[order, string]]) (none, error) {
	return none{}, nil
}

func start(ctx *workflow.Context, it *instruction) workflow.AnyFuture {
	if it.Op == "child" {
		child := workflow.Child[*input, none]{
			Definition: it.Function, Name: it.Label, WorkflowID: it.ID, Timeout: it.TimeoutMs.duration(),
		}
		switch it.Link {
		case "detach":
			return child.Detach(ctx, it.Input)
		case "commit":
			child.Commit = workflow.CommitWorkflow
		}
		return within(child.Start(ctx, it.Input), it)
	}

	step := work
	step.Name, step.Timeout = it.Label, it.TimeoutMs.duration()
	switch it.Kind {
	case "book":
		step.Compensate = undo
	case "commit":
		step.Commit = workflow.CommitWorkflow
	case "payout":
		step.AtMostOnce = true
	case "render":
		step.Harmless, step.WaitForStop = true, time.Minute
	}
	return within(step.Start(ctx, order{it.Label, it.Kind, it.Result, ctx.Version()}), it)
}

func within[Value any](future *workflow.Future[Value], it *instruction) workflow.AnyFuture {
	if it.WithinMs == 0 {
		return future
	}
	return future.WithTimeout(it.WithinMs.duration())
}

func operate(ctx *workflow.Context, it *instruction) (err error) {
	if it.CleanUp != nil {
		defer func() {
			err = cmp.Or(ctx.Shield(func() error { return start(ctx, it.CleanUp).Wait() }), err)
		}()
	}

	future := start(ctx, it)
	if it.CancelMs != 0 {
		timer := ctx.After(it.CancelMs.duration())
		_, _ = ctx.First(future, timer) // Wait reports a cancel of the run too.
		timer.Cancel()
		future.Cancel()
	}
	err = future.Wait()
	if err == workflow.ErrTimeout || errors.Is(err, workflow.ErrCancelled) {
		return ctx.Err()
	}
	return err
}

func execute(ctx *workflow.Context, it *instruction) error {
	switch it.Op {
	case "receive":
		switch err := goAhead.Next(ctx).WithTimeout(it.WaitMs.duration()).Wait(); err {
		case nil:
			return start(ctx, it.Heard).Wait()
		case workflow.ErrTimeout:
			return start(ctx, it.Missed).Wait()
		default:
			return err
		}
	case "send":
		return goAhead.SendTo(ctx, it.ID, none{}).Wait()
	case "commit":
		ctx.Commit()
		return nil
	case "compensate":
		return ctx.Compensate()
	case "continue":
		return ctx.ContinueWith(it.Input)
	default:
		return operate(ctx, it)
	}
}

func program(ctx *workflow.Context, given input) (none, error) {
	for _, it := range given.Do {
		if err := execute(ctx, &it); err != nil {
			return none{}, err
		}
	}
	return none{}, nil
}
