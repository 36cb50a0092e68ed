package function

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sort"

	"pawl.example/pawl/internal/bridge"
)

const (
	commandsMax   = 512
	stateBytesMax = 16_384
	turnBytesMax  = 900_000
	// Typical of a turn apart from its events.
	turnMembersBytes = 160
)

// journal is an execution, and its position among the turns of its run.
type journal struct {
	execution *Execution
	turn      int // the last accepted one
	fence     string
	unsent    []*Event
	// isAhead means that the execution has gone beyond the last turn, and must be discarded.
	isAhead bool
	// isVoid means that it has failed, or that its last turn was rejected.
	isVoid bool
	// gainedAt is the last turn after which the function wanted another type of signal.
	gainedAt int

	// What the cluster has. Each is nil if it is not known, as after a replay.
	signals []string
	state   json.RawMessage

	// timers counts, by deadline, the changed timers of the replayed input less the recorded ones.
	timers map[int64]int

	accepted []string          // the digests of the changed arguments that an operator has accepted
	changed  *changedArguments // the others, or nil

	knownRenames map[string]bool // by digest
}

// draft is a turn that is being written.
type draft struct {
	events   []byte // each is followed by a comma
	commands int
	signals  []string
	state    json.RawMessage
	uncaught uncaught
	memo     memo
}

// accept notes that the cluster has accepted the next turn.
func (j *journal) accept(fence string) { j.turn, j.fence = j.turn+1, fence }

// isReusable reports whether the journal can take another turn.
func (j *journal) isReusable() bool {
	return !j.isAhead && (j.execution.phase != finished || len(j.unsent) > 0)
}

// canCarry reports whether the function can take a result before the cluster has recorded it.
func (j *journal) canCarry(operation int) bool {
	f := j.execution.open[operation]
	return len(j.unsent) == 0 && f != nil && !f.SeesSpelling
}

// next delivers inputs, and returns the next turn, or nil if the function wants none of them. isOwn
// means that the input is the result in the same report.
func (j *journal) next(inputs []*Event, isOwn bool) ([]byte, error) {
	e := j.execution
	d := draft{signals: e.signalTypes()}
	if err := j.pack(&d); err != nil {
		return nil, err
	}

	for _, input := range inputs {
		if len(j.unsent) > 0 {
			break
		}
		if !e.wants(input) {
			continue
		}

		var err error
		if input.Error != nil && e.open[input.ID].PauseOnError {
			err = uncaught(input.ID)
		} else {
			err = j.deliver(input)
		}
		if err != nil {
			// The inputs before a defect still count. The next turn then starts with the defect.
			if j.isAhead = true; !errors.As(err, &d.uncaught) && len(d.events) == 0 {
				return nil, err
			}
			if d.uncaught != 0 {
				d.state = e.state // The function is idle or has finished.
			}
			return j.text(&d), nil
		}

		d.addInput(input, isOwn)
		for _, each := range j.takeNewRenames() {
			d.memo.ExtraMembers = append(d.memo.ExtraMembers, each.entry.Digest)
		}
		e.reportMisdelivery(&d.memo)
		d.signals, d.state = e.signalTypes(), e.state
		if err := j.pack(&d); err != nil {
			return nil, err
		}
		if j.gainedAt > j.turn {
			break // An older signal of a newly wanted type must not be overtaken.
		}
	}

	if len(d.events) == 0 {
		return nil, nil
	}
	return j.text(&d), nil
}

func (j *journal) deliver(input *Event) (err error) {
	before := j.execution.signalTypes()
	j.unsent, err = j.execution.deliver(input)
	if err == nil && !containsAll(before, j.execution.signalTypes()) {
		j.gainedAt = j.turn + 1
	}
	return err
}

func containsAll(sorted, wanted []string) bool {
	for _, each := range wanted {
		if at := sort.SearchStrings(sorted, each); at == len(sorted) || sorted[at] != each {
			return false
		}
	}
	return true
}

// marshal encodes the SDK's own values, which cannot fail.
func marshal(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return text
}

// appendCommand appends the arguments as they are, because encoding/json would parse them again.
func appendCommand(text []byte, command Event) []byte {
	const name = `,"arguments":`
	arguments := command.Arguments
	command.Arguments = nil
	others := marshal(&command)
	if len(arguments) == 0 {
		return append(text, others...)
	}

	text = slices.Grow(text, len(others)+len(name)+len(arguments)+len(","))
	text = append(append(text, others[:len(others)-1]...), name...)
	return append(append(text, arguments...), '}')
}

func (d *draft) addInput(input *Event, isOwn bool) {
	reference := struct {
		Input  string `json:"input"`
		ID     int    `json:"id,omitempty"`
		Signal string `json:"signal,omitempty"`
		At     int64  `json:"at,omitempty"`
	}{Input: input.Input, ID: input.ID, Signal: input.Signal}
	if isOwn {
		reference.At = input.At
	}
	d.events = append(append(d.events, marshal(&reference)...), ',')
}

// pack moves commands into a turn while it has space. The first command always fits.
func (j *journal) pack(d *draft) error {
	for ; len(j.unsent) > 0; j.unsent = j.unsent[1:] {
		events := appendCommand(d.events, *j.unsent[0])
		if d.commands == commandsMax || (d.commands > 0 && len(events) > turnBytesMax) {
			return nil
		}
		if err := j.execution.checkSize(j.unsent[0], len(events)-len(d.events)); err != nil {
			j.isAhead = true
			return err
		}
		d.events = append(events, ',')
		d.commands++
	}
	j.unsent = nil // An empty slice would keep the commands alive.
	return nil
}

func (j *journal) text(d *draft) []byte {
	text := make([]byte, 0, len(d.events)+turnMembersBytes)
	text = fmt.Appendf(text, `{"number":%d,"previous":%q,"events":[`, j.turn+1, j.fence)
	text = append(append(text, bytes.TrimSuffix(d.events, []byte(","))...), ']')

	if j.signals == nil || len(j.signals) != len(d.signals) || !containsAll(j.signals, d.signals) {
		j.signals, text = d.signals, fmt.Appendf(text, `,"signals":%s`, marshal(d.signals))
	}
	if d.state != nil && !bytes.Equal(d.state, j.state) {
		if len(d.state) > stateBytesMax && len(j.state) <= stateBytesMax {
			j.execution.warnOfState(len(d.state))
		}
		if j.state = d.state; len(d.state) > stateBytesMax {
			text = fmt.Appendf(text, `,"oversizedState":%d`, len(d.state))
		} else {
			text = fmt.Appendf(text, `,"state":%s`, []byte(d.state))
		}
	}

	if j.turn == 0 {
		text = fmt.Appendf(text, `,"rules":%d`, bridge.Rules)
	}
	if len(j.unsent) > 0 {
		text = append(text, `,"more":true`...)
	}
	d.memo.Runtime = runtimeName
	text = fmt.Appendf(text, `,"memo":%s`, marshal(d.memo))
	if d.uncaught != 0 {
		text = fmt.Appendf(text, `,"uncaught":%d`, int(d.uncaught))
	}
	return append(text, '}')
}
