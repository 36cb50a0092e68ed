package pawl

import (
	"encoding/json"
	"testing"
)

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
