package workflow

import (
	"context"
	"fmt"
	"math"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/internal/function"
)

// Step declares a step, which any worker in any language can serve. For other options in one call,
// change a copy.
type Step[Input, Output any] struct {
	// Type is the step type.
	Type string
	// Name is shown in the history. The default is the type.
	Name string
	// Retry is the retry policy. The default is 10 attempts.
	Retry *Retry
	// AttemptTimeout limits each attempt from its dispatch to a worker. An attempt that exceeds it is
	// revoked and retried.
	AttemptTimeout time.Duration
	// Timeout limits each attempt if the step has a Retry, and otherwise all attempts together. It
	// includes the time for which the step waits for a worker.
	Timeout time.Duration
	// AtMostOnce never repeats a step that may have run.
	AtMostOnce bool
	// Repeatable lets a connector repeat a write that may have happened. Without it or AtMostOnce,
	// the run stops with an incident instead.
	Repeatable bool
	// Harmless declares that it does not matter whether the step has run, as for a read. An unknown
	// outcome then needs no operator. Such a step cannot have AtMostOnce or Compensate.
	Harmless bool
	// Commit marks the point of no return with [CommitWorkflow]. Such a step cannot have Compensate or
	// Harmless.
	Commit CommitScope
	// Compensate is the step that reverses this one. It can have a Retry and Arguments only if this
	// step is in [Function.Calls].
	Compensate StepFor[Completed[Input, Output]]
	// CompensateUnknown also compensates the step if its outcome is unknown.
	CompensateUnknown bool
	// WaitForStop keeps the future of a cancelled step pending until its handler has stopped, for at
	// most this long.
	WaitForStop time.Duration
	// PauseOnError pauses the run at the step when it fails. The function does not get the error.
	PauseOnError bool
	// Arguments is the "with" of a connector call, in whose expressions "." is the input. List such
	// a step in [Function.Calls].
	Arguments map[string]any

	_ struct{} // requires field names, so that later releases can add fields
}

// CommitScope says which work the success of a step or a child makes final. The default is none.
type CommitScope string

// CommitWorkflow makes all earlier work of the run final. A cancel then comes too late.
const CommitWorkflow CommitScope = "workflow"

func (s CommitScope) isValid() bool { return s == "" || s == CommitWorkflow }

// Completed is the input of a compensation. Output is the zero value if the outcome is unknown.
type Completed[Input, Output any] struct {
	Input  Input  `json:"input"`
	Output Output `json:"output"`
}

// Retry is the policy for errors with the status 408, 429 or 5xx, which includes any plain error.
type Retry struct {
	// Attempts includes the first one. The default is no limit.
	Attempts int
	// Total limits the time of all attempts together. The default is no limit.
	Total time.Duration
	// Delay is the first delay. The default is half a second.
	Delay time.Duration
	// Factor multiplies the delay after each attempt. The default is 2.
	Factor float64
	// MaxDelay is the longest delay. The default is a minute, or Delay if that is longer.
	MaxDelay time.Duration
	// Jitter is the largest random addition to a delay.
	Jitter time.Duration

	_ struct{}
}

// AnyStep is a [Step] of any type.
type AnyStep interface{ describe() stepDescription }

// StepFor is a [Step] with this input and any output.
type StepFor[Input any] interface {
	AnyStep
	takesInput(Input)
}

// stepDescription is what a definition needs of a step.
type stepDescription struct {
	name, stepType                string
	retry                         *Retry
	timeout, attemptTimeout       time.Duration
	atMostOnce, compensateUnknown bool
	harmless, repeatable          bool
	commit                        CommitScope
	compensation                  AnyStep
	arguments                     map[string]any
}

//lint:ignore U1000 It implements StepFor, which the linter misses in generic code.
func (Step[Input, Output]) takesInput(Input) {}

func (s Step[Input, Output]) describe() stepDescription {
	d := stepDescription{
		name: s.Name, stepType: s.Type, retry: s.Retry, timeout: s.Timeout, harmless: s.Harmless,
		atMostOnce: s.AtMostOnce, compensateUnknown: s.CompensateUnknown, arguments: s.Arguments,
		attemptTimeout: s.AttemptTimeout, commit: s.Commit, repeatable: s.Repeatable,
	}
	if d.name == "" {
		d.name = nameOf(s.Type)
	}
	if s.Compensate != nil {
		d.compensation = s.Compensate
	}
	return d
}

// Handle registers the step's handler, as [pawl.Handle] does.
func (s Step[Input, Output]) Handle(
	worker *pawl.Worker, handler func(context.Context, pawl.Step[Input]) (Output, error),
) {
	pawl.StepType[Input, Output]{Name: s.Type}.Handle(worker, handler)
}

// Start starts the step. The cluster records the input, and every replay must repeat it.
func (s Step[Input, Output]) Start(ctx *Context, input Input) *Future[Output] {
	return start[Output](ctx, func(e *function.Execution) *function.Future {
		d := s.describe()
		require(e, checkDeclaration[Input, Output]("step", d.name))
		require(e, d.check())

		command := e.WithArguments(d.command(ctx), "the input", &input)
		return e.Start(command, function.Handling{
			WaitForStopMs: milliseconds(s.WaitForStop), PauseOnError: s.PauseOnError,
			IsReversible: d.compensation != nil, IsHarmless: s.Harmless,
			SeesSpelling: function.ResultTraits[Output](e).SeesSpelling,
		})
	})
}

func (d stepDescription) check() error {
	switch {
	case d.stepType == "":
		return fmt.Errorf("a step or its compensation has no Type")
	case d.timeout < 0:
		return fmt.Errorf("the step %s has a negative Timeout", d.name)
	case d.attemptTimeout < 0:
		return fmt.Errorf("the step %s has a negative AttemptTimeout", d.name)
	case d.retry != nil && !d.retry.isValid():
		return fmt.Errorf("the Retry of %s has a negative value, or a Factor below 1", d.name)
	case d.harmless && (d.atMostOnce || d.compensation != nil):
		return fmt.Errorf("the step %s is Harmless, so it cannot have Compensate or AtMostOnce", d.name)
	case d.repeatable && d.atMostOnce:
		return fmt.Errorf("the step %s cannot be both Repeatable and AtMostOnce", d.name)
	case !d.commit.isValid():
		return fmt.Errorf("the Commit of %s can only be CommitWorkflow", d.name)
	case d.commit != "" && (d.harmless || d.compensation != nil):
		return fmt.Errorf("the step %s commits, so it cannot have Compensate or Harmless", d.name)
	case d.compensation == nil && d.compensateUnknown:
		return fmt.Errorf("the step %s has CompensateUnknown, but no Compensate", d.name)
	case d.compensation == nil:
		return nil
	}

	other := d.compensation.describe()
	hasTimeout := other.timeout != 0 || other.attemptTimeout != 0
	if hasTimeout || other.atMostOnce || other.harmless || other.commit != "" ||
		other.compensation != nil {
		return fmt.Errorf("the compensation of %s can have only Retry and Arguments", d.name)
	}
	return other.check()
}

func (d stepDescription) command(ctx *Context) *function.Event {
	command := &function.Event{
		Command: "step", TimeoutMs: milliseconds(d.timeout),
		AttemptTimeoutMs: milliseconds(d.attemptTimeout),
	}
	if command.Name = d.name; d.retry != nil {
		command.Retry = d.retry.members()
	}

	if listed, isListed := ctx.calls[d.name]; isListed {
		if listed != string(ctx.execution.Encode("the step", d.call())) {
			ctx.execution.Abort("%s differs from the step of that name in the function's Calls", d.name)
		}
		command.Call = d.name
		return command
	}

	var other stepDescription
	if d.compensation != nil {
		other = d.compensation.describe()
	}
	if d.arguments != nil || other.arguments != nil || other.retry != nil {
		ctx.execution.Abort("%s has Arguments, or a compensation with Arguments or Retry; add it to "+
			"the function's Calls, in a new version", d.name)
	}
	command.Type, command.AtMostOnce, command.Harmless = d.stepType, d.atMostOnce, d.harmless
	command.Compensate, command.CompensateUnknown = other.stepType, d.compensateUnknown
	command.Commit = string(d.commit)
	return command
}

func (r Retry) isValid() bool {
	hasFactor := r.Factor == 0 || (r.Factor >= 1 && !math.IsInf(r.Factor, 1))
	return hasFactor && r.Attempts >= 0 && r.Total >= 0 && r.Delay >= 0 && r.MaxDelay >= 0 &&
		r.Jitter >= 0
}

func (r Retry) withDefaults() Retry {
	if r.Delay == 0 {
		r.Delay = time.Second / 2
	}
	if r.Factor == 0 {
		r.Factor = 2
	}
	if r.MaxDelay == 0 {
		if r.MaxDelay = time.Minute; r.Delay > r.MaxDelay {
			r.MaxDelay = r.Delay
		}
	}
	return r
}

// members returns the `retry` of a command.
func (r Retry) members() object {
	r = r.withDefaults()
	members := compact(object{
		"delayMs": milliseconds(r.Delay), "factor": r.Factor, "maxDelayMs": milliseconds(r.MaxDelay),
		"jitterMs": milliseconds(r.Jitter), "totalMs": milliseconds(r.Total),
	})
	if r.Attempts > 0 {
		members["retries"] = r.Attempts - 1
	}
	return members
}
