package pawl

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand"
	"net/http"
	"net/http/httptrace"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"pawl.example/pawl/api"
)

// gateways makes single HTTP attempts. Requests go to one gateway until it fails.
type gateways struct {
	urls          []string
	authorization string
	base          string // the path of the namespace
	transport     *http.Transport
	current       atomic.Int32
}

type attempt struct {
	method  string
	path    string // relative to the namespace unless it starts with a slash
	header  http.Header
	body    []byte
	timeout time.Duration
}

// send decodes the body of a successful response into out, unless out is nil.
func (g *gateways) send(ctx context.Context, a attempt, out any) *Error {
	index := g.current.Load()
	failure := g.exchange(ctx, g.urls[index], a, out)
	if failure != nil && failure.Retryable && ctx.Err() == nil {
		g.current.CompareAndSwap(index, (index+1)%int32(len(g.urls)))
	}
	return failure
}

func (g *gateways) newRequest(ctx context.Context, url string, a attempt) (*http.Request, error) {
	if !strings.HasPrefix(a.path, "/") {
		url += g.base
	}
	request, err := http.NewRequestWithContext(ctx, a.method, url+a.path, bytes.NewReader(a.body))
	if err != nil {
		return nil, err
	}
	request.Header["Authorization"] = []string{g.authorization}
	if a.body != nil {
		request.Header["Content-Type"] = []string{"application/json"}
	}
	for name, values := range a.header {
		request.Header[name] = values
	}
	return request, nil
}

func (g *gateways) exchange(parent context.Context, url string, a attempt, out any) *Error {
	ctx, cancel := context.WithTimeout(parent, a.timeout)
	defer cancel()
	// The transport may resend a request by itself, so its last error or response does not show
	// the outcome. The request may have taken effect on every connection that it got.
	var connections atomic.Int32
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connections.Add(1) }}
	request, err := g.newRequest(httptrace.WithClientTrace(ctx, trace), url, a)
	if err != nil {
		return invalid(err.Error())
	}
	response, err := g.transport.RoundTrip(request)
	var body []byte
	if err == nil {
		body, err = readBody(response)
	}
	if err == nil {
		failure := decodeResponse(url, response, body, out)
		if failure != nil && connections.Load() > 1 && failure.Code != "WORKFLOW_FAILED" {
			failure.Outcome = OutcomeUnknown
		}
		return failure
	}
	failure := &Error{Code: "NETWORK", Outcome: OutcomeNone, Retryable: true, cause: err}
	if connections.Load() > 0 {
		failure.Outcome = OutcomeUnknown
	}
	if parent.Err() != nil {
		failure.Code, failure.cause = "CANCELLED", parent.Err()
	} else if ctx.Err() != nil && connections.Load() > 0 {
		failure.Code = "TIMEOUT"
	}
	failure.Message = url + ": " + failure.cause.Error()
	return failure
}

func readBody(response *http.Response) ([]byte, error) {
	defer response.Body.Close()
	if response.ContentLength < 0 || response.ContentLength > 16<<20 {
		return io.ReadAll(response.Body)
	}
	body := make([]byte, response.ContentLength)
	_, err := io.ReadFull(response.Body, body)
	return body, err
}

func decodeResponse(url string, response *http.Response, body []byte, out any) *Error {
	status := response.StatusCode
	if status < 300 && (out == nil || status == http.StatusNoContent || decode(body, out) == nil) {
		return nil
	}
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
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
	if problem.Outcome == string(OutcomeNone) {
		failure.Outcome = OutcomeNone
	}
	return failure
}

// decode is json.Unmarshal, but keeps the numbers in interface values exact.
func decode(data []byte, out any) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	return decoder.Decode(out)
}

// backoff is the pause after this many consecutive failures. Each gateway is tried once without one.
func (g *gateways) backoff(failures int) time.Duration {
	if failures%len(g.urls) != 0 {
		return 0
	}
	pause := time.Second
	if rounds := failures / len(g.urls); rounds < 6 {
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
