package function

import (
	"container/list"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/internal/bridge"
	"pawl.example/pawl/internal/exact"
)

const (
	longRunTurns = 10_000
	defectsMax   = 1000
	// How long the result of a step waits for the verdict on the turn that started the step.
	verdictWait = 50 * time.Millisecond
)

var errRules = &defect{"the run has rules that this SDK does not implement; functions in Go need " +
	"cluster version 14, and replay only the runs that Go has started"}

// Options configures a [Host].
type Options struct {
	CacheSize    int
	StallTimeout time.Duration
	Logf         func(format string, args ...any)
	// IsStrict means that the code cannot have changed, so a replay must repeat every value.
	IsStrict bool

	warnings *sync.Map // the texts of WarnOnce
}

// Host implements [bridge.Host].
type Host struct {
	registry *Registry
	options  Options

	mu       sync.Mutex
	capacity int
	runs     map[string]*entry
	cache    list.List            // the entries without an owner, least recently used first
	inFlight map[string]*entry    // by the fence of the report that owns them
	defects  map[position]*defect // They wait for a turn step.
}

// position is a run after the turn with a fence.
type position struct{ run, fence string }

// entry is a run that the host knows. Only its owner uses the journal.
type entry struct {
	run      string
	journal  *journal
	cached   *list.Element // nil while it has an owner
	released chan struct{} // created by the first goroutine that waits
	lastID   int           // the highest operation when it was last released
}

// NewHost returns a host with an empty cache.
func NewHost(registry *Registry, options Options) *Host {
	options.warnings = new(sync.Map)
	return &Host{
		registry: registry, options: options, capacity: options.CacheSize,
		runs: map[string]*entry{}, inFlight: map[string]*entry{}, defects: map[position]*defect{},
	}
}

// WarnOnce logs a warning about the code, unless the host has logged it.
func (h *Host) WarnOnce(text string) {
	if _, isKnown := h.options.warnings.LoadOrStore(text, true); !isKnown {
		h.options.Logf("pawl: %s", text)
	}
}

func (en *entry) discard() {
	if en.journal != nil {
		en.journal.execution.discard()
		en.journal = nil
	}
}

func (en *entry) invalidate() {
	if en.journal != nil {
		en.journal.isVoid = true
	}
	en.discard()
}

// Turn implements [bridge.Host].
func (h *Host) Turn(
	ctx context.Context, step bridge.Assignment, read bridge.TurnReader,
) ([]byte, error) {
	en, err := h.acquire(ctx, step.Run)
	if err != nil {
		return nil, stepErrorOf(err)
	}

	turn, err := h.resume(en, step, read)
	if h.handOver(en, step.Fence, turn, err); err != nil {
		return nil, stepErrorOf(err)
	}
	return turn, nil
}

func stepErrorOf(err error) error {
	failure := &pawl.StepError{Detail: err.Error(), Effect: pawl.EffectNone}
	if !errors.As(err, new(*defect)) {
		return failure
	}

	failure.Title, failure.NonRetryable = "Error in workflow code", true
	changed, _ := errors.AsType[*changedArguments](err)
	return failure.WithData(defectData{changed, runtimeName})
}

func (h *Host) resume(en *entry, step bridge.Assignment, read bridge.TurnReader) ([]byte, error) {
	var request struct {
		Turn, Inline int
		Fence        string
		Inputs       []*Event
	}
	if err := json.Unmarshal(step.Input, &request); err != nil {
		return nil, err
	}
	if step.Rules < bridge.Rules || request.Inline != 0 {
		return nil, errRules
	}

	if found := h.takeDefect(position{step.Run, request.Fence}); found != nil {
		return nil, found
	}

	if j := en.journal; j == nil || (j.turn == request.Turn && j.fence != request.Fence) {
		en.discard()
		fresh, run, wake := h.newJournal(step.Type), step.Run, step.Wake
		fresh.execution.onMisuse = func(found *defect) { go h.noteDefect(run, fresh, found, wake) }
		en.journal = fresh
	}

	// The cache holds only accepted turns, so the recorded ones continue it.
	j := en.journal
	for count := request.Turn; j.turn < count; {
		var page struct {
			Turns    []Turn
			Count    int
			Accepted []string
		}
		if err := read(j.turn, &page); err != nil {
			return nil, fmt.Errorf("cannot read turn %d: %w", j.turn+1, err)
		}
		if len(page.Turns) == 0 {
			return nil, fmt.Errorf("the history is missing turn %d", j.turn+1)
		}
		j.accepted = page.Accepted
		if err := j.replay(page.Turns); err != nil {
			return nil, err
		}
		if page.Count > count {
			count = page.Count
		}
	}

	if j.changed != nil {
		return nil, j.changed
	}
	if j.gainedAt > request.Turn {
		return nil, nil // An older signal, which this offer does not have, may have to come first.
	}
	return j.next(request.Inputs, false)
}

// noteDefect keeps a defect for a turn step, and asks for one. The function may have left the cache.
func (h *Host) noteDefect(run string, j *journal, found *defect, wake func(run, fence string)) {
	en, _ := h.acquire(context.Background(), run) // The fence of a turn in flight is not yet known.
	at, isValid := position{run, j.fence}, !j.isVoid && !j.isAhead
	if en.journal == j {
		en.discard()
	}

	h.mu.Lock()
	if isValid {
		if len(h.defects) == defectsMax {
			h.defects = map[position]*defect{} // Most have waited in vain, and a replay finds the others.
		}
		h.defects[at] = found
	}
	h.release(en)
	h.mu.Unlock()

	if isValid && wake != nil {
		wake(at.run, at.fence)
	}
}

func (h *Host) takeDefect(at position) *defect {
	h.mu.Lock()
	defer h.mu.Unlock()
	found := h.defects[at]
	delete(h.defects, at)
	return found
}

func (h *Host) newJournal(stepType string) *journal {
	served := h.registry.served[stepType]
	execution := newExecution(served.definition, served.version, &h.options)
	return &journal{execution: execution, signals: []string{}}
}

// Replay checks that the function of a step type repeats a run's turns. It runs no step.
func (h *Host) Replay(stepType string, turns []Turn, accepted ...string) error {
	j := h.newJournal(stepType)
	defer j.execution.discard()

	j.accepted = accepted
	if err := j.replay(turns); err != nil || j.changed == nil {
		return err
	}
	return j.changed
}

// Carry implements [bridge.Host].
func (h *Host) Carry(step bridge.Assignment, output []byte, atMs int64) []byte {
	if exact.MayBeRespelled(output) {
		return nil // The function must get the text that a replay will get.
	}

	en := h.acquireCached(step)
	if en == nil {
		return nil
	}

	var turn []byte
	var err error // A turn step meets the same defect, and reports it.
	if en.journal.canCarry(step.Operation) {
		result := Event{Input: "result", Identity: Identity{ID: step.Operation}, Value: output, At: atMs}
		turn, err = en.journal.next([]*Event{&result}, true)
	}
	h.handOver(en, step.Fence, turn, err)
	return turn
}

// Settle implements [bridge.Host].
func (h *Host) Settle(fence string, isAccepted bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	en := h.inFlight[fence]
	if en == nil {
		return
	}

	delete(h.inFlight, fence)
	if isAccepted {
		en.journal.accept(fence)
	} else {
		en.invalidate()
	}
	h.release(en)
}

// Close implements [bridge.Host]. A function that is running ends when its owner releases it.
func (h *Host) Close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.capacity = 0
	for fence, en := range h.inFlight {
		delete(h.inFlight, fence)
		h.release(en)
	}
	h.evict()
}

// acquire waits until the caller owns a run's entry.
func (h *Host) acquire(ctx context.Context, run string) (*entry, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for ctx.Err() == nil {
		en := h.runs[run]
		if en == nil {
			h.runs[run] = &entry{run: run}
			return h.runs[run], nil
		}
		if h.take(en) {
			return en, nil
		}
		h.awaitRelease(ctx, en)
	}
	return nil, ctx.Err()
}

// acquireCached returns nil unless the function of a step is cached and idle.
func (h *Host) acquireCached(step bridge.Assignment) *entry {
	h.mu.Lock()
	defer h.mu.Unlock()
	if en := h.runs[step.Run]; en != nil && en.cached == nil && en.lastID < step.Operation {
		// The assignment has overtaken the verdict on the turn that started it.
		ctx, cancel := context.WithTimeout(context.Background(), verdictWait)
		defer cancel()
		h.awaitRelease(ctx, en)
	}

	if en := h.runs[step.Run]; en != nil && h.take(en) {
		return en
	}
	return nil
}

// handOver passes an entry to the report that has its turn, or else releases it.
func (h *Host) handOver(en *entry, fence string, turn []byte, err error) {
	if err != nil {
		en.invalidate()
	} else if turn != nil && en.journal.turn == longRunTurns {
		h.options.Logf("pawl: run %s has %d turns, which slows its replay; use ContinueWith",
			en.run, longRunTurns)
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	if turn != nil {
		h.inFlight[fence] = en
	} else {
		h.release(en)
	}
}

// The caller of the remaining methods holds the lock.

func (h *Host) take(en *entry) bool {
	if en.cached == nil {
		return false
	}
	h.cache.Remove(en.cached)
	en.cached = nil
	return true
}

func (h *Host) awaitRelease(ctx context.Context, en *entry) {
	if en.released == nil {
		en.released = make(chan struct{})
	}
	released := en.released

	h.mu.Unlock()
	defer h.mu.Lock()
	select {
	case <-released:
	case <-ctx.Done():
	}
}

func (h *Host) release(en *entry) {
	if en.released != nil {
		close(en.released)
		en.released = nil
	}
	if en.journal == nil || !en.journal.isReusable() {
		en.discard()
		delete(h.runs, en.run)
		return
	}

	en.cached, en.lastID = h.cache.PushBack(en), en.journal.execution.lastID
	h.evict()
}

func (h *Host) evict() {
	for h.cache.Len() > 0 && h.cache.Len() > h.capacity {
		oldest := h.cache.Remove(h.cache.Front()).(*entry)
		oldest.discard()
		delete(h.runs, oldest.run)
	}
}
