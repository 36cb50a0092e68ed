package pawl

import (
	"context"
	"math/rand/v2"
	"time"
)

const retryAfterMax = time.Minute

// retries counts consecutive failures. A round is one attempt on each gateway.
type retries struct {
	gateways   int
	failures   int
	untrusted  int           // the latest failures that an untrusted certificate caused
	retryAfter time.Duration // the longest in this round
}

func (g *gateways) retries() retries { return retries{gateways: len(g.all)} }

// pauseAfter counts a failure, and returns the pause before the next attempt.
func (r *retries) pauseAfter(failure *Error) time.Duration {
	if r.untrusted++; !isUntrusted(failure) {
		r.untrusted = 0
	}
	r.retryAfter = max(r.retryAfter, failure.RetryAfter)
	if r.failures++; r.failures%r.gateways != 0 {
		return 0
	}
	pause, requested := time.Second, min(r.retryAfter, retryAfterMax)
	if rounds := r.failures / r.gateways; rounds < 6 {
		pause = 25 * time.Millisecond << rounds
	}
	r.retryAfter = 0
	return max(requested, pause/2+rand.N(pause/2))
}

// isOutage reports whether every gateway has failed.
func (r *retries) isOutage() bool { return r.failures >= r.gateways }

// isUntrusted reports whether no gateway has a trusted certificate.
func (r *retries) isUntrusted() bool { return r.untrusted >= r.gateways }

// pacer spaces out waits that return early without news, as behind a proxy that removes Prefer.
type pacer struct {
	interval time.Duration
	earliest time.Time
}

// pause returns immediately the first time, after a full wait, and when ctx is done.
func (p *pacer) pause(ctx context.Context) {
	sleep(ctx, time.Until(p.earliest))
	p.interval = min(max(2*p.interval, 50*time.Millisecond), time.Second)
	p.earliest = time.Now().Add(p.interval)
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
