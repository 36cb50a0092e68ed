package main

import (
	"encoding/json"
	"os"

	"pawl.example/pawl/workflow"
)

type leg struct {
	Rows   json.RawMessage `json:"rows"`
	Other  json.RawMessage `json:"other,omitempty"`
	IsLast bool            `json:"isLast"`
}

var relay = workflow.Function[leg, json.RawMessage]{Name: "relay", Version: "1.0.0"}

var isRelayChanged = os.Getenv("DRIVER_RELAY") == "changed"

func runRelay(ctx *workflow.Context, input leg) (json.RawMessage, error) {
	if input.IsLast {
		return input.Rows, nil
	}

	if isRelayChanged {
		input.Rows = input.Other
	}
	echo := workflow.Step[json.RawMessage, json.RawMessage]{Type: "echo"}
	rows, err := echo.Start(ctx, input.Rows).Get()
	if err != nil {
		return nil, err
	}
	if err := (workflow.Signal[any]{Type: "go"}).Next(ctx).Wait(); err != nil {
		return nil, err
	}
	if rows, err = relay.Child().Start(ctx, leg{Rows: rows, IsLast: true}).Get(); err != nil {
		return nil, err
	}
	return nil, ctx.ContinueWith(leg{Rows: rows, IsLast: true})
}
