package function

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/rand"
	"strings"
	"testing"
	"time"

	"pawl.example/pawl/api"
	"pawl.example/pawl/internal/bridge"
)

type body = func(*Execution) (any, error)

type sentTurn struct {
	Turn
	Previous                 string
	Signals                  []string
	State                    json.RawMessage
	OversizedState, Uncaught int
}

// cluster keeps the books of one run. It gives each turn to one of two hosts, and rejects some
// turns, so every case also checks that caches and replays arrive at the same state.
type cluster struct {
	t      *testing.T
	seed   int
	random *rand.Rand
	hosts  [2]*Host

	turns             []Turn
	last              sentTurn
	pending, commands []*Event
	open              map[int]*Event
	signals           []string
	state             string // or its size, if it is too large
}

func begin(t *testing.T, seed int, code body) *cluster {
	c := &cluster{t: t, seed: seed, random: seeded(-seed), open: map[int]*Event{}}
	definition := &Definition{Body: func(e *Execution, _ json.RawMessage) (any, error) { return code(e) }}
	registry := &Registry{served: map[string]servedVersion{"f": {definition: definition}}}
	options := Options{CacheSize: 1, StallTimeout: time.Hour, Logf: func(string, ...any) {}}
	for i := range c.hosts {
		c.hosts[i] = NewHost(registry, options)
		t.Cleanup(c.hosts[i].Close)
	}

	c.give(&Event{Input: "start"})
	return c
}

func seeded(seed int) *rand.Rand { return rand.New(rand.NewSource(int64(seed))) }

func (c *cluster) equal(got, want any) {
	c.t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		c.t.Fatalf("seed %d: got %.300s, want %.300s", c.seed, fmt.Sprint(got), fmt.Sprint(want))
	}
}

func (c *cluster) give(given ...*Event) {
	for c.pending = append(c.pending, given...); c.last.Uncaught == 0; {
		var inputs []*Event
		for _, input := range c.pending {
			if strings.Contains(strings.Join(c.signals, ""), input.Type) { // A type is one letter.
				inputs = append(inputs, input)
			}
		}
		if inputs == nil && !c.last.More {
			return
		}

		host, fence := c.hosts[c.random.Intn(2)], fmt.Sprint("f", len(c.turns)+1)
		offer := marshal(map[string]any{"turn": len(c.turns), "fence": c.last.Fence, "inputs": inputs})
		step := bridge.Assignment{Fence: fence, Type: "f", Rules: bridge.Rules, Input: offer}
		text, err := host.Turn(context.Background(), step, c.read)
		if c.equal(err, nil); text == nil {
			return
		}

		isAccepted := c.random.Intn(8) > 0
		if host.Settle(fence, isAccepted); isAccepted {
			c.record(text, fence)
		}
	}
}

func (c *cluster) read(after int, page any) error {
	answer := map[string]any{"turns": c.turns[after : after+1], "count": len(c.turns)}
	return json.Unmarshal(marshal(answer), page)
}

func (c *cluster) record(text []byte, fence string) {
	turn := sentTurn{Turn: Turn{Fence: fence}, Signals: c.signals}
	c.equal(json.Unmarshal(text, &turn), nil)
	c.equal([]any{turn.Number, turn.Previous}, []any{len(c.turns) + 1, c.last.Fence})
	c.turns, c.last, c.signals = append(c.turns, turn.Turn), turn, turn.Signals
	if c.state = cmp.Or(string(turn.State), c.state); turn.OversizedState > 0 {
		c.state = fmt.Sprint(turn.OversizedState)
	}

	for _, event := range turn.Events {
		if event.Input != "" {
			*event = *c.consume(event)
		} else {
			c.commands = append(c.commands, event)
		}

		delete(c.open, event.Operation)
		if event.ID != 0 && (event.Input != "" || event.Command == "cancel") {
			c.equal(c.open[event.ID] != nil, true)
			delete(c.open, event.ID)
		} else if event.ID != 0 {
			c.open[event.ID] = event
		}
	}
}

func (c *cluster) consume(event *Event) *Event {
	for i, input := range c.pending {
		if input.Input == event.Input && input.ID == event.ID && input.Signal == event.Signal {
			c.pending = append(c.pending[:i], c.pending[i+1:]...)
			return input
		}
	}
	c.t.Fatalf("seed %d: %s is not pending", c.seed, marshal(event))
	return nil
}

// labelOf returns the time of a timer, the name of a step, or "stop".
func labelOf(command *Event) string {
	if command.Until != 0 {
		return fmt.Sprint(command.Until)
	}
	return cmp.Or(command.Name, command.Command)
}

func (c *cluster) labels() (labels []string) {
	for _, command := range inOrder(c.open) {
		labels = append(labels, labelOf(command))
	}
	return labels
}

func (c *cluster) finish(label any) {
	c.t.Helper()
	for id, command := range c.open {
		if labelOf(command) == fmt.Sprint(label) {
			c.carry(outcome(id, false))
			c.give()
			return
		}
	}
	c.t.Fatalf("seed %d: %v is not among %v", c.seed, label, c.labels())
}

// carry adds a result, whose report has the next turn if the host has the current function.
func (c *cluster) carry(result *Event) {
	c.pending = append(c.pending, result)
	host, fence := c.hosts[c.random.Intn(2)], fmt.Sprint("f", len(c.turns)+1)
	text := host.Carry(bridge.Assignment{Fence: fence, Operation: result.ID}, []byte("0"), result.At)

	var turn Turn
	isCurrent := json.Unmarshal(text, &turn) == nil && turn.Number == len(c.turns)+1
	if host.Settle(fence, isCurrent); isCurrent {
		c.equal(turn.Events[0].At, result.At)
		c.record(text, fence)
	}
}

func (c *cluster) lastCommand() *Event { return c.commands[len(c.commands)-1] }

func (c *cluster) returns(want any) {
	c.t.Helper()
	c.equal([]any{c.lastCommand().Command, c.signals}, "[return []]")
	c.equal(cmp.Or(string(c.lastCommand().Value), "null"), string(marshal(want)))
}

// outcome has the operation's ID as its time.
func outcome(id int, isError bool) *Event {
	event := &Event{Input: "result", Identity: Identity{ID: id}, At: int64(id)}
	if isError {
		event.Input, event.Error = "error", &api.WorkflowError{Status: 500}
	}
	return event
}

func message(messageType string, number int, value any) *Event {
	identity := Identity{Type: messageType, Signal: fmt.Sprint(number)}
	return &Event{Input: "signal", Identity: identity, Value: marshal(value)}
}
