package function

// These tests compare the runtime with simple models, over many short sequences.

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

const seeds = 50

var numeric = &Receiver{Check: func(data json.RawMessage) error {
	return json.Unmarshal(data, new(int))
}}

func stepOf(name any) *Event {
	return &Event{Command: "step", Identity: Identity{Name: fmt.Sprint(name)}}
}

func work(e *Execution, name any) *Future { return e.Start(stepOf(name), Handling{}) }

func wait(e *Execution, f *Future) error {
	e.Wait(f)
	return f.Err
}

func TestATurnHasAsManyCommandsAsFit(t *testing.T) {
	for _, sizes := range [][]int{make([]int, 512), make([]int, 513), {910_000, 0}, {0, 890_000, 20_000}} {
		want, bytes := []int{0}, 0
		for _, size := range sizes {
			if count := want[len(want)-1]; count == 512 || (count > 0 && bytes+size > 900_000) {
				want, bytes = append(want, 0), 0
			}
			want[len(want)-1]++
			bytes += size
		}

		c := begin(t, 0, func(e *Execution) (any, error) {
			futures := []*Future{work(e, "other")}
			e.Wait(work(e, "first"))
			for _, size := range sizes {
				futures = append(futures, work(e, strings.Repeat("x", size)))
			}
			return e.All(futures) == nil, nil
		})
		c.hosts[1] = c.hosts[0] // Replays of large turns are slow under the race detector.
		c.give(outcome(2, false), outcome(1, false))

		// The second result has to wait for all commands of the first one.
		want[0]++
		want[len(want)-1]++
		var got []int
		for _, turn := range c.turns[1:] {
			got = append(got, len(turn.Events))
		}
		c.equal([]any{got, len(c.open), c.last.More}, []any{want, len(sizes), false})
	}
}

func TestTheClusterAlwaysHasTheCurrentState(t *testing.T) {
	largest := strings.Repeat("x", 16_384-len(`""`))
	states := []any{1, 2, largest, largest + "x"}
	shown := []string{"1", "2", `"` + largest + `"`, "16385"}

	for seed := 0; seed < 8; seed++ {
		plan := seeded(seed).Perm(12)
		c := begin(t, seed, func(e *Execution) (any, error) {
			for _, choice := range plan {
				state := states[choice%4]
				e.Exposed = func() any { return state }
				e.Wait(work(e, "next"))
			}
			e.Exposed = func() any { return 3 }
			return nil, nil
		})

		for _, choice := range plan {
			c.equal(c.state, shown[choice%4])
			c.finish("next")
		}
		c.equal(c.state, 3)
	}
}

// Operation 5 is a gate. The outcomes before it have arrived when the function asks for them.
func TestFirstAndAllFollowTheOrderOfOutcomes(t *testing.T) {
	for seed := 0; seed < seeds; seed++ {
		random := seeded(seed)
		var inputs []*Event
		var order []int
		firstError := 0
		for _, i := range random.Perm(5) {
			isError := i < 4 && random.Intn(3) == 0
			if inputs = append(inputs, outcome(i+1, isError)); i < 4 {
				order = append(order, i)
			}
			if isError && firstError == 0 {
				firstError = i + 1
			}
		}

		c := begin(t, seed, func(e *Execution) (any, error) {
			futures := []*Future{work(e, 1), work(e, 2), work(e, 3), work(e, 4)}
			e.Wait(work(e, "gate"))
			failedID, seen := 0, []int{}
			if failed := e.All(futures); failed != nil {
				failedID = failed.id
			}
			for range futures {
				i, _ := e.First(futures)
				seen, futures[i] = append(seen, i), new(Future)
			}
			return []any{failedID, seen, e.NowMs}, nil
		})
		c.give(outcome(99, false))
		c.give(inputs[:seed%5]...)
		c.give(inputs[seed%5:]...)
		c.returns([]any{firstError, order, 5})
		c.equal([]any{len(c.pending), c.lastCommand().Unread}, []any{1, ""})
	}
}

func TestATurnEndsBeforeAnUncaughtError(t *testing.T) {
	for seed := 0; seed < 18; seed++ {
		c := begin(t, seed, func(e *Execution) (any, error) {
			pauses := seed%2 == 0
			start := func() *Future { return e.Start(stepOf(0), Handling{PauseOnError: pauses}) }
			if err := e.All([]*Future{start(), start(), start()}).Err; !pauses {
				return nil, err
			}
			return "handled", nil
		})

		var inputs []*Event
		for position, i := range seeded(seed).Perm(3) {
			inputs = append(inputs, outcome(i+1, position == seed%3))
		}
		c.give(inputs...)
		c.equal([]int{c.last.Uncaught, len(c.pending)}, []int{inputs[seed%3].ID, 3 - seed%3})
	}
}

func TestOnlyANewTypeOfMessageEndsATurnEarly(t *testing.T) {
	for seed := 0; seed < 8; seed++ {
		types := fmt.Sprintf("%03b", seed)
		c := begin(t, seed, func(e *Execution) (any, error) {
			for _, letter := range types {
				e.Wait(work(e, "next"))
				e.Next(string(letter), numeric)
			}
			return nil, wait(e, work(e, "last"))
		})
		c.give(outcome(1, false), outcome(2, false), outcome(3, false))

		var got, want []int
		for i, letter := range types {
			if i == 2 || strings.IndexRune(types, letter) == i {
				want = append(want, i+1)
			}
		}
		for _, turn := range c.turns[1:] {
			got = append(got, turn.Events[len(turn.Events)-2].ID)
		}
		c.equal(got, want)
	}
}

// race has one wait for each letter. With a gate, each wait has a message before the race starts.
type race struct {
	types   string
	hasGate bool
}

// winners returns the message that each race takes: the first one that was delivered to the
// function. The cluster delivers the oldest message for which a wait has none.
func winners(plan []race, sent []string) (taken []int) {
	var unread []int
	isDelivered := map[int]bool{}
	for _, each := range plan {
		empty := each.types
		for _, number := range unread {
			empty = strings.Replace(empty, sent[number], "", 1)
		}
		for number, messageType := range sent {
			isWaiting := each.hasGate || empty == each.types
			if isWaiting && !isDelivered[number] && strings.Contains(empty, messageType) {
				unread, isDelivered[number] = append(unread, number), true
				empty = strings.Replace(empty, messageType, "", 1)
			}
		}

		i := 0
		for !strings.Contains(each.types, sent[unread[i]]) {
			i++
		}
		taken = append(taken, unread[i])
		unread = append(unread[:i], unread[i+1:]...)
	}
	return taken
}

func TestTheLoserOfARaceReturnsItsMessage(t *testing.T) {
	for seed := 0; seed < seeds; seed++ {
		random, plan := seeded(seed), make([]race, 5)
		for i := range plan {
			plan[i] = race{[]string{"a", "b", "ab", "ba", "aaab"}[random.Intn(5)], random.Intn(2) == 0}
		}
		var sent []string
		var inputs []*Event
		for number, choice := range random.Perm(12) {
			sent = append(sent, []string{"a", "b"}[choice%2])
			inputs = append(inputs, message(sent[number], number, number))
		}

		c := begin(t, seed, func(e *Execution) (any, error) {
			var taken []json.RawMessage
			for _, each := range plan {
				var waits []*Future
				for _, letter := range each.types {
					waits = append(waits, e.Next(string(letter), numeric))
				}
				if each.hasGate {
					e.Wait(work(e, "gate"))
				}
				i, _ := e.First(waits)
				taken = append(taken, waits[i].Value)
			}
			return taken, nil
		})
		for c.give(inputs...); len(c.open) > 0; {
			c.finish("gate")
		}
		c.returns(winners(plan, sent))
	}
}

func TestAMessageGoesToTheOldestOpenWait(t *testing.T) {
	for seed := 0; seed < seeds; seed++ {
		typeOf := func(wait int) string { return []string{"a", "b"}[seed>>(wait-1)&1] }
		c := begin(t, seed, func(e *Execution) (any, error) {
			waits, got := map[int]*Future{}, map[int]any{}
			for i := 1; i <= 4; i++ {
				waits[i] = e.Next(typeOf(i), numeric)
				e.SetTimeout(waits[i], 99)
				e.SetTimeout(waits[i], int64(i))
			}
			for i := 1; i <= 4; i++ {
				if wait(e, waits[i]) != ErrTimeout {
					got[i] = waits[i].Value
				}
			}
			return got, nil
		})

		random, open, want := seeded(seed), []int{1, 2, 3, 4}, map[int]int{}
		for number := 0; len(open) > 0; number++ {
			c.equal(c.labels(), open)
			i := random.Intn(len(open))
			switch messageType := typeOf(open[i]); random.Intn(4) {
			case 0:
				c.give(message(messageType, number, "malformed"))
				c.equal([]any{c.lastCommand().Command, c.lastCommand().Signal}, []any{"reject", number})
				continue
			case 1:
				c.finish(open[i])
			default:
				c.give(message(messageType, number, number))
				for i = 0; typeOf(open[i]) != messageType; {
					i++
				}
				want[open[i]] = number
			}
			open = append(open[:i], open[i+1:]...)
		}
		c.returns(want)
	}
}

// stage runs the steps first and first+1.
func stage(e *Execution, first int, kind string) error {
	handling := Handling{}
	if kind == "stoppable" {
		handling.WaitForStopMs = 5000
	}
	call := func(name int) error { return wait(e, e.Start(stepOf(name), handling)) }

	if kind == "plain" || kind == "stoppable" {
		if err := call(first); err != nil {
			return err
		}
		return call(first + 1)
	}
	return e.Shield(func() (err error) {
		if kind == "nested" {
			err = e.Shield(func() error { return call(first) })
		} else {
			err = call(first)
		}
		if err == nil {
			work(e, first+1)     // The shield waits for it.
			e.Next("a", numeric) // The cancel reaches it after the shield.
		}
		return err
	})
}

func staged(ignoresCancel bool, kinds ...string) body {
	return func(e *Execution) (_ any, err error) {
		work(e, "background")
		for i := 0; i < len(kinds) && err == nil; i++ {
			err = stage(e, 2*i, kinds[i])
		}
		if err != ErrCancelled || ignoresCancel {
			e.Wait(work(e, "too late"))
		}
		return "ignored", e.Shield(func() error { return wait(e, work(e, "clean-up")) })
	}
}

func TestACancelEndsAllWorkOutsideShields(t *testing.T) {
	all := []string{"plain", "stoppable", "shielded", "nested"}
	for seed := 0; seed < 4*4*4; seed++ {
		kinds, position, ignoresCancel := []string{all[seed%4], all[seed/4%4]}, seed/16, seed%3 == 0
		remaining := []any{position, position + 1}[:2-position%2]
		switch kinds[position/2] {
		case "plain":
			remaining = nil
		case "stoppable":
			remaining = []any{"stop"}
		}

		c := begin(t, seed, staged(ignoresCancel, kinds...))
		for label := 0; label < position; label++ {
			c.finish(label)
		}
		c.give(&Event{Input: "cancel"})
		for _, label := range remaining {
			c.equal(c.labels(), []any{label})
			c.finish(label)
		}

		c.equal([]any{c.labels(), c.signals}, "[[clean-up] []]")
		if c.finish("clean-up"); ignoresCancel {
			c.equal(c.lastCommand().Command, "fail")
		} else {
			c.returns(nil)
		}
	}
}

func TestAReplayNoticesEachMissingRepeatedOrChangedEvent(t *testing.T) {
	c := begin(t, 0, staged(false, "stoppable"))
	c.finish(0)
	c.give(&Event{Input: "cancel"})

	isCompared := map[string]bool{
		`"command":"x"`: true, `"id":99`: true, `"name":"x"`: true, `"type":"x"`: true,
		`"call":"x"`: true, `"workflow":"x"`: true, `"workflowId":"x"`: true, `"signal":"x"`: true,
		`"operation":99`: true, `"arguments":0`: true,
		`"source":"x"`: false, `"until":9`: false, `"timeoutMs":9`: false, `"value":9`: false,
	}
	for number, turn := range c.turns {
		for i, event := range turn.Events {
			isNoticed := func(instead ...*Event) bool {
				changed := turn
				changed.Events = append(append(turn.Events[:i:i], instead...), turn.Events[i+1:]...)
				err := c.hosts[0].Replay("f", append(c.turns[:number:number], changed))
				return strings.Contains(fmt.Sprint(err), fmt.Sprintf("in turn %d,", number+1))
			}

			c.equal(isNoticed() && isNoticed(event, event), true)
			for member, want := range isCompared {
				if changed := *event; event.Command != "" {
					c.equal(json.Unmarshal([]byte("{"+member+"}"), &changed), nil)
					c.equal([]any{member, isNoticed(&changed)}, []any{member, want})
				}
			}
		}
	}
}

func TestTimersCanChangeButNotSwap(t *testing.T) {
	times := []int{1, 2}
	c := begin(t, 0, func(e *Execution) (any, error) {
		e.Start(&Event{Command: "sleep", Until: int64(times[0])}, Handling{})
		return nil, wait(e, e.Start(&Event{Command: "sleep", Until: int64(times[1])}, Handling{}))
	})
	for i := 0; i < 9; i++ {
		times = []int{1 + i/3, 1 + i%3}
		c.equal(c.hosts[0].Replay("f", c.turns) != nil, times[0] == 2 && times[1] == 1)
	}
}

func TestArgumentsAreEqualApartFromSpellingAndNullMembers(t *testing.T) {
	// The texts in one group are equal, and differ from all others.
	groups := [][]string{
		{`null`}, {`0`}, {`false`}, {`""`}, {`"2"`}, {`2`, `2.0`, `2e0`}, {`2.5`},
		{`9007199254740992`}, {`9007199254740993`}, {`[]`}, {`[null]`}, {`[0,2]`}, {`[2,0]`},
		{`{}`, `{"a":null}`}, {`{"a":0}`, `{"a":0,"b":null}`}, {`{"a":0,"b":2}`, `{"b":2,"a":0}`},
	}
	var texts []string
	groupOf := map[string]int{}
	for i, group := range groups {
		for _, text := range group {
			texts, groupOf[text] = append(texts, text), i
		}
	}

	for _, format := range []string{`%s`, `[1,%s,1]`, `{"x":%s,"y":1}`} {
		for _, one := range texts {
			for _, other := range texts {
				now, recorded := fmt.Appendf(nil, format, one), fmt.Appendf(nil, format, other)
				if got := isSameData(now, recorded); got != (groupOf[one] == groupOf[other]) {
					t.Errorf("%s and %s: got %v", now, recorded, got)
				}
			}
		}
	}
}
