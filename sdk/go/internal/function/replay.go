package function

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"pawl.example/pawl/internal/bridge"
	"pawl.example/pawl/internal/exact"
)

const (
	shownBytesMax  = 200
	shownFieldsMax = 3
)

// replay returns a defect unless the function repeats the recorded commands. After the last
// page of turns, the caller must also check j.changed.
func (j *journal) replay(turns []Turn) error {
	j.execution.isReplaying.Store(true)
	j.signals, j.state, j.execution.state = nil, nil, nil

	for _, turn := range turns {
		if turn.Number != j.turn+1 {
			return fmt.Errorf("the history is missing turn %d", j.turn+1)
		}
		if turn.Number == 1 && turn.Rules != bridge.Rules {
			return errRules
		}
		if turn.Number == 1 {
			j.execution.HasAcceptedInput = len(turn.Events) < 2 || turn.Events[1].Command != "fail"
		}

		for _, digest := range turn.Memo.ExtraMembers {
			j.knowRename(digest)
		}
		for _, event := range turn.Events {
			replay := j.replayCommand
			if event.Command == "" {
				replay = j.replayInput
			}
			if err := replay(event); err != nil {
				return err
			}
			if err := j.checkRenames(turn.Memo); err != nil {
				return err
			}
		}
		if !turn.More && len(j.unsent) > 0 {
			return j.mismatch(j.unsent[0], &Event{})
		}
		j.accept(turn.Fence)
	}

	j.execution.isReplaying.Store(false)
	return nil
}

func (j *journal) replayInput(input *Event) (err error) {
	if len(j.unsent) > 0 {
		return j.mismatch(j.unsent[0], &Event{})
	}
	if !j.execution.wants(input) {
		what := strings.TrimSpace(input.Input + " " + input.Type)
		return j.difference("", "the function no longer waits for the "+what+" that it received")
	}

	j.timers = nil
	if err = j.deliver(input); errors.As(err, new(uncaught)) {
		return j.difference("", err.Error()+" any more")
	}
	return err
}

func (j *journal) replayCommand(recorded *Event) error {
	if len(j.unsent) == 0 {
		return j.mismatch(&Event{}, recorded)
	}

	now := j.unsent[0]
	j.unsent = j.unsent[1:]
	if !isSameOperation(now, recorded) || (j.execution.options.IsStrict && !isExact(now, recorded)) {
		return j.mismatch(now, recorded)
	}
	renames := renamesInArguments(now.Arguments, recorded.Arguments, now.Origin)
	j.execution.noteRenames(renames, now.Source, "the arguments of "+cmp.Or(now.Name, now.Type))
	if err := j.checkArguments(now, recorded); err != nil {
		return err
	}
	if now.Until == recorded.Until {
		return nil
	}

	// A release can change durations. If timers have only swapped theirs, they come from a loop
	// over a map, and each would wake the wrong item.
	if j.timers == nil {
		j.timers = map[int64]int{}
	}
	for until, change := range map[int64]int{now.Until: 1, recorded.Until: -1} {
		if j.timers[until] += change; j.timers[until] == 0 {
			delete(j.timers, until)
		}
	}
	if len(j.timers) == 0 {
		return j.difference(now.Source, "the function now starts its timers in another order")
	}
	return nil
}

func isAnswer(event *Event) bool { return event.Command == "reply" || event.Command == "reject" }

func isSameOperation(now, recorded *Event) bool {
	isSameKind := now.Command == recorded.Command || (isAnswer(now) && isAnswer(recorded))
	return isSameKind && now.Identity == recorded.Identity
}

// changes compares the arguments of one operation.
func (j *journal) changes(now, recorded *Event) []*change {
	origin := now.Origin
	if j.execution.options.IsStrict {
		origin = exact.Origin{} // No struct can have changed.
	}
	return changesOf(comparedData(now), comparedData(recorded), origin)
}

// isExact compares what only a change of the code may alter.
func isExact(now, recorded *Event) bool {
	if recorded.Undeliverable != "" { // The cluster may have removed the output.
		return true
	}
	return now.Command == recorded.Command && now.Until == recorded.Until &&
		now.Effect == recorded.Effect &&
		isSameData(comparedData(now), comparedData(recorded)) &&
		isSameData(now.Value, recorded.Value) && isSameData(now.Values, recorded.Values)
}

// comparedData includes the arguments of a human task other than its form. Otherwise, a loop over a
// map could take a decision for that of another item.
func comparedData(command *Event) json.RawMessage {
	switch command.Command {
	case "listen":
		return command.Correlate
	case "human":
		members, _ := Decode[map[string]any](command.Arguments)
		delete(members, "form")
		return marshal(members)
	default:
		return command.Arguments
	}
}

// details returns what a message shows of a command.
func details(command *Event) string {
	if command.Until != 0 {
		return fmt.Sprint("until ", command.Until)
	}
	data := cmp.Or(string(comparedData(command)), string(command.Value), string(command.Values))
	return strings.TrimSpace(command.WorkflowID + " " + data)
}

// shown returns a command as a call, with the part of its details that differs from the other's.
func shown(command, other *Event) string {
	if command.Command == "" {
		return "nothing"
	}

	text, others, common := details(command), details(other), 0
	for common < len(text) && common < len(others) && text[common] == others[common] {
		common++
	}
	if common > shownBytesMax/2 {
		text = "..." + text[common-shownBytesMax/2:]
	}
	return cmp.Or(command.Name, command.Command) + "(" + abridged(text) + ")"
}

func abridged(text string) string {
	if len(text) > shownBytesMax {
		return text[:shownBytesMax] + "..."
	}
	return text
}

func (j *journal) mismatch(now, recorded *Event) error {
	text := fmt.Sprintf("the function now does %s, but the history has %s",
		shown(now, recorded), shown(recorded, now))
	if recorded.Source != "" {
		text += " from " + recorded.Source
	}
	if isSameOperation(now, recorded) {
		for i, each := range j.changes(now, recorded) {
			if i < shownFieldsMax && each.path != "" {
				text += "; " + each.String()
			}
		}
	}
	return j.difference(now.Source, text)
}

func (j *journal) difference(source, text string) error {
	return defectAt(cmp.Or(source, j.execution.source), "in turn %d, %s; restore the code or make "+
		"it deterministic (use ctx.Now and ctx.Rand, and do not range over a map), and retry",
		j.turn+1, text)
}
