package function

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"pawl.example/pawl"
	"pawl.example/pawl/internal/bridge"
)

// The cluster names a value that is too large only if a request can carry its turn.
const (
	valueBytesMax   = 64 << 20
	commandBytesMax = valueBytesMax + 64<<10
)

var subjects = map[string]string{
	"continue":   "the input of the continuation",
	"reply":      "the reply to an update",
	"attributes": "the change of the attributes",
}

// encodeOutput returns the function's output, or why its data cannot be delivered. The cluster then
// fails a job, and stops any other function.
func (e *Execution) encodeOutput(output any) (value json.RawMessage, undeliverable string) {
	text, err := Encode(output)
	if errors.Is(err, bridge.ErrInvalidString) {
		return nil, "the output of the function has a string that is not valid UTF-8; cut text " +
			"between characters, or send bytes as a []byte"
	}
	e.checkEncoded("the output", err)
	e.checkWhole("the output", output)

	if len(text) > valueBytesMax {
		return nil, "the output of the function has " + excess(len(text))
	}
	return text, ""
}

// inputObstacle takes the results of Encode, and returns why that data cannot be delivered, or "".
func inputObstacle(text json.RawMessage, err error) string {
	switch {
	case errors.Is(err, bridge.ErrInvalidString):
		return "a string that is not valid UTF-8; cut text between characters, or send bytes as a " +
			"[]byte"
	case err == nil && len(text) > valueBytesMax:
		return excess(len(text))
	}
	return ""
}

func excess(size int) string {
	return fmt.Sprintf("%d bytes, and the limit is 64 MiB; store the data in a file", size)
}

// withhold ends the future of an operation whose input is undeliverable. Its error fails the job.
func (e *Execution) withhold(f *Future, obstacle string) {
	detail := fmt.Sprintf("the input of %s has %s", f.Name, obstacle)
	if f.PauseOnError { // The function may drop this error.
		e.Abort("%s", detail)
	}

	e.resolve(f, undeliverableInput(f.source, detail))
	e.withheld = append(e.withheld, f)
}

func undeliverableInput(source, detail string) error {
	return &pawl.StepError{
		Type: "validation", Status: 400, Title: "Undeliverable input", Detail: source + ": " + detail,
	}
}

// CheckJobValue returns an error if the run is a job and cannot deliver the value. The job then
// fails when it ends, even if its function has dropped that error.
func (e *Execution) CheckJobValue(subject string, value any) error {
	if !e.isJob {
		return nil
	}
	obstacle := inputObstacle(Encode(value))
	if obstacle == "" {
		return nil
	}

	err := undeliverableInput(e.source, subject+" has "+obstacle)
	e.withheld = append(e.withheld, &Future{Err: err})
	return err
}

// unreadWithheld returns such an error if the function has not read it. The cluster knows nothing
// of that operation, and would let the run complete.
func (e *Execution) unreadWithheld() error {
	for _, f := range e.withheld {
		if !f.isRead {
			return f.Err
		}
	}
	return nil
}

// encodeState replaces invalid UTF-8, because the state is only displayed.
func (e *Execution) encodeState(state any) json.RawMessage {
	text, err := Encode(state)
	if errors.Is(err, bridge.ErrInvalidString) {
		text, err = bridge.EncodeRepaired(state)
	}
	e.checkEncoded("the exposed state", err)
	return text
}

// checkSize returns a defect if a command with this many bytes of JSON cannot be stored.
func (e *Execution) checkSize(command *Event, size int) error {
	if size <= commandBytesMax {
		return nil
	}

	return defectAt(cmp.Or(command.Source, e.definition.Source), "%s has %s, and retry",
		cmp.Or(subjects[command.Command], "the input of "+command.Name), excess(size))
}

// Expose sets the callback that returns the state.
func (e *Execution) Expose(read func() any) { e.Exposed, e.exposedAt = read, e.source }

func (e *Execution) warnOfState(size int) {
	e.warn(fmt.Sprintf("%s: the state of Expose has %d bytes, and the limit is 16 KiB; clients "+
		"cannot read it until it fits", e.exposedAt, size))
}
