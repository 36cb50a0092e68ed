package workflow

import (
	"context"
	"iter"
	"net/http"
	"net/url"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/internal/function"
)

// ScheduleHandle addresses one schedule. Only a schedule with a key can be set or deleted.
type ScheduleHandle[Input any] struct {
	client *pawl.Client
	name   string
}

// ScheduleFor returns a handle of the schedule with this key, such as the ID of a customer. It does
// not contact a gateway.
func (f Function[Input, Output]) ScheduleFor(c *pawl.Client, key string) ScheduleHandle[Input] {
	return ScheduleHandle[Input]{c, f.Name + ":" + key}
}

// OwnSchedule returns a handle of [Function.Schedule].
func (f Function[Input, Output]) OwnSchedule(c *pawl.Client) ScheduleHandle[Input] {
	return ScheduleHandle[Input]{c, f.Name}
}

// Schedules returns an iterator over the schedules of the function. It ends after an error.
func (f Function[Input, Output]) Schedules(
	ctx context.Context, c *pawl.Client,
) iter.Seq2[api.Schedule, error] {
	return func(yield func(api.Schedule, error) bool) {
		for query := (url.Values{"definition": {f.Name}}); ; {
			var page api.ScheduleList
			if err := c.Request(ctx, http.MethodGet, "schedules?"+query.Encode(), nil, &page); err != nil {
				yield(api.Schedule{}, err)
				return
			}

			for _, schedule := range page.Schedules {
				if !yield(schedule, nil) {
					return
				}
			}
			if page.Next == "" {
				return
			}
			query.Set("after", page.Next)
		}
	}
}

// Set creates the schedule, or replaces its settings. It always starts the latest release. A paused
// schedule stays paused, and unchanged timing keeps the next start.
func (h ScheduleHandle[Input]) Set(
	ctx context.Context, s Schedule, opts ...pawl.CallOption,
) (*api.Schedule, error) {
	input, err := function.EncodeWhole(s.Input)
	if err == nil {
		err = checkData[Input](input)
	}
	if err != nil {
		return nil, &pawl.Error{
			Code: "INVALID", Outcome: pawl.OutcomeNone,
			Message: "the Input of " + h.name + " does not have the function's type: " + err.Error(),
		}
	}

	return h.send(ctx, http.MethodPut, "", opts, compact(object{
		"cron": s.Cron, "everyMs": milliseconds(s.Every), "timeZone": s.TimeZone,
		"overlap": s.Overlap, "catchUpMs": milliseconds(s.CatchUp), "input": input,
	}))
}

// Show returns the settings, the next start and the counters.
func (h ScheduleHandle[Input]) Show(ctx context.Context) (*api.Schedule, error) {
	return h.send(ctx, http.MethodGet, "", nil, nil)
}

// Pause starts nothing until Resume.
func (h ScheduleHandle[Input]) Pause(
	ctx context.Context, opts ...pawl.CallOption,
) (*api.Schedule, error) {
	return h.send(ctx, http.MethodPost, "/pause", opts, nil)
}

// Resume continues at the next scheduled time. Missed starts are not made up.
func (h ScheduleHandle[Input]) Resume(
	ctx context.Context, opts ...pawl.CallOption,
) (*api.Schedule, error) {
	return h.send(ctx, http.MethodPost, "/resume", opts, nil)
}

// Trigger starts one additional workflow now.
func (h ScheduleHandle[Input]) Trigger(
	ctx context.Context, opts ...pawl.CallOption,
) (*pawl.Workflow, error) {
	schedule, err := h.send(ctx, http.MethodPost, "/trigger", opts, nil)
	if err != nil {
		return nil, err
	}
	return h.client.Workflow(schedule.WorkflowID), nil
}

// Delete deletes the schedule. Its open runs continue.
func (h ScheduleHandle[Input]) Delete(ctx context.Context, opts ...pawl.CallOption) error {
	_, err := h.send(ctx, http.MethodDelete, "", opts, nil)
	return err
}

func (h ScheduleHandle[Input]) send(
	ctx context.Context, method, suffix string, opts []pawl.CallOption, body any,
) (*api.Schedule, error) {
	var schedule api.Schedule
	path := "schedules/" + url.PathEscape(h.name) + suffix
	if err := h.client.Request(ctx, method, path, body, &schedule, opts...); err != nil {
		return nil, err
	}
	return &schedule, nil
}
