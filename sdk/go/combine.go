package pawl

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	singleCallsMax    = 8 // in flight, before further ones are combined
	combinedBytesMax  = 32 << 10
	groupCallsMax     = 128
	groupBytesMax     = 512 << 10
	groupDelay        = time.Millisecond
	firstLineTimeout  = 2 * time.Second
	combiningPause    = time.Minute
	combinedMediaType = "application/x-ndjson"
)

// combiner sends concurrent attempts of starts, signals and waits in one request to the route
// "calls". Each attempt keeps its own response, timeout and context.
type combiner struct {
	gateways         *gateways
	firstLineTimeout time.Duration
	inFlight         atomic.Int32

	mutex       sync.Mutex
	open        []*group
	pausedUntil time.Time
}

// group is the attempts of one request. The combiner's mutex guards it.
type group struct {
	to      *gateway
	headers http.Header // those that the attempts share
	members []*member
	bytes   int
	waiting int                // members that have neither left nor been answered
	abort   context.CancelFunc // nil until the group is sent
}

type member struct {
	item     []byte
	isDone   bool
	answered chan memberAnswer
}

// memberAnswer is a line of the response, or a failure. With neither, the attempt was not made.
type memberAnswer struct {
	Index        int             `json:"index"`
	Status       int             `json:"status"`
	RetryAfterMs int             `json:"retryAfterMs"`
	Body         json.RawMessage `json:"body"`
	failure      *Error
}

// scan keeps a reference to the text.
func (r *memberAnswer) scan(s *scanner) {
	s.object(func(name []byte) {
		switch string(name) {
		case "index":
			r.Index = int(s.integer())
		case "status":
			r.Status = int(s.integer())
		case "retryAfterMs":
			r.RetryAfterMs = int(s.integer())
		case "body":
			r.Body = s.raw()
		default:
			s.raw()
		}
	})
}

func isCombinable(a attempt) bool {
	if a.members == nil || len(a.body) > combinedBytesMax {
		return false
	}
	path, _, _ := strings.Cut(a.path, "?")
	_, rest, _ := strings.Cut(path, "/")
	_, action, _ := strings.Cut(rest, "/")
	return action == "result" || action == "signals" || action == "signal-with-start" ||
		(path == "workflows" && a.method == http.MethodPost)
}

func sharedHeaders(headers http.Header) http.Header {
	shared := make(http.Header, len(headers))
	for name, values := range headers {
		if !isPerCall(name) {
			shared[name] = values
		}
	}
	return shared
}

func isPerCall(name string) bool {
	return name == "Idempotency-Key" || name == "Traceparent" || name == "Prefer" ||
		name == "Content-Type"
}

func (g *group) accepts(to *gateway, headers http.Header) bool {
	if g.to != to || len(g.members) >= groupCallsMax || g.bytes >= groupBytesMax {
		return false
	}
	count := 0
	for name, values := range headers {
		if isPerCall(name) {
			continue
		}
		own, has := g.headers[name]
		if !has || strings.Join(own, "\n") != strings.Join(values, "\n") {
			return false
		}
		count++
	}
	return count == len(g.headers)
}

// itemOf relies on the strings being printable ASCII, which Go and JSON quote alike.
func itemOf(a attempt) []byte {
	item := append(make([]byte, 0, len(a.body)+256), `{"waitMs":`...)
	item = strconv.AppendInt(item, a.wait.Milliseconds(), 10)
	add := func(prefix, value string) {
		if value != "" {
			item = strconv.AppendQuote(append(item, prefix...), value)
		}
	}
	add(`,"method":`, a.method)
	add(`,"path":`, a.path)
	add(`,"idempotencyKey":`, a.headers.Get("Idempotency-Key"))
	add(`,"traceparent":`, a.headers.Get("Traceparent"))
	if len(a.body) > 0 {
		item = append(append(item, `,"body":`...), a.body...)
	}
	return append(item, '}')
}

// exchange makes the attempt, alone or in a group.
func (c *combiner) exchange(ctx context.Context, to *gateway, a attempt, out any) *Error {
	defer c.inFlight.Add(-1)
	if c.inFlight.Add(1) <= singleCallsMax || ctx.Err() != nil {
		return c.gateways.exchange(ctx, to, a, out)
	}
	m := &member{item: itemOf(a), answered: make(chan memberAnswer, 1)}
	g := c.join(to, a.headers, m)
	if g == nil {
		return c.gateways.exchange(ctx, to, a, out)
	}
	joined, timer := time.Now(), time.NewTimer(a.timeout)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return networkError(to, "CANCELLED", c.leave(g, m), ctx.Err())
	case <-timer.C:
		return networkError(to, "TIMEOUT", c.leave(g, m), noResponseWithin(a.timeout))
	case answer := <-m.answered:
		if answer.failure != nil {
			own := *answer.failure // each call completes its error
			return &own
		}
		if answer.Status == 0 {
			a.timeout -= time.Since(joined)
			return c.gateways.exchange(ctx, to, a, out)
		}
		failure := decodeResponse(to.url, &http.Response{StatusCode: answer.Status}, answer.Body, a, out)
		if failure != nil {
			failure.RetryAfter = time.Duration(answer.RetryAfterMs) * time.Millisecond
		}
		return failure
	}
}

func noResponseWithin(timeout time.Duration) error {
	return fmt.Errorf("no response within %v: %w", timeout.Round(time.Millisecond),
		os.ErrDeadlineExceeded)
}

// join returns nil while combining is paused.
func (c *combiner) join(to *gateway, headers http.Header, m *member) *group {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if time.Now().Before(c.pausedUntil) {
		return nil
	}
	var g *group
	for i := len(c.open) - 1; i >= 0 && g == nil; i-- {
		if c.open[i].accepts(to, headers) {
			g = c.open[i]
		}
	}
	if g == nil {
		g = &group{to: to, headers: sharedHeaders(headers)}
		if c.open = append(c.open, g); len(c.open) == 1 {
			time.AfterFunc(groupDelay, c.flush)
		}
	}
	g.members, g.bytes, g.waiting = append(g.members, m), g.bytes+len(m.item), g.waiting+1
	return g
}

// leave abandons an attempt. The last member to leave ends the request.
func (c *combiner) leave(g *group, m *member) Outcome {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	g.settle(m, memberAnswer{})
	if g.abort == nil {
		return OutcomeNone
	}
	if g.waiting == 0 {
		g.abort()
	}
	return OutcomeUnknown
}

func (g *group) settle(m *member, answer memberAnswer) {
	if !m.isDone {
		m.isDone = true
		g.waiting--
		m.answered <- answer
	}
}

func (g *group) settleAll(failure *Error) {
	for _, m := range g.members {
		g.settle(m, memberAnswer{failure: failure})
	}
}

func (c *combiner) flush() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, g := range c.open {
		if g.waiting < 2 {
			g.settleAll(nil)
			continue
		}
		all := g.members
		g.members = nil
		body := append(make([]byte, 0, g.bytes+len(all)+16), `{"calls":[`...)
		for _, m := range all {
			if !m.isDone {
				g.members, body = append(g.members, m), append(append(body, m.item...), ',')
			}
		}
		ctx, abort := context.WithCancel(context.Background())
		g.abort = abort
		go c.send(ctx, g, append(body[:len(body)-1], "]}"...))
	}
	c.open = nil
}

func (c *combiner) send(ctx context.Context, g *group, body []byte) {
	defer g.abort()
	hasStreamed := false
	finish := func(failure *Error) {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		if !hasStreamed && ctx.Err() == nil {
			c.pausedUntil = time.Now().Add(combiningPause)
		}
		g.settleAll(failure)
	}
	// Behind a proxy that buffers the response, a slow workflow would hold back the other results.
	unstreamed := time.AfterFunc(c.firstLineTimeout, func() {
		g.to.closeIdle()
		finish(networkError(g.to, "TIMEOUT", OutcomeUnknown, noResponseWithin(c.firstLineTimeout)))
		g.abort()
	})
	defer unstreamed.Stop()
	g.headers.Set("Content-Type", "application/json")
	g.headers.Set("Accept", combinedMediaType)
	failure := c.gateways.exchange(ctx, g.to, attempt{
		method: http.MethodPost, path: "calls", headers: g.headers, body: body,
		timeout: longPoll + attemptTimeout, members: []string{}, isValid: func() bool { return false },
		readStream: func(stream io.Reader) error {
			lines := bufio.NewReader(stream)
			if _, err := lines.ReadBytes('\n'); err != nil {
				return err
			}
			if unstreamed.Stop() {
				hasStreamed = true
			}
			return c.readAnswers(g, lines)
		},
	}, nil)
	if failure != nil && failure.Response != nil && failure.Outcome == OutcomeNone {
		failure = nil // no call has run, for example on an older gateway
	}
	finish(failure)
}

// readAnswers returns nil only when no member waits.
func (c *combiner) readAnswers(g *group, lines *bufio.Reader) error {
	for count := 1; ; count++ {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return err
		}
		var answer memberAnswer
		if decodeBody(line, &answer) != nil || answer.Status == 0 ||
			answer.Index < 0 || answer.Index >= len(g.members) {
			return errors.New("a line of the response is malformed")
		}
		if count == len(g.members) {
			_, _ = lines.ReadByte() // the end of the response frees the connection for the next call
		}
		c.mutex.Lock()
		g.settle(g.members[answer.Index], answer)
		waiting := g.waiting
		c.mutex.Unlock()
		if waiting == 0 {
			return nil
		}
	}
}
