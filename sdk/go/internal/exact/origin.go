package exact

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"strconv"
	"time"
)

// Origin has the types from which a JSON text was written, because the text does not show whether
// an object was a struct or a map. The zero value stands for untyped data.
//
// It keeps no value, which the program could change later. For a []Item, the type says everything.
// For a []any{1, Item{}}, it also notes that the part "1" was an Item.
type Origin struct {
	kind  reflect.Type
	parts map[string]Origin // by name or index; only those that an interface hides
}

// OriginOf returns the origin of a value that encoding/json has encoded, which rules out a cycle.
func OriginOf(value any) Origin { return originOfValue(reflect.ValueOf(value)) }

// OriginOfType returns the origin of a value whose interfaces hold only untyped data.
func OriginOfType(kind reflect.Type) Origin {
	kind, _ = indirect(kind)
	if (kind.Kind() != reflect.Struct && !hasElements(kind)) || layoutOf(kind).encodesItself {
		return Origin{}
	}
	return Origin{kind: kind}
}

func originOfValue(value reflect.Value) Origin {
	switch kind := value.Kind(); {
	case kind == reflect.Invalid:
		return Origin{}
	case kind == reflect.Pointer || kind == reflect.Interface:
		return originOfValue(value.Elem())
	case kind == reflect.Map && value.Type().Key().Kind() == reflect.Bool: // a pawl.Nullable
		return originOfValue(value.MapIndex(reflect.ValueOf(true).Convert(value.Type().Key())))
	}

	o := OriginOfType(value.Type())
	if o.kind == nil || !TraitsOf(o.kind).hasInterface {
		return o
	}

	switch value.Kind() {
	case reflect.Struct:
		for _, f := range layoutOf(o.kind).fields {
			if part, err := value.FieldByIndexErr(f.index); err == nil {
				o.add(f.name, part)
			}
		}
		if l := layoutOf(o.kind); l.otherItems() != nil {
			if others, err := value.FieldByIndexErr(l.others.index); err == nil {
				o.addEntries(reflect.Indirect(others))
			}
		}
	case reflect.Map:
		o.addEntries(value)
	default:
		for i := 0; i < value.Len(); i++ {
			o.add(strconv.Itoa(i), value.Index(i))
		}
	}
	return o
}

func (o *Origin) addEntries(entries reflect.Value) {
	if entries.IsValid() { // An embedded pointer can be nil.
		for key, item := range entries.Seq2() {
			o.add(keyText(key), item)
		}
	}
}

func (o *Origin) add(name string, value reflect.Value) {
	if part := originOfValue(value); part.kind != nil {
		if o.parts == nil {
			o.parts = map[string]Origin{}
		}
		o.parts[name] = part
	}
}

// keyText returns the name that encoding/json writes for the key of a map.
func keyText(key reflect.Value) string {
	appender, _ := reflect.TypeAssert[encoding.TextAppender](key)
	marshaler, _ := reflect.TypeAssert[encoding.TextMarshaler](key)
	switch {
	case key.Kind() == reflect.String:
		return key.String()
	case key.Kind() == reflect.Pointer && key.IsNil():
		return ""
	case appender != nil:
		text, _ := appender.AppendText(nil) // It has succeeded before.
		return string(text)
	case marshaler != nil:
		text, _ := marshaler.MarshalText()
		return string(text)
	case key.CanInt():
		return strconv.FormatInt(key.Int(), 10)
	case key.CanUint():
		return strconv.FormatUint(key.Uint(), 10)
	default:
		return ""
	}
}

// IsUntyped reports whether no part of the text was written from a struct or a typed collection.
func (o Origin) IsUntyped() bool { return o.kind == nil }

// IsStruct reports whether the text was written field by field from a struct.
func (o Origin) IsStruct() bool { return o.kind != nil && o.kind.Kind() == reflect.Struct }

// IsData reports whether a member of an object is the entry of a map, which may be embedded in a
// struct. Otherwise it is a field, or was one in another release.
func (o Origin) IsData(name string) bool {
	return !o.IsStruct() || (layoutOf(o.kind).others != nil && o.Field(name) == nil)
}

// OmitsZero reports whether the field with this name in JSON has the option omitzero.
func (o Origin) OmitsZero(name string) bool {
	l := layoutOf(o.kind)
	i, isExact := l.find([]byte(name))
	return isExact && l.fields[i].omitsZero
}

// FieldNames returns the names in JSON of a struct's fields.
func (o Origin) FieldNames() (names []string) {
	for _, f := range layoutOf(o.kind).fields {
		names = append(names, f.name)
	}
	return names
}

// Field returns the type of the field with this name in JSON, or nil.
func (o Origin) Field(name string) reflect.Type {
	if o.IsStruct() {
		l := layoutOf(o.kind)
		if i, isExact := l.find([]byte(name)); isExact {
			return l.fields[i].kind
		}
	}
	return nil
}

// Reads reports whether a struct decodes a member into a field, whose name can have another case.
func (o Origin) Reads(name string) bool {
	i, _ := layoutOf(o.kind).find([]byte(name))
	return i >= 0
}

// FieldHasTypeOf reports whether a field is written as the same type of JSON value.
func (o Origin) FieldHasTypeOf(name string, value any) bool {
	kind, _ := indirect(o.Field(name))
	_, isText := value.(string)
	_, isNumber := value.(json.Number)
	_, isArray := value.([]any)
	_, isObject := value.(map[string]any)

	switch {
	case kind == reflect.TypeFor[time.Time]():
		return isText
	case layoutOf(kind).encodesItself || kind == reflect.TypeFor[json.Number]():
		return isText || isNumber // as a decimal or an ID is
	case isNumeric(kind):
		return isNumber
	case kind.Kind() == reflect.Bool:
		return value == true
	case kind.Kind() == reflect.String || kind == reflect.TypeFor[[]byte]():
		return isText
	case kind.Kind() == reflect.Struct || kind.Kind() == reflect.Map:
		return isObject
	default:
		return isArray && hasElements(kind)
	}
}

// Part returns the origin of a member, or of the item with a decimal index.
func (o Origin) Part(name string) Origin {
	if part, ok := o.parts[name]; ok || o.kind == nil {
		return part
	}
	if hasElements(o.kind) {
		return OriginOfType(o.kind.Elem())
	}
	if kind := cmp.Or(o.Field(name), layoutOf(o.kind).otherItems()); kind != nil {
		return OriginOfType(kind)
	}
	return Origin{}
}
