package pawl

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"pawl.example/pawl/internal/bridge"
)

const concurrencyMax = 4096

// WorkerOptions configures a [Worker]. The zero value reads the environment.
type WorkerOptions struct {
	Connection
	// Concurrency is the number of steps that run at once. The default is 16.
	Concurrency int
	// DrainTimeout is how long handlers may take to finish when the worker stops.
	// The default is 25 seconds.
	DrainTimeout time.Duration
	// Name and Version appear in "pawl worker ls". The default name is that of the program.
	Name, Version string
	// Logf receives connection problems and the failures of steps. The default is [log.Printf].
	Logf func(format string, args ...any)
	// CacheSize is the number of suspended workflow functions that the worker keeps, each with one
	// goroutine. It replays the others when they resume. The default is 2,000; -1 keeps none.
	CacheSize int
	// StallTimeout is how long a workflow function may compute or block between two waits, before
	// its run gets an incident. The default is 10 seconds.
	StallTimeout time.Duration
}

// Worker executes the steps of workflows.
type Worker struct {
	options    WorkerOptions
	handlers   map[string]Handler
	middleware []Middleware
	functions  bridge.Functions // nil without any
	latest     atomic.Pointer[service]
}

// NewWorker returns a worker without handlers. [Worker.Run] validates the options.
func NewWorker(options WorkerOptions) *Worker {
	if options.Concurrency == 0 {
		options.Concurrency = 16
	}
	if options.DrainTimeout == 0 {
		options.DrainTimeout = 25 * time.Second
	}
	if options.Name == "" && len(os.Args) > 0 {
		options.Name = filepath.Base(os.Args[0])
	}
	if options.Logf == nil {
		options.Logf = log.Printf
	}
	return &Worker{options: options, handlers: map[string]Handler{}}
}

// Handle registers the handler of a step type. Call it before [Worker.Run]. It panics if the type
// already has a handler.
//
// Each call of a handler has its own goroutine. Its context has the step's deadline, and is cancelled
// when the step is revoked or the drain times out. Input that cannot be decoded fails the step with a
// validation error, and a panic with a runtime error.
func Handle[Input, Output any](
	w *Worker, stepType string, handler func(context.Context, Step[Input]) (Output, error),
) {
	w.register(stepType, typed(handler, ""))
}

func (w *Worker) register(stepType string, handler Handler) {
	if w.handlers[stepType] != nil {
		panic(fmt.Sprintf("pawl: the step type %q already has a handler", stepType))
	}
	w.handlers[stepType] = handler
}

// Run serves steps until ctx is done, then drains and returns nil. It reconnects after any outage.
// It returns an [*Error] if the options are invalid or the cluster rejects the worker.
func (w *Worker) Run(ctx context.Context) error {
	s := &service{options: w.options, handlers: map[string]Handler{}, state: WorkerStarting}
	for stepType, handler := range w.handlers {
		s.handlers[stepType] = withMiddleware(handler, w.middleware)
	}
	s.functions = w.functions
	w.latest.Store(s)
	var err error
	if len(w.handlers) == 0 && w.functions == nil {
		err = invalid("the worker has no handler; call Handle first")
	} else if w.options.Concurrency < 1 || w.options.Concurrency > concurrencyMax {
		err = invalid(fmt.Sprintf("Concurrency must be from 1 to %d", concurrencyMax))
	} else {
		err = s.run(ctx)
	}
	if err != nil {
		s.setHealth(WorkerFailed, err)
	} else {
		s.setHealth(WorkerStopped, nil)
	}
	return err
}

// State returns the state of the worker. It is safe for concurrent use.
func (w *Worker) State() WorkerState {
	state, _ := w.latest.Load().health()
	return state
}

// Err returns the reason for [WorkerFailed], or the error of the last poll while the worker is
// starting or reconnecting. Otherwise it returns nil.
func (w *Worker) Err() error {
	_, err := w.latest.Load().health()
	return err
}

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
	options   WorkerOptions
	handlers  map[string]Handler // with their middleware
	functions bridge.Functions
	host      bridge.Host // nil without functions
	gateways  *gateways
	polls     retries      // of the session that takes steps
	busy      atomic.Int64 // the running handlers of all sessions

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
	if s.functions != nil {
		if err := s.deploy(ctx); err != nil || ctx.Err() != nil {
			return err
		}
		s.host = s.functions.Open()
		defer s.host.Close()

		watching, stopWatching := context.WithCancel(ctx)
		defer stopWatching()
		go s.functions.WatchOrphans(watching)
	}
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
		current := newSession(s, token, context.WithoutCancel(ctx))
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
