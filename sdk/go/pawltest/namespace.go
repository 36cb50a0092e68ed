package pawltest

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
)

// A test binary has no hook for its exit. This script stops the cluster when its standard input
// closes, which happens however the binary ends. It survives the SIGINT of a terminal to clean up.
const supervisor = `
trap : INT
pawl dev --listen 127.0.0.1:0 -o json 2>"$XDG_CONFIG_HOME/log" &
exec >&-
read -r _
kill $!
wait
rm -r "$XDG_CONFIG_HOME"`

var shared struct {
	once       sync.Once
	connection pawl.Connection
	err        error
	lifeline   io.Closer // referenced here, so that no finalizer closes it
}

func startShared() error {
	if url := os.Getenv("PAWL_TEST_URL"); url != "" {
		shared.connection = pawl.Connection{URL: url, Token: os.Getenv("PAWL_TEST_TOKEN")}
		if shared.connection.Token == "" {
			return errors.New(
				"PAWL_TEST_URL is set; also set PAWL_TEST_TOKEN to an administrator's token")
		}
		return nil
	}
	if _, err := exec.LookPath("pawl"); err != nil {
		return fmt.Errorf("cannot run pawl dev; install pawl or add it to PATH: %w", err)
	}
	home, err := os.MkdirTemp("", "pawl-")
	if err != nil {
		return err
	}
	command := exec.Command("sh", "-c", supervisor)
	command.Env = append(os.Environ(), "XDG_CONFIG_HOME="+home)
	if shared.lifeline, err = command.StdinPipe(); err != nil {
		return err
	}
	stdout, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		return err
	}
	var line []byte
	if shared.connection, line = readConnection(stdout); shared.connection.URL == "" {
		log, _ := os.ReadFile(filepath.Join(home, "log"))
		return fmt.Errorf("pawl dev did not start a gateway: %s%s", line, log)
	}
	return nil
}

// TestNamespace is a namespace that belongs to one test.
type TestNamespace struct {
	// Connection is an administrator's connection to the namespace, for workers and other clients.
	pawl.Connection
	Client *pawl.Client

	t testing.TB
}

// Namespace returns a new namespace. All tests of the binary, parallel ones too, share one
// "pawl dev" from PATH, which starts with the first call and stops when the binary exits.
// PAWL_TEST_URL and PAWL_TEST_TOKEN select a running cluster instead.
func Namespace(t testing.TB) *TestNamespace {
	t.Helper()
	shared.once.Do(func() { shared.err = startShared() })
	if shared.err != nil {
		t.Fatal(shared.err)
	}
	var suffix [6]byte
	rand.Read(suffix[:]) // It never fails.
	connection := shared.connection
	connection.Namespace = fmt.Sprintf("test-%x", suffix)
	client, err := pawl.NewClient(pawl.ClientOptions{Connection: connection})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return &TestNamespace{Connection: connection, Client: client, t: t}
}

// Deploy deploys a definition into the namespace, or fails the test. It replaces the namespace of
// the document, and the same name in the workflow of each run task.
func (n *TestNamespace) Deploy(source []byte) *api.Deployment {
	n.t.Helper()
	moved := moveDefinition(string(source), n.Namespace)
	deployment, err := n.Client.Deploy(context.Background(), []byte(moved))
	if err != nil {
		n.t.Fatal(err)
	}
	return deployment
}
