package workflowtest

import (
	"context"
	"encoding/json"

	"pawl.example/pawl/internal/bridge"
	"pawl.example/pawl/internal/function"
)

// A range over a map with two keys changes its order only once in eight times, so a single replay
// would seldom expose it. A long history gets fewer replays.
const (
	replaysMax        = 128
	replayedEventsMax = 4096
)

// history has the accepted turns of a run.
type history struct {
	workflowID, stepType string
	turns                []function.Turn
	events               int
}

func (box *Sandbox) takeTurn(step *assignment) {
	read := func(after int, page any) error {
		return box.ask(object{
			"request": "turns", "fence": step.Fence, "run": step.Run, "step": step.Step,
			"after": after, "rules": bridge.Rules,
		}, page)
	}
	turn, err := box.host.Turn(context.Background(), bridge.Assignment{
		Fence: step.Fence, Run: step.Run, Type: step.Type, Input: step.Input, Rules: step.Rules,
	}, read)

	switch {
	case err != nil:
		box.report(step, failureReport(err))
	case turn == nil:
		box.report(step, object{"outcome": "completed"})
	default:
		isAccepted := box.report(step, object{"outcome": "completed", "turn": json.RawMessage(turn)})
		if box.host.Settle(step.Fence, isAccepted); isAccepted {
			box.record(step, turn)
		}
	}
}

// record keeps a turn with its complete inputs. The engine serves turns only while a step is held.
func (box *Sandbox) record(step *assignment, text []byte) {
	var turn function.Turn
	var offer struct{ Inputs []*function.Event }
	box.check(json.Unmarshal(text, &turn))
	box.check(json.Unmarshal(step.Input, &offer))

	// The turn has consumed some of the inputs, in the offered order.
	offered := offer.Inputs
	for i, event := range turn.Events {
		for ; event.Input != "" && turn.Events[i] == event; offered = offered[1:] {
			if in := offered[0]; in.Input == event.Input && in.ID == event.ID && in.Signal == event.Signal {
				turn.Events[i] = in
			}
		}
	}

	h := box.histories[step.Run]
	if h == nil {
		h = &history{workflowID: step.WorkflowID, stepType: step.Type}
		box.histories[step.Run] = h
	}
	h.turns, h.events = append(h.turns, turn), h.events+len(turn.Events)
}

// checkReplays fails the test unless every run replays exactly.
func (box *Sandbox) checkReplays() {
	events := map[string]int{} // by function
	for _, h := range box.histories {
		events[h.stepType] += h.events
	}

	for _, h := range box.histories {
		for i := 0; i < replaysMax && i*events[h.stepType] < replayedEventsMax; i++ {
			if err := box.host.Replay(h.stepType, h.turns); err != nil {
				box.t.Errorf("the workflow %s does not replay: %v", h.workflowID, err)
				return
			}
		}
	}
}
