package pawl

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"pawl.example/pawl/api"
)

func TestCombinedCallsKeepTheirContexts(t *testing.T) {
	received, release, ended := make(chan bool), make(chan bool), make(chan bool)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct {
			Calls []struct{ Traceparent string }
		}
		body, _ := io.ReadAll(r.Body)
		if json.Unmarshal(body, &request) != nil || len(request.Calls) != 3 {
			t.Errorf("got the request %s", body)
			return
		}
		w.Header().Set("Content-Type", combinedMediaType)
		fmt.Fprintln(w)
		w.(http.Flusher).Flush()
		close(received)
		<-release
		const line = `{"index":1,"status":201,"body":` +
			`{"workflowId":%q,"run":"r","status":"running","existing":false}}` + "\n"
		fmt.Fprintf(w, line, request.Calls[1].Traceparent)
		w.(http.Flusher).Flush()
		<-r.Context().Done()
		close(ended)
	}))
	defer server.Close()
	client, err := NewClient(ClientOptions{Connection: Connection{URL: server.URL, Token: "t"}})
	if err != nil {
		t.Fatal(err)
	}
	c := client.gateways.combiner
	c.inFlight.Store(singleCallsMax)
	c.firstLineTimeout = time.Hour
	c.open = []*group{{}} // keeps the timer from starting
	var cancel [4]context.CancelFunc
	results := make(chan string)
	for i := range cancel {
		var ctx context.Context
		ctx, cancel[i] = context.WithCancel(context.Background())
		go func(trace string) {
			started, err := client.Start(ctx, api.StartRequest{Definition: "d"}, Traceparent(trace))
			if failure := new(Error); errors.As(err, &failure) {
				results <- failure.Code + " " + string(failure.Outcome)
			} else {
				results <- started.ID
			}
		}(fmt.Sprint("trace-", i))
		for hasJoined := false; !hasJoined; time.Sleep(time.Millisecond) {
			c.mutex.Lock()
			hasJoined = c.open[len(c.open)-1].waiting > i
			c.mutex.Unlock()
		}
	}
	expect := func(after func(), want string) {
		after()
		if got := <-results; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	expect(cancel[0], "CANCELLED none")
	c.flush()
	<-received
	expect(cancel[1], "CANCELLED unknown")
	expect(func() { close(release) }, "trace-2")
	expect(cancel[3], "CANCELLED unknown")
	<-ended
}

func TestOnlySmallStartsSignalsAndWaitsReachTheCombiner(t *testing.T) {
	var client *Client
	reached := make(chan bool, 1)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.ReadAll(r.Body)
		reached <- client.gateways.combiner.inFlight.Load() > 0
		w.WriteHeader(http.StatusNotFound)
		fmt.Fprint(w, `{"code":"NOT_FOUND","outcome":"none","retryable":false}`)
	}))
	defer server.Close()
	options := ClientOptions{Connection: Connection{URL: "http://" + server.Listener.Addr().String(), Token: "t"}}
	client, err := NewClient(options)
	if err != nil {
		t.Fatal(err)
	}
	server.Start()
	for _, each := range []struct {
		method, path string
		bytes        int
		members      []string
		want         bool
	}{
		{"POST", "workflows?timedKey=true", 32768, receiptMembers, true},
		{"POST", "workflows?timedKey=true", 32769, receiptMembers, false},
		{"POST", "runs/r/signals", 2, receiptMembers, true},
		{"POST", "workflows/w/signal-with-start", 2, receiptMembers, true},
		{"GET", "workflows/w/result", 0, receiptMembers, true},
		{"GET", "workflows", 0, receiptMembers, false},
		{"GET", "workflows/result", 0, receiptMembers, false},
		{"POST", "workflows/signals/cancel", 2, receiptMembers, false},
		{"POST", "events", 2, receiptMembers, false},
		{"POST", "workflows", 2, nil, false}, // Client.Request needs the response's headers
	} {
		failure := client.gateways.send(context.Background(), attempt{
			method: each.method, path: each.path, body: make([]byte, each.bytes),
			members: each.members, headers: http.Header{}, timeout: time.Hour,
		}, nil)
		if failure == nil || failure.Code != "NOT_FOUND" || <-reached != each.want {
			t.Fatalf("%+v: %v", each, failure)
		}
	}
	options.HTTPClient = &http.Client{}
	if own, err := NewClient(options); err != nil || own.gateways.combiner != nil {
		t.Errorf("a client with the caller's HTTP client must not combine calls: %v", err)
	}
}
