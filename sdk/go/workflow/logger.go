package workflow

import (
	"context"
	"log/slog"
)

// Logger returns [slog.Default] with the attributes workflowId and run. It is silent in replays.
func (ctx *Context) Logger() *slog.Logger {
	handler := replayFilter{slog.Default().Handler(), ctx}
	return slog.New(handler).With("workflowId", ctx.WorkflowID(), "run", ctx.Run())
}

type replayFilter struct {
	slog.Handler
	function *Context
}

func (f replayFilter) Enabled(ctx context.Context, level slog.Level) bool {
	return !f.function.IsReplaying() && f.Handler.Enabled(ctx, level)
}

func (f replayFilter) WithAttrs(attributes []slog.Attr) slog.Handler {
	return replayFilter{f.Handler.WithAttrs(attributes), f.function}
}

func (f replayFilter) WithGroup(name string) slog.Handler {
	return replayFilter{f.Handler.WithGroup(name), f.function}
}
