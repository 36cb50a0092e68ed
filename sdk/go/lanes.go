package pawl

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

const (
	writeConnectionsMax = 64
	pollConnectionsMax  = 16
	waitConnectionsMax  = 256
	crowdedRequests     = 128
	delayPerRequest     = 4 * time.Millisecond
	extraDelayMax       = 250 * time.Millisecond
)

// lane is the requests of one kind to one gateway. Lanes share neither a request nor a limit, so
// that waits cannot hold back starts.
type lane struct {
	to          *gateway
	slots       chan struct{} // one for each attempt that is sent alone
	requests    atomic.Int32  // single and combined, including those that wait for a slot
	pausedUntil time.Time     // guarded by the combiner's mutex
}

// lanes belong to one gateway. A poll asks for a result or a reply without waiting for it.
type lanes struct{ writes, polls, waits *lane }

func newLanes(to *gateway) lanes {
	with := func(slots int) *lane { return &lane{to: to, slots: make(chan struct{}, slots)} }
	return lanes{with(writeConnectionsMax), with(pollConnectionsMax), with(waitConnectionsMax)}
}

func (all lanes) of(a attempt) *lane {
	switch {
	case a.wait > 0:
		return all.waits
	case a.method == http.MethodGet || strings.Contains(a.path, "?reply=true"):
		return all.polls
	default:
		return all.writes
	}
}

// extraDelay keeps the groups of a crowded lane open for longer, so that calls that arrive one by
// one also share requests.
func (l *lane) extraDelay() time.Duration {
	excess := time.Duration(l.requests.Load() - crowdedRequests)
	return min(max(excess*delayPerRequest, 0), extraDelayMax)
}

// acquire takes a slot. It leaves at least half of the timeout for the request.
func (l *lane) acquire(ctx context.Context, timeout time.Duration) *Error {
	select {
	case l.slots <- struct{}{}:
		return nil
	default:
	}
	timer := time.NewTimer(timeout / 2)
	defer timer.Stop()
	select {
	case l.slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return networkError(l.to, "CANCELLED", OutcomeNone, ctx.Err())
	case <-timer.C:
		return networkError(l.to, "NETWORK", OutcomeNone, errors.New("all connections are busy"))
	}
}

func (l *lane) release() { <-l.slots }
