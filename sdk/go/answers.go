package pawl

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unicode"

	"pawl.example/pawl/api"
)

const excerptBytesMax = 200

// The members by which the answers of a gateway differ from those of other servers.
var (
	deploymentMembers = []string{"name", "version", "existing"}
	startMembers      = []string{"workflowId", "run", "status", "existing"}
	workflowMembers   = []string{"workflowId", "run", "status"}
	stateMembers      = []string{"run", "fresh"}
	receiptMembers    = []string{"id", "source", "duplicate"}
	finishedMembers   = []string{"run", "workflowId", "repeated"}
	humanTaskMembers  = []string{"id", "title", "openedAt"}
	humanTasksMembers = []string{"tasks", "next"}
	decisionMembers   = []string{"id", "state", "actor"}
	fileMembers       = []string{"$file", "size", "sha256"}
	searchMembers     = []string{"workflows", "next"}
	feedMembers       = []string{"events", "next"}
	pollMembers       = []string{"steps", "revoked", "leaseMs"}
	reportsMembers    = []string{"results"}
)

// decodeResponse decodes a gateway's answer into out, or returns its error. Any other response is a
// retryable network error. The result keeps no reference to body.
func decodeResponse(url string, response *http.Response, body []byte, a attempt, out any) *Error {
	isSuccess := response.StatusCode/100 == 2
	switch {
	case isSuccess && a.members != nil:
		if decodeMembers(body, a.members, out) && (a.isValid == nil || a.isValid()) {
			return nil
		}
	case isSuccess && isFromGateway(response):
		isEmpty := response.StatusCode == http.StatusNoContent
		// A few routes, such as /readyz, answer with text.
		isText := strings.HasPrefix(response.Header.Get("Content-Type"), "text/plain")
		if isEmpty || (out == nil && (isText || response.Header.Get("Pawl-Api") != "")) {
			return nil
		}
		if hasMembers(body, nil) && json.Valid(body) {
			return decodeAnswer(body, out)
		}
	case response.StatusCode >= http.StatusBadRequest:
		if failure := problemError(body); failure != nil {
			failure.RetryAfter = retryAfter(response.Header)
			return failure
		}
		if response.StatusCode == http.StatusRequestEntityTooLarge && len(a.body) > largeBodyBytes {
			return tooLargeForProxy(url, len(a.body))
		}
	}
	return foreignError(url, response, body)
}

func decodeAnswer(body []byte, out any) *Error {
	if out == nil {
		return nil
	}
	if err := decode(body, out); err != nil {
		failure := invalidBecause("the call succeeded, but its answer does not match the type", err)
		failure.Outcome = OutcomeUnknown
		return failure
	}
	return nil
}

func isFromGateway(response *http.Response) bool {
	return response.Header.Get("Pawl-Api") != ""
}

// memberSet notes which of the wanted members an object has. Only "next" may be null.
type memberSet struct {
	wanted []string
	found  uint
}

// note takes a name, and a text that starts with its value.
func (m *memberSet) note(name, value []byte) {
	for i, wanted := range m.wanted {
		if string(name) == wanted && (!bytes.HasPrefix(value, []byte("null")) || wanted == "next") {
			m.found |= 1 << i
		}
	}
}

func (m *memberSet) isComplete() bool { return m.found == 1<<len(m.wanted)-1 }

// hasMembers reports whether body is a JSON object with these members.
func hasMembers(body []byte, names []string) bool {
	set := memberSet{wanted: names}
	s := scanner{text: bytes.TrimSpace(body), members: &set}
	if s.object(func([]byte) { s.raw() }); !s.isDone() {
		var members map[string]json.RawMessage
		if json.Unmarshal(body, &members) != nil || members == nil {
			return false
		}
		set.found = 0 // The scanner may have taken a space for a value.
		for name, value := range members {
			set.note([]byte(name), value)
		}
	}
	return set.isComplete()
}

// decodeMembers is hasMembers and decodeBody. It reads a scannable response only once.
func decodeMembers(body []byte, names []string, out any) bool {
	if response, ok := out.(scannable); ok {
		reflect.ValueOf(out).Elem().SetZero()
		set := memberSet{wanted: names}
		s := scanner{text: bytes.TrimSpace(body), members: &set}
		if response.scan(&s); s.isDone() {
			return set.isComplete()
		}
	}
	return hasMembers(body, names) && (out == nil || decodeBody(body, out) == nil)
}

func decodeBody(body []byte, out any) error {
	value := reflect.ValueOf(out).Elem() // may hold parts of a response that was rejected
	value.Set(reflect.Zero(value.Type()))
	if response, ok := out.(scannable); ok {
		if scan(body, response) {
			return nil
		}
		value.Set(reflect.Zero(value.Type()))
	}
	return decode(body, out)
}

// problemError returns nil if body is not the error of a gateway.
func problemError(body []byte) *Error {
	var form struct {
		Code, Outcome *string
		Retryable     *bool
	}
	if json.Unmarshal(body, &form) != nil ||
		form.Code == nil || form.Outcome == nil || form.Retryable == nil {
		return nil
	}
	problem := decodeProblem(body)
	failure := &Error{
		Code: problem.Code, Message: problem.Detail, Outcome: OutcomeUnknown,
		Retryable: problem.Retryable, Problem: problem.Error, Response: problem,
	}
	if problem.Code == "WORKFLOW_FAILED" && failure.Problem == nil {
		failure.Problem = &api.WorkflowError{}
	}
	if stated := Outcome(problem.Outcome); stated == OutcomeNone || stated == OutcomeAccepted {
		failure.Outcome = stated
	}
	return failure
}

// foreignError describes the response of a proxy, or of a server that is not a gateway.
func foreignError(url string, response *http.Response, body []byte) *Error {
	const format = "%s answered HTTP %d, which is not a pawl response"
	message := fmt.Sprintf(format, url, response.StatusCode)
	if location := response.Header.Get("Location"); location != "" {
		message += "; Location: " + location
	}
	if len(body) > excerptBytesMax {
		body = body[:excerptBytesMax]
	}
	if excerpt := strings.FieldsFunc(strings.ToValidUTF8(string(body), ""), isBlank); len(excerpt) > 0 {
		message += "; body: " + strings.Join(excerpt, " ")
	}
	return &Error{
		Code: "NETWORK", Message: message, Outcome: OutcomeUnknown, Retryable: true,
		RetryAfter: retryAfter(response.Header), foreignStatus: response.StatusCode,
	}
}

func isBlank(r rune) bool { return r == ' ' || unicode.IsControl(r) }

// retryAfter returns zero if the header is absent or malformed.
func retryAfter(headers http.Header) time.Duration {
	text := headers.Get("Retry-After")
	if seconds, err := strconv.ParseUint(text, 10, 31); err == nil || errors.Is(err, strconv.ErrRange) {
		return time.Duration(seconds) * time.Second
	}
	date, err := http.ParseTime(text)
	if err != nil {
		return 0
	}
	now, err := http.ParseTime(headers.Get("Date")) // the server's clock may differ from ours
	if err != nil {
		now = time.Now()
	}
	return max(0, date.Sub(now))
}
