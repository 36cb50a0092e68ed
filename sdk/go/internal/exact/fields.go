package exact

import (
	"encoding"
	"encoding/json"
	"net/url"
	"reflect"
	"strings"
	"sync"
)

// field is a member of a struct. A generated field has the tag `pawl:"required,SHAPE"` or
// `pawl:"optional,SHAPE"`. Its URL-encoded name follows if a json tag cannot express that.
type field struct {
	name       string
	kind       reflect.Type
	index      []int  // for reflect.Value.FieldByIndex
	shape      string // empty for a handwritten field
	isRequired bool
}

// ignoresNull reports whether null means absent. An expression gives null for a missing value.
func (f field) ignoresNull() bool {
	return f.shape != "" && !f.isRequired && f.shape[0] != '?'
}

// layout describes how a type is decoded.
type layout struct {
	fields      []field // the least deeply embedded come first
	isGenerated bool
	isOpaque    bool // the type has a handwritten UnmarshalJSON
	hasOddNames bool // the type has a generated one, which matches names exactly

	encodesItself bool // the type has a handwritten MarshalJSON or MarshalText
}

var (
	layouts     sync.Map // from reflect.Type to *layout
	unmarshaler = reflect.TypeOf((*json.Unmarshaler)(nil)).Elem()
)

func layoutOf(kind reflect.Type) *layout {
	if known, ok := layouts.Load(kind); ok {
		return known.(*layout)
	}
	l := &layout{}
	seen := map[reflect.Type]bool{}
	for queue := []field{{kind: kind}}; len(queue) > 0; queue = queue[1:] {
		if next := queue[0]; next.kind.Kind() == reflect.Struct && !seen[next.kind] {
			seen[next.kind] = true
			queue = append(queue, l.addFields(next.kind, next.index)...)
		}
	}
	l.isOpaque = reflect.PointerTo(kind).Implements(unmarshaler) && !l.hasOddNames
	switch reflect.Zero(reflect.PointerTo(kind)).Interface().(type) {
	case json.Marshaler, encoding.TextMarshaler:
		l.encodesItself = !l.hasOddNames
	}
	layouts.Store(kind, l)
	return l
}

// addFields adds the fields of a struct, and returns the structs that it embeds.
func (l *layout) addFields(kind reflect.Type, outer []int) (embedded []field) {
	for i := 0; i < kind.NumField(); i++ {
		member := kind.Field(i)
		tag := member.Tag.Get("json")
		f := field{kind: member.Type, index: append(outer[:len(outer):len(outer)], i)}
		f.name, _, _ = strings.Cut(tag, ",")
		inner, _ := indirect(member.Type)
		if f.name == "" && member.Anonymous && inner.Kind() == reflect.Struct {
			embedded = append(embedded, field{kind: inner, index: f.index})
			continue
		}
		if f.name == "" {
			f.name = member.Name
		}
		if parts := strings.Split(member.Tag.Get("pawl"), ","); len(parts) > 1 {
			l.isGenerated, f.isRequired, f.shape = true, parts[0] == "required", parts[1]
			if len(parts) > 2 {
				l.hasOddNames = true
				f.name, _ = url.PathUnescape(parts[2])
			}
		}
		if _, isHidden := l.find([]byte(f.name)); member.IsExported() && tag != "-" && !isHidden {
			l.fields = append(l.fields, f)
		}
	}
	return embedded
}

// find returns the index of the field into which a member is decoded, or -1.
func (l *layout) find(name []byte) (index int, isExact bool) {
	for i := range l.fields {
		if l.fields[i].name == string(name) {
			return i, true
		}
	}
	for i := range l.fields {
		if !l.hasOddNames && strings.EqualFold(l.fields[i].name, string(name)) {
			return i, false
		}
	}
	return -1, false
}

// indirect removes pointers and pawl.Nullable, which is a map with boolean keys.
func indirect(kind reflect.Type) (inner reflect.Type, isNullable bool) {
	for kind.Kind() == reflect.Pointer || (kind.Kind() == reflect.Map && kind.Key().Kind() == reflect.Bool) {
		kind, isNullable = kind.Elem(), true
	}
	return kind, isNullable
}
