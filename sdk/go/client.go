package pawl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"log"
	"net/http"
	"regexp"
	"strconv"
	"time"

	"pawl.example/pawl/api"
)

// ClientOptions configures a [Client]. The zero value reads the environment.
type ClientOptions struct {
	Connection
	// Timeout bounds one call, including its retries. The default is 30 seconds.
	Timeout time.Duration
}

// Client starts, inspects and repairs the workflows of one namespace. It is safe for concurrent
// use. A failed call returns an [*Error].
type Client struct {
	gateways   *gateways
	timeout    time.Duration
	middleware []ClientMiddleware
}

// NewClient validates the options. It does not contact a gateway.
func NewClient(options ClientOptions) (*Client, error) {
	gateways, err := options.open()
	if err != nil {
		return nil, err
	}
	if options.Timeout <= 0 {
		options.Timeout = 30 * time.Second
	}
	if options.HTTPClient == nil { // The caller's transport may need the context of each call.
		gateways.combiner = newCombiner(gateways)
	}
	return &Client{gateways: gateways, timeout: options.Timeout}, nil
}

// Close closes the idle connections, except those of a Connection.HTTPClient.
func (c *Client) Close() { c.gateways.closeIdle() }

// Deploy deploys the YAML or JSON text of a definition.
func (c *Client) Deploy(ctx context.Context, source []byte) (*api.Deployment, error) {
	request := call{
		operation: "deploy", method: http.MethodPost, path: "definitions", members: deploymentMembers,
		raw: append([]byte{}, source...),
	}
	return do[api.Deployment](ctx, c, request)
}

// Start starts a workflow, and returns once the start is durable. The run may have failed already,
// so check the handle's Status.
func (c *Client) Start(ctx context.Context, r api.StartRequest, opts ...CallOption) (*Workflow, error) {
	request := call{
		operation: "start", method: http.MethodPost, path: "workflows", members: startMembers, body: &r,
	}
	started, err := do[api.StartedWorkflow](ctx, c, request, opts...)
	if err != nil {
		return nil, err
	}
	if started.Status == api.WorkflowStatusFaulted {
		log.Printf("pawl: workflow %q: it failed immediately; its handle has the error",
			started.WorkflowID)
	}
	return &Workflow{
		ID: started.WorkflowID, Run: started.Run, client: c,
		Status: started.Status, Error: started.Error, Existing: started.Existing,
	}, nil
}

// Execute starts a workflow and waits for its output, in one request if it finishes soon.
func (c *Client) Execute[Output any](
	ctx context.Context, r api.StartRequest, opts ...CallOption,
) (output Output, err error) {
	request := call{
		operation: "execute", method: http.MethodPost, path: "workflows", members: startMembers,
		body: &r, wait: longPoll,
	}
	started, why := new(executeResponse), newExplainer(ctx)
	defer why.stop()
	why.watch(*c.Workflow(r.WorkflowID))

	if wait := waitBeforeDeadline(ctx); r.WorkflowID == "" && wait > 0 && wait < longPoll {
		// The generated ID must arrive before the deadline, or the error could not explain the run.
		// The rest of the wait is no call of Result, which would need the permission to read.
		request.wait, request.waitsAgain = wait, func() bool {
			why.watch(*c.Workflow(started.WorkflowID))
			return started.Status != api.WorkflowStatusCompleted
		}
	}
	if err := c.do(ctx, request, started, opts); err != nil {
		return output, why.explained(ctx, err)
	}
	if started.Status == api.WorkflowStatusCompleted {
		return outputOf[Output](started.Output, "")
	}

	why.stop() // Result has its own.
	run := &Workflow{ID: started.WorkflowID, Run: started.Run, client: c}
	output, err = run.Result[Output](ctx)
	if failure, ok := errors.AsType[*Error](err); ok {
		failure.Outcome = OutcomeAccepted
	}
	return output, err
}

func outputOf[Output any](data json.RawMessage, shape string) (output Output, err error) {
	if err := decodeResult(data, &output, shape); err != nil {
		return output, fmt.Errorf("pawl: the workflow completed with an unexpected output: %w", err)
	}
	return output, nil
}

// Workflow returns a handle of the newest run with this ID. It does not contact a gateway.
func (c *Client) Workflow(id string) *Workflow { return &Workflow{ID: id, client: c} }

// Publish sends an event to all workflows that listen for it. The event is kept for later
// listeners for ttl, or for an hour if ttl is zero.
func (c *Client) Publish(
	ctx context.Context, event api.CloudEvent, ttl time.Duration, opts ...CallOption,
) (*api.EventReceipt, error) {
	request := call{
		operation: "publish", method: http.MethodPost, path: "events", members: receiptMembers,
		body: &event,
	}
	if ttl != 0 {
		request.query = queryOf("ttlMs", strconv.FormatInt(ttl.Milliseconds(), 10))
	}
	return do[api.EventReceipt](ctx, c, request, opts...)
}

// CompleteStep completes the detached step whose [StepInfo.IdempotencyKey] is key.
func (c *Client) CompleteStep(
	ctx context.Context, key string, output any, opts ...CallOption,
) (*api.FinishedStep, error) {
	return do[api.FinishedStep](ctx, c, call{
		operation: "completeStep", method: http.MethodPost, path: "steps/complete",
		members: finishedMembers, body: map[string]any{"key": key, "output": output},
	}, opts...)
}

// FailStep fails a detached step, as if its handler had returned cause.
func (c *Client) FailStep(
	ctx context.Context, key string, cause error, opts ...CallOption,
) (*api.FinishedStep, error) {
	if cause == nil {
		cause = &StepError{}
	}
	return do[api.FinishedStep](ctx, c, call{
		operation: "failStep", method: http.MethodPost, path: "steps/fail",
		members: finishedMembers,
		body:    map[string]any{"key": key, "error": json.RawMessage(problemOf(cause))},
	}, opts...)
}

// SearchOptions selects workflows.
type SearchOptions struct {
	// Query has the syntax of "pawl wf ls". An empty query matches all workflows.
	Query string
	// PageSize is the number of runs per request. The default is 50.
	PageSize int
}

// Search returns an iterator over the matching runs, newest first. It ends after an error.
func (c *Client) Search(
	ctx context.Context, options SearchOptions,
) iter.Seq2[api.WorkflowSummary, error] {
	return func(yield func(api.WorkflowSummary, error) bool) {
		request := call{
			operation: "search", method: http.MethodGet, path: "workflows", members: searchMembers,
			query: queryOf("q", options.Query),
		}
		if options.PageSize != 0 {
			request.query.Set("limit", strconv.Itoa(options.PageSize))
		}
		for {
			page, err := do[api.WorkflowList](ctx, c, request)
			if err != nil {
				yield(api.WorkflowSummary{}, err)
				return
			}
			for _, workflow := range page.Workflows {
				if !yield(workflow, nil) {
					return
				}
			}
			if page.Next == "" {
				return
			}
			request.query.Set("after", page.Next)
		}
	}
}

// Request calls any route of the HTTP API, with retries and failover. The path is percent-encoded,
// may have a query, and is relative to the namespace unless it starts with a slash. Both body and
// out may be nil.
func (c *Client) Request(
	ctx context.Context, method, path string, body, out any, opts ...CallOption,
) error {
	return c.do(ctx, call{operation: "request", method: method, path: path, body: body}, out, opts)
}

// Upload stores a file, and returns the reference that stands for it in the data of a run. The name
// and the media type may be empty.
func (c *Client) Upload(
	ctx context.Context, content []byte, name, mediaType string,
) (*api.FileReference, error) {
	if !isPrintable(mediaType) {
		return nil, invalid("a media type must be printable ASCII")
	}
	return do[api.FileReference](ctx, c, call{
		operation: "upload", method: http.MethodPost, path: "files", members: fileMembers,
		query: queryOf("name", name), raw: content, fileBytes: int64(len(content)),
		mediaType: cmp.Or(mediaType, "application/octet-stream"),
	})
}

// fileContent is an answer that is not JSON.
type fileContent []byte

var filePath = regexp.MustCompile(`^([A-Za-z0-9-]+)/([0-9a-f]{64})$`)

// Download returns the content of a stored file.
func (c *Client) Download(ctx context.Context, file api.FileReference) ([]byte, error) {
	parts := filePath.FindStringSubmatch(file.File)
	if parts == nil {
		return nil, invalid("the File of a reference must be NAMESPACE/ID")
	}
	content, err := do[fileContent](ctx, c, call{
		operation: "download", method: http.MethodGet, fileBytes: file.Size,
		path: "/v1/namespaces/" + parts[1] + "/files/" + parts[2],
	})
	if err != nil {
		return nil, err
	}
	return *content, nil
}

// HumanTaskOptions selects human tasks.
type HumanTaskOptions struct {
	// WorkflowID selects the tasks of one workflow. The default is all workflows.
	WorkflowID string
	// PageSize is the number of tasks per request. The default is 50.
	PageSize int
}

// HumanTasks returns an iterator over the caller's open human tasks by due time, without their
// Show and Form. It ends after an error.
func (c *Client) HumanTasks(
	ctx context.Context, options HumanTaskOptions,
) iter.Seq2[api.HumanTask, error] {
	return func(yield func(api.HumanTask, error) bool) {
		request := call{
			operation: "humanTasks", method: http.MethodGet, path: "tasks", members: humanTasksMembers,
			query: queryOf("workflowId", options.WorkflowID),
		}
		if options.PageSize != 0 {
			request.query.Set("limit", strconv.Itoa(options.PageSize))
		}
		for {
			page, err := do[api.HumanTaskList](ctx, c, request)
			if err != nil {
				yield(api.HumanTask{}, err)
				return
			}
			for _, task := range page.Tasks {
				if !yield(task, nil) {
					return
				}
			}
			if page.Next == "" {
				return
			}
			request.query.Set("after", page.Next)
		}
	}
}

// HumanTask returns an open human task with its Show and its Form.
func (c *Client) HumanTask(ctx context.Context, id string) (*api.HumanTask, error) {
	return do[api.HumanTask](ctx, c, call{
		operation: "humanTask", method: http.MethodGet, path: "tasks/" + segment(id),
		members: humanTaskMembers,
	})
}

// CompleteHumanTask completes a human task with the values for its form.
func (c *Client) CompleteHumanTask(
	ctx context.Context, id string, data any, opts ...CallOption,
) (*api.HumanTaskChange, error) {
	return do[api.HumanTaskChange](ctx, c, call{
		operation: "completeHumanTask", method: http.MethodPost,
		path: "tasks/" + segment(id) + "/complete", members: decisionMembers,
		body: &taskDecision{Data: data},
	}, opts...)
}
