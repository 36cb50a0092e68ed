package pawl

import (
	"context"
	"net/http"
	"strconv"

	"pawl.example/pawl/api"
)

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
) func(yield func(api.HumanTask, error) bool) {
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
		body: map[string]any{"data": data},
	}, opts...)
}
