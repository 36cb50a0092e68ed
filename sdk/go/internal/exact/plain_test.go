package exact

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"
)

type plainLine struct {
	Name  string `json:"name"`
	Cents int64  `json:"cents,string"`
}

type plainOrder struct {
	plainLine
	Lines  []*plainLine
	ByCode map[string]plainLine
	Pair   [1]plainLine
	Next   *plainOrder
	At     time.Time
	Amount json.Number
	Raw    json.RawMessage
}

func TestAnExpectedTextDecodesAsInEncodingJSON(t *testing.T) {
	for _, text := range []string{
		`null`,
		`{"n\u0061me":"\ud800","cents":"5","name":"last","Lines":[null,{"name":null}]}`,
		`{"ByCode":{"a":{},"A":{"name":"` + "\xff" + `"}},"Pair":[{}],"Next":{"Lines":[]}}`,
		` {"At":"2030-01-31T10:00:00+01:00", "Amount":9.90, "Raw":{"any": 1}} `,
	} {
		var got, want plainOrder
		if err := json.Unmarshal([]byte(text), &want); err != nil {
			t.Fatal(err)
		}
		if !DecodeExpected([]byte(text), &got) || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", text, got, want)
		}
	}
}

func TestAnUnexpectedTextLeavesTheValueEmpty(t *testing.T) {
	for _, rest := range []string{
		`"gone":1}`, `"NAME":"b"}`, `"Lines":[{"gone":1}]}`, `"ByCode":{"a":{"Name":""}}}`,
		`"Pair":[{},{"gone":1}]}`, `"Lines":7}`, `"Lines":[`, `"Lines":[]} 1`,
	} {
		var got plainOrder
		if DecodeExpected([]byte(`{"name":"a",`+rest), &got) || !reflect.ValueOf(got).IsZero() {
			t.Errorf("%s: got %+v", rest, got)
		}
	}
}

type lenientLine struct{ Name string }

func (*lenientLine) UnmarshalJSON([]byte) error { return nil }

type nullableLine map[bool]plainLine

func (nullableLine) MarshalJSON() ([]byte, error) { return []byte("null"), nil }
func (*nullableLine) UnmarshalJSON([]byte) error  { return nil }

func TestSomeTargetsAlwaysNeedTheChecks(t *testing.T) {
	for name, out := range map[string]any{
		"a value":           &plainLine{Name: "default"},
		"no pointer":        plainLine{},
		"an interface":      new(struct{ Items []any }),
		"an own decoder":    new(struct{ Line *lenientLine }),
		"a nullable member": new(struct{ Line nullableLine }),
		"a generated field": new(struct {
			Name string `pawl:"required,string"`
		}),
		"an embedded map": new(struct {
			Others map[string]int `json:",embed"`
		}),
		"a name in any case": new(struct {
			Name string `json:"name,case:ignore"`
		}),
	} {
		if DecodeExpected([]byte(`{}`), out) {
			t.Errorf("the target with %s was decoded", name)
		}
	}
}
