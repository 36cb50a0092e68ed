// Package exact keeps encoding/json from inventing or changing the values of an application.
//
// A shape, which "pawl def types" generates, is a JSON type, "any" or the name of a record, after the
// prefixes "?" (null or), "[]" (array of) and "{}" (map of). A handwritten type has the empty shape.
package exact

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
)

// Incoming returns the text to decode into the type. It rejects a missing or null member that a
// generated type requires. It hides a member that matches a field only in another case, if the field
// is generated or has an exact match. It also hides an optional member that is null but not nullable.
func Incoming(text []byte, kind reflect.Type, shape string) ([]byte, error) {
	w := walker{text: text}
	fault := w.value(kind, shape)
	if (fault == "" && w.edited == nil) || !json.Valid(text) {
		return text, nil // the decoder validates the text
	}
	if fault != "" {
		return nil, errors.New("value" + fault)
	}
	return w.result(), nil
}

// Outgoing takes the output of json.Marshal, and makes each nil slice or map empty where a generated
// type does not allow null.
func Outgoing(text []byte, kind reflect.Type) []byte {
	if kind == nil || !bytes.Contains(text, []byte("null")) {
		return text
	}
	w := walker{text: text, isOutgoing: true}
	w.value(kind, "")
	return w.result()
}

// walker reads JSON along a type. Its methods return a fault with its path, or "". For invalid JSON,
// their results mean nothing.
type walker struct {
	text       []byte
	edited     []byte // a copy of text, made for the first edit
	at         int
	isOutgoing bool
}

func (w *walker) overwrite(start int, replacement string) {
	if w.edited == nil {
		w.edited = append(w.edited, w.text...)
	}
	copy(w.edited[start:], replacement)
}

// hide replaces a quoted name with commas, which no json tag can match.
func (w *walker) hide(l *layout, start, end int) (fault string) {
	if end-start < len(`""`) || end > len(w.text) {
		return ""
	}
	if l.others != nil { // The commas would become one of its keys.
		return fmt.Sprintf(" has the member %s, which fits neither its field nor the embedded map",
			w.text[start:end])
	}
	commas := strings.Repeat(",", end-start-2)
	if _, isField := l.find([]byte(commas)); !isField {
		w.overwrite(start+1, commas)
	}
	return ""
}

func (w *walker) result() []byte {
	if w.edited != nil {
		return w.edited
	}
	return w.text
}

// peek moves to the next value, name or closing bracket, and returns its first byte. The end of the
// text closes every container.
func (w *walker) peek() byte {
	for ; w.at < len(w.text); w.at++ {
		if char := w.text[w.at]; char > ' ' && char != ',' && char != ':' {
			return char
		}
	}
	return '}'
}

// token consumes a bracket, a string, a number or a literal.
func (w *walker) token() []byte {
	first := w.peek()
	text, start, end := w.text, w.at, w.at+1
	switch first {
	case '{', '}', '[', ']':
	case '"':
		end = stringEnd(text, start)
	default:
		for end < len(text) && !endsLiteral(text[end]) {
			end++
		}
	}
	if w.at = end; end > len(text) {
		return []byte("}")
	}
	return text[start:end]
}

// stringEnd returns the position after the string that starts at text[at]. That is beyond the text
// if the string is not closed.
func stringEnd(text []byte, at int) int {
	for at++; at < len(text) && text[at] != '"'; at++ {
		if text[at] == '\\' {
			at++
		}
	}
	return at + 1
}

func endsLiteral(char byte) bool { return char <= ' ' || char == ',' || char == ']' || char == '}' }

func (w *walker) skip() {
	for depth := 0; ; {
		switch w.token()[0] {
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		}
		if depth <= 0 {
			return
		}
	}
}

func (w *walker) name() []byte {
	quoted := w.token()
	if len(quoted) < len(`""`) {
		return nil
	}
	if bytes.IndexByte(quoted, '\\') < 0 {
		return quoted[1 : len(quoted)-1]
	}
	var name string
	_ = json.Unmarshal(quoted, &name) // the decoder reports the error
	return []byte(name)
}

func isContainer(shape string) bool {
	return strings.HasPrefix(shape, "[]") || strings.HasPrefix(shape, "{}")
}

func (w *walker) value(kind reflect.Type, shape string) (fault string) {
	first := w.peek()
	if first != 'n' && first != '{' && first != '[' {
		w.token()
		return ""
	}
	kind, isNullable := indirect(kind)
	l := layoutOf(kind)
	switch {
	case first == 'n' && w.isOutgoing:
		if isContainer(shape) {
			w.overwrite(w.at, shape[:2]+"  ")
		}
	case first == 'n':
		if !strings.HasPrefix(shape, "?") && (shape != "" || (l.isGenerated && !isNullable)) {
			return " must not be null"
		}
	case l.isOpaque:
	case first == '{' && kind.Kind() == reflect.Struct:
		return w.members(l)
	case kind.Kind() == reflect.Map || kind.Kind() == reflect.Slice || kind.Kind() == reflect.Array:
		inner := ""
		if shape = strings.TrimPrefix(shape, "?"); isContainer(shape) {
			inner = shape[2:]
		}
		return w.elements(kind.Elem(), inner)
	}
	w.skip()
	return ""
}

func (w *walker) elements(kind reflect.Type, shape string) (fault string) {
	isMap := w.token()[0] == '{'
	for i := 0; w.peek() != '}' && w.peek() != ']'; i++ {
		if isMap {
			name := w.name()
			if fault := w.value(kind, shape); fault != "" {
				return "." + string(name) + fault
			}
		} else if fault := w.value(kind, shape); fault != "" {
			return fmt.Sprintf("[%d]%s", i, fault)
		}
	}
	w.at++
	return ""
}

func (w *walker) members(l *layout) (fault string) {
	type match struct{ field, nameStart, nameEnd int }
	var inexact []match
	isPresent := make([]bool, len(l.fields))
	for w.at++; w.peek() != '}'; {
		start := w.at
		name := w.name()
		i, isExact := l.find(name)
		if items := l.otherItems(); i < 0 && items != nil {
			if fault := w.value(items, ""); fault != "" {
				return "." + string(name) + fault
			}
			continue
		}
		if !isExact {
			if i >= 0 && !w.isOutgoing {
				inexact = append(inexact, match{i, start, w.at})
			}
			w.skip()
			continue
		}
		isPresent[i] = true
		if end := w.at; !w.isOutgoing && w.peek() == 'n' && l.fields[i].ignoresNull() {
			if fault := w.hide(l, start, end); fault != "" {
				return fault
			}
			w.skip()
			continue
		}
		if fault := w.value(l.fields[i].kind, l.fields[i].shape); fault != "" {
			return "." + l.fields[i].name + fault
		}
	}
	end := w.at + 1
	for _, m := range inexact {
		f := l.fields[m.field]
		w.at = m.nameEnd
		if isPresent[m.field] || f.shape != "" {
			if fault := w.hide(l, m.nameStart, m.nameEnd); fault != "" {
				return fault
			}
		} else if fault := w.value(f.kind, ""); fault != "" {
			return "." + f.name + fault
		}
	}
	w.at = end
	for i, f := range l.fields {
		if f.isRequired && !isPresent[i] && !w.isOutgoing {
			return "." + f.name + " is missing"
		}
	}
	return ""
}
