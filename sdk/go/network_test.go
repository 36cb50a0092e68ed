package pawl

import (
	"context"
	"crypto/x509"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pawl.example/pawl/api"
)

func TestProxyVariables(t *testing.T) {
	t.Setenv("http_proxy", "lower:1")
	t.Setenv("HTTP_PROXY", "http://upper:2")
	t.Setenv("https_proxy", "")
	t.Setenv("HTTPS_PROXY", "https://secure:3")
	t.Setenv("no_proxy", " Corp.example, .dot.example,port.example:81,10.0.0.0/8,192.0.2.1,[fd00::1]:80,")
	for gateway, want := range map[string]string{
		"http://a.example": "lower:1", "https://a.example": "secure:3", "http://localhost:1": "",
		"http://a.localhost": "", "http://127.9.9.9": "", "http://[::1]:1": "",
		"http://corp.example": "", "http://a.CORP.example.": "", "http://notcorp.example": "lower:1",
		"http://dot.example": "", "http://port.example:81": "", "http://port.example": "lower:1",
		"http://10.1.2.3": "", "http://192.0.2.1:9": "", "http://192.0.2.10": "lower:1",
		"http://[fd00::1]": "", "http://[fd00::1]:81": "lower:1",
	} {
		parsed, _ := url.Parse(gateway)
		got := ""
		if proxy, _ := proxyFor(parsed); proxy != nil {
			got = proxy.Host
		}
		if got != want {
			t.Errorf("%s: got the proxy %q, want %q", gateway, got, want)
		}
	}
	t.Setenv("http_proxy", "ftp://user:hush@proxy")
	connection := Connection{URL: "http://a.example", Token: "t"}
	if _, err := connection.open(); err == nil || strings.Contains(err.Error(), "hush") {
		t.Errorf("got %v for an invalid proxy", err)
	}
	t.Setenv("no_proxy", "*")
	if _, err := connection.open(); err != nil {
		t.Error(err)
	}
}

func TestTokenFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "token")
	t.Setenv("PAWL_TOKEN", "\uFEFF ")
	t.Setenv("PAWL_TOKEN_FILE", path)
	if _, err := (Connection{}).tokens(); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got %v for a missing file", err)
	}
	for content, want := range map[string]string{
		"": "is empty", "\uFEFF\r\n": "is empty", "\xff\xfet\x00": "contains invalid characters",
	} {
		_ = os.WriteFile(path, []byte(content), 0o600)
		if _, err := (Connection{}).tokens(); err == nil || !strings.Contains(err.Error(), path+" "+want) {
			t.Errorf("%q: got %v, want %s", content, err, want)
		}
	}
	_ = os.WriteFile(path, []byte("\uFEFFfrom-file\r\n"), 0o600)
	for variable, want := range map[string]string{"": "from-file", "\uFEFFvariable\n": "variable"} {
		t.Setenv("PAWL_TOKEN", variable)
		source, _ := Connection{}.tokens()
		if got, err := source.get(context.Background()); got != want {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func signalThrough(url string, transport roundTripper) error {
	connection := Connection{URL: url, Token: "t", HTTPClient: &http.Client{Transport: transport}}
	client, _ := NewClient(ClientOptions{Connection: connection})
	_, err := client.Workflow("w").Signal(context.Background(), api.CloudEvent{Type: "t"})
	return err
}

func TestTheCallersClientIsUsedWithoutRedirects(t *testing.T) {
	var paths []string
	err := signalThrough("http://gateway.example", func(r *http.Request) (*http.Response, error) {
		response := httptest.NewRecorder()
		if paths = append(paths, r.URL.Path); len(paths) == 1 {
			http.Redirect(response, r, "/login", http.StatusFound)
		} else {
			_, _ = io.WriteString(response, `{"id": "1", "source": "s", "duplicate": false}`)
		}
		return response.Result(), nil
	})
	if err != nil || len(paths) != 2 || paths[0] != paths[1] {
		t.Errorf("got %v after %v", err, paths)
	}
}

func TestATransportCannotFalsifyTheOutcome(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 1 {
			panic(http.ErrAbortHandler)
		}
		w.WriteHeader(http.StatusNotFound)
		_, _ = io.WriteString(w, `{"code": "NOT_FOUND", "outcome": "none", "retryable": false}`)
	}))
	defer server.Close()
	resent := signalThrough(server.URL, func(r *http.Request) (*http.Response, error) {
		again := r.Clone(r.Context())
		again.Body, again.ContentLength = nil, 0
		_, _ = server.Client().Transport.RoundTrip(r)
		return server.Client().Transport.RoundTrip(again)
	})
	opaque := signalThrough(server.URL, func(*http.Request) (*http.Response, error) {
		return nil, x509.UnknownAuthorityError{} // not retried
	})
	for _, err := range []error{resent, opaque} {
		if failure := new(Error); !errors.As(err, &failure) || failure.Outcome != OutcomeUnknown {
			t.Errorf("%v: the outcome is not unknown", err)
		}
	}
	if !errors.As(opaque, new(x509.UnknownAuthorityError)) {
		t.Errorf("%v has lost its cause", opaque)
	}
}

func TestRetryAfter(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"7": 7 * time.Second, "-1": 0, "soon": 0, "99999999999999999999": time.Minute,
		"Sun, 06 Nov 1994 08:49:40 GMT": 3 * time.Second, "Sun, 06 Nov 1994 08:00:00 GMT": 0,
	} {
		headers := http.Header{"Retry-After": {text}, "Date": {"Sun, 06 Nov 1994 08:49:37 GMT"}}
		r := retries{gateways: 2}
		first, second := r.pauseAfter(&Error{RetryAfter: retryAfter(headers)}), r.pauseAfter(&Error{})
		if first != 0 || second.Truncate(time.Second) != want {
			t.Errorf("%q: got the pauses %v and %v, want 0 and %v", text, first, second, want)
		}
	}
}
