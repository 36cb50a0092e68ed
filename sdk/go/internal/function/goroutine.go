package function

import "runtime"

// Go has no supported way to tell that a context is used by another goroutine, which may be that of
// another run. The ID in a stack trace is exact, but formatting a trace for each call would take a
// quarter of a worker's time, under a global lock. A function's goroutine therefore spells its ID in
// its outermost frames, which each call collects anyway to find its line.

// goroutineID reads the header of a stack trace.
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

// sign calls body below one frame for each octal digit of id. The cases differ only in their return
// addresses.
//
//go:noinline
func sign(id uint64, body func()) {
	if id == 0 {
		body()
		return
	}

	switch rest := id / 8; id % 8 {
	case 0:
		sign(rest, body)
	case 1:
		sign(rest, body)
	case 2:
		sign(rest, body)
	case 3:
		sign(rest, body)
	case 4:
		sign(rest, body)
	case 5:
		sign(rest, body)
	case 6:
		sign(rest, body)
	case 7:
		sign(rest, body)
	}
}

// signature returns the frames around its caller, which is the body of sign.
func signature() []uintptr {
	var counters [framesMax]uintptr
	return append([]uintptr(nil), counters[:runtime.Callers(3, counters[:])]...)
}

// isSigned reports whether a stack ends with a signature. A truncated stack does not.
func isSigned(stack, signature []uintptr) bool {
	offset := len(stack) - len(signature)
	for i, counter := range signature {
		if offset < 0 || stack[offset+i] != counter {
			return false
		}
	}
	return true
}
