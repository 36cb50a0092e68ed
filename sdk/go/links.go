package pawl

import (
	"bufio"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"
)

const (
	connectTimeout = 5 * time.Second
	idleTimeout    = 15 * time.Second // shorter than that of gateways and common proxies
)

// link is an HTTP/1.1 connection that carries one request at a time. [http.Transport] is not used:
// it resends requests by itself, which hides their outcome, and passes each between goroutines.
type link struct {
	conn     net.Conn
	reader   *bufio.Reader
	lastUsed time.Time
}

// links is the pool of connections to one gateway.
type links struct {
	url *url.URL
	tls *tls.Config

	mu   sync.Mutex
	idle []*link // the most recently used is last
}

// take returns an idle link or a new one. Nothing has been sent if it fails.
func (p *links) take(ctx context.Context, deadline time.Time) (*link, error) {
	var found *link
	p.mu.Lock()
	for len(p.idle) > 0 && time.Since(p.idle[0].lastUsed) > idleTimeout {
		p.idle[0].conn.Close()
		p.idle = p.idle[1:]
	}
	if last := len(p.idle) - 1; last >= 0 {
		found, p.idle = p.idle[last], p.idle[:last]
	}
	p.mu.Unlock()
	if found != nil {
		return found, nil
	}
	dialer := &net.Dialer{Timeout: connectTimeout, Deadline: deadline}
	dial, port := dialer.DialContext, "80"
	if p.url.Scheme == "https" {
		dial, port = (&tls.Dialer{NetDialer: dialer, Config: p.tls}).DialContext, "443"
	}
	conn, err := dial(ctx, "tcp", net.JoinHostPort(p.url.Hostname(), firstOf(p.url.Port(), port)))
	if err != nil {
		return nil, err
	}
	return &link{conn: conn, reader: bufio.NewReader(conn)}, nil
}

func (p *links) closeIdle() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.idle {
		l.conn.Close()
	}
	p.idle = nil
}

// roundTrip sends a request, reads the whole response, and returns the link to the pool or closes it.
func (p *links) roundTrip(
	ctx context.Context, l *link, request []byte, deadline time.Time,
) (*http.Response, []byte, error) {
	_ = l.conn.SetDeadline(deadline)
	stopWatching := l.watch(ctx)
	// A server may reject a large request before it has read it, so look for a response anyway.
	_, writeErr := l.conn.Write(request)
	response, body, err := l.read()
	stopWatching()
	if err != nil || writeErr != nil || response.Close || l.reader.Buffered() > 0 {
		l.conn.Close()
		if err != nil && ctx.Err() == nil {
			p.closeIdle() // they probably lead to the same failed process
		}
		return response, body, err
	}
	l.lastUsed = time.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, l)
	return response, body, nil
}

// watch interrupts the link's input and output when ctx is done, until stop is called.
func (l *link) watch(ctx context.Context) (stop func()) {
	if ctx.Done() == nil {
		return func() {}
	}
	stopped := make(chan struct{})
	go func() {
		select {
		case <-ctx.Done():
			_ = l.conn.SetDeadline(time.Unix(1, 0))
			<-stopped
		case <-stopped:
		}
	}()
	return func() { stopped <- struct{}{} }
}

func (l *link) read() (response *http.Response, body []byte, err error) {
	for response == nil || response.StatusCode < http.StatusOK {
		if response, err = http.ReadResponse(l.reader, nil); err != nil {
			return nil, nil, err
		}
	}
	if response.ContentLength < 0 || response.ContentLength > 16<<20 {
		body, err = io.ReadAll(response.Body)
	} else {
		body = make([]byte, response.ContentLength)
		_, err = io.ReadFull(response.Body, body)
	}
	return response, body, err
}
