package pawl

import (
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// A proxy's limit on the response time is remembered for this long.
	waitLimitLifetime = 5 * time.Minute
	// An earlier failure is not taken for such a limit. The limit of one second may be met early.
	waitLimitMin = 900 * time.Millisecond
	// More than any response of a gateway; it bounds what another server can make us store.
	responseBytesMax = 1 << 30
)

// gateway is one URL and the means to reach it.
type gateway struct {
	url       string
	roundTrip func(*http.Request) (*http.Response, error)
	closeIdle func()
}

// gateways makes single HTTP attempts. Requests go to one gateway until it fails.
type gateways struct {
	all       []gateway
	tokens    tokens
	headers   http.Header // the extra headers and User-Agent
	namespace string
	base      string // the path of the namespace
	current   atomic.Int32
	limit     atomic.Pointer[waitLimit]
	combiner  *combiner // nil if every attempt is a request of its own
}

// waitLimit is the longest wait that a proxy lets pass.
type waitLimit struct {
	wait  time.Duration
	until time.Time
}

// attempt is one request.
type attempt struct {
	method  string
	path    string      // relative to the namespace unless it starts with a slash
	headers http.Header // only read
	body    []byte
	timeout time.Duration // without progress, unless isHeartbeat
	wait    time.Duration // how long the gateway may hold the request
	members []string      // identify the answer; without them, the response's headers do
	isValid func() bool   // optionally checks the decoded answer further
	// readStream optionally takes a successful response of combinedMediaType.
	readStream func(io.Reader) error
	// isHeartbeat means that it times out even while its response is arriving.
	isHeartbeat bool
}

// requestHeaders adds the headers that the SDK controls to the caller's. It shares their values.
func requestHeaders(extra http.Header, token, contentType string) http.Header {
	headers := make(http.Header, 8)
	for name, values := range extra {
		switch name = http.CanonicalHeaderKey(name); name {
		case "Content-Type", "Idempotency-Key", "Prefer":
		default:
			headers[name] = values
		}
	}
	headers["Authorization"] = []string{"Bearer " + token}
	headers["Accept-Encoding"] = identity
	if contentType != "" {
		headers["Content-Type"] = []string{contentType}
	}
	return headers
}

var identity = []string{"identity"}

// send decodes the body of a successful response into out, unless out is nil.
func (g *gateways) send(ctx context.Context, a attempt, out any) *Error {
	index, sent := g.current.Load(), time.Now()
	var failure *Error
	if g.combiner != nil && isCombinable(a) {
		failure = g.combiner.exchange(ctx, &g.all[index], a, out)
	} else {
		failure = g.exchange(ctx, &g.all[index], a, out)
	}
	if failure == nil || !failure.Retryable || ctx.Err() != nil {
		return failure
	}
	g.current.CompareAndSwap(index, (index+1)%int32(len(g.all)))
	elapsed := time.Since(sent)
	wasHeld := failure.Code == "NETWORK" && failure.Outcome == OutcomeUnknown && a.wait > 0
	if wasHeld && elapsed >= waitLimitMin {
		g.limit.Store(&waitLimit{wait: elapsed / 2, until: time.Now().Add(waitLimitLifetime)})
	}
	return failure
}

// allowedWait shortens a wait that a proxy would end.
func (g *gateways) allowedWait(wait time.Duration) time.Duration {
	if limit := g.limit.Load(); limit != nil && time.Now().Before(limit.until) {
		return min(wait, limit.wait)
	}
	return wait
}

func (g *gateways) closeIdle() {
	for _, each := range g.all {
		each.closeIdle()
	}
}

// connectionTrace records how far the HTTP client got with a request.
type connectionTrace struct {
	httptrace.ClientTrace
	wanted, obtained atomic.Int32
}

func newConnectionTrace() *connectionTrace {
	trace := new(connectionTrace)
	trace.GetConn = func(string) { trace.wanted.Add(1) }
	trace.GotConn = func(httptrace.GotConnInfo) { trace.obtained.Add(1) }
	return trace
}

// isUnsent is false for a transport that reports nothing, since that may have sent the request.
func (t *connectionTrace) isUnsent() bool { return t.wanted.Load() > 0 && t.obtained.Load() == 0 }

func (g *gateways) newRequest(ctx context.Context, to *gateway, a attempt) (*http.Request, error) {
	base := g.base
	if strings.HasPrefix(a.path, "/") {
		base = ""
	}
	request, err := http.NewRequestWithContext(ctx, a.method, to.url+base+a.path, nil)
	if err != nil {
		return nil, err
	}
	request.Header = a.headers
	if host := a.headers["Host"]; len(host) > 0 {
		request.Host = host[0]
	}
	if len(a.body) > 0 { // Without GetBody, the transport cannot resend the request.
		request.Body, request.ContentLength = io.NopCloser(bytes.NewReader(a.body)), int64(len(a.body))
	}
	return request, nil
}

func (g *gateways) exchange(ctx context.Context, to *gateway, a attempt, out any) *Error {
	if err := ctx.Err(); err != nil {
		return networkError(to, "CANCELLED", OutcomeNone, err)
	}
	if events, wantsEvents := out.(*eventBody); wantsEvents {
		return g.openEvents(ctx, to, a, events)
	}
	bounded, cancel := context.WithCancel(ctx)
	defer cancel()
	timer := time.AfterFunc(a.silence(), cancel)
	defer timer.Stop()
	trace := newConnectionTrace()
	request, err := g.newRequest(httptrace.WithClientTrace(bounded, &trace.ClientTrace), to, a)
	if err != nil {
		return invalidBecause("the method or the path is malformed", err)
	}
	if len(a.body) > movedBytesMin {
		request.Body = &movingBody{ReadCloser: request.Body, timer: timer, silence: a.silence()}
	}
	response, err := to.roundTrip(request)
	if err == nil && !a.isHeartbeat {
		response.Body = &movingBody{ReadCloser: response.Body, timer: timer, silence: a.silence()}
	}
	if err == nil && a.readStream != nil && response.StatusCode == http.StatusOK &&
		strings.HasPrefix(response.Header.Get("Content-Type"), combinedMediaType) {
		err = a.readStream(io.LimitReader(response.Body, responseBytesMax))
		response.Body.Close()
		if err == nil {
			return nil
		}
	} else if err == nil {
		body := buffers.take()
		defer buffers.give(body)
		_, err = body.ReadFrom(io.LimitReader(response.Body, responseBytesMax))
		response.Body.Close()
		file, wantsFile := out.(*fileContent)
		if err == nil && wantsFile && response.StatusCode == http.StatusOK &&
			response.Header.Get("Pawl-Api") != "" {
			*file = append(fileContent{}, body.Bytes()...)
			return nil
		}
		if err == nil {
			failure := decodeResponse(to.url, response, body.Bytes(), a, out)
			if failure != nil && failure.Outcome == OutcomeNone && trace.obtained.Load() > 1 {
				failure.Outcome = OutcomeUnknown // the response speaks only of the last copy
			}
			return failure
		}
	}
	code, outcome := "NETWORK", OutcomeUnknown
	if trace.isUnsent() {
		outcome = OutcomeNone
	}
	if ctx.Err() != nil {
		return networkError(to, "CANCELLED", outcome, ctx.Err())
	}
	to.closeIdle() // they probably lead to the same failed process or firewall
	if bounded.Err() != nil {
		// The context's error would look like the expiry of the caller's context.
		if err = noResponseWithin(a.silence()); outcome == OutcomeUnknown {
			code = "TIMEOUT"
		}
	}
	return networkError(to, code, outcome, err)
}

func networkError(to *gateway, code string, outcome Outcome, cause error) *Error {
	message, wrapper := fmt.Sprintf("%s: %v", to.url, cause), new(url.Error)
	if errors.As(cause, &wrapper) { // its text repeats the URL
		message = fmt.Sprintf("%s: %v", to.url, wrapper.Err)
	}
	return &Error{Code: code, Message: message, Outcome: outcome, Retryable: true, cause: cause}
}

func isUntrusted(err error) bool {
	return errors.As(err, new(x509.UnknownAuthorityError)) ||
		errors.As(err, new(x509.HostnameError)) || errors.As(err, new(x509.CertificateInvalidError))
}

// Larger buffers are not reused, so that one large payload does not stay in memory.
const pooledBytesMax = 1 << 20

// bufferPool holds the buffers of responses.
type bufferPool struct{ pool sync.Pool }

var buffers bufferPool

// take returns an empty buffer.
func (p *bufferPool) take() *bytes.Buffer {
	if buffer, ok := p.pool.Get().(*bytes.Buffer); ok {
		return buffer
	}
	return new(bytes.Buffer)
}

func (p *bufferPool) give(buffer *bytes.Buffer) {
	if buffer.Reset(); buffer.Cap() <= pooledBytesMax {
		p.pool.Put(buffer)
	}
}
