package pawl

import (
	"context"
	"encoding/json"
	"time"
)

// A gateway reads whole values before it answers.
const (
	inputSilence = 30 * time.Second
	turnsSilence = 10 * time.Second
)

var inputMembers = []string{"input"}

// awaitInput fetches the input that a poll has omitted, and then queues the task. Until then, the
// step counts as not started. It ends with ctx.
func (s *session) awaitInput(ctx context.Context, t *task) {
	input, failure := s.fetchInput(ctx, t)

	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case ctx.Err() != nil:
	case failure == nil:
		t.stopFetch()
		t.Input = input
		s.enqueue(t)
		s.advance()
	case failure.Code == "STALE":
		s.end(t, returned, nil)
	default:
		cause := &StepError{
			Status: 503, Title: "Undeliverable input", Effect: EffectNone, Temporary: true,
			Detail: "cannot fetch the input: " + failure.Error(),
		}
		s.end(t, failed, problemOf(cause))
	}
}

func (s *session) fetchInput(ctx context.Context, t *task) (json.RawMessage, *Error) {
	body, _ := encode(map[string]any{
		"fence": t.Fence, "run": t.Run, "step": t.Number, "reference": t.InputReference,
	})
	for retries, hasWarned := s.gateways.retries(), false; ; {
		var response inputResponse
		request := s.post("/input", body, inputSilence)
		request.members = inputMembers
		failure := s.gateways.send(ctx, request, &response)
		if failure == nil || !failure.Retryable || ctx.Err() != nil {
			return response.Input, failure
		}

		pause := retries.pauseAfter(failure)
		if retries.isOutage() && !hasWarned {
			s.options.Logf("pawl: cannot fetch the input of the step %s of the workflow %q, "+
				"retrying: %v", t.Type, t.WorkflowID, failure)
			hasWarned = true
		}
		sleep(ctx, pause)
	}
}

type inputResponse struct {
	Input json.RawMessage `json:"input"`
}

func (r *inputResponse) scan(s *scanner) {
	s.object(func(name []byte) {
		if text := s.raw(); string(name) == "input" {
			r.Input = append(json.RawMessage(nil), text...)
		}
	})
}
