package function

// A replay compares the arguments of a command with the recorded ones. A release may add a field to
// a struct or remove one, and during that release, old and new workers take turns in one run. So a
// member that only one side has is no difference if the struct explains it:
//
//	now          recorded       the struct          result
//	{"a":1}      {}             declares a          a was added
//	{}           {"a":1}        does not declare a  a was removed
//	{}           {"a":1}        omits an empty a    the value has changed
//
// The order of members, the spelling of numbers and members that are null never matter.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"sort"
	"strconv"
	"strings"

	"pawl.example/pawl/internal/exact"
)

// change is a difference between two values, each of which is nil if it is null or absent.
type change struct {
	path          string // such as ".items[1].count"
	now, recorded any
}

func (c *change) field() string { return strings.TrimPrefix(c.path, ".") }

func (c *change) String() string {
	show := func(value any) string {
		if value == nil {
			return "absent"
		}
		return abridged(string(marshal(value)))
	}
	return fmt.Sprintf("the field %s is now %s, but was %s",
		abridged(c.field()), show(c.now), show(c.recorded))
}

func isSameData(first, second json.RawMessage) bool {
	return changesOf(first, second, exact.Origin{}) == nil
}

// changesOf returns nil if now, which has the given origin, repeats the recorded data.
func changesOf(now, recorded json.RawMessage, origin exact.Origin) []*change {
	if bytes.Equal(now, recorded) {
		return nil
	}
	one, _ := Decode[any](now)
	other, _ := Decode[any](recorded)
	return compare(one, other, origin)
}

func compare(now, recorded any, origin exact.Origin) []*change {
	switch one := now.(type) {
	case []any:
		if other, ok := recorded.([]any); ok && len(one) == len(other) {
			return compareItems(one, other, origin)
		}
	case map[string]any:
		if other, ok := recorded.(map[string]any); ok {
			return compareMembers(one, other, origin)
		}
	case json.Number:
		if other, ok := recorded.(json.Number); ok && isSameNumber(one, other) {
			return nil
		}
	default:
		if now == recorded {
			return nil
		}
	}
	return []*change{{now: now, recorded: recorded}}
}

func isSameNumber(one, other json.Number) bool {
	a, _ := one.Float64()
	b, _ := other.Float64()
	// Large integers can differ although they round to the same float64.
	mayRound := math.Abs(a) >= 1<<53 && !strings.ContainsAny(string(one+other), ".eE")
	return one == other || (a == b && !mayRound)
}

func compareItems(now, recorded []any, origin exact.Origin) (changes []*change) {
	for i := range now {
		for _, found := range compare(now[i], recorded[i], origin.Part(strconv.Itoa(i))) {
			found.path = fmt.Sprintf("[%d]%s", i, found.path)
			changes = append(changes, found)
		}
	}
	return changes
}

func compareMembers(now, recorded map[string]any, origin exact.Origin) (changes []*change) {
	var names []string
	for name := range now {
		if _, isRecorded := recorded[name]; isRecorded || origin.IsData(name) {
			names = append(names, name)
		}
	}
	for name, value := range recorded {
		if _, isWritten := now[name]; !isWritten && !explainsAbsence(origin, name, value) {
			names = append(names, name)
		}
	}
	sort.Strings(names)

	for _, name := range names {
		for _, found := range compare(now[name], recorded[name], origin.Part(name)) {
			found.path = "." + name + found.path
			changes = append(changes, found)
		}
	}
	return changes
}

// explainsAbsence reports whether a struct has lost a field, or would now omit its recorded value.
func explainsAbsence(origin exact.Origin, name string, recorded any) bool {
	kind := origin.Field(name)
	if kind == nil {
		return !origin.IsData(name)
	}

	pointer := reflect.New(kind)
	if json.Unmarshal(marshal(recorded), pointer.Interface()) != nil {
		return false
	}
	if own := zeroerOf(pointer); own != nil && origin.OmitsZero(name) {
		return own.IsZero()
	}
	if kind.Kind() == reflect.Slice || kind.Kind() == reflect.Map {
		return pointer.Elem().Len() == 0
	}
	return pointer.Elem().IsZero()
}

type zeroer interface{ IsZero() bool }

// zeroerOf returns the value behind a pointer if it has the method that omitzero calls, or else nil.
func zeroerOf(pointer reflect.Value) zeroer {
	for ; pointer.Kind() == reflect.Pointer && !pointer.IsNil(); pointer = pointer.Elem() {
		if own, hasMethod := reflect.TypeAssert[zeroer](pointer); hasMethod {
			return own
		}
	}
	return nil
}
