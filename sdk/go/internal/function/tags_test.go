package function

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"pawl.example/pawl/internal/exact"
)

// money has only the streaming methods, and writes an object that is not made of its fields.
type money struct{ amounts map[string]int }

func (m money) MarshalJSONTo(to *jsontext.Encoder) error {
	return jsonv2.MarshalEncode(to, m.amounts)
}

func (m *money) UnmarshalJSONFrom(from *jsontext.Decoder) error {
	return jsonv2.UnmarshalDecode(from, &m.amounts)
}

type code struct{ text string }

func (c code) AppendText(to []byte) ([]byte, error) { return append(to, c.text...), nil }

func (c *code) UnmarshalText(text []byte) error {
	c.text = string(text)
	return nil
}

type level struct{ Number int }

func (l level) IsZero() bool { return l.Number < 0 }

type parcel struct {
	Item   item            `json:",embed"`
	Others map[string]item `json:",embed"`
}

func roundTrip[Value any](t *testing.T, value Value, want string) {
	t.Helper()
	text, err := Encode(value)
	if err != nil || string(text) != want {
		t.Fatalf("%T: got %s and %v, want %s", value, text, err, want)
	}
	if got, err := Decode[Value](text); err != nil || !reflect.DeepEqual(got, value) {
		t.Errorf("%T: got %v and %v", value, got, err)
	}
}

func TestEveryMethodOfEncodingMakesATypeValid(t *testing.T) {
	roundTrip(t, []money{{map[string]int{"EUR": 1}}}, `[{"EUR":1}]`)
	roundTrip(t, map[code]code{{"a"}: {"b"}}, `{"a":"b"}`)
	roundTrip(t, parcel{item{SKU: "a"}, map[string]item{"x": {}}},
		`{"sku":"a","count":0,"gift":false,"x":{"sku":"","count":0,"gift":false}}`)

	if _, err := Encode(code{"\xff"}); err == nil || !strings.Contains(err.Error(), "UTF-8") {
		t.Errorf("a method has written invalid UTF-8: %v", err)
	}
}

func TestATypeThatReadsItsOwnTextSeesItsSpelling(t *testing.T) {
	type raw struct {
		Others json.RawMessage `json:",embed"`
	}
	for kind, want := range map[reflect.Type]bool{
		reflect.TypeFor[[]money]():     true,
		reflect.TypeFor[raw]():         true,
		reflect.TypeFor[parcel]():      false,
		reflect.TypeFor[json.Number](): false,
		reflect.TypeFor[time.Time]():   false,
	} {
		if got := exact.TraitsOf(kind).SeesSpelling; got != want {
			t.Errorf("%v: got %v", kind, got)
		}
	}
}

func TestATagThatWouldFailOrLoseAValueIsRejected(t *testing.T) {
	// The linters also reject these tags, so the types are built at run time.
	for tag, want := range map[reflect.StructTag]string{
		`json:"when,format:unix"`: "option format",
		`json:",embed"`:           "option embed",
	} {
		field := reflect.StructField{Name: "When", Type: reflect.TypeFor[time.Time](), Tag: tag}
		kind := reflect.StructOf([]reflect.StructField{field})
		if err := CheckType(kind); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v", tag, err)
		}

		value := reflect.New(kind)
		value.Elem().Field(0).Set(reflect.ValueOf(time.Unix(1, 0)))
		if text, err := json.Marshal(value.Interface()); err == nil && string(text) != "{}" {
			t.Errorf("%s: encoding/json now writes %s", tag, text)
		}
	}
}

func TestAReplayTellsFieldsFromData(t *testing.T) {
	type embedding struct {
		Inner sparse `json:",embed"`
	}
	type anything struct {
		Others map[string]any `json:",embed"`
	}
	type levels struct {
		Omitted level  `json:"omitted,omitzero"`
		Pointer *level `json:"pointer,omitempty"`
	}
	const empty = `"sku":"","count":0,"gift":false`

	for _, each := range []struct {
		value          any
		recorded, want string
	}{
		{money{map[string]int{"EUR": 1}}, `{"USD":1}`, "EUR"},
		{embedding{}, `{"id":"","note":"a"}`, "note"},
		{embedding{}, `{"id":"","removed":"a"}`, noChange},
		{parcel{}, `{"sku":""}`, noChange},
		{parcel{}, `{` + empty + `,"x":{}}`, "x"},
		{parcel{Others: map[string]item{"x": {}}}, `{` + empty + `}`, "x"},
		{parcel{Others: map[string]item{"x": {}}}, `{"x":{"removed":1}}`, noChange},
		{anything{map[string]any{"x": item{}}}, `{"x":{"removed":1}}`, noChange},
		{map[code]any{{"x"}: item{}}, `{"x":{"removed":1}}`, noChange},
		{levels{Omitted: level{-1}}, `{"omitted":{"Number":-1}}`, noChange},
		{levels{Omitted: level{-1}}, `{"omitted":{"Number":0}}`, "omitted"},
		{levels{Omitted: level{-1}}, `{"pointer":{"Number":-1}}`, "pointer"},
	} {
		if got := changedField(each.value, []byte(each.recorded)); got != each.want {
			t.Errorf("%+v after %s: got %q, want %q", each.value, each.recorded, got, each.want)
		}
	}
}

func TestTheEntryOfAnEmbeddedMapIsNoRenamedField(t *testing.T) {
	recorded := json.RawMessage(`{"count_2":{"sku":"a"}}`)
	value, err := Decode[parcel](recorded)
	if found := renamesInReceived(&value, recorded); err != nil || found != nil {
		t.Errorf("got %v and %v", found, err)
	}
}
