package pawl

import (
	"encoding/json"
	"testing"
)

func TestInvalidUTF8IsNotReplaced(t *testing.T) {
	type record struct {
		Name    string
		Ignored string `json:"-"`
		hidden  string
		Raw     json.RawMessage
	}
	for _, value := range []any{
		"\xff", map[string]int{"\xff": 1}, []any{&record{Name: "é"[:1]}}, json.RawMessage("\"\xff\""),
	} {
		if text, err := encode(value); err != errInvalidString {
			t.Errorf("%q: got %s, %v", value, text, err)
		}
	}
	valid := record{"\uFFFD \\ufffd", "\xff", "\xff", json.RawMessage(`"\ufffd"`)}
	if _, err := encode([]any{valid, nil, []byte{0xff}}); err != nil {
		t.Error(err)
	}
}

func TestNumbersInNestedInterfacesStayExact(t *testing.T) {
	type node struct {
		Next   *node
		Values map[string][1][]any
	}
	var got node
	err := decodePayload([]byte(`{"Next":{"Values":{"a":[[9007199254740993]]}}}`), &got)
	if err != nil || got.Next.Values["a"][0][0] != json.Number("9007199254740993") {
		t.Errorf("got %+v, %v", got.Next, err)
	}
}
