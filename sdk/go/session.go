package pawl

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"runtime"
	"sort"
	"sync"
	"time"
)

const (
	defaultLease = 10 * time.Second
	// Small batches let the gateway and the leader work while further handlers run.
	reportsMax        = 64
	reportRequestsMax = 4
	// After the drain timeout: the time for cancelled handlers, the last reports and the leave.
	cancelGrace  = time.Second
	flushTimeout = 2 * time.Second
	leaveTimeout = 2 * time.Second
)

// session is one run of a worker: its polls, its reports and the final leave.
type session struct {
	tasks
	gateways *gateways
	path     string
	request  pollRequest
	lease    time.Duration
}

type pollRequest struct {
	Sequence int64    `json:"sequence"`
	Types    []string `json:"types"`
	Slots    int      `json:"slots"`
	Held     []string `json:"held"`
	WaitMs   int64    `json:"waitMs"`
	Program  string   `json:"program"`
	Version  string   `json:"version"`
	Host     string   `json:"host"`
	PID      int      `json:"pid"`
}

// valuesOnly has the values of a context, but is never done.
type valuesOnly struct{ context.Context }

func (valuesOnly) Deadline() (time.Time, bool) { return time.Time{}, false }
func (valuesOnly) Done() <-chan struct{}       { return nil }
func (valuesOnly) Err() error                  { return nil }

func newSession(w *Worker, gateways *gateways) *session {
	host, _ := os.Hostname()
	request := pollRequest{
		Program: w.options.Name, Version: w.options.Version, Host: host, PID: os.Getpid(),
	}
	for stepType := range w.handlers {
		request.Types = append(request.Types, stepType)
	}
	sort.Strings(request.Types)
	return &session{
		tasks: tasks{
			worker: w, held: map[string]*task{}, released: map[string]bool{},
			changed: make(chan struct{}, 1), reportable: make(chan struct{}, 1),
		},
		gateways: gateways, path: "workers/" + newUUID(), request: request, lease: defaultLease,
	}
}

func (s *session) run(serving context.Context) error {
	s.values = valuesOnly{serving}
	open, closeSession := context.WithCancel(s.values)
	defer closeSession()
	var rejection *Error
	var group sync.WaitGroup
	start := func(f func()) {
		group.Add(1)
		go func() { defer group.Done(); f() }()
	}
	start(func() {
		defer closeSession()
		// The parked poll ends with serving, so the cluster learns of a drain immediately.
		if rejection = s.poll(serving); rejection == nil {
			s.drain()
			rejection = s.poll(open)
		}
	})
	for i := 0; i < reportRequestsMax; i++ {
		start(func() { s.report(open) })
	}
	select {
	case <-serving.Done():
	case <-open.Done():
	}
	s.drain()
	isIdle := func() bool { return s.running == 0 }
	s.await(open, s.worker.options.DrainTimeout, isIdle)
	s.cancelAll()
	s.await(s.values, cancelGrace, isIdle)
	s.await(open, flushTimeout, func() bool { return len(s.held) == s.running })
	closeSession()
	group.Wait()
	if rejection != nil {
		return rejection
	}
	s.leave()
	return nil
}

func (s *session) post(route string, body any, timeout time.Duration) attempt {
	text, _ := json.Marshal(body)
	return attempt{
		method: http.MethodPost, path: s.path + route, headers: jsonHeader, body: text,
		timeout: timeout,
	}
}

// poll polls until ctx is done, or returns the error with which the cluster rejects the worker.
func (s *session) poll(ctx context.Context) *Error {
	for failures := 0; ctx.Err() == nil; {
		failure := s.pollOnce(ctx)
		if failure == nil && failures > 2 {
			s.worker.options.Logf("pawl: the worker has reconnected")
		}
		if failure == nil || ctx.Err() != nil {
			failures = 0
			continue
		}
		// A proxy in front of restarting gateways may answer with any status for a while.
		code := failure.Code
		if !failure.Retryable && code != "STALE" && code != "NETWORK" && code != "INTERNAL" {
			return failure
		}
		if failures++; failures == 3 {
			s.worker.options.Logf("pawl: cannot poll, retrying: %s: %s", code, failure.Message)
		}
		sleep(ctx, shorter(s.gateways.backoff(failures), s.lease/10))
	}
	return nil
}

func (s *session) pollOnce(ctx context.Context) *Error {
	var response pollResponse
	// The bounds leave time to abandon a silent gateway and renew the lease through another.
	s.request.Sequence++
	s.request.Held, s.request.Slots = s.beginPoll()
	s.request.WaitMs = (s.lease / 5).Milliseconds()
	sent := time.Now()
	request := s.post("/poll", &s.request, s.lease*45/100)
	if failure := s.gateways.send(ctx, request, &response); failure != nil {
		return failure
	}
	s.lease = time.Duration(response.LeaseMs) * time.Millisecond
	s.endPoll(response.Steps, response.Revoked, sent.Add(s.lease))
	return nil
}

// report sends batches of reports until ctx is done.
func (s *session) report(ctx context.Context) {
	for {
		select {
		case <-s.reportable:
			runtime.Gosched() // handlers that are about to return join this batch
			s.deliver(ctx, s.takeReports())
		case <-ctx.Done():
			return
		}
	}
}

// deliver sends reports until each is acknowledged. Only an acknowledgement releases a fence.
func (s *session) deliver(ctx context.Context, batch []*task) {
	for failures, replaced := 0, false; len(batch) > 0 && ctx.Err() == nil; failures++ {
		if failures > 0 {
			sleep(ctx, s.gateways.backoff(failures))
		}
		var failure *Error
		if batch, failure = s.sendReports(ctx, batch); failure == nil ||
			(failure.Code != "INVALID" && failure.Code != "LIMIT") {
			continue
		}
		// One report spoils the request. Find it, and fail its step instead.
		if half := len(batch) / 2; half > 0 {
			s.deliver(ctx, batch[:half])
			batch, failures = batch[half:], -1
		} else if !replaced {
			problem := problemOf(finalError("the handler's result was rejected: " + failure.Message))
			s.mu.Lock()
			batch[0].outcome, batch[0].value, replaced = failed, problem, true
			s.mu.Unlock()
		}
	}
}

// sendReports returns the reports that must be sent again.
func (s *session) sendReports(ctx context.Context, batch []*task) ([]*task, *Error) {
	body := buffers.take()
	defer buffers.give(body)
	*body = append(*body, `{"reports":[`...)
	for _, t := range batch {
		*body = append(t.appendReport(*body), ',')
	}
	request := s.post("/reports", nil, attemptTimeout)
	request.body = append((*body)[:len(*body)-1], "]}"...)
	var response reportsResponse
	if failure := s.gateways.send(ctx, request, &response); failure != nil {
		return batch, failure
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var again []*task
	for i, t := range batch {
		if i < len(response.Results) && !response.Results[i].Retryable {
			s.release(t)
		} else {
			again = append(again, t)
		}
	}
	return again, nil
}

// leave ends the session, so that its remaining steps go to other workers and cost no attempt.
func (s *session) leave() {
	ctx, cancel := context.WithTimeout(s.values, leaveTimeout)
	defer cancel()
	for failures := 1; ctx.Err() == nil; failures++ {
		s.request.Sequence++
		body := map[string]any{"sequence": s.request.Sequence, "started": s.started()}
		failure := s.gateways.send(ctx, s.post("/leave", body, leaveTimeout/2), nil)
		if failure == nil || !failure.Retryable {
			return
		}
		sleep(ctx, shorter(s.gateways.backoff(failures), leaveTimeout/10))
	}
}
