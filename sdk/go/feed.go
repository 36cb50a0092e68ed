package pawl

import (
	"context"
	"net/http"
	"strings"

	"pawl.example/pawl/api"
)

// FeedOptions selects history events.
type FeedOptions struct {
	// After is the [Feed.Cursor] of an earlier feed, or "now". The default is the oldest event.
	After      string
	Types      []api.HistoryEventType
	Definition string
}

// Feed reads the history events of all workflows in log order. It is not safe for concurrent use.
type Feed struct {
	client             *Client
	types, definition  string
	unread             []api.FeedEvent
	pageStart, pageEnd string
	knownGap           string
	started, hasMore   bool
}

// Events returns the event feed of the namespace. It does not contact a gateway.
func (c *Client) Events(options FeedOptions) *Feed {
	types := make([]string, len(options.Types))
	for i, name := range options.Types {
		types[i] = string(name)
	}
	return &Feed{
		client: c, types: strings.Join(types, ","), definition: options.Definition,
		pageEnd: options.After,
	}
}

// Cursor returns the position to store after processing an event. Resuming from it may repeat
// events, but skips none.
func (f *Feed) Cursor() string {
	if len(f.unread) > 0 {
		return f.pageStart
	}
	return f.pageEnd
}

// Next waits for the next event, and reconnects as needed. It returns the code "FEED_MISSING" if
// unread events may have been deleted, and "FEED_RESTORED" if the cluster was restored from a
// backup. Call it again to continue after any error.
func (f *Feed) Next(ctx context.Context) (api.FeedEvent, error) {
	var pace pacer
	for len(f.unread) == 0 {
		if err := f.fetch(ctx); err != nil {
			return api.FeedEvent{}, err
		}
		if len(f.unread) == 0 && !f.hasMore {
			pace.pause(ctx)
		}
	}
	event := f.unread[0]
	f.unread = f.unread[1:]
	return event, nil
}

func (f *Feed) fetch(ctx context.Context) error {
	after, knownGap := f.pageEnd, f.knownGap
	request := call{
		operation: "events", method: http.MethodGet, path: "events", members: feedMembers,
		persistent: f.started,
	}
	request.query = queryOf("after", after, "types", f.types, "definition", f.definition)
	if f.started { // The first page does not wait: a retry of the wait would move "now".
		request.wait = longPoll
	}
	page, err := do[api.FeedPage](ctx, f.client, request)
	if err != nil {
		return err
	}
	f.unread, f.pageStart, f.pageEnd = page.Events, after, page.Next
	f.knownGap, f.started, f.hasMore = page.MissingUpToIndex, true, page.HasMore
	if page.RestoredToIndex != "" {
		message := "the cluster was restored to log index " + page.RestoredToIndex
		return &Error{Code: "FEED_RESTORED", Message: message, Outcome: OutcomeNone}
	}
	if after != "" && f.knownGap != "" && f.knownGap != knownGap {
		message := "events up to log index " + f.knownGap + " may have been deleted"
		return &Error{Code: "FEED_MISSING", Message: message, Outcome: OutcomeNone}
	}
	return nil
}
