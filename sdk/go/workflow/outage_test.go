package workflow_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	"pawl.example/pawl"
)

func TestAWorkerStopsWhileItsDeploymentHasNoAnswer(t *testing.T) {
	ctx, stop := context.WithCancel(background)
	defer stop()
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		stop()
		<-r.Context().Done()
	}))
	defer silent.Close()

	connection := pawl.Connection{URL: silent.URL, Token: "unused"}
	worker := pawl.NewWorker(pawl.WorkerOptions{Connection: connection})
	counter.Handle(worker, count)
	equal(t, "<nil>", worker.Run(ctx))
}
