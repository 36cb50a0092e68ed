package pawl

import (
	"bufio"
	"context"
	"crypto/tls"
	"net"
	"net/url"
	"sync"
	"time"
)

const (
	connectTimeout = 5 * time.Second
	idleTimeout    = 15 * time.Second // shorter than that of gateways and common proxies
)

// link is an HTTP/1.1 connection that carries one request at a time. [net/http.Transport] is not used:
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

// roundTrip sends the request in buffer, replaces it with the body of the response, and returns the
// link to the pool or closes it.
func (p *links) roundTrip(
	ctx context.Context, l *link, buffer *[]byte, deadline time.Time,
) (responseHead, error) {
	_ = l.conn.SetDeadline(deadline)
	stopWatching := l.watch(ctx)
	// A server may reject a large request before it has read it, so look for a response anyway.
	_, writeErr := l.conn.Write(*buffer)
	head, err := readResponse(l.reader, buffer)
	stopWatching()
	if err != nil || writeErr != nil || head.closes || l.reader.Buffered() > 0 {
		l.conn.Close()
		if err != nil && ctx.Err() == nil {
			p.closeIdle() // they probably lead to the same failed process
		}
		return head, err
	}
	l.lastUsed = time.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, l)
	return head, nil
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
