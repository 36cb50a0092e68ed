package main

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
)

func streamAll(step pawl.Step[arguments]) error {
	var chunks []json.RawMessage
	err := json.Unmarshal(step.Input.Value, &chunks)
	for i := 0; err == nil && i < len(chunks); i++ {
		err = step.Stream(chunks[i])
	}
	return err
}

func stream(step pawl.Step[arguments]) error {
	if err := streamAll(step); err != nil {
		return err
	}
	start, rest := "🎉!"[:1], "🎉!"[1:]
	for _, chunk := range []any{
		strings.Repeat("é", 35000), []string{strings.Repeat("x", 70000)},
		start, rest, object{"cut": start},
	} {
		if err := step.Stream(chunk); err != nil {
			return err
		}
	}

	for _, err := os.Stat(step.Input.Until); err != nil; _, err = os.Stat(step.Input.Until) {
		time.Sleep(10 * time.Millisecond)
	}
	err := streamAll(step)
	write(object{"event": "streamed"})
	if step.Input.Message != "" {
		return errors.New(step.Input.Message)
	}
	return err
}

func followWorkflow(ctx context.Context, workflow *pawl.Workflow, c command) error {
	file, err := os.Create(c.Path)
	if err != nil {
		return err
	}
	defer file.Close()

	lines := json.NewEncoder(file)
	visit := func(event api.FollowEvent) error { return lines.Encode(event) }
	if c.Children {
		return workflow.FollowWithChildren(ctx, visit)
	}
	return workflow.Follow(ctx, visit)
}
