package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/workflow"
)

// block stays JSON until it runs, so that a child gets it unchanged.
type block []json.RawMessage

type instruction struct {
	Op, Label, Name, Type, ID, Key                string
	Compensate, WaitForStop, PauseOnError, Detach bool
	Harmless, Commit                              bool
	Ms, TimeoutMs                                 int
	Count, Size, Bytes                            int
	Settle                                        pawl.Effect
	Data                                          any
	Values                                        object
	Do, Failed, Cancelled, Finally                block
	Branches                                      []block
}

var (
	program = workflow.Function[block, []any]{
		Name: "program", Version: "1.0.0", MayFail: os.Getenv("INTERPRETER_JOB") != "",
	}
	errRejected = errors.New("no")
)

type machine struct {
	ctx   *workflow.Context
	notes []any
	named map[string]workflow.AnyFuture
}

func runProgram(ctx *workflow.Context, instructions block) ([]any, error) {
	m := machine{ctx: ctx, notes: []any{}, named: map[string]workflow.AnyFuture{}}
	err := m.run(instructions, 0)
	return m.notes, err
}

func parse(text json.RawMessage, index int) (in instruction) {
	if err := json.Unmarshal(text, &in); err != nil {
		log.Fatal(err)
	}
	for _, member := range []*string{&in.Label, &in.Name, &in.Type, &in.ID, &in.Key} {
		*member = strings.ReplaceAll(*member, "#", strconv.Itoa(index))
	}
	return in
}

func (m *machine) run(instructions block, index int) error {
	for _, text := range instructions {
		if err := m.execute(parse(text, index), index); err != nil {
			return err
		}
	}
	return nil
}

func (m *machine) execute(in instruction, index int) (err error) {
	switch in.Op {
	case "compensate":
		return m.ctx.Compensate()
	case "commit":
		m.ctx.Commit()
	case "attributes":
		m.ctx.SetAttributes(in.Values)
	case "note":
		m.notes = append(m.notes, in.Label)
	case "spoil":
		m.notes = append(m.notes, cmp.Or(strings.Repeat("x", in.Bytes), "cut 🎉"[:5]))
	case "log":
		m.ctx.Logf("%s", in.Label)
	case "expose":
		m.ctx.Expose(func() any {
			if in.Bytes > 0 {
				return strings.Repeat("x", in.Bytes)
			}
			return m.notes
		})
	case "fail":
		return &pawl.StepError{Detail: "failed"}
	case "crash":
		panic("crashed")
	case "reject":
		return errRejected
	case "continue":
		return m.ctx.ContinueWith(in.Do)
	case "inflate":
		text := cmp.Or(strings.Repeat("x", in.Bytes), "cut 🎉"[:5])
		if in.Name == "continue" {
			return m.ctx.ContinueWith([]object{{"op": "note", "label": text}})
		}
		_, err = workflow.Step[string, string]{Type: "work"}.Start(m.ctx, text).Get()
	case "repeat":
		for i := 0; i < in.Count && err == nil; i++ {
			err = m.run(in.Do, i)
		}
	case "try":
		return m.try(in, index)
	case "shield":
		return m.ctx.Shield(func() error { return m.run(in.Do, index) })
	case "take":
		return m.take(in, index)
	case "start":
		m.named[in.Name] = m.branch(in.Do, index, 0)
	case "await":
		return m.read(m.named[in.Name])
	case "cancel":
		m.named[in.Name].Cancel()
	case "all", "pool":
		return m.pool(in, index)
	case "race":
		return m.race(in, index)
	case "timeout":
		return m.read(m.branch(in.Do, index, in.Ms))
	default:
		return m.read(m.start(in))
	}
	return err
}

func (m *machine) branch(instructions block, index, timeoutMs int) workflow.AnyFuture {
	if len(instructions) != 1 {
		log.Fatalf("the branch %s is not one operation", instructions)
	}
	in := parse(instructions[0], index)
	if timeoutMs != 0 {
		in.TimeoutMs = timeoutMs
	}
	return m.start(in)
}

func timed[Value any](in instruction, future *workflow.Future[Value]) workflow.AnyFuture {
	if in.TimeoutMs != 0 {
		return future.WithTimeout(time.Duration(in.TimeoutMs) * time.Millisecond)
	}
	return future
}

func (m *machine) start(in instruction) workflow.AnyFuture {
	switch in.Op {
	case "step":
		step := workflow.Step[string, string]{
			Type: "work", Retry: &workflow.Retry{Attempts: 3, Delay: time.Second},
			PauseOnError: in.PauseOnError, Harmless: in.Harmless,
		}
		if in.Commit {
			step.Commit = workflow.CommitWorkflow
		}
		if in.Compensate {
			step.Compensate = workflow.Step[workflow.Completed[string, string], any]{Type: "undo"}
		}
		if in.WaitForStop {
			step.WaitForStop = time.Minute
		}
		return timed(in, step.Start(m.ctx, in.Label))
	case "sleep":
		return timed(in, m.ctx.After(time.Duration(in.Ms)*time.Millisecond))
	case "receive":
		return timed(in, workflow.Signal[any]{Type: in.Type}.Next(m.ctx))
	case "listen":
		happened := workflow.Event[any]{Type: "happened"}
		return timed(in, happened.Next(m.ctx, workflow.Correlation{"subject": in.Key}))
	case "send":
		return timed(in, workflow.Signal[any]{Type: in.Type}.SendTo(m.ctx, in.ID, in.Data))
	case "child":
		if in.Detach {
			return program.Child().WithID(in.ID).Detach(m.ctx, in.Do)
		}
		child := program.Child().WithID(in.ID)
		if in.Commit {
			child.Commit = workflow.CommitWorkflow
		}
		return timed(in, child.Start(m.ctx, in.Do))
	}
	log.Fatalf("%s is not an operation", in.Op) // A panic could pass for an expected incident.
	return nil
}

// read notes a timeout, or the data of a signal or an event.
func (m *machine) read(future workflow.AnyFuture) error {
	err := future.Wait()
	if errors.Is(err, workflow.ErrTimeout) {
		m.notes, err = append(m.notes, "timeout"), nil
	} else if received, hasData := future.(*workflow.Future[any]); hasData && err == nil {
		data, _ := received.Get()
		m.notes = append(m.notes, data)
	}
	return err
}

func (m *machine) try(in instruction, index int) (err error) {
	cleanUp := func(instructions block) {
		var failure error
		if m.ctx.Err() != nil { // After a cancel, operations start only in a shield.
			failure = m.ctx.Shield(func() error { return m.run(instructions, index) })
		} else {
			failure = m.run(instructions, index)
		}
		if failure != nil {
			err = failure
		}
	}
	defer cleanUp(in.Finally)

	if err = m.run(in.Do, index); errors.Is(err, workflow.ErrCancelled) {
		cleanUp(in.Cancelled)
	} else if errors.As(err, new(*workflow.StepFailedError)) && in.Failed != nil {
		if in.Settle != "" {
			m.ctx.Settle(err, in.Settle)
		}
		return m.run(in.Failed, index)
	}
	return err
}

func (m *machine) take(in instruction, index int) error {
	request, err := workflow.Update[any, any]{Type: in.Type}.Next(m.ctx).Get()
	if err != nil {
		return err
	}

	if err = m.run(in.Do, index); err == errRejected {
		request.Reject(err.Error())
		return nil
	} else if err == nil {
		request.Reply(request.Data)
	}
	return err
}

// pool runs all branches at once unless the instruction has a size.
func (m *machine) pool(in instruction, index int) error {
	var open []workflow.AnyFuture
	for _, each := range in.Branches {
		open = append(open, m.branch(each, index, 0))
	}

	for next := 0; next < in.Count || len(open) > 0; {
		for ; next < in.Count && (in.Size == 0 || len(open) < in.Size); next++ {
			open = append(open, m.branch(in.Do, next, 0))
		}

		first, err := workflow.FirstOf(m.ctx, open)
		if err == nil {
			err = m.read(open[first])
		}
		if err != nil {
			return err
		}
		open = append(open[:first], open[first+1:]...)
	}
	return nil
}

func (m *machine) race(in instruction, index int) error {
	var futures []workflow.AnyFuture
	for _, each := range in.Branches {
		futures = append(futures, m.branch(each, index, 0))
	}

	winner, err := workflow.FirstOf(m.ctx, futures)
	if err != nil {
		return err
	}
	for _, each := range futures {
		each.Cancel()
	}

	err = m.read(futures[winner])
	m.notes = append(m.notes, winner)
	return err
}
