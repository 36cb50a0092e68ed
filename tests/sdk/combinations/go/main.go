// Runs the generated programs in the Go sandbox. ../README.md describes them.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"testing"

	"pawl.example/pawl"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

type function = workflow.Function[input, none]

type batch struct {
	Functions []struct {
		Name, Version, Key, LimitFrom string
		MayFail                       bool
	}
	Acts []act
}

type act struct {
	Act, ID, Function, Version string
	At, StartAt                ms
	Input                      input
}

// test is the part of a test that a sandbox uses.
type test struct {
	testing.TB
	cleanup func()
}

func (*test) Helper()                           {}
func (t *test) Cleanup(cleanup func())          { t.cleanup = cleanup }
func (*test) Fatal(args ...any)                 { panic(args[0]) }
func (*test) Fatalf(format string, args ...any) { log.Fatalf(format, args...) }
func (*test) Errorf(format string, args ...any) { log.Fatalf(format, args...) }

func perform(box *workflowtest.Sandbox, it act) {
	defer func() {
		// The books have the rejections.
		if failure := recover(); failure != nil {
			if _, isRejection := failure.(*pawl.Error); !isRejection {
				panic(failure)
			}
		}
	}()

	switch it.Act {
	case "start":
		if f := (function{Name: it.Function, Version: it.Version}); it.StartAt == 0 {
			workflowtest.Start(box, f, it.ID, it.Input)
		} else {
			due := box.Now().Add((it.StartAt - it.At).duration())
			workflowtest.StartAt(box, f, it.ID, it.Input, due)
		}
	case "cancel":
		workflowtest.Workflow[none](box, it.ID).Cancel()
	case "signal":
		workflowtest.Workflow[none](box, it.ID).Signal(goAhead, none{})
	}
}

func play(given batch) {
	worker := pawl.NewWorker(pawl.WorkerOptions{Logf: func(string, ...any) {}})
	work.Handle(worker, doWork)
	undo.Handle(worker, doUndo)
	for _, it := range given.Functions {
		declared := function{Name: it.Name, Version: it.Version, MayFail: it.MayFail}
		if it.LimitFrom != "" {
			declared.RunLimit = &workflow.RunLimit{Key: it.Key, EachRunningFrom: it.LimitFrom}
		} else if it.Key != "" {
			declared.RunLimit = &workflow.RunLimit{Key: it.Key, EachRunning: 1}
		}
		declared.Handle(worker, program)
	}

	t := &test{}
	box := workflowtest.New(t, worker)
	for _, it := range given.Acts {
		box.Skip(it.At.duration() - box.Elapsed())
		perform(box, it)
	}
	t.cleanup()
}

func main() {
	for lines := json.NewDecoder(os.Stdin); lines.More(); {
		var given batch
		if err := lines.Decode(&given); err != nil {
			log.Fatal(err)
		}
		play(given)
		fmt.Println(`"done"`)
	}
}
