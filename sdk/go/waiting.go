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

const (
	// explainTimeout is the longest time by which the explanation exceeds the caller's deadline.
	explainTimeout    = time.Second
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

// explained returns err. After a deadline, it tries once to add the run's waits to the message.
func (w *Workflow) explained(ctx context.Context, err error) error {
	failure := expiryOf(ctx, err)
	if failure == nil || (w.ID == "" && w.Run == "") {
		return err
	}

	ctx, cancel := context.WithTimeout(valuesOnly{ctx}, explainTimeout)
	defer cancel()
	request := w.call("why", http.MethodGet, "/why")
	request.isOptional = true
	why, unexplained := do[api.Explanation](ctx, w.client, request)
	if unexplained != nil || len(why.Waits) == 0 {
		return err
	}

	var texts []string
	for i, wait := range why.Waits {
		if i == explainedWaitsMax {
			texts = append(texts, fmt.Sprintf("and %d more", len(why.Waits)-i))
			break
		}
		texts = append(texts, errorText(wait.Message, waitTextBytesMax))
	}
	failure.Message += fmt.Sprintf("; workflow %q: %s", why.WorkflowID, strings.Join(texts, "; "))
	return err
}

// waitBeforeDeadline returns the longest wait whose answer arrives before the deadline of ctx. A
// gateway waits for whole seconds, so that can be zero.
func waitBeforeDeadline(ctx context.Context) time.Duration {
	deadline, hasDeadline := ctx.Deadline()
	if !hasDeadline {
		return longPoll
	}
	return shorter(longPoll, longer(0, time.Until(deadline)-answerMargin).Truncate(time.Second))
}
