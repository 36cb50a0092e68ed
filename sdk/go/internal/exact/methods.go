package exact

import (
	"encoding"
	jsonv2 "encoding/json/v2"
	"reflect"
)

// EncodesItself reports whether encoding/json calls a method of a type, instead of reading its parts.
func EncodesItself(kind reflect.Type) bool {
	switch reflect.Zero(reflect.PointerTo(kind)).Interface().(type) {
	case jsonv2.MarshalerTo, jsonv2.Marshaler, encoding.TextAppender, encoding.TextMarshaler:
		return true
	default:
		return false
	}
}

// decodesItself reports whether encoding/json passes any JSON value to a method of a type.
func decodesItself(kind reflect.Type) bool {
	switch reflect.Zero(reflect.PointerTo(kind)).Interface().(type) {
	case jsonv2.UnmarshalerFrom, jsonv2.Unmarshaler:
		return true
	default:
		return false
	}
}
