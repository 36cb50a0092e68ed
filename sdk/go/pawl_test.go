// The conformance suite covers what all SDKs share. These tests cover what only this one has, and
// run the worker under the race detector.
package pawl_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
	"pawl.example/pawl/pawltest"
)

var ctx = context.Background()

// Programs written against 0.2.0 can compare these types. A map key must be comparable.
var (
	_ map[pawl.Step[string]]bool
	_ map[pawl.Workflow]bool
	_ map[pawl.ClientOptions]bool
	_ map[api.EventReceipt]bool
	_ map[api.DefinitionWarning]bool
	_ map[api.DefinitionFinding]bool
)

func must[Value any](value Value, err error) Value {
	if err != nil {
		panic(err)
	}
	return value
}

func wantCode(t *testing.T, err error, code string) *pawl.Error {
	t.Helper()
	var failure *pawl.Error
	if !errors.As(err, &failure) || failure.Code != code {
		t.Fatalf("got %v, want %s", err, code)
	}
	return failure
}

func deploy(client *pawl.Client, name, tasks string) {
	const format = "document: {dsl: '1.0.3', namespace: default, name: %s, version: '1.0.0', " +
		"metadata: {pawl: {defaults: standard}}}\ndo: [%s]"
	must(client.Deploy(ctx, []byte(fmt.Sprintf(format, name, tasks))))
}

func TestOptions(t *testing.T) {
	t.Setenv("PAWL_URL", "")
	t.Setenv("PAWL_TOKEN", "")
	t.Setenv("PAWL_TOKEN_FILE", "")
	source := new(pawl.TokenFunc)
	for connection, want := range map[pawl.Connection]string{
		{}:                                "PAWL_URL",
		{URL: "http://127.0.0.1:1"}:       "PAWL_TOKEN",
		{URL: "localhost:80", Token: "t"}: "http://HOST:PORT",
		{URL: "pawl://a:1?secret=hush"}:   "http://HOST:PORT",
		{URL: "http://a", Token: "a\nb"}:  "invalid characters",
		{URL: "http://a", Token: "t", TokenSource: source}:                    "either",
		{URL: "http://a", Token: "t", Headers: &http.Header{"A": {"hush\n"}}}: `header "A"`,
		{URL: "http://a", Token: "t", Headers: &http.Header{"A b": {"c"}}}:    `header "A b"`,
		{URL: "http://a", HTTPClient: new(http.Client), TLS: new(tls.Config)}: "no effect",
	} {
		_, err := pawl.NewClient(pawl.ClientOptions{Connection: connection})
		message := wantCode(t, err, "INVALID").Message
		if !strings.Contains(message, want) || strings.Contains(message, "hush") {
			t.Errorf("%v: got %q, want %q", connection, message, want)
		}
	}
	wantCode(t, pawl.NewWorker(pawl.WorkerOptions{}).Run(ctx), "INVALID")
}

func TestTLS(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Pawl-Api", "1")
		w.(http.Flusher).Flush() // a chunked response
		fmt.Fprintf(w, `{"path": %q}`, r.URL.EscapedPath())
	}))
	defer server.Close()
	options := pawl.ClientOptions{Timeout: time.Hour} // an untrusted certificate is not retried
	options.URL, options.Token = server.URL+"/prefix", "t"
	err := must(pawl.NewClient(options)).Request(ctx, "POST", "/a", nil, nil)
	if wantCode(t, err, "NETWORK").Outcome != pawl.OutcomeNone {
		t.Fatalf("a request to an untrusted server may have been sent: %v", err)
	}
	worker := pawl.NewWorker(pawl.WorkerOptions{Connection: options.Connection})
	pawl.Handle(worker, "any", misbehave)
	if err := worker.Run(ctx); !errors.As(err, new(x509.UnknownAuthorityError)) || worker.Err() != err {
		t.Fatalf("got %v and %v, want the error of the certificate", err, worker.Err())
	}
	options.TLS = server.Client().Transport.(*http.Transport).TLSClientConfig
	client := must(pawl.NewClient(options))
	for _, path := range []string{"/a%2Fb", "/;.."} {
		var got struct{ Path string }
		if must(0, client.Request(ctx, "GET", path, nil, &got)); got.Path != "/prefix"+path {
			t.Fatalf("got %q for %s", got, path)
		}
	}
	wantCode(t, client.Request(ctx, "GET", "/c\r\nHost:x", nil, nil), "INVALID")
}

type key struct{}

func misbehave(ctx context.Context, step pawl.Step[string]) (json.RawMessage, error) {
	switch step.Input {
	case "wrapped":
		return nil, fmt.Errorf("outer: %w", &pawl.StepError{Type: "communication", Detail: "inner"})
	case "exit":
		runtime.Goexit()
	case "deadline":
		if _, isSet := ctx.Deadline(); isSet {
			<-ctx.Done()
		}
		return nil, ctx.Err()
	case "caused":
		return nil, fmt.Errorf("outer: %w", &fs.PathError{Op: "open", Path: "a", Err: fs.ErrClosed})
	case "nil path":
		return nil, (*fs.PathError)(nil)
	case "nil":
		return nil, (*pawl.StepError)(nil)
	}
	return json.RawMessage(step.Input), nil
}

func TestWorker(t *testing.T) {
	connection := pawltest.Start(t)
	client := must(pawl.NewClient(pawl.ClientOptions{Connection: connection}))
	deploy(client, "twice", "{a: {call: add}}, {b: {call: add}}")
	deploy(client, "misbehave", "{only: {call: misbehave}}")
	worker := pawl.NewWorker(pawl.WorkerOptions{Connection: connection, Concurrency: 8})
	pawl.Handle(worker, "add", func(ctx context.Context, step pawl.Step[int64]) (int64, error) {
		return step.Input + ctx.Value(key{}).(int64), nil
	})
	pawl.Handle(worker, "misbehave", misbehave)
	serving, stop := context.WithCancel(context.WithValue(ctx, key{}, int64(1)))
	done := make(chan error)
	go func() { done <- worker.Run(serving) }()

	var group sync.WaitGroup
	for i := int64(1 << 62); i < 1<<62+100; i++ {
		group.Add(1)
		go func(input int64) {
			defer group.Done()
			request := api.StartRequest{Definition: "twice", Input: input}
			if output, err := client.Execute[int64](ctx, request); output != input+2 {
				t.Errorf("%d: got %d, %v", input, output, err)
			}
		}(i)
	}
	for input, want := range map[any]string{
		7: "validation", "wrapped": "communication inner", "exit": "exited", "nil": "runtime",
		"nil path": "runtime", "caused": "Caused by: *fs.PathError: open a", "not JSON": "serialised",
		strings.Repeat("[", 500) + strings.Repeat("]", 500): "runtime",
	} {
		_, err := client.Execute[any](ctx, api.StartRequest{Definition: "misbehave", Input: input})
		problem := wantCode(t, err, "WORKFLOW_FAILED").Problem
		if !strings.Contains(problem.Type+" "+problem.Detail, want) {
			t.Errorf("%.20v: got %+v, want %s", input, problem, want)
		}
	}
	deploy(client, "timed", "{only: {call: misbehave, timeout: {after: PT1S}}}")
	_, err := client.Execute[any](ctx, api.StartRequest{Definition: "timed", Input: "deadline"})
	if problem := wantCode(t, err, "WORKFLOW_FAILED").Problem; !strings.HasSuffix(problem.Type, "timeout") {
		t.Errorf("got %+v, want a timeout", problem)
	}
	group.Wait()
	stop()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}

func TestClient(t *testing.T) {
	client := must(pawl.NewClient(pawl.ClientOptions{Connection: pawltest.Start(t)}))
	deploy(client, "two", "{first: {call: unserved}}, {second: {call: unserved}}")
	var page api.FeedPage
	must(0, client.Request(ctx, "GET", "events?after=now", nil, &page))
	workflow := must(client.Start(ctx, api.StartRequest{Definition: "two"}))

	hasty, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	if _, err := pawl.Result[any](hasty, workflow); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("got %v, want the context's error", err)
	}
	must(workflow.Move(ctx, api.MoveRequest{Task: "second", Input: 0}))
	must(workflow.Skip(ctx, api.SkipRequest{Output: uint64(1<<62 + 1)}))
	if output := must(workflow.Result[any](ctx)); output != json.Number("4611686018427387905") {
		t.Fatalf("got %v", output)
	}
	if _, err := workflow.Result[string](ctx); err == nil {
		t.Fatal("a number was decoded into a string")
	}

	must(0, client.Request(ctx, "GET", "/readyz", nil, nil))
	_, err := client.Start(ctx, api.StartRequest{Definition: "two", Input: strings.Repeat("x", 64<<20)})
	if wantCode(t, err, "LIMIT").Outcome != pawl.OutcomeNone {
		t.Fatalf("a start that is too large may have taken effect: %v", err)
	}

	must(0, workflow.Delete(ctx))
	kept := must(client.Start(ctx, api.StartRequest{Definition: "two"}))
	feed := client.Events(pawl.FeedOptions{After: page.Next})
	_, err = feed.Next(ctx)
	wantCode(t, err, "FEED_MISSING")
	if event := must(feed.Next(ctx)); event.Run != kept.Run {
		t.Fatalf("got %+v after the gap", event)
	}
}

func TestExecuteReportsThatItStartedTheWorkflow(t *testing.T) {
	const failed = `{"code":"WORKFLOW_FAILED","outcome":%q,"retryable":false,"run":"r"}`
	for name, start := range map[string]struct {
		status int
		body   string
	}{
		"in the start":      {424, fmt.Sprintf(failed, "accepted")},
		"in the later wait": {202, `{"workflowId":"w","run":"r","status":"running","existing":false}`},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost {
				w.WriteHeader(start.status)
				fmt.Fprint(w, start.body)
			} else {
				w.WriteHeader(http.StatusFailedDependency)
				fmt.Fprintf(w, failed, "none")
			}
		}))
		connection := pawl.Connection{URL: server.URL, Token: "t"}
		client := must(pawl.NewClient(pawl.ClientOptions{Connection: connection}))
		_, err := client.Execute[any](ctx, api.StartRequest{Definition: "d"})
		if got := wantCode(t, err, "WORKFLOW_FAILED").Outcome; got != pawl.OutcomeAccepted {
			t.Errorf("%s: got the outcome %q", name, got)
		}
		_, err = pawl.Result[any](ctx, client.Workflow("w"))
		if got := wantCode(t, err, "WORKFLOW_FAILED").Outcome; got != pawl.OutcomeNone {
			t.Errorf("%s: a read has the outcome %q", name, got)
		}
		server.Close()
	}
}
