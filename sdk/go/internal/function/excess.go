package function

import (
	"cmp"
	"fmt"
)

// commandBytesMax allows for JSON having six bytes for each byte that the cluster stores. The
// cluster names a smaller command that is too large.
const commandBytesMax = 6 << 20

var subjects = map[string]string{
	"continue":   "the input of the continuation",
	"return":     "the output of the function",
	"reply":      "the reply to an update",
	"attributes": "the change of the attributes",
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
