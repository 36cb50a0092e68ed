package workflow

import (
	"time"

	"pawl.example/pawl/internal/exact"
	"pawl.example/pawl/internal/function"
)

// Human declares a human task, whose decision has a Value.
type Human[Value any] struct {
	Name string
	// Form is the JSON Schema of the value.
	Form map[string]any
	// ExceptStarter excludes the user who has started the run.
	ExceptStarter bool

	_ struct{}
}

// Task describes one human task.
type Task struct {
	Title string
	// Users and the members of Groups can decide, unless they are in ExceptUsers.
	Users, Groups, ExceptUsers []string
	// Show is data that the task displays.
	Show any

	_ struct{}
}

// Decision is the result of a human task. By is empty if an operator has skipped the task.
type Decision[Value any] struct {
	Value Value     `json:"value"`
	By    string    `json:"by"`
	At    time.Time `json:"at"`

	_ struct{}
}

// Start opens the task.
func (h Human[Value]) Start(ctx *Context, task Task) *Future[Decision[Value]] {
	return start[Decision[Value]](ctx, func(e *function.Execution) *function.Future {
		require(e, checkDeclaration[Value, None]("human task", h.Name))
		except := append([]string(nil), task.ExceptUsers...)
		if h.ExceptStarter && e.StartedBy != "" {
			except = append(except, e.StartedBy)
		}

		arguments := object{
			"title": task.Title, "users": task.Users, "groups": task.Groups, "except": except,
			"form": h.Form,
		}
		if task.Show != nil {
			arguments["show"] = e.Encode("Show", task.Show)
		}
		return e.Start(&function.Event{
			Command: "human", Identity: function.Identity{Name: h.Name},
			Arguments: e.Encode("the task", compact(arguments)),
			Origin:    exact.OriginOf(object{"show": task.Show}),
		}, function.Handling{})
	})
}
