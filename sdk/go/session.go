package pawl

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"os"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	defaultLease      = 10 * time.Second
	reportsMax        = 256
	reportRequestsMax = 4
	// Larger reports gain little from a long batch, which a proxy might reject.
	largeReportsMax = 64
	smallBatchBytes = 256 << 10
	batchBytesMax   = largeBodyBytes - 64<<10
	// After the drain timeout: the time for cancelled handlers, the last reports and the leave.
	cancelGrace  = time.Second
	flushTimeout = 2 * time.Second
	leaveTimeout = 2 * time.Second
)

// session is the work under one credential and worker ID: its polls, its reports and the final leave.
type session struct {
	tasks
	token   string
	headers atomic.Pointer[http.Header]
	path    string
	request pollRequest
	lease   time.Duration
	streams streams

	open  context.Context // done once the session sends no more polls and reports
	close context.CancelFunc
	group sync.WaitGroup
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

func newSession(owner *service, token string, values context.Context) *session {
	host, _ := os.Hostname()
	request := pollRequest{
		Program: owner.options.Name, Version: owner.options.Version, Host: host, PID: os.Getpid(),
	}
	for stepType := range owner.handlers {
		request.Types = append(request.Types, stepType)
	}
	if owner.functions != nil {
		request.Types = append(request.Types, owner.functions.Types()...)
	}
	sort.Strings(request.Types)
	s := &session{
		tasks: tasks{
			service: owner, values: values, held: map[string]*task{}, released: map[string]bool{},
			changed: make(chan struct{}, 1), reportable: make(chan struct{}, 1),
			hasAside: make(chan struct{}, 1),
		},
		path: "workers/" + newUUID(), request: request, lease: defaultLease,
	}
	s.session = s
	s.streams.changed = make(chan struct{}, 1)
	s.useToken(token)
	s.open, s.close = context.WithCancel(values)
	return s
}

func (s *session) useToken(token string) {
	headers := requestHeaders(s.gateways.headers, token, "application/json")
	headers.Set("Pawl-Large-Values", "true")
	s.token = token
	s.headers.Store(&headers)
}

// identityOf returns what two tokens of one credential share: a JWT's issuer and subject, or the
// token.
func identityOf(token string) [2]string {
	var claims struct{ Iss, Sub string }
	if parts := strings.Split(token, "."); len(parts) == 3 {
		payload, err := base64.RawURLEncoding.DecodeString(parts[1])
		if err == nil && json.Unmarshal(payload, &claims) == nil && claims.Iss != "" && claims.Sub != "" {
			return [2]string{claims.Iss, claims.Sub}
		}
	}
	return [2]string{token}
}

func (s *session) start(loop func(context.Context)) {
	s.group.Add(1)
	go func() { defer s.group.Done(); loop(s.open) }()
}

// serve takes steps until ctx is done, the source has the next token, or the cluster rejects the
// worker. The parked poll ends with ctx, so the cluster learns of a drain immediately.
func (s *session) serve(ctx context.Context) (next string, rejection *Error) {
	for i := 0; i < reportRequestsMax; i++ {
		s.start(s.report)
	}
	s.start(s.reportSingly)
	s.start(s.sendProgress)
	s.start(s.sendChunks)
	for hasToken := true; ; {
		state, _ := s.health()
		failure := s.poll(ctx, state == WorkerServing)
		if ctx.Err() != nil {
			return "", nil
		}
		if failure == nil {
			s.polls = s.gateways.retries()
			s.notePoll(nil)
		} else {
			pause := s.pauseAfter(&s.polls, failure)
			isDenied := failure.Code == "UNAUTHENTICATED" || failure.Code == "FORBIDDEN"
			mayBeRotated := isDenied && s.gateways.tokens.source != nil
			if (isFinal(failure) && !mayBeRotated) || (s.polls.isUntrusted() && state == WorkerStarting) {
				return "", failure
			}
			if s.polls.isOutage() {
				s.notePoll(failure)
			}
			sleep(ctx, pause)
		}
		next, failure = s.gateways.tokens.get(ctx)
		if failure == nil && next != s.token && ctx.Err() == nil {
			if identityOf(next) != identityOf(s.token) {
				return next, nil
			}
			s.useToken(next)
		}
		if failure != nil && hasToken && ctx.Err() == nil {
			s.options.Logf("pawl: the worker keeps its token: %v", failure)
		}
		hasToken = failure == nil
	}
}

// isFinal reports whether the cluster would reject further polls in the same way.
func isFinal(failure *Error) bool {
	return !failure.Retryable && failure.Code != "STALE" && failure.Code != "INTERNAL"
}

// pauseAfter returns the pause after a failed poll, which must not cost the lease of held steps.
func (s *session) pauseAfter(retries *retries, failure *Error) time.Duration {
	pause := retries.pauseAfter(failure)
	if s.holdsSteps() {
		return min(pause, s.lease/3)
	}
	return pause
}

// keepLease polls during a drain until ctx is done. It closes the session if that is rejected.
func (s *session) keepLease(ctx context.Context) {
	for retries := s.gateways.retries(); ctx.Err() == nil; {
		switch failure := s.poll(ctx, true); {
		case failure == nil:
			retries = s.gateways.retries()
		case isFinal(failure):
			if s.holdsSteps() {
				s.options.Logf("pawl: cannot finish the steps that have started: %v", failure)
			}
			s.close()
		default:
			sleep(ctx, s.pauseAfter(&retries, failure))
		}
	}
}

// finish completes the steps that have started, and leaves. The drain timeout starts when serving is
// done.
func (s *session) finish(serving context.Context, isRejected bool) {
	s.drain()
	if isRejected {
		s.close()
	}
	s.start(s.keepLease)
	untilStopped, cancel := context.WithCancel(serving)
	defer cancel()
	go func() { <-s.open.Done(); cancel() }()
	isReported := func() bool { return len(s.held) == 0 }
	s.await(untilStopped, isReported)
	s.awaitFor(s.open, s.options.DrainTimeout, isReported)
	s.cancelAll()
	s.awaitFor(s.values, cancelGrace, func() bool { return s.running == 0 })
	s.awaitFor(s.open, flushTimeout, func() bool { return len(s.held) == s.running })
	isRejected = s.open.Err() != nil
	s.close()
	s.group.Wait()
	s.abandonTurns()
	if !isRejected {
		s.leave()
	}
}

func (s *session) post(route string, body []byte, timeout time.Duration) attempt {
	return attempt{
		method: http.MethodPost, path: s.path + route, headers: *s.headers.Load(), body: body,
		timeout: timeout,
	}
}

// poll does not count one stale poll as a failure: the leader has only seen it twice, because a
// gateway or a proxy has repeated it.
func (s *session) poll(ctx context.Context, waits bool) *Error {
	failure := s.pollOnce(ctx, waits)
	if failure != nil && failure.Code == "STALE" {
		return s.pollOnce(ctx, false)
	}
	return failure
}

// pollOnce sends one poll and applies its response.
func (s *session) pollOnce(ctx context.Context, waits bool) *Error {
	// The bounds leave time to abandon a silent gateway and renew the lease through another.
	var wait time.Duration
	if waits {
		wait = s.gateways.allowedWait(s.lease / 5)
	}
	s.request.Sequence++
	s.request.Held, s.request.Slots = s.beginPoll()
	s.request.WaitMs = wait.Milliseconds()
	body, _ := json.Marshal(&s.request)
	var response pollResponse
	request, sent := s.post("/poll", body, s.lease*45/100), time.Now()
	request.wait, request.members, request.isValid = wait, pollMembers, response.isValid
	request.isHeartbeat = true
	if failure := s.gateways.send(ctx, request, &response); failure != nil {
		return failure
	}
	s.lease = time.Duration(response.LeaseMs) * time.Millisecond
	for _, t := range s.lapsed(response.Revoked) {
		s.options.Logf("pawl: lost the lease on the step %s of the workflow %q", t.Type, t.WorkflowID)
	}
	s.endPoll(response.Steps, response.Revoked, sent.Add(s.lease))
	return nil
}

// leave ends the session, so that its remaining steps go to other workers and cost no attempt.
func (s *session) leave() {
	ctx, cancel := context.WithTimeout(s.values, leaveTimeout)
	defer cancel()
	for retries := s.gateways.retries(); ctx.Err() == nil; {
		s.request.Sequence++
		body, _ := json.Marshal(map[string]any{"sequence": s.request.Sequence, "started": s.started()})
		failure := s.gateways.send(ctx, s.post("/leave", body, leaveTimeout/2), nil)
		if failure == nil || !failure.Retryable {
			return
		}
		sleep(ctx, min(retries.pauseAfter(failure), leaveTimeout/10))
	}
}
