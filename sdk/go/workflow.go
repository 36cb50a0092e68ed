package pawl

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"

	"pawl.example/pawl/api"
)

// Workflow is a handle from [Client.Start] or [Client.Workflow].
type Workflow struct {
	ID string
	// Run selects one run. If it is empty, each call addresses the newest run with the ID.
	Run string
	// WaitThroughIncidents makes [Result] keep waiting while an incident is open, instead of
	// returning the code "INCIDENT_OPEN".
	WaitThroughIncidents bool

	// Status is the status when [Client.Start] returned, and is empty in other handles. It is
	// "faulted" if the run failed immediately.
	Status api.WorkflowStatus
	// Error is the error of a run that had failed when [Client.Start] returned, or nil.
	Error *api.WorkflowError
	// Existing is true if "use-existing" made [Client.Start] return an open workflow.
	Existing bool

	client *Client
	// canContinue means that the run is a function's, whose messages must reach its continuations.
	canContinue bool
}

func (w *Workflow) path() string {
	if w.Run != "" && !w.canContinue {
		return "runs/" + segment(w.Run)
	}
	return "workflows/" + segment(w.ID)
}

func (w *Workflow) call(operation, method, suffix string) call {
	request := call{
		operation: operation, method: method, path: w.path() + suffix, members: workflowMembers,
	}
	if w.canContinue {
		request.startedRun = w.Run
	}
	return request
}

func (w *Workflow) post(action string, body any) call {
	request := w.call(action, http.MethodPost, "/"+action)
	request.body = body
	return request
}

// Result waits until the workflow completes or ctx is done, through an outage of any length, and
// returns the output. If the workflow fails, the [*Error] has the code "WORKFLOW_FAILED" and the
// workflow's Problem. If the deadline of ctx ends a wait of two seconds or more, the error's message
// states what the run is waiting for.
func (w *Workflow) Result[Output any](ctx context.Context) (output Output, err error) {
	request := (&Workflow{ID: w.ID, Run: w.Run}).call("result", http.MethodGet, "/result")
	request.wait, request.persistent = longPoll, true
	if w.WaitThroughIncidents {
		request.query = queryOf("waitThroughIncidents", "true")
	}

	why := newExplainer(ctx)
	defer why.stop()
	why.watch(*w)

	var pace pacer
	for {
		result, err := do[api.WorkflowResult](ctx, w.client, request)
		if err != nil {
			return output, why.explained(ctx, err)
		}
		if result.Status == api.WorkflowStatusCompleted {
			return outputOf[Output](result.Output, "")
		}
		// Once the run is known, wait for that run.
		request.path = "runs/" + segment(result.Run) + "/result"
		pace.pause(ctx)
	}
}

// Show returns the state, data, steps and incidents.
func (w *Workflow) Show(ctx context.Context) (*api.Workflow, error) {
	return do[api.Workflow](ctx, w.client, w.call("show", http.MethodGet, ""))
}

// Why explains what the workflow is waiting for.
func (w *Workflow) Why(ctx context.Context) (*api.Explanation, error) {
	return do[api.Explanation](ctx, w.client, w.call("why", http.MethodGet, "/why"))
}

// History returns all history events, oldest first.
func (w *Workflow) History(ctx context.Context) ([]api.HistoryEvent, error) {
	var events []api.HistoryEvent
	request := w.call("history", http.MethodGet, "/history")
	for {
		page, err := do[api.History](ctx, w.client, request)
		if err != nil {
			return nil, err
		}
		if events = append(page.Events, events...); page.Previous == "" {
			return events, nil
		}
		request.path = "runs/" + segment(page.Run) + "/history"
		request.query = queryOf("before", page.Previous)
	}
}

// Signal sends an event to this workflow, which keeps it until a listen task consumes it.
func (w *Workflow) Signal(
	ctx context.Context, event api.CloudEvent, opts ...CallOption,
) (*api.EventReceipt, error) {
	request := w.post("signals", &event)
	request.operation, request.members = "signal", receiptMembers
	return do[api.EventReceipt](ctx, w.client, request, opts...)
}

// SignalWithStart sends an event to the open run of this ID, or starts the definition with it. A run
// that completes or fails before it consumes the event passes it to a new run.
func (w *Workflow) SignalWithStart(
	ctx context.Context, r api.SignalWithStartRequest, opts ...CallOption,
) (*api.EventReceipt, error) {
	request := (&Workflow{ID: w.ID}).post("signal-with-start", &r)
	request.members = receiptMembers
	return do[api.EventReceipt](ctx, w.client, request, opts...)
}

// SignalAndWait sends an event to the workflow, and waits for its pawl.reply or until ctx is done.
// If the run finishes first, the [*Error] has the code "CONFLICT". A call with the same
// [IdempotencyKey] reads the same reply.
func (w *Workflow) SignalAndWait[Reply any](
	ctx context.Context, event api.CloudEvent, opts ...CallOption,
) (reply Reply, err error) {
	request := w.post("signals", &event)
	request.operation = "signal-and-wait"
	return awaitReply[Reply](ctx, w, request, opts)
}

// SignalWithStartAndWait is [Workflow.SignalWithStart], and then waits like
// [Workflow.SignalAndWait].
func (w *Workflow) SignalWithStartAndWait[Reply any](
	ctx context.Context, r api.SignalWithStartRequest, opts ...CallOption,
) (Reply, error) {
	request := (&Workflow{ID: w.ID}).post("signal-with-start", &r)
	request.operation = "signal-with-start-and-wait"
	return awaitReply[Reply](ctx, w, request, opts)
}

func awaitReply[Reply any](
	ctx context.Context, w *Workflow, request call, opts []CallOption,
) (reply Reply, err error) {
	request.members = receiptMembers
	request.query, request.wait = queryOf("reply", "true"), longPoll
	for _, option := range opts {
		option(&request)
	}
	request.key = cmp.Or(request.key, newUUID())

	why := newExplainer(ctx)
	defer why.stop()
	why.watch(*w)

	var pace pacer
	for {
		receipt, err := do[api.EventReceipt](ctx, w.client, request)
		if err != nil {
			return reply, why.explained(ctx, err)
		}
		if !receipt.Replied {
			pace.pause(ctx)
			continue
		}
		var data []byte
		if receipt.Reply != nil {
			data = *receipt.Reply
		}
		if err := decodeResult(data, &reply, ""); err != nil {
			return reply, fmt.Errorf("pawl: the workflow sent an unexpected reply: %w", err)
		}
		return reply, nil
	}
}

// Delete deletes a finished workflow and its history. It is rejected if a child would remain.
func (w *Workflow) Delete(ctx context.Context, opts ...CallOption) error {
	return w.client.do(ctx, w.call("delete", http.MethodDelete, ""), nil, opts)
}

// DeleteWithChildren also deletes the workflow's finished children, at any depth.
func (w *Workflow) DeleteWithChildren(ctx context.Context, opts ...CallOption) error {
	request := w.call("delete", http.MethodDelete, "")
	request.query = url.Values{"children": {"true"}}
	return w.client.do(ctx, request, nil, opts)
}

// Cancel runs the compensations, and then finishes the workflow.
func (w *Workflow) Cancel(
	ctx context.Context, r api.ControlRequest, opts ...CallOption,
) (*api.ControlResult, error) {
	return do[api.ControlResult](ctx, w.client, w.post("cancel", &r), opts...)
}

// Terminate finishes the workflow immediately, without compensation.
func (w *Workflow) Terminate(
	ctx context.Context, r api.ControlRequest, opts ...CallOption,
) (*api.ControlResult, error) {
	return do[api.ControlResult](ctx, w.client, w.post("terminate", &r), opts...)
}

// Pause lets running steps finish and starts no new ones.
func (w *Workflow) Pause(
	ctx context.Context, r api.ControlRequest, opts ...CallOption,
) (*api.ControlResult, error) {
	return do[api.ControlResult](ctx, w.client, w.post("pause", &r), opts...)
}

// Resume continues a paused workflow.
func (w *Workflow) Resume(
	ctx context.Context, r api.ControlRequest, opts ...CallOption,
) (*api.ControlResult, error) {
	return do[api.ControlResult](ctx, w.client, w.post("resume", &r), opts...)
}

// Retry retries a failed or blocked workflow now.
func (w *Workflow) Retry(
	ctx context.Context, r api.RetryRequest, opts ...CallOption,
) (*api.ControlResult, error) {
	return do[api.ControlResult](ctx, w.client, w.post("retry", &r), opts...)
}

// Skip skips the step, wait or compensation that blocks the workflow.
func (w *Workflow) Skip(
	ctx context.Context, r api.SkipRequest, opts ...CallOption,
) (*api.ControlResult, error) {
	return do[api.ControlResult](ctx, w.client, w.post("skip", &r), opts...)
}

// Settle states whether a step with an unknown outcome happened.
func (w *Workflow) Settle(
	ctx context.Context, r api.SettleRequest, opts ...CallOption,
) (*api.ControlResult, error) {
	return do[api.ControlResult](ctx, w.client, w.post("settle", &r), opts...)
}

// GiveUp resolves an incident as a failure.
func (w *Workflow) GiveUp(
	ctx context.Context, r api.GiveUpRequest, opts ...CallOption,
) (*api.ControlResult, error) {
	return do[api.ControlResult](ctx, w.client, w.post("give-up", &r), opts...)
}

// Set changes the variables, or the input of the current task.
func (w *Workflow) Set(
	ctx context.Context, r api.SetRequest, opts ...CallOption,
) (*api.ControlResult, error) {
	return do[api.ControlResult](ctx, w.client, w.post("set", &r), opts...)
}

// Move continues the workflow at another task.
func (w *Workflow) Move(
	ctx context.Context, r api.MoveRequest, opts ...CallOption,
) (*api.ControlResult, error) {
	return do[api.ControlResult](ctx, w.client, w.post("move", &r), opts...)
}

// Migrate continues the workflow under another version of its definition.
func (w *Workflow) Migrate(
	ctx context.Context, r api.MigrateRequest, opts ...CallOption,
) (*api.ControlResult, error) {
	return do[api.ControlResult](ctx, w.client, w.post("migrate", &r), opts...)
}

// Fork starts a new run from a step of this one.
func (w *Workflow) Fork(
	ctx context.Context, r api.ForkRequest, opts ...CallOption,
) (*api.ForkResult, error) {
	return do[api.ForkResult](ctx, w.client, w.post("fork", &r), opts...)
}
