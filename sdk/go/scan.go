package pawl

import (
	"bytes"
	"strconv"
)

// scanner splits the JSON that a gateway sends for every step, several times faster than
// encoding/json. It reads only compact text, and gives up at anything unusual; the caller then uses
// encoding/json. It does not validate the values that it skips.
type scanner struct {
	text   []byte // not yet read
	failed bool
}

// scannable is a response that a scanner can read. It must copy the text that it keeps.
type scannable interface{ scan(s *scanner) }

// scan reads body into out. If it returns false, out must be decoded again.
func scan(body []byte, out scannable) bool {
	s := scanner{text: bytes.TrimSpace(body)}
	out.scan(&s)
	return !s.failed && len(s.text) == 0
}

func (s *scanner) fail() { s.text, s.failed = nil, true }

func (s *scanner) take(length int) (taken []byte) {
	taken, s.text = s.text[:length], s.text[length:]
	return taken
}

func (s *scanner) accept(char byte) bool {
	found := len(s.text) > 0 && s.text[0] == char
	if found {
		s.take(1)
	}
	return found
}

func (s *scanner) expect(char byte) {
	if !s.accept(char) {
		s.fail()
	}
}

func (s *scanner) sequence(open, end byte, item func()) {
	if s.expect(open); s.accept(end) {
		return
	}
	for item(); s.accept(','); {
		item()
	}
	s.expect(end)
}

// array calls item, which must read one value, for each element.
func (s *scanner) array(item func()) { s.sequence('[', ']', item) }

// object calls member, which must read one value, for each member.
func (s *scanner) object(member func(name []byte)) {
	s.sequence('{', '}', func() {
		name := s.plain()
		s.expect(':')
		member(name)
	})
}

// plain reads a string without escapes.
func (s *scanner) plain() []byte {
	s.expect('"')
	end := bytes.IndexByte(s.text, '"')
	if end < 0 || bytes.IndexByte(s.text[:end], '\\') >= 0 {
		s.fail()
		return nil
	}
	return s.take(end + 1)[:end]
}

// string reads a string, or null as the empty string.
func (s *scanner) string() (value string) {
	if text := s.raw(); len(text) > 1 && text[0] == '"' && bytes.IndexByte(text, '\\') < 0 {
		value = string(text[1 : len(text)-1])
	} else if decode(text, &value) != nil {
		s.fail()
	}
	return value
}

func (s *scanner) integer() int64 {
	value, err := strconv.ParseInt(string(s.raw()), 10, 64)
	if err != nil {
		s.fail()
	}
	return value
}

// null reads the next value only if it is null.
func (s *scanner) null() bool {
	return bytes.HasPrefix(s.text, []byte("null")) && s.take(len("null")) != nil
}

// raw reads any value and returns its text.
func (s *scanner) raw() []byte {
	for at, depth := 0, 0; at < len(s.text); at++ {
		switch char := s.text[at]; {
		case char == '"':
			at = closingQuote(s.text, at)
		case char == '{' || char == '[':
			depth++
		case depth == 0 && (char == '}' || char == ']' || char == ','):
			if at == 0 {
				s.fail()
			}
			return s.take(at)
		case char == '}' || char == ']':
			depth--
		case depth == 0 && char <= ' ':
			s.fail()
		}
	}
	s.fail()
	return nil
}

// closingQuote returns the end of the string that starts at text[at], or len(text).
func closingQuote(text []byte, at int) int {
	for {
		next := bytes.IndexByte(text[at+1:], '"')
		if next < 0 {
			return len(text)
		}
		at += 1 + next
		backslashes := 0
		for text[at-1-backslashes] == '\\' {
			backslashes++
		}
		if backslashes%2 == 0 {
			return at
		}
	}
}
