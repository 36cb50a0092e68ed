package pawl

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"pawl.example/pawl/api"
)

type stateResponse struct {
	Fresh          bool
	State          json.RawMessage
	OversizedState int64
	Reason, Detail string // why it is not fresh
}

// freshState implements workflow.FreshState.
func (w *Workflow) freshState(ctx context.Context) (_ []byte, oversizedBytes int64, _ error) {
	deadline, hasDeadline := ctx.Deadline()
	if !hasDeadline {
		deadline = time.Now().Add(w.client.timeout)
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()

	request := w.call("state", http.MethodGet, "/state")
	request.members = stateMembers
	var stale *stateResponse
	for pace := (pacer{}); ; pace.pause(ctx) {
		request.wait = waitBeforeDeadline(ctx) // Only an answer has the reason.
		answer, err := do[stateResponse](ctx, w.client, request)
		switch {
		case stale != nil && expiryOf(ctx, err) != nil:
			return nil, 0, &Error{
				Code: "TIMEOUT", Message: "the state is not fresh: " + stale.Detail,
				Outcome: OutcomeNone, Retryable: true, cause: ctx.Err(),
				Response: &api.Problem{Code: "TIMEOUT", Reason: stale.Reason, Detail: stale.Detail},
			}
		case err != nil:
			return nil, 0, err
		case answer.Fresh:
			return answer.State, answer.OversizedState, nil
		}
		stale = answer
	}
}
