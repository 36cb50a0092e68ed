package pawl

import (
	"crypto/rand"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
)

const (
	connectTimeout     = 5 * time.Second
	idleTimeout        = 15 * time.Second // shorter than that of gateways and common proxies
	idleConnectionsMax = 4096
)

// Connection selects the gateways, the credential and the namespace. It is comparable.
type Connection struct {
	// URL is one gateway, or several separated by commas for failover. The default is PAWL_URL.
	URL string
	// Token is the credential. The default is PAWL_TOKEN, or else the content of the file
	// PAWL_TOKEN_FILE, which can be replaced at any time.
	Token string
	// Namespace defaults to PAWL_NAMESPACE, or "default".
	Namespace string
	// TLS configures https URLs. The default trusts the system's authorities.
	TLS *tls.Config
	// TokenSource supplies a credential that rotates, instead of Token.
	TokenSource TokenSource
	// Headers are added to every request. They can replace User-Agent, but not Authorization or the
	// headers of a call.
	Headers *http.Header
	// HTTPClient sends the requests, with its own settings for TLS and proxies. Redirects are never
	// followed. Its Timeout should be zero, or longer than the 20 seconds of a wait.
	HTTPClient *http.Client
}

func firstOf(texts ...string) string {
	for _, text := range texts {
		if text = strings.TrimSpace(text); text != "" {
			return text
		}
	}
	return ""
}

func isPrintable(text string) bool {
	return strings.IndexFunc(text, func(r rune) bool { return r < ' ' || r > '~' }) < 0
}

func parseURLs(list string) ([]*url.URL, error) {
	var urls []*url.URL
	for _, text := range strings.Split(list, ",") {
		if text = strings.TrimSpace(text); text == "" {
			continue
		}
		// The text is not repeated: a pasted connection string contains a secret.
		parsed, err := url.Parse(strings.TrimRight(text, "/"))
		if err != nil || (parsed.Scheme != "http" && parsed.Scheme != "https") ||
			parsed.Host == "" || strings.ContainsAny(text, "?#@") {
			return nil, invalid("a gateway URL must look like http://HOST:PORT or https://HOST:PORT")
		}
		urls = append(urls, parsed)
	}
	if len(urls) == 0 {
		return nil, invalid("no gateway URL; set PAWL_URL or Connection.URL")
	}
	return urls, nil
}

// open completes the connection from the environment and validates it. It does not dial.
func (c Connection) open() (*gateways, error) {
	urls, err := parseURLs(firstOf(c.URL, os.Getenv("PAWL_URL")))
	if err != nil {
		return nil, err
	}
	if c.HTTPClient != nil && c.TLS != nil {
		return nil, invalid("Connection.TLS has no effect on HTTPClient; configure its transport")
	}
	g := &gateways{namespace: firstOf(c.Namespace, os.Getenv("PAWL_NAMESPACE"), "default")}
	g.base = "/v1/namespaces/" + segment(g.namespace) + "/"
	if g.tokens, err = c.tokens(); err != nil {
		return nil, err
	}
	g.headers = http.Header{"User-Agent": {"pawl-go/" + Version}}
	if c.Headers != nil {
		for name, values := range c.Headers.Clone() {
			g.headers[http.CanonicalHeaderKey(name)] = values
		}
	}
	if err := checkHeaders(g.headers); err != nil {
		return nil, err
	}
	for _, address := range urls {
		each, err := c.gatewayAt(address)
		if err != nil {
			return nil, err
		}
		g.all = append(g.all, each)
	}
	return g, nil
}

// gatewayAt gives each gateway a pool of its own, so that a failure closes only its connections.
func (c Connection) gatewayAt(address *url.URL) (gateway, error) {
	if c.HTTPClient != nil {
		client := *c.HTTPClient
		client.CheckRedirect = func(*http.Request, []*http.Request) error {
			return http.ErrUseLastResponse
		}
		send := func(request *http.Request) (*http.Response, error) {
			request.Header = request.Header.Clone() // a cookie jar or a careless transport changes it
			return client.Do(request)
		}
		return gateway{url: address.String(), roundTrip: send, closeIdle: func() {}}, nil
	}
	proxy, err := proxyFor(address)
	transport := &http.Transport{
		Proxy:               http.ProxyURL(proxy),
		DialContext:         (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSHandshakeTimeout: connectTimeout,
		IdleConnTimeout:     idleTimeout,
		MaxIdleConnsPerHost: idleConnectionsMax,
	}
	if c.TLS != nil {
		transport.TLSClientConfig = c.TLS.Clone()
		transport.TLSClientConfig.NextProtos = nil // a shared configuration may offer HTTP/2
	}
	return gateway{address.String(), transport.RoundTrip, transport.CloseIdleConnections}, err
}

// checkHeaders rejects what would otherwise fail on every attempt. It does not repeat a value.
func checkHeaders(headers http.Header) error {
	for name, values := range headers {
		isName := name != "" && isPrintable(name) && !strings.ContainsAny(name, ` "(),/:;<=>?@[\]{}`)
		if !isName || !isPrintable(strings.Join(values, "")) {
			return invalid(fmt.Sprintf("the header %q needs a valid name and a printable ASCII value", name))
		}
	}
	return nil
}

// segment encodes an ID as one path segment. Proxies remove "." and "..", so these get a prefix.
func segment(id string) string {
	if id == "." || id == ".." {
		return ";" + id
	}
	return url.PathEscape(id)
}

func newUUID() string {
	var id [16]byte
	if _, err := rand.Read(id[:]); err != nil {
		panic("pawl: the system has no randomness: " + err.Error())
	}
	id[6], id[8] = id[6]&0x0f|0x40, id[8]&0x3f|0x80
	text := hex.EncodeToString(id[:])
	return text[:8] + "-" + text[8:12] + "-" + text[12:16] + "-" + text[16:20] + "-" + text[20:]
}
