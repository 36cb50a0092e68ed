package function

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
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
	e.checkEncoded(subject, err)
	return text
}

func (e *Execution) checkEncoded(subject string, err error) {
	if err != nil {
		e.Abort("%s cannot be serialised: %v", subject, err)
	}
}

// EncodeWhole is Encode for a value that a function or a step reads, and that must lose no field.
func EncodeWhole(value any) (json.RawMessage, error) {
	text, err := Encode(value)
	if err != nil {
		return nil, err
	}
	return text, exact.CheckUnexported(value)
}

// EncodeWhole is the same, but opens an incident.
func (e *Execution) EncodeWhole(subject string, value any) json.RawMessage {
	text := e.Encode(subject, value)
	e.checkWhole(subject, value)
	return text
}

// checkWhole lets a replay repeat what an earlier release has sent.
func (e *Execution) checkWhole(subject string, value any) {
	if !e.isReplaying.Load() {
		e.checkEncoded(subject, exact.CheckUnexported(value))
	}
}

// WithArguments sets the arguments of a command, or opens an incident. In a job, data that cannot
// be delivered sets Undeliverable instead, for Start.
func (e *Execution) WithArguments(command *Event, subject string, value any) *Event {
	text, err := Encode(value)
	if e.isJob {
		if command.Undeliverable = inputObstacle(text, err); command.Undeliverable != "" {
			return command
		}
	}

	e.checkEncoded(subject, err)
	e.checkWhole(subject, value)
	command.Arguments = text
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
	err = bridge.Decode(orNull(data), &value)
	return value, err
}

func orNull(data json.RawMessage) json.RawMessage {
	if len(data) == 0 {
		return json.RawMessage("null")
	}
	return data
}

// checkedTypes maps a reflect.Type to the result of CheckType.
var checkedTypes sync.Map

// CheckType rejects a type with a part that encoding/json would silently write as {}, or
// would reject only after a step has run.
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

	if exact.EncodesItself(kind) {
		return nil
	}
	if kind == reflect.TypeFor[error]() {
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
	for field := range kind.Fields() {
		if field.Tag.Get("json") == "-" {
			continue
		}
		if !field.IsExported() && !field.Anonymous {
			hidden++
		} else if err := checkField(kind, field, seen); err != nil {
			return err
		}
	}

	if hidden > 0 && hidden == kind.NumField() {
		return fmt.Errorf("%v has no exported field, so it would arrive empty", kind)
	}
	return nil
}

func checkField(owner reflect.Type, field reflect.StructField, seen map[reflect.Type]bool) error {
	if strings.Contains(field.Tag.Get("json"), ",format:") {
		return fmt.Errorf("encoding/json rejects the option format of %v.%s; give the field a type "+
			"that encodes itself", owner, field.Name)
	}
	if inner := field.Type; exact.IsEmbedded(field) && !field.Anonymous {
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		if inner.Kind() == reflect.Struct && exact.EncodesItself(inner) {
			return fmt.Errorf("encoding/json ignores the methods of %v.%s, because it has the option "+
				"embed; give the field a name instead", owner, field.Name)
		}
	}
	return checkType(field.Type, seen)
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
