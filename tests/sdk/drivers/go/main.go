// Command driver runs the Go SDK for the conformance suite; tests/sdk/README.md has the contract.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
)

type command struct {
	ID, PageSize, Count                int
	Op, Source, Definition, WorkflowID string
	IdempotencyKey, Type, Query, After string
	OnConflict, Method, Path, Revision string
	InputJSON, DataJSON, Key, Detail   string
	Children                           bool
	Types                              []api.HistoryEventType
	StartAt                            *time.Time
}

func raw(text string) any {
	if text == "" {
		return nil
	}
	return json.RawMessage(text)
}

func transfer(ctx context.Context, client *pawl.Client, c command) (any, error) {
	if c.Op == "upload" {
		content, err := os.ReadFile(c.Path)
		if err != nil {
			return nil, err
		}
		return client.Upload(ctx, content, c.Key, c.Type)
	}
	var file api.FileReference
	if err := json.Unmarshal([]byte(c.DataJSON), &file); err != nil {
		return nil, err
	}
	content, err := client.Download(ctx, file)
	if err != nil {
		return nil, err
	}
	return nil, os.WriteFile(c.Path, content, 0o600)
}

func search(ctx context.Context, client *pawl.Client, c command) (ids []string, err error) {
	ids = []string{}
	client.Search(ctx, pawl.SearchOptions{Query: c.Query, PageSize: c.PageSize})(
		func(found api.WorkflowSummary, failure error) bool {
			ids, err = append(ids, found.WorkflowID), failure
			return true
		})
	return ids, err
}

func humanTasks(ctx context.Context, client *pawl.Client, c command) (ids []string, err error) {
	ids = []string{}
	client.HumanTasks(ctx, pawl.HumanTaskOptions{WorkflowID: c.WorkflowID, PageSize: c.PageSize})(
		func(task api.HumanTask, failure error) bool {
			ids, err = append(ids, task.ID), failure
			return true
		})
	return ids, err
}

func follow(ctx context.Context, client *pawl.Client, c command) (any, error) {
	feed := client.Events(pawl.FeedOptions{After: c.After, Types: c.Types})
	events := make([]api.FeedEvent, c.Count)
	for i := range events {
		var err error
		if events[i], err = feed.Next(ctx); err != nil {
			return nil, err
		}
	}
	return object{"events": events, "cursor": feed.Cursor()}, nil
}

func execute(ctx context.Context, client *pawl.Client, c command) (any, error) {
	workflow := client.Workflow(c.WorkflowID)
	event := api.CloudEvent{Type: c.Type, Data: raw(c.DataJSON)}
	switch c.Op {
	case "deploy":
		return client.Deploy(ctx, []byte(c.Source))
	case "start":
		request := api.StartRequest{
			Definition: c.Definition, WorkflowID: c.WorkflowID, Input: raw(c.InputJSON),
			OnConflict: c.OnConflict, StartAt: c.StartAt,
		}
		started, err := client.Start(ctx, request, pawl.IdempotencyKey(c.IdempotencyKey))
		if err != nil {
			return nil, err
		}
		return object{
			"workflowId": started.ID, "run": started.Run, "status": started.Status,
			"existing": started.Existing, "error": started.Error,
		}, nil
	case "result":
		output, err := workflow.Result[any](ctx)
		text, _ := json.Marshal(output)
		return object{"outputJson": string(text)}, err
	case "show":
		return workflow.Show(ctx)
	case "why":
		return workflow.Why(ctx)
	case "history":
		return workflow.History(ctx)
	case "signal":
		return workflow.Signal(ctx, event)
	case "signal-with-start":
		request := api.SignalWithStartRequest{Definition: c.Definition, Event: &event}
		return workflow.SignalWithStart(ctx, request)
	case "signal-and-wait":
		reply, err := workflow.SignalAndWait[any](ctx, event)
		return object{"reply": reply}, err
	case "publish":
		return client.Publish(ctx, event, 0)
	case "completeStep":
		return client.CompleteStep(ctx, c.Key, raw(c.DataJSON))
	case "humanTasks":
		return humanTasks(ctx, client, c)
	case "humanTask":
		return client.HumanTask(ctx, c.Key)
	case "completeHumanTask":
		return client.CompleteHumanTask(ctx, c.Key, raw(c.DataJSON), pawl.Revision(c.Revision))
	case "upload", "download":
		return transfer(ctx, client, c)
	case "failStep":
		failure := &pawl.StepError{
			Type: c.Type, Detail: c.Detail, NonRetryable: true, Effect: pawl.EffectNone,
		}
		return client.FailStep(ctx, c.Key, failure.WithData("data"))
	case "cancel":
		return workflow.Cancel(ctx, api.ControlRequest{})
	case "terminate":
		return workflow.Terminate(ctx, api.ControlRequest{})
	case "delete":
		if c.Children {
			return nil, workflow.DeleteWithChildren(ctx)
		}
		return nil, workflow.Delete(ctx)
	case "pause":
		return workflow.Pause(ctx, api.ControlRequest{})
	case "resume":
		return workflow.Resume(ctx, api.ControlRequest{})
	case "retry":
		return workflow.Retry(ctx, api.RetryRequest{})
	case "settle":
		return workflow.Settle(ctx, api.SettleRequest{Effect: "none", Key: c.Key})
	case "request":
		var answer any
		err := client.Request(ctx, c.Method, c.Path, nil, &answer)
		return answer, err
	case "search":
		return search(ctx, client, c)
	case "follow":
		return nil, followWorkflow(ctx, workflow, c)
	case "followToken":
		workflow.Run = c.Key
		ttl := time.Duration(c.Count) * time.Millisecond
		options := pawl.FollowTokenOptions{TTL: ttl, Progress: true, Children: c.Children}
		return workflow.FollowToken(ctx, options)
	case "events":
		return follow(ctx, client, c)
	}
	return nil, errors.New("unknown op " + c.Op)
}

func connection() (c pawl.Connection) {
	var headers map[string]string
	_ = json.Unmarshal([]byte(os.Getenv("DRIVER_HEADERS")), &headers)
	c.Headers = &http.Header{}
	for name, value := range headers {
		c.Headers.Set(name, value)
	}
	if path := os.Getenv("DRIVER_TOKEN_FROM"); path != "" {
		c.TokenSource = pawl.TokenFunc(func(context.Context) (string, error) {
			content, err := os.ReadFile(path)
			return string(content), err
		})
	}
	return c
}

func sendOperation(next pawl.Invoker) pawl.Invoker {
	return func(ctx context.Context, call *pawl.Call) error {
		call.Headers.Set("X-Operation", call.Operation)
		return next(ctx, call)
	}
}

func describe(err error) object {
	failure := &pawl.Error{Code: "LOCAL", Outcome: pawl.OutcomeNone}
	errors.As(err, &failure)
	var cause any
	if inner := errors.Unwrap(err); inner != nil {
		cause = inner.Error()
	}
	return object{
		"code": failure.Code, "outcome": failure.Outcome, "message": err.Error(),
		"reason": failure.Reason(), "values": failure.Values(),
		"problem": failure.Problem, "cause": cause,
	}
}

func serveCommands(timeout time.Duration) error {
	client, err := pawl.NewClient(pawl.ClientOptions{Connection: connection(), Timeout: timeout})
	if err != nil {
		return err
	}
	client.Use(sendOperation)
	var printing sync.Mutex
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var c command
		if err := input.Decode(&c); err != nil {
			return err
		}
		go func() {
			value, err := execute(context.Background(), client, c)
			line := object{"id": c.ID, "ok": value}
			if err != nil {
				line = object{"id": c.ID, "error": describe(err)}
			}
			printing.Lock()
			defer printing.Unlock()
			_ = json.NewEncoder(os.Stdout).Encode(line)
		}()
	}
	return nil
}

func number(index int) int {
	value, _ := strconv.Atoi(os.Args[index])
	return value
}

func main() {
	var err error
	if os.Args[1] == "worker" {
		err = work(os.Args[2], number(3), time.Duration(number(4))*time.Millisecond)
	} else {
		err = serveCommands(time.Duration(number(2)) * time.Millisecond)
	}
	if err != nil {
		log.Fatal(err)
	}
}
