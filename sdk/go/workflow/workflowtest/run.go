package workflowtest

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/internal/bridge"
	"pawl.example/pawl/internal/function"
	"pawl.example/pawl/workflow"
)

// advancesMax ends the wait for a run that never finishes, such as an endless loop with a sleep.
const advancesMax = 10_000

// Run addresses the newest run of a workflow in a sandbox. A call without an error result fails the
// test if the engine rejects it.
type Run[Output any] struct {
	ID string

	box *Sandbox
}

// Start starts a function under a workflow ID, and runs it until it waits.
func Start[Input, Output any](
	box *Sandbox, f workflow.Function[Input, Output], id string, input Input,
) *Run[Output] {
	box.t.Helper()
	box.check(box.act(withStart(box, object{"request": "start", "workflowId": id}, f, input), nil))
	return Workflow[Output](box, id)
}

// StartAt is [Start] with a delay until a time of [Sandbox.Now].
func StartAt[Input, Output any](
	box *Sandbox, f workflow.Function[Input, Output], id string, input Input, at time.Time,
) *Run[Output] {
	box.t.Helper()
	request := object{"request": "start", "workflowId": id, "startAt": at.Format(time.RFC3339Nano)}
	box.check(box.act(withStart(box, request, f, input), nil))
	return Workflow[Output](box, id)
}

// Workflow addresses a workflow that starts in another way, such as a child or with a message.
func Workflow[Output any](box *Sandbox, id string) *Run[Output] {
	return &Run[Output]{ID: id, box: box}
}

// Signal sends a signal.
func (run *Run[Output]) Signal[Data any](signal workflow.Signal[Data], data Data) {
	run.box.t.Helper()
	run.box.check(run.box.act(run.box.message(run.ID, signal.Type, &data), nil))
}

// SignalWithStart is [Run.Signal], but first starts the function if the ID has no open run.
func (run *Run[Output]) SignalWithStart[Data, Input any](
	signal workflow.Signal[Data], data Data,
	f workflow.Function[Input, Output], input Input,
) {
	box := run.box
	box.t.Helper()
	box.check(box.act(withStart(box, box.message(run.ID, signal.Type, &data), f, input), nil))
}

// Update sends an update, and skips time until its reply or a [*workflow.RejectedError].
func (run *Run[Output]) Update[Data, Reply any](
	update workflow.Update[Data, Reply], data Data,
) (Reply, error) {
	run.box.t.Helper()
	return replyOf[Reply](run.box.update(run.ID, run.box.message(run.ID, update.Type, &data)))
}

// UpdateWithStart is [Run.Update], but first starts the function if the ID has no open run.
func (run *Run[Output]) UpdateWithStart[Data, Reply, Input any](
	update workflow.Update[Data, Reply], data Data,
	f workflow.Function[Input, Output], input Input,
) (Reply, error) {
	box := run.box
	box.t.Helper()
	request := withStart(box, box.message(run.ID, update.Type, &data), f, input)
	return replyOf[Reply](box.update(run.ID, request))
}

func (box *Sandbox) message(id, messageType string, data any) object {
	box.t.Helper()
	event := object{"type": messageType, "data": box.encode(data)}
	return object{"request": "signal", "workflowId": id, "event": event}
}

func withStart[Input, Output any](
	box *Sandbox, request object, f workflow.Function[Input, Output], input Input,
) object {
	box.t.Helper()
	request["definition"], request["version"], request["input"] = f.Name, f.Version, box.encode(&input)
	if box.Baggage != "" {
		request["baggage"] = box.Baggage
	}
	return request
}

func replyOf[Reply any](text json.RawMessage, err error) (reply Reply, _ error) {
	if err != nil {
		return reply, bridge.AsRejection(err)
	}
	return function.Decode[Reply](text)
}

// State returns what the function has exposed.
func (run *Run[Output]) State[Value any]() Value {
	run.box.t.Helper()
	shown := run.box.show(run.ID)
	value, err := function.DecodeState[Value](shown.State, shown.OversizedState)
	run.box.check(err)
	return value
}

// Result skips time until the run has finished. The error is a [*pawl.Error] with the code
// "WORKFLOW_FAILED" or "INCIDENT_OPEN", or "TIMEOUT" if the run cannot finish by itself.
func (run *Run[Output]) Result() (output Output, err error) {
	run.box.t.Helper()
	text, err := run.box.result(run.ID)
	if err != nil {
		return output, err
	}
	return function.Decode[Output](text)
}

// Status returns the current status of the run.
func (run *Run[Output]) Status() api.WorkflowStatus {
	run.box.t.Helper()
	return run.box.show(run.ID).Status
}

// Cancel cancels the run.
func (run *Run[Output]) Cancel() {
	run.box.t.Helper()
	run.box.control(run.ID, object{"action": "cancel"})
}

// Retry retries the step or the turn of an incident.
func (run *Run[Output]) Retry() {
	run.box.t.Helper()
	run.box.control(run.ID, object{"action": "retry"})
}

// Skip gives the step of an incident this result.
func (run *Run[Output]) Skip(output any) {
	run.box.t.Helper()
	run.box.control(run.ID, object{
		"action": "skip", "task": run.box.failedTask(run.ID), "output": run.box.encode(output),
	})
}

func (box *Sandbox) control(id string, request object) {
	box.t.Helper()
	request["request"], request["workflowId"] = "control", id
	box.check(box.act(request, nil))
}

// wait is one reason why a run is not finished.
type wait struct {
	Says, Task string
	Items      []int
	Incident   json.RawMessage
}

func (box *Sandbox) why(id string) []wait {
	var why struct{ Waits []wait }
	box.check(box.ask(object{"request": "why", "workflowId": id}, &why))
	return why.Waits
}

// failedTask names the operation of the first incident, because others can be open too.
func (box *Sandbox) failedTask(id string) string {
	box.t.Helper()
	for _, each := range box.why(id) {
		if each.Incident == nil {
			continue
		}
		for _, item := range each.Items {
			each.Task += fmt.Sprintf("[%d]", item)
		}
		return each.Task
	}
	box.t.Fatalf("%s has no incident; to skip time, call Skip of the sandbox", id)
	return ""
}

type shownRun struct {
	Status         api.WorkflowStatus
	State          json.RawMessage
	OversizedState int64
}

func (box *Sandbox) show(id string) (shown shownRun) {
	box.t.Helper()
	box.check(box.ask(object{"request": "show", "workflowId": id}, &shown))
	return shown
}

func (box *Sandbox) update(id string, request object) (json.RawMessage, error) {
	box.t.Helper()
	var sent struct{ Run, ID, Source json.RawMessage }
	request["reply"] = true
	if err := box.act(request, &sent); err != nil {
		return nil, err
	}

	var answer struct {
		Replied bool
		Reply   json.RawMessage
	}
	request = object{"request": "reply", "run": sent.Run, "id": sent.ID, "source": sent.Source}
	err := box.await(id, request, &answer, func() bool { return answer.Replied })
	return answer.Reply, err
}

func (box *Sandbox) result(id string) (json.RawMessage, error) {
	box.t.Helper()
	var result struct {
		Status string
		Output json.RawMessage
		Fault  api.WorkflowError
	}
	err := box.await(id, object{"request": "result", "workflowId": id}, &result, func() bool {
		s := result.Status
		return s == "completed" || s == "faulted" || s == "cancelled" || s == "terminated"
	})
	if err != nil || result.Status == "completed" {
		return result.Output, err
	}

	message := fmt.Sprintf("%s is %s: %s", id, result.Status, result.Fault.Detail)
	return nil, &pawl.Error{
		Code: "WORKFLOW_FAILED", Message: strings.TrimSuffix(message, ": "),
		Outcome: pawl.OutcomeNone, Problem: &result.Fault,
	}
}

// await skips time, and repeats a request, until its answer is final.
func (box *Sandbox) await(id string, request object, answer any, isFinal func() bool) error {
	box.t.Helper()
	for count := 0; ; count++ {
		if err := box.ask(request, answer); err != nil || isFinal() {
			return err
		}

		failure := &pawl.Error{
			Code: "TIMEOUT", Message: id + " does not get further by itself:", Outcome: pawl.OutcomeNone,
		}
		for _, wait := range box.why(id) {
			if failure.Message += "\n" + wait.Says; wait.Incident != nil {
				failure.Code, failure.Message = "INCIDENT_OPEN", id+": "+wait.Says
				return failure
			}
		}
		if count == advancesMax || !box.advance(0) {
			return failure
		}
	}
}
