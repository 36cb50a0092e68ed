package pawl

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// The ways in which a step ends. All but revoked are reported.
const (
	completed  = "completed"
	failed     = "failed"
	returned   = "returned"
	handedOver = "handed-over"
	detached   = "detached"
	revoked    = "revoked"
)

// How long a step whose handler has met its deadline waits for the cluster to time it out.
const timeoutGrace = 10 * time.Second

// task is a step from its arrival until its report is acknowledged.
type task struct {
	*assignment
	expires    time.Time          // zero: never
	ctx        context.Context    // of the handler
	cancel     context.CancelFunc // set once the handler has started
	stopFetch  context.CancelFunc // set if the input is omitted
	cancelled  string             // revoked or handedOver
	outcome    string             // empty until the step has ended
	value      []byte             // the output or the problem
	isDelayed  bool               // a request with its report has failed
	isReplaced bool               // the gateway has rejected its first report
	isDetached atomic.Bool        // the handler has called Detach
	reports    reporter
	received   time.Time
	isTurn     bool   // it resumes a function, and needs no slot
	turn       []byte // of the report, until its verdict
}

// appendPlain appends a JSON string that needs no escapes.
func appendPlain(text []byte, value string) []byte {
	return append(append(append(text, '"'), value...), '"')
}

// appendReport appends the report of a task that has ended.
func (t *task) appendReport(text []byte) []byte {
	text = appendPlain(append(text, `{"fence":`...), t.Fence)
	text = appendPlain(append(text, `,"run":`...), t.Run)
	text = strconv.AppendInt(append(text, `,"step":`...), int64(t.Number), 10)
	text = appendPlain(append(text, `,"outcome":`...), t.outcome)
	if t.outcome == completed {
		text = append(append(text, `,"output":`...), t.value...)
	} else if t.outcome == failed {
		text = append(append(text, `,"error":`...), t.value...)
	}
	if t.turn != nil {
		text = append(append(text, `,"turn":`...), t.turn...)
	}
	return append(text, '}')
}

// tasks holds the steps of one session and runs their handlers.
type tasks struct {
	*service
	session *session
	values  context.Context // the parent of the handlers' contexts; it is never done
	// changed receives a value when a handler returns or a fence is released.
	changed chan struct{}
	// reportable receives a value when unsent is not empty.
	reportable chan struct{}
	// hasAside receives a value when aside is not empty.
	hasAside chan struct{}
	// gathering is held by the sender that takes the next batch.
	gathering sync.Mutex

	mu   sync.Mutex
	held map[string]*task
	// released has the fences released since the current poll was sent, whose response may still
	// contain them.
	released     map[string]bool
	waiting      []*task
	waitingTurns []*task
	starting     []*task // counted as running; each is about to get a goroutine
	hasSpare     bool    // a goroutine has been started, and has not taken its task yet
	unsent       []*task
	gathered     chan struct{} // see expectReports
	aside        []*task       // reports that are large, or that a proxy has rejected
	delayed      int           // the held tasks with isDelayed
	running      int
	runningTurns int // counted as running, but not as busy
	leaseUntil   time.Time
	draining     bool
}

func notify(channel chan struct{}) {
	select {
	case channel <- struct{}{}:
	default:
	}
}

// beginPoll returns the held fences and the number of slots for the next poll.
func (ts *tasks) beginPoll() (fences []string, slots int) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	for fence := range ts.released {
		delete(ts.released, fence)
	}
	fences = make([]string, 0, len(ts.held))
	for fence := range ts.held {
		fences = append(fences, fence)
	}
	if ts.draining {
		return fences, 0
	}
	return fences, ts.slots()
}

// slots is the concurrency less the handlers of other sessions. The caller holds the lock.
func (ts *tasks) slots() int {
	return ts.options.Concurrency - int(ts.busy.Load()) + ts.running - ts.runningTurns
}

// countRunning notes that a task starts or stops running. The caller holds the lock.
func (ts *tasks) countRunning(t *task, change int) {
	if ts.running += change; t.isTurn {
		ts.runningTurns += change
	} else {
		ts.busy.Add(int64(change))
	}
}

func (ts *tasks) holdsSteps() bool {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	return len(ts.held) > 0
}

// lapsed returns the running steps among revokedFences, if the lease has expired.
func (ts *tasks) lapsed(revokedFences []string) (lost []*task) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	for _, fence := range revokedFences {
		t := ts.held[fence]
		isRunning := t != nil && t.cancel != nil && t.outcome == "" && t.cancelled != revoked
		if isRunning && time.Now().After(ts.leaseUntil) {
			lost = append(lost, t)
		}
	}
	return lost
}

// endPoll applies the response to a poll.
func (ts *tasks) endPoll(steps []*assignment, revokedFences []string, leaseUntil time.Time) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	for _, fence := range revokedFences {
		t := ts.held[fence]
		if t == nil {
			continue
		}
		if t.cancelled = revoked; t.cancel != nil {
			t.cancel()
		} else if t.outcome == "" && t.InputReference != "" {
			// A transfer can outlast the step's timeout. This proves that the step has not started.
			ts.end(t, returned, nil)
		} else if t.outcome == "" {
			ts.end(t, revoked, nil)
		}
	}
	now := time.Now()
	for _, step := range steps {
		if ts.held[step.Fence] != nil || ts.released[step.Fence] {
			continue
		}
		t := &task{assignment: step, received: now}
		t.reports.session, t.reports.number, t.reports.received = ts.session, step.Number, step.Saved
		step.reporter = &t.reports
		if step.TimeoutMs != nil && *step.TimeoutMs < 1<<40 {
			t.expires = time.Now().Add(time.Duration(*step.TimeoutMs) * time.Millisecond)
		}
		ts.held[step.Fence] = t
		t.isTurn = ts.host != nil && ts.handlers[t.Type] == nil
		if t.InputReference != "" && !ts.draining {
			var ctx context.Context
			ctx, t.stopFetch = context.WithCancel(ts.session.open)
			go ts.session.awaitInput(ctx, t)
		} else {
			ts.enqueue(t)
		}
	}
	ts.leaseUntil = leaseUntil
	ts.advance()
}

// enqueue lets a task wait for its start. The caller holds the lock.
func (ts *tasks) enqueue(t *task) {
	if t.isTurn {
		ts.waitingTurns = append(ts.waitingTurns, t)
	} else {
		ts.waiting = append(ts.waiting, t)
	}
}

// advance starts or returns the steps that wait. The caller holds the lock.
func (ts *tasks) advance() {
	ts.waitingTurns, ts.waiting = ts.advanceQueue(ts.waitingTurns), ts.advanceQueue(ts.waiting)
}

// advanceQueue returns the steps that still wait.
func (ts *tasks) advanceQueue(queue []*task) []*task {
	for len(queue) > 0 {
		t, now := queue[0], time.Now()
		switch {
		case t.outcome != "":
		case ts.draining || (!t.expires.IsZero() && now.After(t.expires)):
			ts.end(t, returned, nil)
		case now.After(ts.leaseUntil) || (!t.isTurn && ts.running-ts.runningTurns >= ts.slots()):
			return queue
		default:
			t.ctx, t.cancel = context.WithCancel(ts.values)
			ts.countRunning(t, 1)
			ts.starting = append(ts.starting, t)
			ts.keepSpare()
		}
		queue[0] = nil
		queue = queue[1:]
	}
	return queue
}

// keepSpare starts the goroutine of the next task. Each goroutine starts its successor before it
// calls its handler, so quick handlers reuse a few stacks. The caller holds the lock.
func (ts *tasks) keepSpare() {
	if len(ts.starting) > 0 && !ts.hasSpare {
		ts.hasSpare = true
		go ts.execute()
	}
}

func (ts *tasks) takeStarting() *task {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	t := ts.starting[0]
	ts.starting[0] = nil
	ts.starting, ts.hasSpare = ts.starting[1:], false
	ts.keepSpare()
	if ts.isGathered() {
		notify(ts.gathered)
	}
	return t
}

// growStack enlarges a new goroutine's stack while it is empty. Growing it inside encoding/json,
// which has many frames to adjust, is several times slower.
//
//go:noinline
func growStack(index int) byte {
	var frame [3072]byte
	return frame[index]
}

func (ts *tasks) execute() {
	growStack(0)
	t := ts.takeStarting()
	ctx := context.WithValue(t.ctx, stepKey{}, &t.StepInfo)
	if !t.expires.IsZero() {
		var release context.CancelFunc
		ctx, release = context.WithDeadline(ctx, t.expires)
		defer release()
	}
	var value, turn []byte
	err := errExited
	defer func() { ts.conclude(t, value, turn, err) }()
	if t.isTurn {
		value = []byte("null")
		turn, err = ts.session.takeTurn(ctx, t)
		return
	}
	t.detached, t.arguments, t.assigned = &t.isDetached, &t.Input, t.assignment
	t.isOperation = t.Operation != 0
	step := Step[json.RawMessage]{t.Input, t.StepInfo}
	ctx = step.watchCancellation(ctx)
	value, err = ts.handlers[t.Type](ctx, step)
	if err == nil {
		ts.session.endStream(t)
		turn = ts.carry(t, value)
	}
}

// conclude ends a task whose handler has returned.
func (ts *tasks) conclude(t *task, value, turn []byte, err error) {
	outcome := completed
	if err != nil {
		ts.session.endStream(t)
		var panicked *panicError
		if t.ctx.Err() == nil || errors.As(err, &panicked) {
			ts.logFailure(t, AsStepError(err))
		}
		if !t.expires.IsZero() && !time.Now().Before(t.expires) {
			sleep(t.ctx, timeoutGrace) // the definition must see a timeout, not the context's error
		}
		outcome, value = failed, problemOf(err)
	} else if t.isDetached.Load() {
		outcome = detached
	}
	isEvidence := outcome == completed || (!t.isTurn && provesEffect(err))
	t.cancel()
	ts.mu.Lock()
	defer ts.mu.Unlock()
	// A revoked step is still reported if that is evidence of its effect.
	if (t.cancelled == revoked && !isEvidence) || (t.cancelled == handedOver && err != nil) {
		outcome = t.cancelled
	}
	if t.turn = turn; turn != nil && ts.session.open.Err() != nil {
		ts.settle(t, false) // no verdict will arrive
	}
	ts.countRunning(t, -1)
	ts.end(t, outcome, value)
	ts.advance()
	notify(ts.changed)
}

func (ts *tasks) logFailure(t *task, failure *StepError) {
	ts.options.Logf("pawl: step failed: workflowId=%q run=%s stepType=%s attempt=%d: %s",
		t.WorkflowID, t.Run, t.Type, t.Attempt, errorText(failure.Error(), errorTextBytesMax))
}

var errExited = errors.New("the handler exited its goroutine")

// end queues the report of a task. The caller holds the lock.
func (ts *tasks) end(t *task, outcome string, value []byte) {
	if t.stopFetch != nil {
		t.stopFetch()
	}
	if outcome == revoked && t.Rules != 0 && !t.isTurn {
		outcome, value = t.stoppedReport()
	}
	if t.outcome = outcome; outcome == revoked {
		ts.release(t)
		return
	}
	if t.value = value; len(value)+len(t.turn) > largeBodyBytes {
		ts.aside = append(ts.aside, t)
		notify(ts.hasAside)
		return
	}
	ts.unsent = append(ts.unsent, t)
	notify(ts.reportable)
}

// release forgets a task. The caller holds the lock.
func (ts *tasks) release(t *task) {
	if t.isDelayed {
		ts.delayed--
	}
	ts.settle(t, false)
	delete(ts.held, t.Fence)
	ts.released[t.Fence] = true
	notify(ts.changed)
}

// takeReports returns the next batch of reports, which may be empty.
func (ts *tasks) takeReports() []*task {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	count, size := 0, 0
	for _, t := range ts.unsent {
		size += len(t.value) + len(t.turn)
		isFull := count == reportsMax || (count >= largeReportsMax && size > smallBatchBytes)
		if isFull || (count > 0 && size > batchBytesMax) {
			notify(ts.reportable)
			break
		}
		count++
	}
	batch := ts.unsent[:count:count]
	ts.unsent = append([]*task(nil), ts.unsent[count:]...)
	return batch
}

// drain returns the steps that have not started, now and when they arrive.
func (ts *tasks) drain() {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	ts.draining = true
	for _, t := range ts.held {
		if t.InputReference != "" && t.cancel == nil && t.outcome == "" {
			ts.end(t, returned, nil)
		}
	}
	ts.advance()
}

// cancelAll cancels the running handlers.
func (ts *tasks) cancelAll() {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	for _, t := range ts.held {
		if t.cancel != nil && t.cancelled == "" {
			t.cancelled = handedOver
			t.cancel()
		}
	}
}

// awaitFor is await with a timeout.
func (ts *tasks) awaitFor(ctx context.Context, timeout time.Duration, done func() bool) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	ts.await(ctx, done)
}

// await waits until done returns true under the lock, or until the end of ctx.
func (ts *tasks) await(ctx context.Context, done func() bool) {
	for ctx.Err() == nil {
		ts.mu.Lock()
		isDone := done()
		ts.mu.Unlock()
		if isDone {
			return
		}
		select {
		case <-ts.changed:
		case <-ctx.Done():
		}
	}
}

// started returns the fences of the steps that have started and are not acknowledged.
func (ts *tasks) started() []string {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	fences := []string{}
	for fence, t := range ts.held {
		if t.cancel != nil {
			fences = append(fences, fence)
		}
	}
	return fences
}
