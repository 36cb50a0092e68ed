package pawl

import (
	"bytes"
	"encoding/json"
	"reflect"
	"sync"
)

// decode is json.Unmarshal, but keeps the numbers in interface values exact, and no reference to data.
func decode(data []byte, out any) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	return decoder.Decode(out)
}

// needsNumbers maps a reflect.Type to the result of hasInterface.
var needsNumbers sync.Map

// decodePayload is decode for data that is never changed. It copies data only if the type needs that.
func decodePayload(data []byte, out any) error {
	kind := reflect.TypeOf(out)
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
