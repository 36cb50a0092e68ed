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
	lanes            map[*gateway]lanes
	groupDelay       time.Duration
	firstLineTimeout time.Duration
	inFlight         atomic.Int32

	mutex sync.Mutex
	open  map[*group]bool
}

func newCombiner(g *gateways) *combiner {
	c := &combiner{gateways: g, lanes: map[*gateway]lanes{}, open: map[*group]bool{},
		groupDelay: groupDelay, firstLineTimeout: firstLineTimeout}
	for i := range g.all {
		c.lanes[&g.all[i]] = newLanes(&g.all[i])
	}
	return c
}

// group is the attempts of one request. The combiner's mutex guards it.
type group struct {
	lane      *lane
	isDelayed bool
	headers   http.Header // those that the attempts share
	members   []*member
	bytes     int
	waiting   int                // members that have neither left nor been answered
	abort     context.CancelFunc // nil until the group is sent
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

func isStart(a attempt) bool {
	path, _, _ := strings.Cut(a.path, "?")
	return path == "workflows" && a.method == http.MethodPost
}

// withoutWait returns an attempt that is answered immediately. Its caller then asks again.
func withoutWait(a attempt) attempt {
	a.wait, a.headers = 0, a.headers.Clone()
	a.headers.Del("Prefer")
	return a
}

func isCombinable(a attempt) bool {
	if a.members == nil {
		return false
	}
	path, _, _ := strings.Cut(a.path, "?")
	_, rest, _ := strings.Cut(path, "/")
	_, action, _ := strings.Cut(rest, "/")
	return action == "result" || action == "signals" || action == "signal-with-start" || isStart(a)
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
		name == "Content-Type" || name == "Pawl-Started-Run"
}

func (g *group) accepts(l *lane, headers http.Header) bool {
	if g.lane != l || len(g.members) >= groupCallsMax || g.bytes >= groupBytesMax {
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
	add(`,"startedRun":`, a.headers.Get("Pawl-Started-Run"))
	if len(a.body) > 0 {
		item = append(append(item, `,"body":`...), a.body...)
	}
	return append(item, '}')
}

// exchange makes the attempt, alone or in a group.
func (c *combiner) exchange(ctx context.Context, to *gateway, a attempt, out any) *Error {
	l := c.lanes[to].of(a)
	if len(a.body) > combinedBytesMax {
		return c.alone(ctx, l, a, out)
	}
	defer c.inFlight.Add(-1)
	if c.inFlight.Add(1) <= singleCallsMax || ctx.Err() != nil || c.isPaused(l) {
		return c.alone(ctx, l, a, out)
	}
	delay := l.extraDelay()
	if delay > 0 && a.wait > 0 && isStart(a) {
		return c.exchange(ctx, to, withoutWait(a), out)
	}
	m := &member{item: itemOf(a), answered: make(chan memberAnswer, 1)}
	g := c.join(l, delay, a.headers, m)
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
			return c.alone(ctx, l, a, out)
		}
		failure := decodeResponse(to.url, &http.Response{StatusCode: answer.Status}, answer.Body, a, out)
		if failure != nil {
			failure.RetryAfter = time.Duration(answer.RetryAfterMs) * time.Millisecond
		}
		return failure
	}
}

// alone makes the attempt in a request of its own. A wait never queues behind other waits.
func (c *combiner) alone(ctx context.Context, l *lane, a attempt, out any) *Error {
	if l.requests.Add(1) > waitConnectionsMax && a.wait > 0 {
		l.requests.Add(-1)
		return c.exchange(ctx, l.to, withoutWait(a), out)
	}
	defer l.requests.Add(-1)
	queued := time.Now()
	if failure := l.acquire(ctx, a.timeout); failure != nil {
		return failure
	}
	defer l.release()
	a.timeout -= time.Since(queued)
	return c.gateways.exchange(ctx, l.to, a, out)
}

func noResponseWithin(timeout time.Duration) error {
	return fmt.Errorf("no response within %v: %w", timeout.Round(time.Millisecond),
		os.ErrDeadlineExceeded)
}

func (c *combiner) isPaused(l *lane) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return time.Now().Before(l.pausedUntil)
}

func (c *combiner) join(l *lane, extraDelay time.Duration, headers http.Header, m *member) *group {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	var g *group
	for open := range c.open {
		if open.isDelayed == (extraDelay > 0) && open.accepts(l, headers) {
			g = open
			break
		}
	}
	if g == nil {
		opened := &group{lane: l, isDelayed: extraDelay > 0, headers: sharedHeaders(headers)}
		time.AfterFunc(c.groupDelay+extraDelay, func() { c.flush(opened) })
		g, c.open[opened] = opened, true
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

func (c *combiner) flush(g *group) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	delete(c.open, g)
	if g.waiting < 2 {
		g.settleAll(nil)
		return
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

func (c *combiner) send(ctx context.Context, g *group, body []byte) {
	defer g.abort()
	g.lane.requests.Add(1)
	defer g.lane.requests.Add(-1)
	to, hasStreamed := g.lane.to, false
	finish := func(failure *Error) {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		isUnsent := failure != nil && failure.Outcome == OutcomeNone
		if !hasStreamed && !isUnsent && ctx.Err() == nil {
			g.lane.pausedUntil = time.Now().Add(combiningPause)
		}
		g.settleAll(failure)
	}
	// Behind a proxy that buffers the response, a slow workflow would hold back the other results.
	unstreamed := time.AfterFunc(c.firstLineTimeout, func() {
		to.closeIdle()
		finish(networkError(to, "TIMEOUT", OutcomeUnknown, noResponseWithin(c.firstLineTimeout)))
		g.abort()
	})
	defer unstreamed.Stop()
	g.headers.Set("Content-Type", "application/json")
	g.headers.Set("Accept", combinedMediaType)
	failure := c.gateways.exchange(ctx, to, attempt{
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
		failure = nil // no call has run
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
