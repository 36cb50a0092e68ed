package pawl

import (
	"context"
	"sync/atomic"
)

// cancellation is the context of a handler. It records whether the handler can have seen its end.
type cancellation struct {
	context.Context
	// isWatched is set by a call of Done, which every derived context and every client makes.
	isWatched atomic.Bool
	isSeen    atomic.Bool
}

// Done implements [context.Context].
func (c *cancellation) Done() <-chan struct{} {
	c.isWatched.Store(true)
	return c.Context.Done()
}

// Err implements [context.Context].
func (c *cancellation) Err() error {
	err := c.Context.Err()
	if err != nil {
		c.isSeen.Store(true)
	}
	return err
}

// watchCancellation returns the context for the handler of this step.
func (s *StepInfo) watchCancellation(ctx context.Context) context.Context {
	s.cancellation = &cancellation{Context: ctx}
	return s.cancellation
}

// checkNotStopped fails if the handler may have returned early because its context is done. That
// includes the step's deadline, which can pass before the cluster revokes the step.
func (s StepInfo) checkNotStopped() error {
	c := s.cancellation
	if c != nil && (c.isSeen.Load() || (c.isWatched.Load() && c.Context.Err() != nil)) {
		return &StepError{
			Status: 500, Title: "Step cancelled", Effect: EffectUnknown,
			Detail: "the handler has seen its cancellation, so its work may be incomplete",
		}
	}
	return nil
}
