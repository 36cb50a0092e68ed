package pawl

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"pawl.example/pawl/api"
)

// A wait for a result or a reply that reaches its deadline explains what the run is waiting for.
// It asks in the background shortly before the deadline, so that it never returns late.

const (
	// A program with shorter waits is polling, and expects them to expire.
	explainedWaitMin  = time.Second + answerMargin
	explainedWaitsMax = 3
	waitTextBytesMax  = 512
	// answerMargin is the time for an answer, beyond its wait.
	answerMargin = time.Second / 2
)

// expiryOf returns the error of a call if the deadline of ctx has ended that call, or else nil.
func expiryOf(ctx context.Context, err error) *Error {
	var failure *Error
	if ctx.Err() != nil && errors.Is(err, context.DeadlineExceeded) && errors.As(err, &failure) {
		return failure
	}
	return nil
}

// explainer explains one wait. A nil explainer does nothing.
type explainer struct {
	ctx    context.Context
	cancel context.CancelFunc
	timer  *time.Timer
	clause chan string
}

// newExplainer returns nil unless ctx has a deadline that is far enough away.
func newExplainer(ctx context.Context) *explainer {
	if deadline, ok := ctx.Deadline(); !ok || time.Until(deadline) < explainedWaitMin {
		return nil
	}

	ctx, cancel := context.WithCancel(ctx)
	return &explainer{ctx: ctx, cancel: cancel, clause: make(chan string, 1)}
}

// watch schedules the request, if the handle names a run and none is scheduled yet.
func (e *explainer) watch(w Workflow) {
	if e == nil || e.timer != nil || (w.ID == "" && w.Run == "") {
		return
	}

	deadline, _ := e.ctx.Deadline()
	e.timer = time.AfterFunc(time.Until(deadline)-answerMargin, func() { e.clause <- w.waits(e.ctx) })
}

func (e *explainer) stop() {
	if e == nil {
		return
	}
	if e.cancel(); e.timer != nil {
		e.timer.Stop()
	}
}

// explained returns err. After a deadline, its message gets the explanation if that has arrived.
func (e *explainer) explained(ctx context.Context, err error) error {
	if failure := expiryOf(ctx, err); failure != nil && e != nil && len(e.clause) > 0 {
		failure.Message += <-e.clause
	}
	return err
}

// waits returns what the run is waiting for as the end of a message, or "" after an error.
func (w *Workflow) waits(ctx context.Context) string {
	request := w.call("why", http.MethodGet, "/why")
	request.isInternal = true
	why, err := do[api.Explanation](ctx, w.client, request)
	if err != nil || len(why.Waits) == 0 {
		return ""
	}

	var texts []string
	for i, wait := range why.Waits {
		if i == explainedWaitsMax {
			texts = append(texts, fmt.Sprintf("and %d more", len(why.Waits)-i))
			break
		}
		texts = append(texts, errorText(wait.Message, waitTextBytesMax))
	}
	return fmt.Sprintf("; workflow %q: %s", why.WorkflowID, strings.Join(texts, "; "))
}

// waitBeforeDeadline returns the longest wait whose answer arrives before the deadline of ctx. A
// gateway waits for whole seconds, so that can be zero.
func waitBeforeDeadline(ctx context.Context) time.Duration {
	deadline, hasDeadline := ctx.Deadline()
	if !hasDeadline {
		return longPoll
	}
	return min(longPoll, max(0, time.Until(deadline)-answerMargin).Truncate(time.Second))
}
