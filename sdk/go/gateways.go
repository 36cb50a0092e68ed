package pawl

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand"
	"net/http"
	"net/url"
	"os"
	"reflect"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"pawl.example/pawl/api"
)

// gateways makes single HTTP attempts. Requests go to one gateway until it fails.
type gateways struct {
	pools   []*links
	token   string
	base    string // the path of the namespace
	current atomic.Int32
}

// attempt is one request. Only its body may contain control characters.
type attempt struct {
	method  string
	path    string // relative to the namespace unless it starts with a slash
	headers string // lines that end in CRLF
	body    []byte
	timeout time.Duration
}

const jsonHeader = "Content-Type: application/json\r\n"

// send decodes the body of a successful response into out, unless out is nil.
func (g *gateways) send(ctx context.Context, a attempt, out any) *Error {
	index := g.current.Load()
	failure := g.exchange(ctx, g.pools[index], a, out)
	if failure != nil && failure.Retryable && ctx.Err() == nil {
		g.current.CompareAndSwap(index, (index+1)%int32(len(g.pools)))
	}
	return failure
}

func (g *gateways) closeIdle() {
	for _, pool := range g.pools {
		pool.closeIdle()
	}
}

// appendRequest appends the head and the body of a request.
func (g *gateways) appendRequest(text []byte, pool *links, a attempt) []byte {
	base := g.base
	if strings.HasPrefix(a.path, "/") {
		base = ""
	}
	for _, part := range [...]string{
		a.method, " ", pool.url.EscapedPath(), base, a.path, " HTTP/1.1\r\nHost: ", pool.url.Host,
		"\r\nAuthorization: Bearer ", g.token, "\r\n", a.headers, "Content-Length: ",
	} {
		text = append(text, part...)
	}
	text = strconv.AppendInt(text, int64(len(a.body)), 10)
	return append(append(text, "\r\n\r\n"...), a.body...)
}

func (g *gateways) exchange(ctx context.Context, pool *links, a attempt, out any) *Error {
	code, outcome, deadline := "NETWORK", OutcomeNone, time.Now().Add(a.timeout)
	var l *link
	err := ctx.Err()
	if err == nil {
		l, err = pool.take(ctx, deadline)
	}
	if err == nil {
		buffer := buffers.take()
		defer buffers.give(buffer)
		*buffer = g.appendRequest(*buffer, pool, a)
		var head responseHead
		if head, err = pool.roundTrip(ctx, l, buffer, deadline); err == nil {
			return decodeResponse(pool.url, head, *buffer, out)
		}
		if outcome = OutcomeUnknown; errors.Is(err, os.ErrDeadlineExceeded) {
			code = "TIMEOUT"
		}
	}
	if ctx.Err() != nil {
		code, err = "CANCELLED", ctx.Err()
	}
	message := fmt.Sprintf("%s: %v", pool.url, err)
	return &Error{Code: code, Message: message, Outcome: outcome, Retryable: true, cause: err}
}

// decodeResponse keeps no reference to body.
func decodeResponse(url *url.URL, head responseHead, body []byte, out any) *Error {
	status := head.status
	if status < 300 && (out == nil || status == http.StatusNoContent || decodeBody(body, out) == nil) {
		return nil
	}
	seconds, _ := strconv.Atoi(head.retryAfter)
	failure := &Error{Outcome: OutcomeUnknown, RetryAfter: time.Duration(seconds) * time.Second}
	var problem api.Problem
	_ = json.Unmarshal(body, &problem) // a member of an unexpected type does not hide the others
	if status < 300 || problem.Code == "" {
		// A proxy answered, or a server that is not a gateway.
		failure.Code = "NETWORK"
		failure.Message = fmt.Sprintf("%s answered HTTP %d with an unexpected body", url, status)
		failure.Retryable = status >= 500 || status == 408 || status == 429
		if status == http.StatusRequestEntityTooLarge {
			failure.Code = "LIMIT"
		}
		if status >= 300 && status < 500 {
			failure.Outcome = OutcomeNone
		}
		return failure
	}
	failure.Code, failure.Message, failure.Response = problem.Code, problem.Detail, &problem
	failure.Retryable, failure.Problem = problem.Retryable, problem.Error
	if problem.Code == "WORKFLOW_FAILED" && failure.Problem == nil {
		failure.Problem = &api.WorkflowError{}
	}
	if stated := Outcome(problem.Outcome); stated == OutcomeNone || stated == OutcomeAccepted {
		failure.Outcome = stated
	}
	return failure
}

func decodeBody(body []byte, out any) error {
	if response, ok := out.(scannable); ok {
		if scan(body, response) {
			return nil
		}
		partial := reflect.ValueOf(out).Elem()
		partial.Set(reflect.Zero(partial.Type()))
	}
	return decode(body, out)
}

// backoff is the pause after this many consecutive failures. Each gateway is tried once without one.
func (g *gateways) backoff(failures int) time.Duration {
	if failures%len(g.pools) != 0 {
		return 0
	}
	pause := time.Second
	if rounds := failures / len(g.pools); rounds < 6 {
		pause = 25 * time.Millisecond << rounds
	}
	return pause/2 + time.Duration(rand.Int63n(int64(pause/2)))
}

func shorter(a, b time.Duration) time.Duration {
	if a < b {
		return a
	}
	return b
}

// sleep returns early if ctx is done.
func sleep(ctx context.Context, duration time.Duration) {
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}
