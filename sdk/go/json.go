package pawl

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"reflect"
	"sync"

	"pawl.example/pawl/internal/exact"
)

var errInvalidString = errors.New("a string is not valid UTF-8; send bytes as a []byte")

var encodeOptions = jsonv2.JoinOptions(json.DefaultOptionsV1(), jsontext.AllowInvalidUTF8(false))

// encode is json.Marshal, but does not replace invalid UTF-8 with U+FFFD, and rejects a number that
// pawl would round.
func encode(value any) ([]byte, error) { return encodeWith(value, encodeOptions) }

// encodeRepaired is encode for a value that is only displayed: invalid UTF-8 becomes U+FFFD.
func encodeRepaired(value any) ([]byte, error) { return encodeWith(value, json.DefaultOptionsV1()) }

func encodeWith(value any, options jsonv2.Options) ([]byte, error) {
	text, err := jsonv2.Marshal(value, options)
	if err != nil {
		// Only a second attempt shows whether the stricter option was the cause.
		if _, err := json.Marshal(value); err != nil {
			return nil, err
		}
		return nil, errInvalidString
	}
	if err := exact.CheckNumbers(text); err != nil {
		return nil, err
	}
	return exact.Outgoing(text, reflect.TypeOf(value)), nil
}

// payload lets encode see the type of a value inside a request.
type payload struct{ value any }

func payloadOf(value any) any {
	if value == nil {
		return nil // the request omits it
	}
	return payload{value}
}

func (p payload) MarshalJSON() ([]byte, error) { return encode(p.value) }

// decode is json.Unmarshal, but keeps the numbers in interface values exact, and no reference to data.
func decode(data []byte, out any) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	return decoder.Decode(out)
}

// needsNumbers maps a reflect.Type to the result of hasInterface.
var needsNumbers sync.Map

// decodePayload is decode for data that is never changed. It copies data only if the type needs that.
func decodePayload(data []byte, out any) error { return decodeShaped(data, out, "") }

// decodeShaped is decodePayload with the shape of a generated handle.
func decodeShaped(data []byte, out any, shape string) error {
	if shape == "" && exact.DecodeExpected(data, out) {
		return nil
	}
	return decodeChecked(data, out, shape)
}

// decodeChecked is decodeShaped without its first attempt.
func decodeChecked(data []byte, out any, shape string) (err error) {
	kind := reflect.TypeOf(out)
	if kind != nil && kind.Kind() == reflect.Pointer {
		if data, err = exact.Incoming(data, kind.Elem(), shape); err != nil {
			return err
		}
	}
	needs, isKnown := needsNumbers.Load(kind)
	if !isKnown {
		needs = hasInterface(kind, map[reflect.Type]bool{})
		needsNumbers.Store(kind, needs)
	}
	if needs.(bool) {
		return decode(data, out)
	}
	return json.Unmarshal(data, out)
}

// decodeResult is decodeShaped for an output or a reply, which an answer can omit if it is null.
func decodeResult(data []byte, out any, shape string) error {
	if len(data) > 0 {
		return decodeShaped(data, out, shape)
	}
	_, err := exact.Incoming([]byte("null"), reflect.TypeOf(out).Elem(), shape)
	return err
}

// hasInterface reports whether a value of the type can contain an interface value.
func hasInterface(kind reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[kind] {
		return false
	}
	seen[kind] = true
	switch kind.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return hasInterface(kind.Elem(), seen)
	case reflect.Struct:
		for i := 0; i < kind.NumField(); i++ {
			if hasInterface(kind.Field(i).Type, seen) {
				return true
			}
		}
	}
	return kind.Kind() == reflect.Interface
}
