package workflow

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode"

	"pawl.example/pawl/internal/function"
)

const nameBytesMax = 128

// None is the type of an absent input, output or message. It is sent as null, and accepts any value.
type None struct{}

// MarshalJSON implements [encoding/json.Marshaler].
func (None) MarshalJSON() ([]byte, error) { return []byte("null"), nil }

// UnmarshalJSON implements [encoding/json.Unmarshaler].
func (*None) UnmarshalJSON([]byte) error { return nil }

// ordered has no floats, because NaN keys have no order.
type ordered interface {
	~string | ~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64
}

// SortedKeys returns the keys of a map in ascending order. Range over them instead of the map,
// whose order differs in a replay.
func SortedKeys[Key ordered, Value any](values map[Key]Value) []Key {
	keys := slices.AppendSeq(make([]Key, 0, len(values)), maps.Keys(values)) // never nil, which is null
	slices.Sort(keys)
	return keys
}

// milliseconds rounds up, so that no timer fires early. A negative duration counts as zero.
func milliseconds(duration time.Duration) int64 {
	if duration <= 0 {
		return 0
	}
	return (duration - 1).Milliseconds() + 1
}

// nameOf returns the name in the history for a type of step, message or event.
var nameOf = strings.NewReplacer("/", ".", "~", ".").Replace

// checkDeclaration checks the name and the two types of a declaration.
func checkDeclaration[A, B any](kind, name string) error {
	if name == "" || len(name) > nameBytesMax || strings.ContainsAny(name, "/~") ||
		strings.IndexFunc(name, unicode.IsControl) >= 0 {
		return fmt.Errorf("the %s cannot be named %q; use 1 to %d bytes, without / and ~",
			kind, name, nameBytesMax)
	}

	for _, each := range [...]any{(*A)(nil), (*B)(nil)} {
		if err := function.CheckType(reflect.TypeOf(each)); err != nil {
			return fmt.Errorf("the %s %s has an unsuitable type: %w", kind, name, err)
		}
	}
	return nil
}

// require opens an incident for an invalid declaration.
func require(e *function.Execution, err error) {
	if err != nil {
		e.Abort("%v", err)
	}
}
