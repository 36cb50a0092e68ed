package exact

import (
	"reflect"
	"slices"
	"testing"
	"time"
)

func TestMayHaveUnknownMember(t *testing.T) {
	type line struct{ Name string }
	type order struct {
		Lines  []*line
		ByCode map[string]line
		Extra  any
		At     time.Time
	}

	for text, want := range map[string]bool{
		``:     false,
		`null`: false,
		`{"Lines":[{"Name":"}\"{"},null],"ByCode":{"a":{"N\u0061me":""}}}`: false,
		`{"Extra":{"any":[{"thing":1}]},"At":"2030-01-31T10:00:00Z"}`:      false,
		`{"Lines":[],"Extra":[[]],"gone":1}`:                               true,
		`{"Lines":[{"Name":"a"},{"gone":1}]}`:                              true,
		`{"ByCode":{"a":{},"b":{"gone":1}}}`:                               true,
		`{"lines":[]}`:                                                     true,
	} {
		if got := MayHaveUnknownMember([]byte(text), reflect.TypeFor[*order]()); got != want {
			t.Errorf("%s: got %v", text, got)
		}
	}
}

func TestDelicateNumbers(t *testing.T) {
	text := `{"1.5\"2.5":[0,-12,-0,1.0,"\\",1e3,123456789012345,1234567890123456],"a":true,"b":2.5}`
	var got []string
	for number := range delicateNumbers([]byte(text)) {
		got = append(got, string(number))
	}
	if want := []string{"-0", "1.0", "1e3", "1234567890123456", "2.5"}; !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}
