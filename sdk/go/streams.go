package pawl

import (
	"context"
	"encoding/json"
	"sync"
	"time"
)

const (
	keptChunkBytesMax   = 1 << 20
	streamRequestBytes  = 192 << 10 // the last chunk of a request can exceed this
	streamQuietInterval = time.Second
	streamRetryInterval = 200 * time.Millisecond
	streamEndTimeout    = 10 * time.Second
)

// Stream sends a string or another JSON value to the followers of the workflow. It does not block,
// and fails only if the chunk cannot be serialised. A string can end inside a character, which the
// next one completes. Beyond 64 KiB of JSON, a string is split, and followers get a gap for any other
// value.
func (s StepInfo) Stream(chunk any) error {
	texts, err := s.reporter.encodeChunk(chunk)
	if err != nil {
		return invalidBecause("the chunk cannot be serialised", err)
	}

	for _, text := range texts {
		if r := s.reporter; r != nil && r.session != nil {
			r.session.streams.append(s.Fence, r, text)
		} else {
			r.change(func(*Reported) { r.chunks = append(r.chunks, text) })
		}
	}
	return nil
}

// Streamed returns the chunks of a step that a test has prepared with [StepInfo.Record].
func (s StepInfo) Streamed() (chunks []json.RawMessage) {
	s.reporter.change(func(*Reported) { chunks = append(chunks, s.reporter.chunks...) })
	return chunks
}

// stream has the chunks of one attempt. The leader answers with the number of the chunk that it
// expects next. A new leader expects the first one, so an attempt keeps its chunks, and asks once a
// second while it has no new ones.
type stream struct {
	fence              string
	chunks             []json.RawMessage
	oldest, next, size int
	quietUntil         time.Time
	isSuspect          bool          // it was in a rejected request, and goes alone
	isEnding           bool          // the handler has returned
	isDone             bool          // nothing more is sent
	done               chan struct{} // closed with isDone
}

// streamPart is an element of a request's "streams".
type streamPart struct {
	Fence  string            `json:"fence"`
	Oldest int               `json:"oldest"`
	First  int               `json:"first"`
	Chunks []json.RawMessage `json:"chunks"`
	Last   bool              `json:"last"`

	stream *stream
}

func (s *stream) count() int { return s.oldest + len(s.chunks) }

func (s *stream) finish() {
	if !s.isDone {
		s.isDone, s.chunks = true, nil
		close(s.done)
	}
}

// part returns the next chunks, and subtracts their size from space.
func (s *stream) part(space *int) streamPart {
	part := streamPart{Fence: s.fence, Oldest: s.oldest, First: s.next, stream: s}
	if part.First < s.oldest {
		part.First = s.oldest
	}

	part.Chunks = []json.RawMessage{}
	for _, chunk := range s.chunks[part.First-s.oldest:] {
		if *space <= 0 {
			return part
		}
		part.Chunks = append(part.Chunks, chunk)
		*space -= len(chunk) + 1
	}
	part.Last = s.isEnding
	return part
}

// streams has the attempts of a session that have streamed.
type streams struct {
	changed chan struct{}

	mu    sync.Mutex // also guards each stream
	queue []*stream  // the one that was sent last is at the end
}

func (ss *streams) append(fence string, r *reporter, chunk json.RawMessage) {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	if r.hasReturned.Load() {
		return
	}

	s := r.stream.Load()
	if s == nil {
		s = &stream{fence: fence, done: make(chan struct{})}
		r.stream.Store(s)
		ss.queue = append(ss.queue, s)
	}
	if s.isDone {
		return
	}

	s.chunks, s.size = append(s.chunks, chunk), s.size+len(chunk)
	for s.size > keptChunkBytesMax {
		s.chunks, s.size, s.oldest = s.chunks[1:], s.size-len(s.chunks[0]), s.oldest+1
	}
	notify(ss.changed)
}

// endStream waits until the leader has the last chunk of a task, or cannot get it. Followers thus
// get that chunk before whatever the report causes.
func (s *session) endStream(t *task) {
	t.reports.hasReturned.Store(true)
	ending := t.reports.stream.Load()
	if ending == nil {
		return
	}

	s.streams.mu.Lock()
	ending.isEnding = t.ctx.Err() == nil
	s.streams.mu.Unlock()
	notify(s.streams.changed)

	ctx, cancel := context.WithTimeout(t.ctx, streamEndTimeout)
	defer cancel()
	select {
	case <-ending.done:
	case <-ctx.Done():
	case <-s.open.Done():
	}

	s.streams.mu.Lock()
	defer s.streams.mu.Unlock()
	ending.finish()
}

// takeDue returns the parts of the next request, and whether any stream is open.
func (ss *streams) takeDue() (parts []streamPart, hasStreams bool) {
	ss.mu.Lock()
	defer ss.mu.Unlock()

	now, space, isFull := time.Now(), streamRequestBytes, false
	var queue []*stream
	for _, s := range ss.queue {
		isDue := s.next < s.count() || s.isEnding || now.After(s.quietUntil)
		switch {
		case s.isDone:
		case !isDue || isFull || (s.isSuspect && len(parts) > 0):
			queue = append(queue, s)
		default:
			parts, s.quietUntil = append(parts, s.part(&space)), now.Add(streamQuietInterval)
			isFull = s.isSuspect || space <= 0 || len(parts) == progressStepsMax
		}
	}

	for _, part := range parts {
		queue = append(queue, part.stream)
	}
	ss.queue = queue
	return parts, len(queue) > 0
}

// settle applies the answer to a request. Without one, the gateway has rejected that request.
func (ss *streams) settle(parts []streamPart, next []int) {
	ss.mu.Lock()
	defer ss.mu.Unlock()

	for i, part := range parts {
		s := part.stream
		if next == nil { // One stream's chunk must not stop the others.
			if s.isSuspect = true; len(parts) == 1 {
				s.finish()
			}
			continue
		}

		if s.next = next[i]; s.next > s.count() {
			s.next = s.count()
		}
		if part.Last && s.next == s.count() {
			s.finish()
		}
	}
}

func (ss *streams) awaitChange(ctx context.Context, hasStreams bool) {
	if hasStreams {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, streamQuietInterval/4)
		defer cancel()
	}

	select {
	case <-ss.changed:
	case <-ctx.Done():
	}
}

// sendChunks runs until ctx is done.
func (s *session) sendChunks(ctx context.Context) {
	for warned := ""; ctx.Err() == nil; {
		parts, hasStreams := s.streams.takeDue()
		if len(parts) == 0 {
			s.streams.awaitChange(ctx, hasStreams)
			continue
		}

		var answer struct{ Next []int }
		body, _ := encode(map[string]any{"streams": parts})
		request := s.post("/progress", body, defaultLease/2)
		request.members = []string{"next"}
		request.isValid = func() bool { return len(answer.Next) == len(parts) }

		switch failure := s.gateways.send(ctx, request, &answer); {
		case failure == nil:
			s.streams.settle(parts, answer.Next)
		case failure.Retryable:
			sleep(ctx, streamRetryInterval)
		default:
			if s.streams.settle(parts, nil); len(parts) == 1 && failure.Code != warned {
				warned = failure.Code
				s.options.Logf("pawl: a step continues without streaming: %v", failure)
			}
		}
	}
}
