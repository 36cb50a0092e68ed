package function

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"pawl.example/pawl/internal/bridge"
)

// commandBytesMax allows for JSON having six bytes for each byte that the cluster stores. The
// cluster names a smaller command that is too large.
const commandBytesMax = 6 << 20

const outputBytesMax = commandBytesMax - 64<<10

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

	if len(text) > outputBytesMax {
		return nil, fmt.Sprintf("the output of the function has %d bytes, and the limit is 1 MiB; "+
			"pass large data by reference", len(text))
	}
	return text, ""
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

	return defectAt(cmp.Or(command.Source, e.definition.Source),
		"%s has %d bytes, and the limit is 1 MiB; pass large data by reference, and retry",
		cmp.Or(subjects[command.Command], "the input of "+command.Name), size)
}

// Expose sets the callback that returns the state.
func (e *Execution) Expose(read func() any) { e.Exposed, e.exposedAt = read, e.source }

func (e *Execution) warnOfState(size int) {
	e.warn(fmt.Sprintf("%s: the state of Expose has %d bytes, and the limit is 16 KiB; clients "+
		"cannot read it until it fits", e.exposedAt, size))
}
