package function

import (
	"fmt"
	"path"
	"runtime"
	"strings"
	"sync"
)

const shownFramesMax = 48

// frame describes a program counter.
type frame struct {
	source  string // FILE:LINE, or empty in a library
	isPanic bool
	isDigit bool
	digit   tag
}

// frames maps a program counter to its frame, because resolving one is expensive.
var frames sync.Map

func isLibrary(function string) bool {
	for _, prefix := range [...]string{
		"pawl.example/pawl/workflow.", "pawl.example/pawl/internal/", "pawl.example/pawl.",
		"runtime.", "internal/", "sync.", "time.", "math/rand.", "encoding/json.", "encoding/json/",
	} {
		if strings.HasPrefix(function, prefix) {
			return true
		}
	}
	return false
}

func frameAt(counter uintptr) frame {
	if known, ok := frames.Load(counter); ok {
		return known.(frame)
	}

	resolved, _ := runtime.CallersFrames([]uintptr{counter}).Next()
	found := frame{isPanic: resolved.Function == "runtime.gopanic"}
	found.digit, found.isDigit = digitOf(resolved.Function)
	if !isLibrary(resolved.Function) {
		found.source = fmt.Sprintf("%s:%d", path.Base(resolved.File), resolved.Line)
	}
	frames.Store(counter, found)
	return found
}

// site is what a stack shows of a goroutine.
type site struct {
	// source is the innermost line of the user's code. In a deferred call that a panic has started,
	// it is the line of that panic instead.
	source      string
	isPanicking bool
	tag         tag
}

func siteOf(stack []uintptr) (s site) {
	for _, counter := range stack {
		switch found := frameAt(counter); {
		case found.isPanic:
			s.source, s.isPanicking = "", true
		case found.isDigit:
			s.tag = s.tag*tagBase + found.digit
		case s.source == "":
			s.source = found.source
		}
	}
	return s
}

// callSite reads the whole stack, because the tag is at its outer end.
func callSite() site {
	for stack := make([]uintptr, 32); ; stack = make([]uintptr, 4*len(stack)) {
		if count := runtime.Callers(0, stack); count < len(stack) {
			return siteOf(stack[:count])
		}
	}
}

// Caller returns the line of the user's code that has called the SDK, or has panicked.
func Caller() string { return callSite().source }

// traceback returns the user's frames in the calling goroutine.
func traceback() string {
	var stack [shownFramesMax]uintptr
	return userFrames(stack[:runtime.Callers(2, stack[:])])
}

// userFrames starts each frame on a new line.
func userFrames(stack []uintptr) (text string) {
	all := runtime.CallersFrames(stack)
	for more := true; more; {
		var each runtime.Frame
		if each, more = all.Next(); !isLibrary(each.Function) {
			text += fmt.Sprintf("\n%s\n\t%s:%d", each.Function, each.File, each.Line)
		}
	}
	return text
}

// profiling serialises the profiles of all goroutines, which are large.
var profiling sync.Mutex

// locate returns the current line and the stack trace of a function, from another goroutine. Both
// are empty if its stack is deeper than a profile records.
func locate(e *Execution) (source, trace string) {
	profiling.Lock()
	defer profiling.Unlock()
	var records []runtime.StackRecord
	count, isComplete := runtime.NumGoroutine(), false
	for !isComplete {
		records = make([]runtime.StackRecord, 2*count)
		count, isComplete = runtime.GoroutineProfile(records)
	}

	for i := range records[:count] {
		stack := records[i].Stack()
		isWhole := len(stack) < len(records[i].Stack0)
		if s := siteOf(stack); isWhole && tags.owner(s.tag) == e {
			return s.source, userFrames(stack)
		}
	}
	return "", ""
}
