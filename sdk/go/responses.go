package pawl

import (
	"bytes"
	"encoding/json"
	"pawl.example/pawl/api"
	"strconv"
)

// The responses that arrive for every step or workflow. Each scan must agree with the field tags.

type pollResponse struct {
	Steps   []*assignment `json:"steps"`
	Revoked []string      `json:"revoked"`
	LeaseMs int64         `json:"leaseMs"`
}

func (r *pollResponse) isValid() bool {
	for _, step := range r.Steps {
		if step == nil || step.Fence == "" || step.Run == "" || step.Type == "" {
			return false
		}
	}
	return r.LeaseMs > 0
}

func (r *pollResponse) scan(s *scanner) {
	s.object(func(name []byte) {
		switch string(name) {
		case "steps":
			s.array(func() {
				step := new(assignment)
				s.object(func(name []byte) { step.scanMember(s, name) })
				r.Steps = append(r.Steps, step)
			})
		case "revoked":
			s.array(func() { r.Revoked = append(r.Revoked, s.string()) })
		case "leaseMs":
			r.LeaseMs = s.integer()
		default:
			s.raw()
		}
	})
}

func (a *assignment) scanMember(s *scanner, name []byte) {
	if string(name) == "input" {
		a.Input = append(json.RawMessage(nil), s.raw()...)
		return
	}
	if string(name) == "checkpoint" {
		a.Saved = append(json.RawMessage(nil), s.raw()...)
		return
	}
	if s.null() {
		return
	}
	switch string(name) {
	case "type":
		a.Type = s.string()
	case "namespace":
		a.Namespace = s.string()
	case "workflowId":
		a.WorkflowID = s.string()
	case "run":
		a.Run = s.string()
	case "attempt":
		a.Attempt = int(s.integer())
	case "idempotencyKey":
		a.IdempotencyKey = s.string()
	case "fence":
		a.Fence = s.string()
	case "deadline":
		if a.Deadline.UnmarshalJSON(s.raw()) != nil {
			s.fail()
		}
	case "traceparent":
		a.Traceparent = s.string()
	case "baggage":
		a.Baggage = Baggage(s.string())
	case "step":
		a.Number = int(s.integer())
	case "operation":
		a.Operation = int(s.integer())
	case "rules":
		a.Rules = int(s.integer())
	case "now":
		a.Now = s.integer()
	case "atMostOnce":
		a.AtMostOnce = string(s.raw()) == "true"
	case "inputReference":
		a.InputReference = s.string()
	case "timeoutMs":
		timeout := s.integer()
		a.TimeoutMs = &timeout
	default:
		s.raw()
	}
}

type reportResult struct {
	Fence     string `json:"fence"`
	Code      string `json:"code"`
	Detail    string `json:"detail"`
	Retryable bool   `json:"retryable"`
	Turn      string `json:"turn"`
}

type reportsResponse struct {
	Results []reportResult `json:"results"`
}

// answers reports whether the response has a result for each report of the batch.
func (r *reportsResponse) answers(batch []*task) bool {
	for i, t := range batch {
		if i >= len(r.Results) || r.Results[i].Fence != t.Fence || r.Results[i].Code == "" {
			return false
		}
	}
	return true
}

func (r *reportsResponse) scan(s *scanner) {
	s.object(func(name []byte) {
		if string(name) != "results" {
			s.raw()
			return
		}
		s.array(func() {
			var result reportResult
			s.object(func(name []byte) {
				switch string(name) {
				case "fence":
					result.Fence = s.string()
				case "code":
					result.Code = s.string()
				case "detail":
					result.Detail = s.string()
				case "turn":
					result.Turn = s.string()
				case "retryable":
					result.Retryable = string(s.raw()) == "true"
				default:
					s.raw()
				}
			})
			r.Results = append(r.Results, result)
		})
	})
}

// executeResponse has the members of [api.StartedWorkflow] that [Execute] needs.
type executeResponse struct {
	Output     json.RawMessage    `json:"output"`
	Run        string             `json:"run"`
	Status     api.WorkflowStatus `json:"status"`
	WorkflowID string             `json:"workflowId"`
}

func (r *executeResponse) scan(s *scanner) {
	s.object(func(name []byte) {
		switch string(name) {
		case "output":
			r.Output = append(json.RawMessage(nil), s.raw()...)
		case "run":
			r.Run = s.string()
		case "status":
			r.Status = api.WorkflowStatus(s.string())
		case "workflowId":
			r.WorkflowID = s.string()
		default:
			s.raw()
		}
	})
}

// scanner splits the JSON that a gateway sends for every step, several times faster than
// encoding/json. It reads only compact text, and gives up at anything unusual; the caller then uses
// encoding/json. It does not validate the values that it skips.
type scanner struct {
	text    []byte // not yet read
	failed  bool
	members *memberSet // optionally notes those of the outermost object
}

// scannable is a response that a scanner can read. It must copy the text that it keeps.
type scannable interface{ scan(s *scanner) }

// scan reads body into out. If it returns false, out must be decoded again.
func scan(body []byte, out scannable) bool {
	s := scanner{text: bytes.TrimSpace(body)}
	out.scan(&s)
	return s.isDone()
}

func (s *scanner) isDone() bool { return !s.failed && len(s.text) == 0 }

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
	set := s.members
	s.members = nil
	s.sequence('{', '}', func() {
		name := s.plain()
		if s.expect(':'); set != nil {
			set.note(name, s.text)
		}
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
