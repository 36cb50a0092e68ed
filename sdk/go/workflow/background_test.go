package workflow_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/internal/function"
	"pawl.example/pawl/pawltest"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

func TestAJobSleepsUntilATimeAndMayFail(t *testing.T) {
	job := subject
	job.MayFail = true
	run := beginAs(t, job, func(ctx *workflow.Context) (any, error) {
		for _, end := range []time.Time{time.Date(2026, 1, 3, 0, 0, 0, 0, time.UTC), {}} {
			if err := ctx.SleepUntil(end); err != nil {
				return nil, err
			}
		}
		return nil, fmt.Errorf("cannot convert: %w", work.Start(ctx, "bad").Wait())
	})

	run.fails("WORKFLOW_FAILED", "declined")
	equal(t, "48h0m0s", run.box.Elapsed())
}

func TestAnUndeliverableInputFailsAJobThatNeverReadsItsFuture(t *testing.T) {
	job := subject
	job.MayFail = true
	run := beginAs(t, job, func(ctx *workflow.Context) (any, error) {
		work.Start(ctx, "cut \xf0")
		return nil, nil
	})
	run.fails("WORKFLOW_FAILED", "not valid UTF-8")
}

func TestACutAttributeFailsAJob(t *testing.T) {
	job := subject
	job.MayFail = true
	run := beginAs(t, job, func(ctx *workflow.Context) (any, error) {
		ctx.SetAttributes(map[string]any{"title": "cut \xf0"})
		return nil, nil
	})
	run.fails("WORKFLOW_FAILED", "not valid UTF-8")
}

func TestAMistypedInputFailsAJob(t *testing.T) {
	job := workflow.Function[int, int]{Name: "job", Version: "1.0.0", MayFail: true}
	worker := pawl.NewWorker(pawl.WorkerOptions{})
	job.Handle(worker, func(_ *workflow.Context, pages int) (int, error) { return pages, nil })

	mistaken := workflow.Function[string, int]{Name: job.Name, Version: job.Version}
	_, err := workflowtest.Start(workflowtest.New(t, worker), mistaken, "main", "seven").Result()
	contains(t, err, "WORKFLOW_FAILED", "the input is invalid")
}

func TestAHandleSparesTheOtherStartsOfItsID(t *testing.T) {
	namespace := serve(t, func(ctx *workflow.Context) (any, error) { return nil, ctx.Sleep(time.Hour) })
	start := func() *pawl.Workflow {
		options := api.StartRequest{WorkflowID: "team", OnConflict: "queue"}
		handle, err := subject.Start(background, namespace.Client, workflow.None{}, options)
		equal(t, "<nil>", err)
		return handle
	}
	first, second, third := start(), start(), start()

	cancelled, err := third.Cancel(background, api.ControlRequest{})
	equal(t, third.Run+" <nil>", cancelled.Run, err)
	shown, err := third.Show(background)
	equal(t, "cancelled <nil>", shown.Status, err)

	_, err = first.Terminate(background, api.ControlRequest{})
	equal(t, "<nil>", err)
	_, err = first.Cancel(background, api.ControlRequest{})
	contains(t, err, "was terminated")
	_, err = first.Signal(background, api.CloudEvent{Type: "note"})
	contains(t, err, "was terminated")
	receipt, err := second.Signal(background, api.CloudEvent{Type: "note"})
	equal(t, second.Run+" <nil>", receipt.Run, err)
}

func TestAWorkerWarnsOfAScheduleWhoseFunctionIsGone(t *testing.T) {
	namespace, old := pawltest.Namespace(t), subject
	old.Name, old.Schedule = "old", &workflow.Schedule{Cron: "0 2 1 1 *"}
	source, _ := old.Definition(namespace.Connection.Namespace)
	_, err := namespace.Client.Deploy(background, source)
	equal(t, "<nil>", err)

	defer func(pauses []time.Duration) { function.OrphanPauses = pauses }(function.OrphanPauses)
	function.OrphanPauses = []time.Duration{0, 0}
	log := new(lines)
	options := pawl.WorkerOptions{Connection: namespace.Connection, Logf: log.Logf}
	workflowtest.Serve(t, newWorker(options, subject, nil))
	eventually(t, "the warning", func() bool {
		return strings.Contains(log.String(), "no worker serves old 1.0.0, which has 1 active schedule")
	})
}

func TestASignalIsRepeatedWhileTheMailboxIsFull(t *testing.T) {
	var count atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Pawl-Api", "1")
		if count.Add(1) > 1 {
			fmt.Fprint(w, `{"id":"a","source":"b","duplicate":false}`)
			return
		}
		w.WriteHeader(http.StatusTooManyRequests)
		fmt.Fprint(w, `{"code":"QUOTA","reason":"mailbox-full","status":429,"detail":"full",`+
			`"outcome":"none","retryable":true}`)
	}))
	defer server.Close()

	connection := pawl.Connection{URL: server.URL, Token: "t"}
	client, _ := pawl.NewClient(pawl.ClientOptions{Connection: connection})
	err := left.Send(background, client.Workflow("w"), 1)
	equal(t, "<nil> 2", err, count.Load())
}
