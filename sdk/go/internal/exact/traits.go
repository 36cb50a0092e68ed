package exact

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"sync"
	"time"
)

// Traits are facts about a type and all types within it.
type Traits struct {
	// SeesSpelling means that a part decodes itself, as json.RawMessage does. It can then tell
	// escapes, spaces and the order of members apart.
	SeesSpelling bool
	// Undecodable describes a part that encoding/json can write but not read, or is empty.
	Undecodable string
	// HasStruct means that a part has fields.
	HasStruct bool

	hasInterface bool
}

var (
	knownTraits     sync.Map // from reflect.Type to *Traits
	textUnmarshaler = reflect.TypeFor[encoding.TextUnmarshaler]()
)

// TraitsOf returns the traits of a type.
func TraitsOf(kind reflect.Type) *Traits {
	if known, ok := knownTraits.Load(kind); ok {
		return known.(*Traits)
	}

	t := new(Traits)
	visit(kind, "the value", map[reflect.Type]bool{}, t.noteDecoding)
	visit(kind, "the value", map[reflect.Type]bool{}, func(part reflect.Type, _ string) bool {
		t.hasInterface = t.hasInterface || part.Kind() == reflect.Interface
		t.HasStruct = t.HasStruct || part.Kind() == reflect.Struct
		return true
	})
	knownTraits.Store(kind, t)
	return t
}

// noteDecoding reports whether encoding/json decodes the parts of a type.
func (t *Traits) noteDecoding(kind reflect.Type, place string) bool {
	if layoutOf(kind).isOpaque {
		// A time is parsed, MayBeRespelled covers a number, and a type without a size, such as
		// workflow.None, keeps nothing.
		isKnown := kind == reflect.TypeFor[time.Time]() || kind == reflect.TypeFor[json.Number]()
		t.SeesSpelling = t.SeesSpelling || (!isKnown && kind.Size() > 0)
		return false
	}

	if kind.Kind() == reflect.Interface && kind.NumMethod() > 0 {
		t.Undecodable = fmt.Sprintf("the interface %v in %s", kind, place)
	}
	return !reflect.PointerTo(kind).Implements(textUnmarshaler)
}

// visit calls enter for a type, and for its parts if that returns true.
func visit(
	kind reflect.Type, place string, seen map[reflect.Type]bool, enter func(reflect.Type, string) bool,
) {
	if kind, _ = indirect(kind); seen[kind] || !enter(kind, place) {
		return
	}
	seen[kind] = true

	if hasElements(kind) {
		visit(kind.Elem(), place, seen, enter)
	}
	for _, f := range layoutOf(kind).fields {
		visit(f.kind, "the field "+f.name, seen, enter)
	}
	if others := layoutOf(kind).others; others != nil {
		visit(others.kind, place, seen, enter)
	}
}

func hasElements(kind reflect.Type) bool {
	return kind.Kind() == reflect.Slice || kind.Kind() == reflect.Array || kind.Kind() == reflect.Map
}
