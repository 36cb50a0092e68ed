package pawl

import (
	"context"
	"fmt"
	"log"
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
	// The transfer of a file may be this slow.
	fileBytesPerMillisecondMin = 128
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

// Revision makes CompleteHumanTask fail if the task shows other values than at this revision.
func Revision(revision string) CallOption {
	return func(c *call) {
		if decision, ok := c.body.(*taskDecision); ok {
			decision.Revision = revision
		}
	}
}

type taskDecision struct {
	Data     any    `json:"data"`
	Revision string `json:"revision,omitempty"`
}

// call is a request that is tried on the gateways in turn, under one idempotency key.
type call struct {
	operation        string
	method, path     string
	members          []string // identify the answer
	query            url.Values
	body             any
	raw              []byte // a body that is not JSON
	mediaType        string // of that body, if it is a file
	fileBytes        int64  // extend the time of an attempt
	key, traceparent string
	startedRun       string // selects this run or its continuation among the runs of a workflow ID
	wait             time.Duration
	persistent       bool // retry without a deadline
	isInternal       bool // no retry and no middleware
	// waitsAgain is asked after the first answer. If it returns true, the call repeats its request
	// with a full wait, under the same key and credential.
	waitsAgain func() bool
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

// attempt returns the request without its headers and timeout.
func (c *call) attempt() (attempt, error) {
	a := attempt{method: c.method, path: c.path, members: c.members, body: c.raw}
	if !isPrintable(c.key) || !isPrintable(c.traceparent) {
		return a, invalid("an idempotency key or a traceparent must be printable ASCII")
	}
	if line := c.method + c.path; !isPrintable(line) || strings.ContainsAny(line, " #") {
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
	if c.method != http.MethodGet && c.key == "" {
		c.key = newUUID()
	}
	if len(c.query) > 0 {
		a.path += "?" + c.query.Encode()
	}
	if c.body != nil {
		var err error
		if a.body, err = encode(c.body); err != nil {
			return a, invalidBecause("the request cannot be serialised", err)
		}
	}
	return a, nil
}

// headers returns the headers of one attempt.
func (c *call) headers(extra http.Header, token string, wait time.Duration) http.Header {
	contentType := ""
	if c.mediaType != "" {
		contentType = c.mediaType
	} else if c.raw != nil {
		contentType = "application/yaml"
	} else if c.body != nil {
		contentType = "application/json"
	}
	headers := requestHeaders(extra, token, contentType)
	if c.method != http.MethodGet {
		headers["Idempotency-Key"] = []string{c.key}
	}
	if c.startedRun != "" {
		headers["Pawl-Started-Run"] = []string{c.startedRun}
	}
	if c.traceparent != "" {
		headers["Traceparent"] = []string{c.traceparent}
	}
	if wait > 0 {
		headers["Prefer"] = []string{"wait=" + strconv.Itoa(int(wait/time.Second))}
	}
	return headers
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
	if len(c.middleware) == 0 || request.isInternal {
		return c.retry(ctx, &request, a, c.gateways.headers, out)
	}
	described := &Call{
		Operation: request.operation, Namespace: c.gateways.namespace, Method: request.method,
		Path: request.path, Headers: c.gateways.headers.Clone(),
	}
	if request.traceparent != "" {
		described.Headers.Set("Traceparent", request.traceparent)
	}
	invoked := request // a copy, so that a call without middleware stays on the stack
	invoked.traceparent = ""
	return wrap(Invoker(func(ctx context.Context, changed *Call) error {
		if err := checkHeaders(changed.Headers); err != nil {
			return err
		}
		return c.retry(ctx, &invoked, a, changed.Headers, out)
	}), c.middleware)(ctx, described)
}

// mailboxWait is how long a signal waits for a run to take a burst from its full mailbox.
const mailboxWait = 5 * time.Second

// retry makes attempts until one succeeds, an error is final, or the time is up.
func (c *Client) retry(ctx context.Context, r *call, a attempt, extra http.Header, out any) error {
	token, failure := c.gateways.tokens.get(ctx)
	if failure != nil {
		return failure
	}
	deadline, freeWait := time.Now().Add(c.timeout), r.wait
	outcome, retries := OutcomeNone, c.gateways.retries()
	hasRenewed, hasWarned, burstEnd := false, false, time.Now().Add(mailboxWait)
	for {
		a.timeout = min(attemptTimeout, c.timeout/3)
		if !r.persistent {
			a.timeout = min(a.timeout, time.Until(deadline))
		}
		if r.wait > 0 {
			a.wait = max(time.Second, c.gateways.allowedWait(r.wait).Truncate(time.Second))
			a.timeout += a.wait
		}
		a.timeout += time.Duration(r.fileBytes/fileBytesPerMillisecondMin) * time.Millisecond
		a.headers = r.headers(extra, token, a.wait)
		sent := time.Now()
		if failure = c.gateways.send(ctx, a, out); failure == nil {
			if r.waitsAgain == nil || !r.waitsAgain() {
				return nil
			}
			r.waitsAgain, r.wait, outcome = nil, longPoll, OutcomeUnknown
			deadline, freeWait = time.Now().Add(c.timeout), r.wait
			continue
		}
		// The timeout does not count one wait, so that a call can follow up on a wait that broke.
		waited := min(time.Since(sent), freeWait)
		deadline, freeWait = deadline.Add(waited), freeWait-waited
		if r.method != http.MethodGet && failure.Outcome == OutcomeUnknown {
			outcome = OutcomeUnknown
		}
		pause := retries.pauseAfter(failure)
		isBurst := failure.Reason() == "mailbox-full" && time.Until(burstEnd) > pause
		isTransient := failure.Retryable && (failure.Code != "QUOTA" || isBurst) && !retries.isUntrusted()
		// An idempotency key belongs to a credential. Under another, the call could act twice.
		if failure.Code == "UNAUTHENTICATED" && outcome == OutcomeNone && !hasRenewed {
			if next, err := c.gateways.tokens.get(ctx); err == nil && next != token {
				token, hasRenewed = next, true
				continue
			}
		}
		hasTime := time.Until(deadline)-pause > min(c.timeout/4, attemptTimeoutMin)
		if !isTransient || r.isInternal || (!hasTime && !r.persistent) {
			break
		}
		if !hasWarned && time.Now().After(deadline) && ctx.Err() == nil {
			log.Printf("pawl: %s keeps waiting for a gateway: %v", r.operation, failure)
			hasWarned = true
		}
		if sleep(ctx, pause); ctx.Err() != nil {
			failure.cause = ctx.Err()
			break
		}
	}
	if failure.Outcome != OutcomeAccepted {
		failure.Outcome = outcome
	}
	failure.IdempotencyKey = r.key
	return failure
}
