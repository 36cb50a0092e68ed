package workflowtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/internal/function"
)

// ReplayOpenRuns replays every open run of the worker's functions, and returns their number. It only
// reads from the cluster, and runs no step. The error names the first run whose history differs, or
// whose version the worker does not serve. A probable rename is such a difference.
func ReplayOpenRuns(ctx context.Context, client *pawl.Client, worker *pawl.Worker) (int, error) {
	registry := function.RegistryOf(worker)
	if len(registry.Definitions) == 0 {
		return 0, errors.New("the worker has no function; call Handle first")
	}

	host := function.NewHost(registry, registry.Options) // It logs each warning once.
	var err error
	count, seen := 0, map[string]bool{}
	for _, each := range registry.Definitions {
		if seen[each.Name] || err != nil {
			continue
		}
		seen[each.Name] = true

		query := fmt.Sprintf("definition = %q and status in (running, waiting, paused)", each.Name)
		runs := client.Search(ctx, pawl.SearchOptions{Query: query})
		runs(func(run api.WorkflowSummary, failure error) bool {
			if err = failure; err != nil {
				return false
			}
			if err = replay(ctx, client, registry, host, run); err != nil {
				err = fmt.Errorf("workflow %s: %w", run.WorkflowID, err)
				return false
			}
			count++
			return true
		})
	}
	return count, err
}

func replay(
	ctx context.Context, client *pawl.Client, registry *function.Registry, host *function.Host,
	run api.WorkflowSummary,
) error {
	stepType := function.TypeOf(run.Definition, run.Version)
	if !registry.Serves(stepType) {
		return fmt.Errorf("no function serves %s %s; list that version in Also, or keep its function",
			run.Definition, run.Version)
	}

	handle := client.Workflow(run.WorkflowID)
	handle.Run = run.Run
	var shown *api.Workflow
	events, err := handle.History(ctx)
	if err == nil {
		shown, err = handle.Show(ctx)
	}
	if failure, ok := errors.AsType[*pawl.Error](err); ok && failure.Code == "NOT_FOUND" {
		return nil // The run has been deleted since the search.
	} else if err != nil {
		return err
	}

	var turns []function.Turn
	for _, event := range events {
		if event.Event == "turn-accepted" {
			turns = append(turns, function.Turn{})
			if err := json.Unmarshal(event.Value, &turns[len(turns)-1]); err != nil {
				return err
			}
		}
	}
	return host.Replay(stepType, turns, shown.AcceptedArguments...)
}
