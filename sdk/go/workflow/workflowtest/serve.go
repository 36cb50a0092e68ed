package workflowtest

import (
	"context"
	"testing"
	"time"

	"pawl.example/pawl"
)

// Serve runs a worker on its real cluster until the test ends. It returns when the worker has
// deployed its functions, so that the test can start them.
func Serve(t testing.TB, worker *pawl.Worker) {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		if err := worker.Run(ctx); err != nil {
			t.Errorf("the worker has failed: %v", err)
		}
	}()
	t.Cleanup(func() { stop(); <-stopped })

	for worker.State() != pawl.WorkerServing {
		select {
		case <-stopped:
			t.FailNow()
		case <-time.After(5 * time.Millisecond):
		}
	}
}
