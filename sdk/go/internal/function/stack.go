package function

import (
	"bytes"
	"fmt"
	"path"
	"runtime"
	"strings"
	"sync"
)

const (
	framesMax    = 48
	dumpBytesMax = 64 << 20
)

// frame describes a program counter.
type frame struct {
	source  string // FILE:LINE, or empty in a library
	isPanic bool
}

// frames maps a program counter to its frame, because resolving one is expensive.
var frames sync.Map

func isLibrary(function string) bool {
	for _, prefix := range [...]string{
		"pawl.example/pawl/workflow.", "pawl.example/pawl/internal/", "pawl.example/pawl.",
		"runtime.", "internal/", "sync.", "time.", "math/rand.", "encoding/json.",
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
	if !isLibrary(resolved.Function) {
		found.source = fmt.Sprintf("%s:%d", path.Base(resolved.File), resolved.Line)
	}
	frames.Store(counter, found)
	return found
}

// Caller returns the innermost line of the user's code. In a deferred call that a panic has
// started, it returns the line of that panic instead.
func Caller() (source string, isPanicking bool) {
	var counters [framesMax]uintptr
	for _, counter := range counters[:runtime.Callers(2, counters[:])] {
		if found := frameAt(counter); found.isPanic {
			source, isPanicking = "", true
		} else if source == "" {
			source = found.source
		}
	}
	return source, isPanicking
}

// traceback returns the user's frames, each on a new line.
func traceback() (text string) {
	var counters [framesMax]uintptr
	all := runtime.CallersFrames(counters[:runtime.Callers(2, counters[:])])
	for more := true; more; {
		var each runtime.Frame
		if each, more = all.Next(); !isLibrary(each.Function) {
			text += fmt.Sprintf("\n%s\n\t%s:%d", each.Function, each.File, each.Line)
		}
	}
	return text
}

// goroutineID reads the header of a stack trace, as net/http does. Go has no other way to tell
// that a context is used by another goroutine, which may be that of another run.
func goroutineID() (id uint64) {
	var header [32]byte
	runtime.Stack(header[:], false)
	for _, digit := range header[len("goroutine "):] {
		if digit < '0' || digit > '9' {
			break
		}
		id = id*10 + uint64(digit-'0')
	}
	return id
}

// dumping serialises the dumps of all goroutines, which are large.
var dumping sync.Mutex

// locate returns the innermost line of the user's code in another goroutine, and its stack trace.
func locate(id uint64) (source, trace string) {
	dumping.Lock()
	defer dumping.Unlock()
	var dump []byte
	for size := 1 << 20; len(dump) == cap(dump) && size <= dumpBytesMax; size *= 4 {
		dump = make([]byte, size)
		dump = dump[:runtime.Stack(dump, true)]
	}

	_, dump, _ = bytes.Cut(dump, []byte(fmt.Sprintf("\ngoroutine %d ", id)))
	dump, _, _ = bytes.Cut(dump, []byte("\ncreated by "))

	// After the header, each frame has a line with its function, and one with its position.
	lines := strings.Split(string(dump), "\n")
	for i := 1; i+1 < len(lines); i += 2 {
		if position, _, _ := strings.Cut(lines[i+1], " +0x"); !isLibrary(lines[i]) {
			source = firstOf(source, path.Base(position))
			trace += "\n" + lines[i] + "\n" + position
		}
	}
	return source, trace
}
