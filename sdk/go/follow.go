package pawl

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"pawl.example/pawl/api"
)

const (
	eventsMediaType = "text/event-stream"
	// A gateway sends a comment every 15 seconds.
	silenceMax = 45 * time.Second
	// More than any event of a gateway.
	eventBytesMax = 16 << 20
)

// FollowTokenOptions limits a token for one workflow.
type FollowTokenOptions struct {
	// TTL is the time until the token expires. The default is an hour.
	TTL time.Duration
	// Progress lets the token also show the progress of steps.
	Progress bool
	// Children lets the token also show the chunks of awaited descendants.
	Children bool

	_ struct{}
}

// FollowToken issues a token with which a browser can follow this workflow, and do nothing else.
func (w *Workflow) FollowToken(
	ctx context.Context, options FollowTokenOptions,
) (*api.FollowToken, error) {
	body := map[string]any{"progress": options.Progress}
	if options.TTL != 0 {
		body["ttlMs"] = options.TTL.Milliseconds()
	}
	if options.Children {
		body["children"] = true
	}
	if w.Run != "" {
		body["run"] = w.Run
	}

	return do[api.FollowToken](ctx, w.client, call{
		operation: "follow-token", method: http.MethodPost, body: body,
		path:    "workflows/" + segment(w.ID) + "/follow-tokens",
		members: []string{"token", "expiresAt", "path"},
	})
}

// Follow calls visit with the status, the state, the steps' progress and chunks, and the result. It
// returns nil after the result, or the first error of visit. It reconnects through an outage of any
// length, and misses and repeats no chunk.
func (w *Workflow) Follow(ctx context.Context, visit func(api.FollowEvent) error) error {
	return w.follow(ctx, "", visit)
}

// FollowWithChildren is [Workflow.Follow] with the progress and the chunks of awaited descendants.
func (w *Workflow) FollowWithChildren(ctx context.Context, visit func(api.FollowEvent) error) error {
	return w.follow(ctx, "true", visit)
}

func (w *Workflow) follow(
	ctx context.Context, children string, visit func(api.FollowEvent) error,
) error {
	request := (&Workflow{ID: w.ID, Run: w.Run}).call("follow", http.MethodGet, "/follow")
	f := follower{visit: visit}
	var pace pacer

	for !f.isFinished {
		pace.pause(ctx)
		request.query = queryOf("after", f.cursor, "children", children)
		body, err := do[eventBody](ctx, w.client, request)
		if err != nil {
			return err
		}

		request.persistent = true // Only the first connection has the client's timeout.
		if err := f.read(body); err != nil {
			return err
		}
	}
	return nil
}

type follower struct {
	visit      func(api.FollowEvent) error
	cursor     string
	isFinished bool
}

// read takes the complete events of one connection. A broken connection is no error.
func (f *follower) read(body *eventBody) error {
	defer body.close()
	lines, fields := bufio.NewScanner(body), map[string]string{}
	lines.Buffer(nil, eventBytesMax)

	for !f.isFinished && lines.Scan() {
		if name, value, _ := strings.Cut(lines.Text(), ":"); lines.Text() != "" {
			fields[name] = strings.TrimPrefix(value, " ")
			continue
		}

		if err := f.take(fields["event"], fields["id"], []byte(fields["data"])); err != nil {
			return err
		}
		fields = map[string]string{}
	}
	return nil
}

func (f *follower) take(name, id string, data []byte) error {
	if name == "problem" {
		// After the other problems, the next connection can succeed, perhaps with a newer token.
		failure := problemError(data)
		if failure != nil && !failure.Retryable && failure.Code != "UNAUTHENTICATED" {
			return failure
		}
	}
	if id == "" || len(data) == 0 {
		return nil
	}

	var event api.FollowEvent
	if err := decode(data, &event); err != nil {
		return invalidBecause("an event does not match its type", err)
	}
	f.cursor, f.isFinished = id, name == "result"
	return f.visit(event)
}

// eventBody is the open body of a response with server-sent events.
type eventBody struct {
	body    io.ReadCloser
	silence *time.Timer // cancels the request
	cancel  context.CancelFunc
}

func (b *eventBody) Read(buffer []byte) (int, error) {
	b.silence.Reset(silenceMax)
	defer b.silence.Stop()
	return b.body.Read(buffer)
}

func (b *eventBody) close() {
	b.silence.Stop()
	b.cancel()
	if b.body != nil {
		b.body.Close()
	}
}

// openEvents is an exchange whose timeout ends with the headers.
func (g *gateways) openEvents(ctx context.Context, to *gateway, a attempt, out *eventBody) *Error {
	open, cancel := context.WithCancel(ctx)
	*out = eventBody{silence: time.AfterFunc(a.timeout, cancel), cancel: cancel}

	a.headers.Set("Accept", eventsMediaType)
	request, err := g.newRequest(open, to, a)
	if err != nil {
		out.close()
		return invalidBecause("the method or the path is malformed", err)
	}

	response, err := to.roundTrip(request)
	if err != nil {
		out.close()
		if ctx.Err() != nil {
			return networkError(to, "CANCELLED", OutcomeNone, ctx.Err())
		}
		to.closeIdle()
		if errors.Is(err, context.Canceled) { // by the timer, not by the caller
			err = noResponseWithin(a.timeout)
		}
		return networkError(to, "NETWORK", OutcomeNone, err)
	}

	out.body = response.Body
	if response.StatusCode == http.StatusOK &&
		strings.HasPrefix(response.Header.Get("Content-Type"), eventsMediaType) {
		return nil
	}

	defer out.close()
	text, _ := io.ReadAll(io.LimitReader(response.Body, eventBytesMax))
	a.isValid = func() bool { return false } // Only an error can be JSON.
	return decodeResponse(to.url, response, text, a, nil)
}
