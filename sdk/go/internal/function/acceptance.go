package function

// If a replay differs only in arguments, an operator can accept the recorded ones. The incident has
// a digest of each operation's new values, and the cluster returns the accepted digests with the
// turns. A further change has another digest, and so opens another incident.

import (
	"crypto/sha256"
	"fmt"
	"slices"
)

// These keep the data of the incident within 16 KiB.
const (
	changedOperationsMax = 64
	changedEntryBytesMax = 250
)

// changedOperation is an entry of `changedArguments`.
type changedOperation struct {
	Operation int      `json:"operation,omitempty"`
	Name      string   `json:"name,omitempty"`
	Fields    []string `json:"fields,omitempty"`
	Digest    string   `json:"digest"`
}

// changedArguments is the error of a replay that differs in nothing else.
type changedArguments struct {
	Operations []changedOperation `json:"changedArguments"`

	first error
}

func (c *changedArguments) Error() string {
	subject := "this operation"
	if len(c.Operations) > 1 {
		subject = fmt.Sprintf("the %d operations that differ", len(c.Operations))
	}
	return fmt.Sprintf("%v; if the change is intended, accept the recorded arguments of %s",
		c.first, subject)
}

func (c *changedArguments) Unwrap() error { return c.first }

// digestOf must keep its formula, because open runs hold accepted digests.
func digestOf(operation int, changes []*change) string {
	parts := []any{operation}
	for _, each := range changes {
		parts = append(parts, each.path, each.now)
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(marshal(parts)))
}

// checkArguments notes a difference that is not accepted. The replay continues, so that one incident
// covers the operations of a loop.
func (j *journal) checkArguments(now, recorded *Event) error {
	changes := j.changes(now, recorded)
	if changes == nil {
		return nil
	}

	entry := changedOperation{Operation: now.ID, Name: now.Name, Digest: digestOf(now.ID, changes)}
	return j.noteChange(entry.withFields(changes), func() error { return j.mismatch(now, recorded) })
}

func (j *journal) noteChange(entry changedOperation, describe func() error) error {
	for _, digest := range j.accepted {
		if digest == entry.Digest {
			return nil
		}
	}

	if j.changed == nil {
		j.changed = &changedArguments{first: describe()}
	}
	j.changed.Operations = append(j.changed.Operations, entry)
	if len(j.changed.Operations) == changedOperationsMax {
		return j.changed
	}
	return nil
}

// withFields returns the entry with as many fields as fit.
func (entry changedOperation) withFields(changes []*change) changedOperation {
	for _, each := range changes {
		longer := entry
		longer.Fields = append(longer.Fields, each.field())
		if each.path == "" || len(marshal(longer)) > changedEntryBytesMax {
			break
		}
		entry = longer
	}
	return entry
}

// foundRename is a probable rename that an operator can accept.
type foundRename struct {
	rename
	entry changedOperation
	err   error
}

// entry must keep the formula of its digest, because open runs hold them.
func (r rename) entry(subject string) changedOperation {
	if r.isByType {
		r.gained = nil
	}
	sum := sha256.Sum256(marshal([]any{subject, r.prefix, r.lost, r.gained}))
	bare := changedOperation{Digest: fmt.Sprintf("%.8x", sum)}

	named := changedOperation{Name: subject, Fields: []string{r.prefix + r.lost[0]}, Digest: bare.Digest}
	if len(marshal(named)) > changedEntryBytesMax {
		return bare
	}
	return named
}

// knowRename notes a rename as one that needs no further report, and returns whether it is new.
func (j *journal) knowRename(digest string) (isNew bool) {
	if j.knownRenames == nil {
		j.knownRenames = map[string]bool{}
	}
	isNew, j.knownRenames[digest] = !j.knownRenames[digest], true
	return isNew
}

func (j *journal) takeNewRenames() (taken []foundRename) {
	for _, each := range j.execution.foundRenames {
		if j.knowRename(each.entry.Digest) {
			taken = append(taken, each)
		}
	}
	j.execution.foundRenames = nil
	return taken
}

// checkRenames notes the renames of a replay that are not accepted.
func (j *journal) checkRenames(of memo) error {
	hasExtraMembers := of.Runtime != "" // Release 0.8.0 recorded neither.
	j.execution.foundRenames = slices.DeleteFunc(j.execution.foundRenames, func(r foundRename) bool {
		return r.isByType && (r.gained == nil || !hasExtraMembers)
	})

	for _, each := range j.takeNewRenames() {
		if err := j.noteChange(each.entry, func() error { return each.err }); err != nil {
			return err
		}
	}
	return nil
}
