// Package function is the untyped runtime behind package workflow. It implements the protocol of
// docs/reference/functions.md in three layers:
//
//   - An Execution is one call of a function, on its own goroutine. It turns inputs into commands.
//   - A journal packs those into turns, and replays recorded turns.
//   - A Host caches journals, and serves a worker's turn steps.
package function

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"pawl.example/pawl/api"
	"pawl.example/pawl/internal/exact"
)

// The errors that package workflow exports.
var (
	ErrCancelled = errors.New("workflow: cancelled")
	ErrTimeout   = errors.New("workflow: timed out")
	ErrContinued = errors.New("workflow: the function continues in a new run")
)

// Event is a command or an input. Times are milliseconds by the cluster clock.
type Event struct {
	Command string `json:"command,omitempty"`
	Input   string `json:"input,omitempty"`

	Identity
	Arguments json.RawMessage `json:"arguments,omitempty"`
	Correlate json.RawMessage `json:"correlate,omitempty"`

	Source            string          `json:"source,omitempty"`
	Since             string          `json:"since,omitempty"`
	Until             int64           `json:"until,omitempty"`
	TimeoutMs         int64           `json:"timeoutMs,omitempty"`
	AttemptTimeoutMs  int64           `json:"attemptTimeoutMs,omitempty"`
	Retry             any             `json:"retry,omitempty"`
	Compensate        string          `json:"compensate,omitempty"`
	CompensateUnknown bool            `json:"compensateUnknown,omitempty"`
	AtMostOnce        bool            `json:"atMostOnce,omitempty"`
	Harmless          bool            `json:"harmless,omitempty"`
	Commit            string          `json:"commit,omitempty"`
	Detach            bool            `json:"detach,omitempty"`
	Version           string          `json:"version,omitempty"`
	Values            json.RawMessage `json:"values,omitempty"`
	Message           string          `json:"message,omitempty"`
	Losers            []int           `json:"losers,omitempty"`
	Unread            string          `json:"unread,omitempty"`
	Undeliverable     string          `json:"undeliverable,omitempty"`
	Effect            string          `json:"effect,omitempty"`

	Value     json.RawMessage    `json:"value,omitempty"`
	Error     *api.WorkflowError `json:"error,omitempty"`
	MayFail   bool               `json:"mayFail,omitempty"` // of the run, or of its Error
	At        int64              `json:"at,omitempty"`
	Run       string             `json:"run,omitempty"`
	StartedBy string             `json:"startedBy,omitempty"`

	Data             *json.RawMessage `json:"data,omitempty"`
	DataOmitted      bool             `json:"dataOmitted,omitempty"`
	Baggage          string           `json:"baggage,omitempty"`
	ParentWorkflowID string           `json:"parentWorkflowId,omitempty"`

	// Origin has the types of Arguments in a command that the function has issued.
	Origin exact.Origin `json:"-"`

	isWithdrawn bool // the input that caused this command has also cancelled it
}

// Identity has the members of a command that must be equal in a replay.
type Identity struct {
	ID         int    `json:"id,omitempty"`
	Name       string `json:"name,omitempty"`
	Type       string `json:"type,omitempty"`
	Call       string `json:"call,omitempty"`
	Workflow   string `json:"workflow,omitempty"`
	WorkflowID string `json:"workflowId,omitempty"`
	Operation  int    `json:"operation,omitempty"`
	Signal     string `json:"signal,omitempty"`
}

// Turn is a turn that the cluster has accepted.
type Turn struct {
	Number int
	Fence  string
	Events []*Event
	More   bool
	Rules  int
	Memo   memo
}

// memo is what the SDK stores with a turn for its own replays.
type memo struct {
	// ExtraMembers has the digests of what looked like a rename on arrival, so under the same code.
	ExtraMembers []string `json:"extraMembers,omitempty"`
	Runtime      string   `json:"runtime"`
	// The cluster pauses the run after the first of these, and lists the types in the second.
	RepeatedWait  *repeatedWait `json:"repeatedWait,omitempty"`
	UnfitMessages []string      `json:"unfitMessages,omitempty"`
}

// repeatedWait is a wait that hides a message from the later waits of its type.
type repeatedWait struct {
	Type   string `json:"type"`
	Source string `json:"source"`
}

// Failure is the error of an operation whose retries are over.
type Failure struct {
	Name    string
	Problem api.WorkflowError

	id, order   int
	source      string
	hasDeadline bool
	mayFail     bool
	execution   *Execution
}

// WarnOfErrTimeout notes that the function compares the operation's own timeout with ErrTimeout.
// That is no mistake if the future has a timeout too. Any goroutine can call it.
func (f *Failure) WarnOfErrTimeout() {
	if !f.hasDeadline {
		f.execution.WarnOnce(fmt.Sprintf("%s: this operation has timed out, but ErrTimeout "+
			"matches only WithTimeout; use workflow.IsTimeout in a new version", f.source))
	}
}

func (f *Failure) Error() string {
	return f.Name + " failed: " + cmp.Or(f.Problem.Detail, f.Problem.Title, f.Problem.Type)
}

// defect is a mistake in a function, or a difference from its history. It opens an incident.
type defect struct{ text string }

func (d *defect) Error() string { return d.text }

func defectAt(source, format string, args ...any) *defect {
	return &defect{source + ": " + fmt.Sprintf(format, args...)}
}

// uncaught is the ID of an operation whose error goes to an operator instead of the function.
type uncaught int

func (id uncaught) Error() string {
	return fmt.Sprintf("the function does not handle the error of operation %d", int(id))
}
