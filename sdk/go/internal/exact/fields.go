package exact

import (
	"cmp"
	"encoding/json"
	"net/url"
	"reflect"
	"slices"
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
	omitsZero  bool
}

// ignoresNull reports whether null means absent. An expression gives null for a missing value.
func (f field) ignoresNull() bool {
	return f.shape != "" && !f.isRequired && f.shape[0] != '?'
}

// layout describes how a type is decoded.
type layout struct {
	fields []field // the least deeply embedded come first
	// others is an embedded map or json.RawMessage. It has the members that match no field.
	others      *field
	isGenerated bool
	isOpaque    bool // the type has a handwritten method that decodes it
	hasOddNames bool // the type has a generated one, which matches names exactly
	ignoresCase bool // a field matches names in any case, whatever the decoder's options

	encodesItself bool // the type has a handwritten method that encodes it
}

var layouts sync.Map // from reflect.Type to *layout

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
	l.isOpaque = decodesItself(kind) && !l.hasOddNames
	l.encodesItself = EncodesItself(kind) && !l.hasOddNames
	layouts.Store(kind, l)
	return l
}

// addFields adds the fields of a struct, and returns the structs that it embeds.
func (l *layout) addFields(kind reflect.Type, outer []int) (embedded []field) {
	for member := range kind.Fields() {
		tag := member.Tag.Get("json")
		f := field{kind: member.Type, index: slices.Concat(outer, member.Index)}
		f.name, _, _ = strings.Cut(tag, ",")
		f.omitsZero = hasOption(member, "omitzero")
		l.ignoresCase = l.ignoresCase || hasOption(member, "case:ignore")
		if inner, _ := indirect(member.Type); IsEmbedded(member) && inner.Kind() == reflect.Struct {
			embedded = append(embedded, field{kind: inner, index: f.index})
			continue
		} else if IsEmbedded(member) {
			l.others = cmp.Or(l.others, &f)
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

func hasOption(member reflect.StructField, option string) bool {
	return slices.Contains(strings.Split(member.Tag.Get("json"), ",")[1:], option)
}

// IsEmbedded reports whether encoding/json writes the members of a field into its struct's object.
func IsEmbedded(member reflect.StructField) bool {
	name, _, _ := strings.Cut(member.Tag.Get("json"), ",")
	inner, _ := indirect(member.Type)
	isTagged := member.IsExported() && hasOption(member, "embed")
	switch {
	case name != "":
		return false
	case inner.Kind() == reflect.Struct:
		return isTagged || member.Anonymous
	case inner.Kind() == reflect.Map:
		return isTagged && inner.Key().Kind() == reflect.String
	default:
		return isTagged && inner == reflect.TypeFor[json.RawMessage]()
	}
}

// otherItems returns the type of the members that match no field, or nil.
func (l *layout) otherItems() reflect.Type {
	if l.others != nil {
		if kind, _ := indirect(l.others.kind); kind.Kind() == reflect.Map {
			return kind.Elem()
		}
	}
	return nil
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
