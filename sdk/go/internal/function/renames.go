package function

// A replay accepts a removed field and an added one. One object with both looks like a rename if the
// removed field had a value, and the added one is empty:
//
//	recorded {"amount":4900}, now {"amount_cents":0}
//
// That alone counts if the function has written both objects. A sender may always have had an extra
// member, and an omitted field may always have been declared, so otherwise the two must also have
// similar names or the same type.
//
// Many extra members have the type of some empty field. Each is therefore found when it arrives, even
// without such a field, so that its turn can record that it was never read.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"pawl.example/pawl/internal/bridge"
	"pawl.example/pawl/internal/exact"
)

const (
	similarBytesMin = 3
	extraMembersMax = 256 // in one value; more are data, and would fill its turn

	// Types with their own encoding write these for their zero values.
	zeroDecimal = "0"
	zeroTime    = "0001-01-01T00:00:00Z"
)

// rename is a probable rename, after which a run has lost a recorded value.
type rename struct {
	prefix       string // the path of the object, such as "items[].", without an index or a key
	lost, gained []string
	isByType     bool // one member is lost, and gained has the fields of its type, if there are any
}

func (r rename) String() string {
	paths := func(names []string) string { return r.prefix + strings.Join(names, ", "+r.prefix) }
	return fmt.Sprintf("the history has a value in %s, but the type now has the empty %s",
		paths(r.lost), paths(r.gained))
}

// renameSearch walks a value beside the recorded one.
type renameSearch struct {
	isArgument bool
	found      []rename
	extras     map[string]int // the index in found, by the path of the lost member
}

func (s *renameSearch) result() []rename {
	if len(s.extras) > extraMembersMax {
		return slices.DeleteFunc(s.found, func(r rename) bool { return r.isByType })
	}
	return s.found
}

// addByType keeps one finding for a member, however many items of an array have it.
func (s *renameSearch) addByType(prefix, old string, gained []string) {
	if i, isKnown := s.extras[prefix+old]; isKnown {
		if gained != nil {
			s.found[i].gained = gained
		}
		return
	}

	if s.extras == nil {
		s.extras = map[string]int{}
	}
	s.extras[prefix+old] = len(s.found)
	s.found = append(s.found, rename{prefix, []string{old}, gained, true})
}

// renamesInArguments compares the arguments of a command with the recorded ones.
func renamesInArguments(now, recorded json.RawMessage, origin exact.Origin) []rename {
	if bytes.Equal(now, recorded) {
		return nil
	}
	one, _ := Decode[any](now)
	other, _ := Decode[any](recorded)

	search := renameSearch{isArgument: true}
	search.visit(one, other, origin, "")
	return search.result()
}

// renamesInReceived compares a value with the data from which it was decoded.
func renamesInReceived(value any, recorded json.RawMessage) []rename {
	origin := exact.OriginOfType(reflect.TypeOf(value))
	if origin.IsUntyped() || !exact.TraitsOf(reflect.TypeOf(value)).HasStruct {
		return nil
	}
	if !exact.MayHaveUnknownMember(recorded, reflect.TypeOf(value)) {
		return nil // Every finding starts with such a member.
	}
	other, _ := Decode[any](recorded)

	var suspected, confirmed renameSearch
	suspected.visit(nil, other, origin, "")
	if !slices.ContainsFunc(suspected.found, func(r rename) bool { return r.gained != nil }) {
		return suspected.result()
	}

	// The new field can have the value after all, through UnmarshalJSON or a name in another case.
	text, err := json.Marshal(value)
	if err != nil {
		return nil
	}
	one, _ := Decode[any](text)
	confirmed.visit(one, other, origin, "")
	return confirmed.result()
}

func (s *renameSearch) visit(now, recorded any, origin exact.Origin, path string) {
	switch other := recorded.(type) {
	case []any:
		items, _ := now.([]any)
		for i := range other {
			var item any
			if len(items) == len(other) {
				item = items[i]
			} else if now != nil {
				return
			}
			s.visit(item, other[i], origin.Part(strconv.Itoa(i)), path+"[]")
		}
	case map[string]any:
		members, _ := now.(map[string]any)
		prefix := strings.TrimPrefix(path+".", ".")
		if origin.IsStruct() {
			s.visitStruct(members, other, origin, prefix)
		}
		for _, name := range sortedNames(other) {
			inner := path + "[]"
			if !origin.IsData(name) {
				inner = prefix + name
			}
			if part := origin.Part(name); !part.IsUntyped() {
				s.visit(members[name], other[name], part, inner)
			}
		}
	}
}

func (s *renameSearch) visitStruct(now, recorded map[string]any, origin exact.Origin, prefix string) {
	var removed []string
	for name, value := range recorded {
		if origin.Field(name) == nil && !origin.IsData(name) && !isEmpty(value) {
			removed = append(removed, name)
		}
	}
	if removed == nil {
		return
	}

	var empty []string
	lost, gained := map[string]any{}, map[string]any{}
	for _, name := range origin.FieldNames() {
		if _, isRecorded := recorded[name]; isRecorded || !isEmpty(now[name]) {
			continue
		}

		empty = append(empty, name)
		_, isWritten := now[name]
		for _, old := range removed {
			if (s.isArgument && isWritten) || areSimilar(old, name) {
				lost[old], gained[name] = nil, nil
			}
		}
	}
	if len(lost) > 0 {
		s.found = append(s.found, rename{prefix, sortedNames(lost), sortedNames(gained), false})
	}

	for _, old := range slices.Sorted(slices.Values(removed)) {
		if _, isPaired := lost[old]; isPaired || origin.Reads(old) {
			continue
		}

		var same []string
		for _, name := range empty {
			if origin.FieldHasTypeOf(name, recorded[old]) {
				same = append(same, name)
			}
		}
		s.addByType(prefix, old, same)
	}
}

func sortedNames(members map[string]any) []string { return slices.Sorted(maps.Keys(members)) }

func isEmpty(value any) bool {
	switch typed := value.(type) {
	case json.Number:
		number, _ := typed.Float64()
		return number == 0
	case []any:
		return len(typed) == 0
	case map[string]any:
		for _, member := range typed {
			if !isEmpty(member) {
				return false
			}
		}
		return true
	case string:
		return typed == "" || typed == zeroDecimal || typed == zeroTime
	default:
		return value == nil || value == false
	}
}

func areSimilar(one, other string) bool {
	letters := func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}

	short, long := strings.Map(letters, one), strings.Map(letters, other)
	if len(short) > len(long) {
		short, long = long, short
	}
	return short == long || (len(short) >= similarBytesMin && strings.Contains(long, short))
}

// Receive decodes the input, a result or a message for the function. The subject names it.
func Receive[Value any](e *Execution, subject string, data json.RawMessage) (value Value, err error) {
	if exact.DecodeExpected(orNull(data), &value) {
		return value, nil
	}
	if err = bridge.DecodeChecked(orNull(data), &value); err == nil {
		e.CheckReceived(subject, &value, data)
	}
	return value, err
}

// CheckReceived looks for renames in a decoded value. Outside a replay, a finding is a sender's extra
// member, which only an incident must exclude.
func (e *Execution) CheckReceived(subject string, value any, data json.RawMessage) {
	e.noteRenames(renamesInReceived(value, data), e.source, subject)
}

// noteRenames names only the first of the many runs and operations that usually show a rename.
func (e *Execution) noteRenames(found []rename, source, subject string) {
	for _, each := range found {
		title := fmt.Sprintf("%s has probably renamed %s to %s", e.definition.Name,
			strings.Join(each.lost, ", "), strings.Join(each.gained, ", "))
		err := defectAt(source, "%s in %s: %v, and accepting continues the run without that value; "+
			"restore the field, and retry", title, subject, each)
		e.foundRenames = append(e.foundRenames, foundRename{each, each.entry(subject), err})
	}
}
