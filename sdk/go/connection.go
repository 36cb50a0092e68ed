package pawl

import (
	"crypto/rand"
	"crypto/tls"
	"encoding/hex"
	"net/url"
	"os"
	"strings"
)

// Connection selects the gateways, the credential and the namespace.
type Connection struct {
	// URL is one gateway, or several separated by commas for failover. The default is PAWL_URL.
	URL string
	// Token is the credential. The default is PAWL_TOKEN.
	Token string
	// Namespace defaults to PAWL_NAMESPACE, or "default".
	Namespace string
	// TLS configures https URLs. The default trusts the system's authorities.
	TLS *tls.Config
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
	token := firstOf(c.Token, os.Getenv("PAWL_TOKEN"))
	if token == "" {
		return nil, invalid("no token; set PAWL_TOKEN (see pawl auth token) or Connection.Token")
	}
	if !isPrintable(token) {
		return nil, invalid("the token contains invalid characters")
	}
	namespace := firstOf(c.Namespace, os.Getenv("PAWL_NAMESPACE"), "default")
	g := &gateways{token: token, base: "/v1/namespaces/" + segment(namespace) + "/"}
	if c.TLS != nil {
		c.TLS = c.TLS.Clone()
		c.TLS.NextProtos = nil // a configuration shared with net/http may offer HTTP/2
	}
	for _, address := range urls {
		g.pools = append(g.pools, &links{url: address, tls: c.TLS})
	}
	return g, nil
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
