// Command conformance is the Go interpreter of the conformance suite, whose README describes its
// lines. With the arguments LEDGER and CACHE_SIZE, it is the worker of test_function_ledger.py.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/internal/bridge"
	"pawl.example/pawl/internal/function"
)

type object = map[string]any

type request struct {
	Request string
	Step    struct {
		bridge.Assignment
		Step int
	}
	Output   json.RawMessage
	At       int64
	Fence    string
	Accepted bool
	Turns    []function.Turn
}

var stdin, stdout = json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)

func readTurns(after int, page any) error {
	if err := stdout.Encode(object{"read": after}); err != nil {
		return err
	}
	return stdin.Decode(page)
}

func (r request) report(turn []byte, err error) object {
	report := object{"fence": r.Step.Fence, "run": r.Step.Run, "step": r.Step.Step}
	if err != nil {
		report["outcome"], report["error"] = "failed", json.RawMessage(bridge.Problem(err))
		return report
	}

	if report["outcome"], report["output"] = "completed", r.Output; turn != nil {
		report["turn"] = json.RawMessage(turn)
	}
	return report
}

func interpret() error {
	var answer object
	logf := func(format string, args ...any) {
		kind := "logs"
		if strings.HasPrefix(format, "pawl: ") {
			kind = "warnings"
		}
		lines, _ := answer[kind].([]string)
		answer[kind] = append(lines, fmt.Sprintf(format, args...))
	}

	worker := pawl.NewWorker(pawl.WorkerOptions{Logf: logf, StallTimeout: time.Hour})
	program.Handle(worker, runProgram)
	registry := function.RegistryOf(worker)

	for host := function.NewHost(registry, registry.Options); stdin.More(); {
		var r request
		if err := stdin.Decode(&r); err != nil {
			return err
		}

		switch answer = (object{}); r.Request {
		case "turn":
			answer["report"] = r.report(host.Turn(context.Background(), r.Step.Assignment, readTurns))
		case "carry":
			answer["report"] = r.report(host.Carry(r.Step.Assignment, r.Output, r.At), nil)
		case "verdict":
			host.Settle(r.Fence, r.Accepted)
		case "evict":
			host.Close()
			host = function.NewHost(registry, registry.Options)
		case "replay":
			if err := host.Replay("program:1.0.0", r.Turns); err != nil {
				answer["error"] = err.Error()
			}
		default:
			return fmt.Errorf("unknown request %q", r.Request)
		}

		if err := stdout.Encode(answer); err != nil {
			return err
		}
	}
	return nil
}

func main() {
	var err error
	if len(os.Args) == 1 {
		err = interpret()
	} else {
		cacheSize, _ := strconv.Atoi(os.Args[2])
		err = serveRandomFunction(os.Args[1], cacheSize)
	}
	if err != nil {
		log.Fatal(err)
	}
}
