package pawl

import "sync"

// Larger buffers are not reused, so that one large payload does not stay in memory.
const pooledBytesMax = 1 << 20

// bufferPool holds the buffers of requests and responses.
type bufferPool struct{ pool sync.Pool }

var buffers bufferPool

// take returns an empty buffer.
func (p *bufferPool) take() *[]byte {
	if buffer, ok := p.pool.Get().(*[]byte); ok {
		return buffer
	}
	return new([]byte)
}

func (p *bufferPool) give(buffer *[]byte) {
	if *buffer = (*buffer)[:0]; cap(*buffer) <= pooledBytesMax {
		p.pool.Put(buffer)
	}
}
