package workflowtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os/exec"

	"pawl.example/pawl"
)

type object = map[string]any

// engine is a process of "pawl def simulate", which answers each line with one line.
type engine struct {
	command   *exec.Cmd
	requests  io.Writer
	responses *json.Decoder
	stderr    bytes.Buffer
}

type response struct {
	Answer   json.RawMessage
	Error    json.RawMessage
	Now      int64
	Steps    []*assignment
	Revoked  []string
	Warnings []struct{ Source, Message string }
	Tasks    []struct {
		ID        string
		Arguments struct {
			Title         string
			Users, Groups []string
			Except        []string
			Show          any
		}
	}
}

type assignment struct {
	pawl.StepInfo
	Step, Rules, Operation int
	Input                  json.RawMessage

	isRevoked bool
}

func startEngine() (_ *engine, err error) {
	e := &engine{command: exec.Command("pawl", "def", "simulate")}
	e.command.Stderr = &e.stderr
	if e.requests, err = e.command.StdinPipe(); err != nil {
		return nil, err
	}

	stdout, err := e.command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	e.responses = json.NewDecoder(stdout)
	return e, e.command.Start()
}

func (e *engine) exchange(request object) (answer response, err error) {
	if err = json.NewEncoder(e.requests).Encode(request); err == nil {
		err = e.responses.Decode(&answer)
	}
	if err != nil {
		e.stop()
		return answer, fmt.Errorf("pawl def simulate has failed: %w; %s", err, &e.stderr)
	}
	return answer, nil
}

func (e *engine) stop() {
	_ = e.command.Process.Kill()
	_ = e.command.Wait()
}
