package main

import (
	"encoding/json"

	"pawl.example/pawl/workflow"
)

type leg struct {
	Rows   json.RawMessage `json:"rows"`
	IsLast bool            `json:"isLast"`
}

var relay = workflow.Function[leg, json.RawMessage]{Name: "relay", Version: "1.0.0"}

func runRelay(ctx *workflow.Context, input leg) (json.RawMessage, error) {
	if input.IsLast {
		return input.Rows, nil
	}

	echo := workflow.Step[json.RawMessage, json.RawMessage]{Type: "echo"}
	rows, err := echo.Start(ctx, input.Rows).Get()
	if err != nil {
		return nil, err
	}
	if err := (workflow.Signal[any]{Type: "go"}).Next(ctx).Wait(); err != nil {
		return nil, err
	}
	if rows, err = relay.Child().Start(ctx, leg{rows, true}).Get(); err != nil {
		return nil, err
	}
	return nil, ctx.ContinueWith(leg{rows, true})
}
