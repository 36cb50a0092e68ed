package pawl

import (
	"context"

	"pawl.example/pawl/api"
)

// Generic methods, as functions. "go fix" replaces each call with that of the method.

// Execute is [Client.Execute].
//
//go:fix inline
func Execute[Output any](
	ctx context.Context, c *Client, r api.StartRequest, opts ...CallOption,
) (Output, error) {
	return c.Execute[Output](ctx, r, opts...)
}

// Result is [Workflow.Result].
//
//go:fix inline
func Result[Output any](ctx context.Context, w *Workflow) (Output, error) {
	return w.Result[Output](ctx)
}

// SignalAndWait is [Workflow.SignalAndWait].
//
//go:fix inline
func SignalAndWait[Reply any](
	ctx context.Context, w *Workflow, event api.CloudEvent, opts ...CallOption,
) (Reply, error) {
	return w.SignalAndWait[Reply](ctx, event, opts...)
}

// SignalWithStartAndWait is [Workflow.SignalWithStartAndWait].
//
//go:fix inline
func SignalWithStartAndWait[Reply any](
	ctx context.Context, w *Workflow, r api.SignalWithStartRequest, opts ...CallOption,
) (Reply, error) {
	return w.SignalWithStartAndWait[Reply](ctx, r, opts...)
}
