package function

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"pawl.example/pawl/internal/bridge"
)

func TestAnOutdatedOfferOvertakesNoSignal(t *testing.T) {
	receiver := &Receiver{Check: func(json.RawMessage) error { return nil }}
	definition := &Definition{Body: func(e *Execution, _ json.RawMessage) (any, error) {
		approved := e.Next("approved", receiver)
		e.Wait(e.Start(&Event{Command: "step"}, Handling{}))
		return e.First([]*Future{approved, e.Next("withdrawn", receiver)})
	}}
	registry := &Registry{served: map[string]servedVersion{"f": {definition: definition}}}
	host := NewHost(registry, Options{CacheSize: 1, StallTimeout: time.Hour})
	defer host.Close()

	offer := func(fence, input string) string {
		step := bridge.Assignment{Fence: fence, Type: "f", Rules: bridge.Rules, Input: []byte(input)}
		turn, err := host.Turn(context.Background(), step, nil)
		if err != nil {
			t.Fatal(err)
		}
		host.Settle(fence, true)
		return string(turn)
	}
	offer("a", `{"inputs":[{"input":"start"}]}`)
	host.Carry(bridge.Assignment{Fence: "b", Operation: 1}, []byte("null"), 0)
	host.Settle("b", true)

	const inputs = `"inputs":[{"input":"signal","type":"approved"}]}`
	if turn := offer("c", `{"turn":1,"fence":"a",`+inputs); turn != "" {
		t.Fatalf("the outdated offer got the turn %s", turn)
	}
	if turn := offer("d", `{"turn":2,"fence":"b",`+inputs); !strings.Contains(turn, "return") {
		t.Fatalf("the current offer got the turn %q", turn)
	}
}
