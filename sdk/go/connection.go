package pawl

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"strings"
	"time"
	"uuid"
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
	urls, err := parseURLs(cmp.Or(c.URL, os.Getenv("PAWL_URL")))
	if err != nil {
		return nil, err
	}
	if c.HTTPClient != nil && c.TLS != nil {
		return nil, invalid("Connection.TLS has no effect on HTTPClient; configure its transport")
	}
	g := &gateways{namespace: cmp.Or(c.Namespace, os.Getenv("PAWL_NAMESPACE"), "default")}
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

func newUUID() string { return uuid.NewV4().String() }

// proxyFor returns the proxy that the environment specifies for a gateway, or nil.
// [net/http.ProxyFromEnvironment] differs from the other SDKs: it prefers the upper-case variables,
// applies them to subdomains of localhost, and ignores an invalid value.
func proxyFor(gateway *url.URL) (*url.URL, error) {
	variable := func(name string) string {
		return cmp.Or(os.Getenv(name), os.Getenv(strings.ToUpper(name)))
	}
	name := gateway.Scheme + "_proxy"
	text := variable(name)
	if text == "" || isExempt(gateway, "localhost,127.0.0.0/8,::1,"+variable("no_proxy")) {
		return nil, nil
	}
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	// The text is not repeated, because it can contain a password.
	proxy, err := url.Parse(text)
	if err == nil && proxy.Host != "" {
		switch proxy.Scheme {
		case "http", "https", "socks5":
			return proxy, nil
		}
	}
	return nil, invalid(name + " must look like http://HOST:PORT; correct it or set no_proxy")
}

// isExempt reports whether a list in the format of no_proxy matches the gateway.
func isExempt(gateway *url.URL, list string) bool {
	host := strings.TrimSuffix(strings.ToLower(gateway.Hostname()), ".")
	port := cmp.Or(gateway.Port(), map[string]string{"http": "80", "https": "443"}[gateway.Scheme])
	address, _ := netip.ParseAddr(host)
	address = address.Unmap()
	for _, entry := range strings.Split(strings.ToLower(list), ",") {
		entry = strings.TrimSpace(entry)
		if block, err := netip.ParsePrefix(entry); entry == "*" || (err == nil && block.Contains(address)) {
			return true
		}
		if name, only, err := net.SplitHostPort(entry); err == nil && only == port {
			entry = name
		}
		entry = strings.Trim(entry, "[]*.")
		if address.IsValid() {
			if listed, _ := netip.ParseAddr(entry); listed == address {
				return true
			}
		} else if host == entry || strings.HasSuffix(host, "."+entry) {
			return true
		}
	}
	return false
}

// TokenSource supplies a token that can change. It is called before each call and each poll,
// possibly concurrently, so a slow source must cache its token.
type TokenSource interface {
	Token(ctx context.Context) (string, error)
}

// TokenFunc is a function that serves as a [TokenSource].
type TokenFunc func(ctx context.Context) (string, error)

// Token calls f.
func (f TokenFunc) Token(ctx context.Context) (string, error) { return f(ctx) }

// tokens is the credential of a connection: a fixed token, or a source.
type tokens struct {
	fixed  string
	source TokenSource
	origin string // names the source in errors
}

// trimToken removes the white space and the byte order mark that editors add.
func trimToken(text string) string {
	return strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(text), "\uFEFF"))
}

func (c Connection) tokens() (tokens, error) {
	given, path := trimToken(c.Token), os.Getenv("PAWL_TOKEN_FILE")
	if c.TokenSource != nil {
		if given != "" {
			return tokens{}, invalid("set either Connection.Token or Connection.TokenSource")
		}
		return tokens{source: c.TokenSource, origin: "Connection.TokenSource"}, nil
	}
	if token := cmp.Or(given, trimToken(os.Getenv("PAWL_TOKEN"))); token != "" {
		if !isPrintable(token) {
			return tokens{}, invalid("the token contains invalid characters")
		}
		return tokens{fixed: token}, nil
	}
	if path == "" {
		return tokens{}, invalid(
			"no token; set PAWL_TOKEN (see pawl auth token), PAWL_TOKEN_FILE or Connection.Token")
	}
	file := tokens{origin: "the token file " + path}
	file.source = TokenFunc(func(context.Context) (string, error) {
		content, err := os.ReadFile(path)
		return string(content), err
	})
	if _, failure := file.get(context.Background()); failure != nil {
		return tokens{}, failure
	}
	return file, nil
}

func (t tokens) get(ctx context.Context) (string, *Error) {
	if t.source == nil {
		return t.fixed, nil
	}
	text, err := t.source.Token(ctx)
	switch token := trimToken(text); {
	case err != nil:
		return "", invalidBecause("cannot read "+t.origin, err)
	case token == "":
		return "", invalid(t.origin + " is empty")
	case !isPrintable(token):
		return "", invalid(t.origin + " contains invalid characters")
	default:
		return token, nil
	}
}
