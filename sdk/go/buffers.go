package pawl

import (
	"bytes"
	"sync"
)

// Larger buffers are not reused, so that one large payload does not stay in memory.
const pooledBytesMax = 1 << 20

// bufferPool holds the buffers of responses.
type bufferPool struct{ pool sync.Pool }

var buffers bufferPool

// take returns an empty buffer.
func (p *bufferPool) take() *bytes.Buffer {
	if buffer, ok := p.pool.Get().(*bytes.Buffer); ok {
		return buffer
	}
	return new(bytes.Buffer)
}

func (p *bufferPool) give(buffer *bytes.Buffer) {
	if buffer.Reset(); buffer.Cap() <= pooledBytesMax {
		p.pool.Put(buffer)
	}
}
