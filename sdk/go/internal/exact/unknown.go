package exact

import "reflect"

// MayHaveUnknownMember returns false if every object of a valid JSON text that the type reads into
// a struct has only that struct's fields. It follows the type as [Origin.Part] does, but needs no
// decoded copy of the text.
func MayHaveUnknownMember(text []byte, kind reflect.Type) bool {
	w := walker{text: text}
	return w.findUnknown(kind)
}

// findUnknown consumes a value, unless it returns true.
func (w *walker) findUnknown(kind reflect.Type) bool {
	first := w.peek()
	if first != '{' && first != '[' {
		w.token()
		return false
	}

	switch o := OriginOfType(kind); {
	case o.IsUntyped():
		w.skip()
		return false
	case o.IsStruct():
		return first != '{' || w.findUnknownInStruct(layoutOf(o.kind))
	default:
		return w.findUnknownInElements(o.kind.Elem())
	}
}

func (w *walker) findUnknownInStruct(l *layout) bool {
	for w.at++; w.peek() != '}'; {
		if i, isExact := l.find(w.name()); !isExact || w.findUnknown(l.fields[i].kind) {
			return true
		}
	}
	w.at++
	return false
}

func (w *walker) findUnknownInElements(kind reflect.Type) bool {
	for isMap := w.token()[0] == '{'; w.peek() != '}' && w.peek() != ']'; {
		if isMap {
			w.token()
		}
		if w.findUnknown(kind) {
			return true
		}
	}
	w.at++
	return false
}
