package pawl

import (
	"bytes"
	"encoding/json"
	"sync"
)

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

// decoder reads one JSON text after another.
type decoder struct {
	input bytes.Reader
	json  *json.Decoder
}

var decoders = sync.Pool{New: func() any {
	d := new(decoder)
	d.json = json.NewDecoder(&d.input)
	d.json.UseNumber()
	return d
}}

// decode is json.Unmarshal, but keeps the numbers in interface values exact.
func decode(data []byte, out any) error {
	data = bytes.TrimRight(data, " \t\r\n")
	d := decoders.Get().(*decoder)
	d.input.Reset(data)
	begin := d.json.InputOffset()
	err := d.json.Decode(out)
	// An error or unread text would affect the next use.
	if err == nil && d.json.InputOffset()-begin == int64(len(data)) && len(data) <= pooledBytesMax {
		d.input.Reset(nil)
		decoders.Put(d)
	}
	return err
}
