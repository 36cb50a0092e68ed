package pawl

import (
	"context"
	"encoding/json"
	"net/http"
)

// Handler executes a step whose input and output are JSON texts.
type Handler func(ctx context.Context, step Step[json.RawMessage]) (json.RawMessage, error)

// Middleware runs around the handlers of a worker. It can change the context and the input, and
// replace the output or the error. A panic of the handler reaches it as an error.
type Middleware func(next Handler) Handler

// Use adds middleware to all handlers; the first is the outermost. Call it before [Worker.Run].
func (w *Worker) Use(middleware ...Middleware) {
	w.middleware = append(w.middleware, middleware...)
}

// Call describes a call of a client to its middleware. Only changes to Headers take effect.
type Call struct {
	// Operation is the name of the method in lower case with hyphens, such as "start" or "give-up".
	Operation string
	Namespace string
	Method    string
	// Path is relative to the namespace unless it starts with a slash.
	Path    string
	Headers http.Header
}

// Invoker makes a call, including its retries.
type Invoker func(ctx context.Context, call *Call) error

// ClientMiddleware runs around the calls of a client.
type ClientMiddleware func(next Invoker) Invoker

// Use adds middleware to all calls; the first is the outermost. Call it before the first call.
func (c *Client) Use(middleware ...ClientMiddleware) {
	c.middleware = append(c.middleware, middleware...)
}

func wrap[Inner any, Wrapper ~func(Inner) Inner](inner Inner, wrappers []Wrapper) Inner {
	for i := len(wrappers) - 1; i >= 0; i-- {
		inner = wrappers[i](inner)
	}
	return inner
}

type stepKey struct{}

// LogFields returns the names and values of workflowId, run, stepType and attempt for the step whose
// handler has this context, and otherwise nil. Pass them to With of log/slog or a similar logger.
func LogFields(ctx context.Context) []any {
	step, ok := ctx.Value(stepKey{}).(*StepInfo)
	if !ok {
		return nil
	}
	return []any{
		"workflowId", step.WorkflowID, "run", step.Run, "stepType", step.Type, "attempt", step.Attempt,
	}
}
