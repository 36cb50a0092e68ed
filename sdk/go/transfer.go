package pawl

import (
	"fmt"
	"io"
	"time"
)

const (
	// A larger report travels alone, and many proxies reject it.
	largeBodyBytes = 1 << 20
	// Each piece that is sent or received restarts the timeout.
	movedBytesMin = 64 << 10
	// A gateway stores a large body before it answers.
	storedBytesPerMillisecondMin = 1000
)

// silence returns the longest time in which no piece of the request or of the response may move.
func (a *attempt) silence() time.Duration {
	return a.timeout + time.Duration(len(a.body)/storedBytesPerMillisecondMin)*time.Millisecond
}

// movingBody restarts the timer of its request while it is being read.
type movingBody struct {
	io.ReadCloser
	timer   *time.Timer
	silence time.Duration
	moved   int
}

func (b *movingBody) Read(into []byte) (int, error) {
	count, err := b.ReadCloser.Read(into)
	if b.moved += count; b.moved >= movedBytesMin {
		b.moved = 0
		b.timer.Reset(b.silence)
	}
	return count, err
}

// tooLargeForProxy is final, because another attempt would have the same size.
func tooLargeForProxy(url string, size int) *Error {
	const format = "a proxy before %s rejects a request of %d bytes with HTTP 413; raise its " +
		"limit on the size of a body"
	return &Error{Code: "LIMIT", Message: fmt.Sprintf(format, url, size), Outcome: OutcomeNone}
}
