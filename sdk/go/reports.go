package pawl

import (
	"context"
	"runtime"
	"time"
)

const (
	reportBytesTypical = 160 // without the output or the problem
	gatherTimeout      = time.Millisecond
)

// report sends batches of reports until ctx is done.
func (s *session) report(ctx context.Context) {
	for ctx.Err() == nil {
		s.deliver(ctx, s.gather(ctx))
	}
}

// gather waits for the next batch, which may be empty. The senders take turns, so that they do not
// split the reports of one poll into small requests.
func (ts *tasks) gather(ctx context.Context) []*task {
	ts.gathering.Lock()
	defer ts.gathering.Unlock()
	select {
	case <-ts.reportable:
	case <-ctx.Done():
		return nil
	}
	if gathered := ts.expectReports(); gathered != nil {
		timer := time.NewTimer(gatherTimeout)
		defer timer.Stop()
		select {
		case <-gathered:
		case <-timer.C:
		}
	}
	runtime.Gosched() // handlers that are about to return join this batch
	return ts.takeReports()
}

// isGathered reports whether the batch is full, or no handler is about to start. The caller holds
// the lock.
func (ts *tasks) isGathered() bool { return len(ts.starting) == 0 || len(ts.unsent) >= reportsMax }

// expectReports returns a channel that receives a value once isGathered, or nil if it already is.
func (ts *tasks) expectReports() chan struct{} {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	if ts.gathered = nil; !ts.isGathered() {
		ts.gathered = make(chan struct{}, 1)
	}
	return ts.gathered
}

// deliver sends reports until each is acknowledged or set aside. Only an acknowledgement releases a
// fence.
func (s *session) deliver(ctx context.Context, batch []*task) {
	for retries := s.gateways.retries(); len(batch) > 0 && ctx.Err() == nil; {
		var failure *Error
		switch batch, failure = s.sendReports(ctx, batch); {
		case failure == nil:
		case failure.foreignStatus/100 == 4 && failure.RetryAfter == 0:
			s.setAside(batch, nil)
			return
		case isRejection(failure) && len(batch) > 1: // One report spoils the request. Find it.
			half := len(batch) / 2
			s.deliver(ctx, batch[:half])
			batch = batch[half:]
		default:
			sleep(ctx, retries.pauseAfter(failure))
		}
	}
}

func isRejection(failure *Error) bool { return failure.Code == "INVALID" || failure.Code == "LIMIT" }

// reportSingly sends the reports that were set aside, in turn, until ctx is done. Neither a long
// upload nor a report to which a proxy objects may hold back the others.
func (s *session) reportSingly(ctx context.Context) {
	for retries := s.gateways.retries(); ctx.Err() == nil; {
		t := s.takeAside()
		if t == nil {
			select {
			case <-s.hasAside:
			case <-ctx.Done():
			}
		} else if again, failure := s.sendReports(ctx, []*task{t}); failure != nil {
			s.setAside(nil, again)
			sleep(ctx, retries.pauseAfter(failure))
		} else {
			retries = s.gateways.retries()
		}
	}
}

// sendReports returns the reports that must be sent again, with the reason.
func (s *session) sendReports(ctx context.Context, batch []*task) ([]*task, *Error) {
	size := 0
	for _, t := range batch {
		size += len(t.value) + len(t.turn) + reportBytesTypical
	}
	body := append(make([]byte, 0, size), `{"reports":[`...)
	for _, t := range batch {
		body = append(t.appendReport(body), ',')
	}
	request := s.post("/reports", append(body[:len(body)-1], "]}"...), attemptTimeout)
	request.members = reportsMembers
	var response reportsResponse
	request.isValid = func() bool { return response.answers(batch) }
	if failure := s.gateways.send(ctx, request, &response); failure != nil {
		if isRejection(failure) && len(batch) == 1 && s.dropTurn(batch[0], failure) {
			return s.sendReports(ctx, batch)
		}
		s.noteReportFailure(ctx, batch, failure)
		return batch, failure
	}
	for i, t := range batch {
		if result := response.Results[i]; result.Code == "OK" && result.Detail != "" {
			s.logFailure(t, undeliverable(result.Detail))
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var again []*task
	for i, t := range batch {
		if response.Results[i].Retryable {
			again = append(again, t)
		} else {
			s.settle(t, response.Results[i].Turn == "accepted")
			s.release(t)
		}
	}
	if again != nil {
		return again, &Error{Retryable: true}
	}
	return nil, nil
}

// noteReportFailure logs the first failure while reports are delayed. If the gateway has rejected a
// single report, its step fails instead.
func (s *session) noteReportFailure(ctx context.Context, batch []*task, failure *Error) {
	if isRejection(failure) {
		if t := batch[0]; len(batch) == 1 && !t.isReplaced {
			replacement := finalError("the handler's result was rejected: " + failure.Message)
			if t.outcome == completed {
				replacement = undeliverable(replacement.Detail)
			}
			s.logFailure(t, replacement)
			s.mu.Lock()
			defer s.mu.Unlock()
			t.outcome, t.value, t.isReplaced = failed, problemOf(replacement), true
		}
		return
	}
	s.mu.Lock()
	isFirst := s.delayed == 0
	for _, t := range batch {
		if !t.isDelayed {
			t.isDelayed, s.delayed = true, s.delayed+1
		}
	}
	s.mu.Unlock()
	if isFirst && ctx.Err() == nil {
		s.options.Logf("pawl: cannot report results, retrying: %v", failure)
	}
}

// setAside queues reports for reportSingly. Those that have not failed alone go first.
func (ts *tasks) setAside(first, last []*task) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	ts.aside = append(append(append([]*task(nil), first...), ts.aside...), last...)
	notify(ts.hasAside)
}

// takeAside returns the next report for reportSingly, or nil. It does not repeat that of a revoked
// step.
func (ts *tasks) takeAside() *task {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	for len(ts.aside) > 0 {
		t := ts.aside[0]
		if ts.aside = ts.aside[1:]; t.cancelled != revoked || !t.isDelayed {
			return t
		}
		ts.release(t)
	}
	return nil
}
