package workflow_test

import (
	"context"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

func TestAHandlerThatStopsAtItsTimeoutHasNotFinished(t *testing.T) {
	limited := workflow.Step[int, int]{Type: "copy", Timeout: time.Second}
	box := workflowtest.New(t, newWorker(pawl.WorkerOptions{Logf: new(lines).Logf}, subject,
		func(ctx *workflow.Context) (any, error) {
			if err := limited.Start(ctx, 100).Wait(); err != nil {
				return nil, err
			}
			return work.Start(ctx, "purge").Get()
		}))
	workflowtest.Mock(box, limited, func(ctx context.Context, step pawl.Step[int]) (int, error) {
		if workflowtest.Sleep(ctx, time.Minute) != nil {
			return 20, nil
		}
		return step.Input, nil
	})

	run := workflowtest.Start(box, subject, "main", workflow.None{})
	box.Skip(time.Hour)
	equal(t, "paused 1", run.Status(), len(box.Calls))
}
