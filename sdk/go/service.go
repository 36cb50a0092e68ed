package pawl

import (
	"context"
	"sync"
	"sync/atomic"
)

// WorkerState is the state of a [Worker], for a health check.
type WorkerState string

const (
	// WorkerStarting means that no poll has been answered yet.
	WorkerStarting WorkerState = "starting"
	// WorkerServing means that the last poll was answered. Only this state means ready.
	WorkerServing WorkerState = "serving"
	// WorkerReconnecting means that the worker was serving, and its polls now fail on every gateway.
	WorkerReconnecting WorkerState = "reconnecting"
	// WorkerDraining means that the worker is finishing its steps before it stops.
	WorkerDraining WorkerState = "draining"
	// WorkerStopped means that the worker has not been started, or has stopped on request.
	WorkerStopped WorkerState = "stopped"
	// WorkerFailed means that the options are invalid, or the cluster has rejected the worker.
	WorkerFailed WorkerState = "failed"
)

// service is one call of [Worker.Run]. The cluster identifies a worker by its credential, so each
// token has a session of its own. One session takes steps, and earlier ones finish theirs.
type service struct {
	options  WorkerOptions
	handlers map[string]Handler // with their middleware
	gateways *gateways
	polls    retries      // of the session that takes steps
	busy     atomic.Int64 // the running handlers of all sessions

	healthMu sync.Mutex
	state    WorkerState
	err      error
}

func (s *service) health() (WorkerState, error) {
	if s == nil {
		return WorkerStopped, nil
	}
	s.healthMu.Lock()
	defer s.healthMu.Unlock()
	return s.state, s.err
}

func (s *service) setHealth(state WorkerState, err error) {
	s.healthMu.Lock()
	defer s.healthMu.Unlock()
	s.state, s.err = state, err
}

// notePoll records a successful poll, or the last error of an outage. It logs the changes.
func (s *service) notePoll(outage error) {
	s.healthMu.Lock()
	wasFailing := s.err != nil
	if s.err = outage; outage == nil {
		s.state = WorkerServing
	} else if s.state == WorkerServing {
		s.state = WorkerReconnecting
	}
	s.healthMu.Unlock()
	if outage != nil && !wasFailing {
		s.options.Logf("pawl: cannot poll, retrying: %v", outage)
	} else if outage == nil && wasFailing {
		s.options.Logf("pawl: the worker has reconnected")
	}
}

func (s *service) run(ctx context.Context) error {
	var err error
	if s.gateways, err = s.options.open(); err != nil {
		return err
	}
	defer s.gateways.closeIdle()
	s.polls = s.gateways.retries()
	token, failure := s.gateways.tokens.get(ctx)
	if failure != nil && ctx.Err() == nil {
		return failure
	}
	serving, stop := context.WithCancel(ctx)
	defer stop()
	var rejection *Error
	var sessions sync.WaitGroup
	for token != "" {
		current := newSession(s, token, valuesOnly{ctx})
		token, rejection = current.serve(serving)
		sessions.Add(1)
		go func(isRejected bool) {
			defer sessions.Done()
			current.finish(serving, isRejected)
		}(rejection != nil)
	}
	if rejection != nil {
		s.setHealth(WorkerFailed, rejection)
	} else {
		s.setHealth(WorkerDraining, nil)
	}
	stop()
	sessions.Wait()
	if rejection != nil {
		return rejection
	}
	return nil
}
