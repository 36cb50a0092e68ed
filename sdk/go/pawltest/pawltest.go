// Package pawltest runs a private pawl cluster for a test.
package pawltest

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"pawl.example/pawl"
)

// Start runs "pawl dev" from PATH on free ports until the test ends, and returns an
// administrator's connection to it.
func Start(t testing.TB) pawl.Connection {
	t.Helper()
	var stderr bytes.Buffer
	command := exec.Command("pawl", "dev", "--listen", "127.0.0.1:0", "-o", "json")
	// With its own configuration directory, it does not change the user's current context.
	command.Env = append(os.Environ(), "XDG_CONFIG_HOME="+t.TempDir())
	command.Stderr = &stderr
	stdout, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		t.Fatalf("cannot run pawl dev; install pawl or add it to PATH: %v", err)
	}
	stop := func() {
		_ = command.Process.Signal(syscall.SIGTERM)
		_ = command.Wait()
	}
	connection, line := readConnection(stdout)
	if connection.URL == "" {
		stop()
		t.Fatalf("pawl dev did not start a gateway: %s%s", line, &stderr)
	}
	t.Cleanup(stop)
	return connection
}

// readConnection reads the first line of "pawl dev". The URL is empty if that has no gateway.
func readConnection(stdout io.Reader) (pawl.Connection, []byte) {
	var ready struct{ URL, Token string }
	line, _ := bufio.NewReader(stdout).ReadBytes('\n')
	_ = json.Unmarshal(line, &ready)
	return pawl.Connection{URL: ready.URL, Token: ready.Token, Namespace: "default"}, line
}
