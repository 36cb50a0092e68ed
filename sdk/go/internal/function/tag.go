package function

import (
	"reflect"
	"runtime"
	"sync"
)

// Go gives a goroutine no identity, but a context must know its caller. A flag is not enough: if a
// shared struct holds the context, one running function can start a step in the history of another.
//
// Each function therefore runs below a chain of calls that spells a number, its tag. The SDK reads
// the names of those calls with runtime.Callers, which it needs anyway for the caller's line.

// tag identifies the goroutine of a function while that goroutine lives. All others have zero.
type tag int

// link is a call in such a chain.
type link func(rest []link)

func digit0(rest []link) { rest[0](rest[1:]) }
func digit1(rest []link) { rest[0](rest[1:]) }
func digit2(rest []link) { rest[0](rest[1:]) }
func digit3(rest []link) { rest[0](rest[1:]) }
func digit4(rest []link) { rest[0](rest[1:]) }
func digit5(rest []link) { rest[0](rest[1:]) }
func digit6(rest []link) { rest[0](rest[1:]) }
func digit7(rest []link) { rest[0](rest[1:]) }

var digits = [...]link{digit0, digit1, digit2, digit3, digit4, digit5, digit6, digit7}

const tagBase = tag(len(digits))

// call calls body below the digits of the tag. The innermost one is the most significant.
func (t tag) call(body func()) {
	chain := make([]link, 0, 6)
	for rest := t; rest > 0; rest /= tagBase {
		chain = append(chain, digits[rest%tagBase])
	}

	chain = append(chain, func([]link) { body() })
	chain[0](chain[1:])
}

// digitOf takes the name of a function in a stack trace.
func digitOf(function string) (digit tag, isDigit bool) {
	for i, each := range digits {
		if runtime.FuncForPC(reflect.ValueOf(each).Pointer()).Name() == function {
			return tag(i), true
		}
	}
	return 0, false
}

// tagTable reuses tags, which keeps the chains short.
type tagTable struct {
	mu     sync.Mutex
	owners map[tag]*Execution
	free   []tag
}

var tags = tagTable{owners: map[tag]*Execution{}}

func (table *tagTable) acquire(owner *Execution) tag {
	table.mu.Lock()
	defer table.mu.Unlock()
	t := tag(len(table.owners) + 1)
	if last := len(table.free) - 1; last >= 0 {
		t, table.free = table.free[last], table.free[:last]
	}

	table.owners[t] = owner
	return t
}

func (table *tagTable) release(t tag) {
	table.mu.Lock()
	defer table.mu.Unlock()
	delete(table.owners, t)
	table.free = append(table.free, t)
}

// owner returns nil if no function has the tag.
func (table *tagTable) owner(t tag) *Execution {
	table.mu.Lock()
	defer table.mu.Unlock()
	return table.owners[t]
}
