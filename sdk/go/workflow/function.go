package workflow

import (
	"encoding/json"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/internal/function"
)

// Function declares a workflow that is written as code.
type Function[Input, Output any] struct {
	// Name and Version identify the definition. A version never changes its operations.
	Name, Version string
	// Defaults has no effect. It can be "safe".
	Defaults string
	// Also lists older versions whose runs the same code serves; see [Context.Version].
	Also []string
	// Schedule starts the function periodically.
	Schedule *Schedule
	// RunLimit limits the runs that execute at a time. Further runs wait.
	RunLimit *RunLimit
	// FailOn reports whether a returned error fails the run, as a [*pawl.StepError] does. Other
	// errors pause the run with an incident.
	FailOn func(error) bool
	// MayFail makes the function a job that needs no operator: a failed step fails the run, and an
	// unknown outcome is only a note. Steps with Compensate, AtMostOnce or Commit are excepted.
	MayFail bool
	// Calls lists the steps that the definition must describe: connector calls, and steps that have
	// Arguments or whose compensation has options.
	Calls []AnyStep
	// Secrets names the secrets in the Arguments of those steps.
	Secrets []string
	// CleanUp is how long the function may take after a cancel. The default is five minutes.
	CleanUp time.Duration

	_ struct{}
}

// Schedule has either Cron or Every.
type Schedule struct {
	Cron string
	// TimeZone applies to Cron. The default is UTC.
	TimeZone string
	Every    time.Duration
	// Overlap is "allow", which is the default, or "skip" to omit a start while a run is open.
	Overlap string
	// CatchUp is how late a run may start. By default, the newest missed time starts.
	CatchUp time.Duration
	// Input is a struct or a map.
	Input any

	_ struct{}
}

// RunLimit limits the runs of a function. A zero field sets no limit.
type RunLimit struct {
	// Running is the limit for all keys together.
	Running int
	// Key is a jq expression on the input, such as ".team".
	Key string
	// EachRunning is the limit for each key.
	EachRunning int
	// EachRunningFrom is a jq expression on the input that replaces EachRunning. The newest start of
	// a key counts.
	EachRunningFrom string

	_ struct{}
}

// Handle registers the function's code. Call it before [pawl.Worker.Run], which deploys the
// function. It panics if the declaration is invalid, or the worker already serves its version.
func (f Function[Input, Output]) Handle(
	worker *pawl.Worker, code func(ctx *Context, input Input) (Output, error),
) {
	if _, err := f.Definition("default"); err != nil {
		panic("pawl: " + err.Error())
	}

	calls := map[string]string{}
	for _, step := range f.Calls {
		text, _ := function.Encode(step.describe().call()) // Definition has encoded it.
		calls[step.describe().name] = string(text)
	}

	checkInput := func(data json.RawMessage) error {
		_, err := function.Decode[Input](data)
		return err
	}
	body := func(e *function.Execution, data json.RawMessage) (any, error) {
		input, err := function.Receive[Input](e, "the input", data)
		// If the run has accepted this input before, the function's type has changed.
		if err != nil && f.MayFail && !e.HasAcceptedInput {
			return nil, &pawl.StepError{Type: "validation", Detail: "the input is invalid: " + err.Error()}
		}
		if err != nil {
			e.Abort("the input is invalid: %v; correct the function's type and retry, or cancel the run", err)
		}
		output, err := code(&Context{execution: e, calls: calls, checkInput: checkInput}, input)
		return &output, err
	}

	function.Register(worker, &function.Definition{
		Name: f.Name, Version: f.Version, Also: f.Also, Source: function.Caller(),
		Document: f.document, Body: body, FailOn: f.FailOn,
	})
}

// Child declares the latest version of the function as a child workflow.
func (f Function[Input, Output]) Child() Child[Input, Output] {
	return Child[Input, Output]{Definition: f.Name}
}
