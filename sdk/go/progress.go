package pawl

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"
)

const (
	progressBytesMax   = 1024
	logBytesMax        = 8192
	checkpointBytesMax = 16384
	progressStepsMax   = 64 // in one request
	progressInterval   = time.Second
	// A new leader knows no progress until it is repeated.
	progressRepeat = 5 * time.Second
	saveTimeout    = 30 * time.Second
)

// Reported has the last progress value, the log and the last checkpoint of a handler.
type Reported struct {
	Progress   json.RawMessage `json:"progress,omitempty"`
	Log        string          `json:"log,omitempty"`
	Checkpoint json.RawMessage `json:"-"`
}

// reporter holds what the handler of one attempt reports.
type reporter struct {
	session  *session        // nil in a test
	number   int             // of the step
	received json.RawMessage // the checkpoint of an earlier attempt

	mu       sync.Mutex
	reported Reported
	due      time.Time
	sequence int64
	chunks   []json.RawMessage // only in a test
	cut      string            // the start of the character in which its last text has ended

	stream      atomic.Pointer[stream] // nil until the first chunk
	hasReturned atomic.Bool
}

// Record prepares a step that a test has constructed. The step then has the checkpoint, unless that
// is nil, and the returned function returns what the handler has reported.
func (s *StepInfo) Record(checkpoint json.RawMessage) func() Reported {
	r := &reporter{received: checkpoint}
	s.reporter = r
	return func() Reported {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.reported
	}
}

func (r *reporter) change(apply func(*Reported)) {
	if r != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		apply(&r.reported)
		r.due = time.Time{}
	}
}

func checked(what string, value any, bytesMax int) (json.RawMessage, error) {
	text, err := encode(value)
	if err != nil {
		return nil, invalidBecause("the "+what+" cannot be serialised", err)
	}
	if len(text) > bytesMax {
		const format = "the %s has %d bytes as JSON; the limit is %d; the previous one remains"
		message := fmt.Sprintf(format, what, len(text), bytesMax)
		return nil, &Error{Code: "LIMIT", Message: message, Outcome: OutcomeNone}
	}
	return text, nil
}

// Progress sets the value that "why" shows. It does not block, and fails beyond 1 KiB of JSON.
func (s StepInfo) Progress(value any) error {
	text, err := checked("progress value", value, progressBytesMax)
	if err == nil {
		s.reporter.change(func(r *Reported) { r.Progress = text })
	}
	return err
}

// Log appends a line to the log, of which "why" shows the last 8 KiB. It does not block.
func (s StepInfo) Log(text string) {
	line := strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", "\uFFFD")
	s.reporter.change(func(r *Reported) {
		r.Log += strings.TrimSuffix(line, "\n") + "\n"
		for len(r.Log) > logBytesMax {
			for r.Log = r.Log[len(r.Log)-logBytesMax:]; !utf8.RuneStart(r.Log[0]); {
				r.Log = r.Log[1:]
			}
		}
	})
}

// Checkpoint decodes the value that an earlier attempt saved last into target. If there is none, it
// leaves target unchanged and returns false.
func (s StepInfo) Checkpoint(target any) (found bool, err error) {
	if s.reporter == nil || s.reporter.received == nil {
		return false, nil
	}
	return true, decodePayload(s.reporter.received, target)
}

// Save saves a checkpoint for the next attempt, and returns when it is committed. The error has the
// code "LIMIT" beyond 16 KiB of JSON, and "STALE" if the worker has lost the step.
func (s StepInfo) Save(ctx context.Context, value any) error {
	r := s.reporter
	text, err := checked("checkpoint", value, checkpointBytesMax)
	if err != nil || r == nil {
		return err
	}
	r.mu.Lock()
	r.sequence++
	request := map[string]any{
		"fence": s.Fence, "run": s.Run, "step": r.number, "sequence": r.sequence, "value": text,
	}
	r.mu.Unlock()
	if r.session != nil {
		if failure := r.session.persist(ctx, "/checkpoint", request, nil); failure != nil {
			if failure.Code == "STALE" && s.cancellation != nil {
				s.cancellation.isSeen.Store(true)
			}
			return failure
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reported.Checkpoint = text
	return nil
}

// persist repeats a request about a held step while it may still succeed.
func (s *session) persist(ctx context.Context, route string, request, out any) *Error {
	end, silence := time.Now().Add(saveTimeout), defaultLease/2
	if route == "/turns" {
		silence = turnsSilence
	}
	body, _ := encode(request)
	for retries := s.gateways.retries(); ; {
		failure := s.gateways.send(ctx, s.post(route, body, silence), out)
		isOver := ctx.Err() != nil || s.open.Err() != nil || time.Now().After(end)
		if failure == nil || !failure.Retryable || isOver {
			return failure
		}
		sleep(ctx, retries.pauseAfter(failure))
	}
}

type stepProgress struct {
	Fence string `json:"fence"`
	Reported
}

func (s *session) takeDueProgress() (due []stepProgress) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	for fence, t := range s.held {
		r := &t.reports
		r.mu.Lock()
		if t.outcome == "" && (r.reported.Progress != nil || r.reported.Log != "") && r.due.Before(now) {
			r.due = now.Add(progressRepeat)
			due = append(due, stepProgress{fence, r.reported})
		}
		r.mu.Unlock()
	}
	return due
}

// sendProgress runs until ctx is done. An update that fails is repeated with the others.
func (s *session) sendProgress(ctx context.Context) {
	for warned := ""; ctx.Err() == nil; sleep(ctx, progressInterval) {
		for due := s.takeDueProgress(); len(due) > 0; {
			batch := due
			if len(batch) > progressStepsMax {
				batch = due[:progressStepsMax]
			}
			due = due[len(batch):]
			body, _ := encode(map[string]any{"steps": batch})
			failure := s.gateways.send(ctx, s.post("/progress", body, defaultLease/2), nil)
			if failure != nil && failure.Response != nil && failure.Code != warned {
				warned = failure.Code
				s.options.Logf("pawl: cannot report progress: %v", failure)
			}
		}
	}
}
