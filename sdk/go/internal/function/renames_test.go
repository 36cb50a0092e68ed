package function

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"pawl.example/pawl/internal/exact"
)

func named(found []rename) string {
	var texts []string
	for _, each := range found {
		if each.gained == nil {
			continue
		}
		paths := func(names []string) string { return each.prefix + strings.Join(names, ", "+each.prefix) }
		texts = append(texts, paths(each.lost)+" > "+paths(each.gained))
	}
	return strings.Join(texts, "; ")
}

func TestTheSharedCasesOfRenames(t *testing.T) {
	var cases []struct {
		Name, Type, Passed, Received string
		Value, Recorded              json.RawMessage
	}
	text, err := os.ReadFile("../../../../tests/sdk/functions/renames.json")
	if err != nil || json.Unmarshal(text, &cases) != nil || len(cases) == 0 {
		t.Fatal("cannot read the cases: ", err)
	}

	decoders := map[string]func(json.RawMessage) (any, error){
		"Item": decodeAs[item], "Sparse": decodeAs[sparse], "Order": decodeAs[order],
		"untyped": decodeAs[any],
	}
	for _, each := range cases {
		value, err := decoders[each.Type](each.Value)
		passed := named(renamesInArguments(marshal(value), each.Recorded, exact.OriginOf(value)))
		received := named(renamesInReceived(value, each.Recorded))
		if err != nil || passed != each.Passed || received != each.Received {
			t.Errorf("%s: got %q, %q and %v", each.Name, passed, received, err)
		}
	}
}

type migrated struct{ AmountCents int }

func (m *migrated) UnmarshalJSON(text []byte) error {
	old, err := Decode[struct{ Amount int }](text)
	m.AmountCents = old.Amount
	return err
}

func TestOnlyAFieldThatHasLostItsValueIsRenamed(t *testing.T) {
	const recorded = `{"amount":4900,"due":"2030-01-01T00:00:00Z"}`
	for _, each := range []struct {
		decode func(json.RawMessage) (any, error)
		want   string
	}{
		{decodeAs[struct{ Amount int }], ""},
		{decodeAs[migrated], ""},
		{decodeAs[*struct{ AmountCents *int }], "amount > AmountCents"},
		{decodeAs[struct{ DueAt time.Time }], "due > DueAt"},
		{decodeAs[struct{ Cents int }], "amount > Cents"},
		{decodeAs[struct{ Amount, Rebate int }], ""},
	} {
		value, err := each.decode([]byte(recorded))
		if got := named(renamesInReceived(value, []byte(recorded))); err != nil || got != each.want {
			t.Errorf("%T: got %q and %v, want %q", value, got, err, each.want)
		}
	}
}
