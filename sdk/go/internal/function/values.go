package function

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"sync"

	"pawl.example/pawl"
	"pawl.example/pawl/internal/bridge"
	"pawl.example/pawl/internal/exact"
)

// Encode returns a value as JSON, unless it could not arrive.
func Encode(value any) (json.RawMessage, error) {
	if pointer, ok := value.(*any); ok {
		value = *pointer
	}
	if err := CheckType(reflect.TypeOf(value)); err != nil {
		return nil, err
	}
	return bridge.Encode(value)
}

// Encode returns a value as JSON, or opens an incident.
func (e *Execution) Encode(subject string, value any) json.RawMessage {
	text, err := Encode(value)
	if err != nil {
		e.Abort("%s cannot be serialised: %v", subject, err)
	}
	return text
}

// WithArguments sets the arguments of a command, or opens an incident.
func (e *Execution) WithArguments(command *Event, subject string, value any) *Event {
	command.Arguments = e.Encode(subject, value)
	command.Origin = exact.OriginOf(value)
	return command
}

// ResultTraits returns the traits of a result. It only warns of an undecodable part, which does no
// harm while it is nil.
func ResultTraits[Result any](e *Execution) *exact.Traits {
	traits := exact.TraitsOf(reflect.TypeOf((*Result)(nil)))
	if traits.Undecodable != "" {
		e.WarnOnce(fmt.Sprintf("%s: encoding/json cannot read %s, so a result that sets it pauses "+
			"the run; wrap the type in one with MarshalJSON and UnmarshalJSON, which call protojson "+
			"for a Protobuf message", e.source, traits.Undecodable))
	}
	return traits
}

// Decode decodes a value, which is null if it is absent.
func Decode[Value any](data json.RawMessage) (value Value, err error) {
	if len(data) == 0 {
		data = json.RawMessage("null")
	}
	err = bridge.Decode(data, &value)
	return value, err
}

// checkedTypes maps a reflect.Type to the result of CheckType.
var checkedTypes sync.Map

// CheckType rejects a type with a part that encoding/json would silently write as {}.
func CheckType(kind reflect.Type) error {
	result, isKnown := checkedTypes.Load(kind)
	if !isKnown && kind != nil {
		result = checkType(kind, map[reflect.Type]bool{})
		checkedTypes.Store(kind, result)
	}
	err, _ := result.(error)
	return err
}

func checkType(kind reflect.Type, seen map[reflect.Type]bool) error {
	if seen[kind] {
		return nil
	}
	seen[kind] = true

	switch reflect.Zero(reflect.PointerTo(kind)).Interface().(type) {
	case json.Marshaler, encoding.TextMarshaler:
		return nil
	case *error:
		return fmt.Errorf("JSON cannot carry an error; send its text")
	}

	switch kind.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return checkType(kind.Elem(), seen)
	case reflect.Struct:
		return checkFields(kind, seen)
	default:
		return nil
	}
}

func checkFields(kind reflect.Type, seen map[reflect.Type]bool) error {
	hidden := 0
	for i := 0; i < kind.NumField(); i++ {
		field := kind.Field(i)
		if field.Tag.Get("json") == "-" {
			continue
		}
		if !field.IsExported() && !field.Anonymous {
			hidden++
		} else if err := checkType(field.Type, seen); err != nil {
			return err
		}
	}

	if hidden > 0 && hidden == kind.NumField() {
		return fmt.Errorf("%v has no exported field, so it would arrive empty", kind)
	}
	return nil
}

// DecodeState decodes the exposed state of a run, unless the run has only its size.
func DecodeState[Value any](state json.RawMessage, oversizedBytes int64) (value Value, err error) {
	if oversizedBytes > 0 {
		const format = "the state has %d bytes, and the limit is 16 KiB; expose less"
		message := fmt.Sprintf(format, oversizedBytes)
		return value, &pawl.Error{Code: "LIMIT", Message: message, Outcome: pawl.OutcomeNone}
	}
	return Decode[Value](state)
}
