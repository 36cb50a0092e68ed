package exact

import (
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"reflect"
	"slices"
	"sync"
)

// strictOptions fail wherever [Incoming] or [MayHaveUnknownMember] could find something in the
// value of a plain type. Without legacy errors, the decoder also omits its pass of validation.
var strictOptions = jsonv2.JoinOptions(
	json.DefaultOptionsV1(),
	jsonv2.MatchCaseInsensitiveNames(false),
	jsonv2.RejectUnknownMembers(true),
	json.UnmarshalArrayFromAnyLength(false),
	json.ReportErrorsWithLegacySemantics(false),
)

var plainTypes sync.Map // from reflect.Type to the result of isPlain

// DecodeExpected decodes a text in one pass if it has only the members that the type expects, each
// in its exact case. Such a text needs neither [Incoming] nor a search for renames.
//
// If it returns false, out is unchanged, and the text may still be acceptable.
func DecodeExpected(text []byte, out any) bool {
	pointer := reflect.ValueOf(out)
	if pointer.Kind() != reflect.Pointer || pointer.IsNil() || !pointer.Elem().IsZero() {
		return false // A failed attempt could not be undone.
	}

	plain, isKnown := plainTypes.Load(pointer.Type())
	if !isKnown {
		plain = isPlain(pointer.Type(), map[reflect.Type]bool{})
		plainTypes.Store(pointer.Type(), plain)
	}
	if !plain.(bool) {
		return false
	}

	if jsonv2.Unmarshal(text, out, strictOptions) != nil {
		pointer.Elem().SetZero()
		return false
	}
	return true
}

// isPlain reports whether strictOptions govern every member that the checks of a type would read.
func isPlain(kind reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[kind] || kind == reflect.TypeFor[json.Number]() {
		return true
	}
	seen[kind] = true

	l := layoutOf(kind)
	switch _, isNullable := indirect(kind); {
	case kind.Kind() == reflect.Pointer:
		return isPlain(kind.Elem(), seen)
	case isNullable || kind.Kind() == reflect.Interface:
		return false // The first decodes its value itself, and the second needs exact numbers.
	case l.isGenerated || l.others != nil || l.ignoresCase:
		return false
	case l.isOpaque:
		// The search for renames skips only a type that also encodes itself.
		seesOptions := reflect.PointerTo(kind).Implements(reflect.TypeFor[jsonv2.UnmarshalerFrom]())
		return l.encodesItself && !seesOptions
	case hasElements(kind):
		return isPlain(kind.Elem(), seen)
	default:
		return !slices.ContainsFunc(l.fields, func(f field) bool { return !isPlain(f.kind, seen) })
	}
}
