package pawl

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

const (
	attemptTimeout = 10 * time.Second
	// A shorter attempt would only turn an error without effect into an unknown outcome.
	attemptTimeoutMin = 2 * time.Second
	longPoll          = 20 * time.Second
	// The cluster stores the keys of starts in time order if they begin with this and the time.
	timedKeyPrefix = "pawl.timed."
)

// CallOption changes one call.
type CallOption func(*call)

// IdempotencyKey makes all calls with this key take effect at most once in 24 hours. Without it,
// each call generates a key for its own retries.
func IdempotencyKey(key string) CallOption {
	return func(c *call) { c.key = key }
}

// Traceparent passes the caller's W3C trace context to a workflow that starts.
func Traceparent(traceparent string) CallOption {
	return func(c *call) { c.traceparent = traceparent }
}

// call is a request that is tried on the gateways in turn, under one idempotency key.
type call struct {
	method, path     string
	query            url.Values
	body             any
	yaml             []byte // a body that is not JSON
	key, traceparent string
	wait             time.Duration
	persistent       bool // retry without a deadline
}

// queryOf builds a query from names and values, omitting empty values.
func queryOf(pairs ...string) url.Values {
	query := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			query.Set(pairs[i], pairs[i+1])
		}
	}
	return query
}

func (c *call) attempt() (attempt, error) {
	a := attempt{method: c.method, path: c.path}
	if !isPrintable(c.key) || !isPrintable(c.traceparent) {
		return a, invalid("an idempotency key or a traceparent must be printable ASCII")
	}
	if line := c.method + c.path; !isPrintable(line) || strings.Contains(line, " ") {
		return a, invalid("the method must be one word, and the path must be percent-encoded")
	}
	if c.method == http.MethodPost && c.path == "workflows" {
		if c.key == "" {
			c.key = fmt.Sprintf("%s%012x-%s", timedKeyPrefix, time.Now().UnixMilli(), newUUID())
		}
		if strings.HasPrefix(c.key, timedKeyPrefix) {
			a.path += "?timedKey=true" // a start has no other query
		}
	}
	if c.method != http.MethodGet {
		if c.key == "" {
			c.key = newUUID()
		}
		a.headers += "Idempotency-Key: " + c.key + "\r\n"
	}
	if c.traceparent != "" {
		a.headers += "Traceparent: " + c.traceparent + "\r\n"
	}
	if c.wait > 0 {
		a.headers += "Prefer: wait=" + strconv.Itoa(int(c.wait/time.Second)) + "\r\n"
	}
	if len(c.query) > 0 {
		a.path += "?" + c.query.Encode()
	}
	if c.yaml != nil {
		a.body, a.headers = c.yaml, a.headers+"Content-Type: application/yaml\r\n"
	} else if c.body != nil {
		a.headers += jsonHeader
		var err error
		if a.body, err = json.Marshal(c.body); err != nil {
			return a, invalid("the request cannot be serialised: " + err.Error())
		}
	}
	return a, nil
}

// do makes a call and returns its response.
func do[Response any](ctx context.Context, c *Client, r call, opts ...CallOption) (*Response, error) {
	response := new(Response)
	if err := c.do(ctx, r, response, opts); err != nil {
		return nil, err
	}
	return response, nil
}

func (c *Client) do(ctx context.Context, request call, out any, opts []CallOption) error {
	for _, option := range opts {
		option(&request)
	}
	a, err := request.attempt()
	if err != nil {
		return err
	}
	deadline, outcome := time.Now().Add(c.timeout), OutcomeNone
	for failures := 1; ; failures++ {
		if request.persistent {
			deadline = time.Now().Add(time.Hour)
		}
		a.timeout = shorter(attemptTimeout, time.Until(deadline)) + request.wait
		failure := c.gateways.send(ctx, a, out)
		if failure == nil {
			return nil
		}
		if request.method != http.MethodGet && failure.Outcome == OutcomeUnknown {
			outcome = OutcomeUnknown
		}
		pause := c.gateways.backoff(failures)
		if failure.RetryAfter > pause {
			pause = failure.RetryAfter
		}
		hasTime := time.Until(deadline)-pause > shorter(c.timeout/2, attemptTimeoutMin)
		if failure.Retryable && failure.Code != "QUOTA" && hasTime {
			if sleep(ctx, pause); ctx.Err() == nil {
				continue
			}
			failure.cause = ctx.Err()
		}
		// A gateway of release 0.2.0 reports no effect for a start whose run failed.
		if request.method != http.MethodGet && failure.Code == "WORKFLOW_FAILED" {
			failure.Outcome = OutcomeAccepted
		} else if failure.Outcome != OutcomeAccepted {
			failure.Outcome = outcome
		}
		failure.IdempotencyKey = request.key
		return failure
	}
}
