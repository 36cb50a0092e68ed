package function

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/internal/bridge"
	"pawl.example/pawl/internal/exact"
)

type item struct {
	SKU   string `json:"sku"`
	Count int    `json:"count"`
	Gift  bool   `json:"gift"`
}

type sparse struct {
	ID   string `json:"id"`
	Note string `json:"note,omitempty"`
}

type order struct {
	Main   *item           `json:"main"`
	Items  []item          `json:"items"`
	ByName map[string]item `json:"byName"`
	Extra  any             `json:"extra"`
}

const noChange = "no change"

func changedField(value any, recorded []byte) string {
	if found := changesOf(marshal(value), recorded, exact.OriginOf(value)); found != nil {
		return found[0].field()
	}
	return noChange
}

func decodeAs[Value any](data json.RawMessage) (any, error) { return Decode[Value](data) }

func TestTheSharedCasesOfFields(t *testing.T) {
	var cases []struct {
		Name, Type      string
		Value, Recorded json.RawMessage
		Differs         *string
	}
	text, err := os.ReadFile("../../../../tests/sdk/functions/fields.json")
	if err != nil || json.Unmarshal(text, &cases) != nil || len(cases) == 0 {
		t.Fatal("cannot read the cases: ", err)
	}

	decoders := map[string]func(json.RawMessage) (any, error){
		"Item": decodeAs[item], "Sparse": decodeAs[sparse], "Order": decodeAs[order],
		"untyped": decodeAs[any],
	}
	for _, each := range cases {
		want := noChange
		if each.Differs != nil {
			want = *each.Differs
		} else if _, err := decoders[each.Type](each.Recorded); err != nil {
			t.Errorf("%s: %v", each.Name, err)
		}

		value, err := decoders[each.Type](each.Value)
		if got := changedField(value, each.Recorded); err != nil || got != want {
			t.Errorf("%s: got %q and %v, want %q", each.Name, got, err, want)
		}
	}
}

type selfMade struct{ A int }

func (selfMade) MarshalJSON() ([]byte, error) { return []byte(`{"A":1}`), nil }

func TestAStructIsRecognisedWhereverItIs(t *testing.T) {
	type outer struct {
		*order
		sparse
		At      time.Time
		Limit   *int  `json:",omitempty"`
		Tags    []int `json:",omitempty"`
		Skipped int   `json:"-"`
	}

	for _, each := range []struct {
		value          any
		recorded, want string
	}{
		{outer{}, `{"Skipped":1,"Tags":[]}`, noChange},
		{outer{}, `{"Limit":0}`, "Limit"},
		{outer{}, `{"Tags":[0]}`, "Tags"},
		{outer{}, `{"note":"n"}`, "note"},
		{outer{order: &order{Extra: map[string]any{"a": &item{}}}}, `{"extra":{"a":{}}}`, noChange},
		{[]any{item{}, map[string]int{"a": 1}}, `[{},{}]`, "[1].a"},
		{map[int]any{-1: item{}}, `{"-1":{}}`, noChange},
		{map[time.Time]any{{}: item{}}, `{"0001-01-01T00:00:00Z":{}}`, noChange},
		{pawl.NullableOf(item{}), `{}`, noChange},
		{[]pawl.Nullable[item]{pawl.NullableOf(item{})}, `[{}]`, noChange},
		{json.RawMessage(`{"a":1}`), `{}`, "a"},
		{[]selfMade{{}}, `[{}]`, "[0].A"},
	} {
		if got := changedField(each.value, []byte(each.recorded)); got != each.want {
			t.Errorf("%T and %s: got %q, want %q", each.value, each.recorded, got, each.want)
		}
	}
}

func TestOnlyATypeThatKeepsItsTextSeesItsSpelling(t *testing.T) {
	e := new(Execution)
	if ResultTraits[order](e).SeesSpelling || ResultTraits[pawl.Nullable[time.Time]](e).SeesSpelling {
		t.Error("an ordinary result would need a turn of its own")
	}
	if !ResultTraits[map[string][]*struct{ Body json.RawMessage }](e).SeesSpelling {
		t.Error("a nested raw message would be carried")
	}
}

func TestManyChangedArgumentsFitIntoSuccessiveIncidents(t *testing.T) {
	arguments := map[string]int{}
	c := begin(t, 0, func(e *Execution) (any, error) {
		for i := 0; i < 70; i++ {
			e.Start(e.WithArguments(stepOf(strings.Repeat("n", 128)), "", arguments), Handling{})
		}
		return nil, nil
	})
	for i := 0; i < 40; i++ {
		arguments[fmt.Sprint("field", i)] = i
	}

	var accepted []string
	for _, count := range []int{64, 6} {
		failure := stepErrorOf(c.hosts[0].Replay("f", c.turns, accepted...))
		changed := bridge.DataOf(failure).(defectData)
		c.equal([]any{len(changed.Operations), len(marshal(changed)) <= 16<<10}, []any{count, true})
		for _, each := range changed.Operations {
			accepted = append(accepted, each.Digest)
		}
	}
	c.equal(c.hosts[0].Replay("f", c.turns, accepted...), nil)
	c.equal(digestOf(1, []*change{{path: ".a", now: 2}}), "0baa0ea11051db24")
}
