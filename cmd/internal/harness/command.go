package harness

import (
	"bytes"
	"context"
	"encoding/json"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
)

// Command is a long-running command in this process.
type Command struct {
	Stdout, Stderr Buffer
	stop           context.CancelFunc
	Ended          chan int
}

// StartCommand runs a command line in the background.
func StartCommand(t *testing.T, args ...string) *Command {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	c := &Command{stop: cancel, Ended: make(chan int, 1)}
	go func() { c.Ended <- cli.Run(ctx, args, &c.Stdout, &c.Stderr) }()
	return c
}

// Stop interrupts the command, as Ctrl-C does, and returns its exit code.
func (c *Command) Stop() int {
	c.stop()
	return <-c.Ended
}

// AwaitListening waits until the address accepts connections.
func (c *Command) AwaitListening(t *testing.T, address string) {
	t.Helper()
	for {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			_ = conn.Close()
			return
		}
		select {
		case code := <-c.Ended:
			t.Fatalf("exit code %d: %s", code, c.Stderr.String())
		case <-time.After(PollInterval):
		}
	}
}

// OneObject checks that a command printed exactly one JSON object, and returns it.
func OneObject(t *testing.T, stdout string) (object map[string]any) {
	t.Helper()
	d := json.NewDecoder(strings.NewReader(stdout))
	if err := d.Decode(&object); err != nil || d.More() || object == nil {
		t.Errorf("got %q, %v, want one JSON object", stdout, err)
	}
	return object
}

// UpFails runs "pinfold up" on a directory on which it must refuse to start, and returns its message.
func UpFails(t *testing.T, data string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), Timeout) // if it does not
	defer cancel()
	var stdout, stderr bytes.Buffer
	code := cli.Run(ctx, []string{
		"up", "--data", data, "--listen", "127.0.0.1:0", "--http", "", "--tap-listen", "127.0.0.1:0", "--rewards-listen", "127.0.0.1:0",
		"--steps-listen", "127.0.0.1:0", "--admin", "", "--log-level", "error",
	}, &stdout, &stderr)
	if code != cmdutil.ExitDiverged {
		t.Errorf("exit code %d, %s, want %d", code, stderr.String(), cmdutil.ExitDiverged)
	}
	return stderr.String()
}

// MustRun runs a command line that must succeed, and returns its standard output.
func MustRun(t testing.TB, args ...string) string {
	t.Helper()
	code, stdout, stderr := Run(t, args...)
	if code != cmdutil.ExitOK {
		t.Fatalf("%v: exit code %d: %s", args, code, stderr)
	}
	return stdout
}

// RunJSON runs a command line that must succeed, and decodes its JSON output.
func RunJSON(t *testing.T, into any, args ...string) {
	t.Helper()
	code, stdout, stderr := Run(t, append(args, "--output", "json")...)
	if code != cmdutil.ExitOK {
		t.Fatalf("%v: exit code %d: %s", args, code, stderr)
	}
	if err := json.Unmarshal([]byte(stdout), into); err != nil {
		t.Fatalf("%v: %v in %q", args, err, stdout)
	}
}

// Buffer collects output from several goroutines.
type Buffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (r *Buffer) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text.Write(p)
}

func (r *Buffer) String() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text.String()
}

// AwaitStderr waits until the command has written the text to standard error.
func (c *Command) AwaitStderr(t *testing.T, text string) {
	t.Helper()
	for !strings.Contains(c.Stderr.String(), text) {
		select {
		case code := <-c.Ended:
			t.Fatalf("exit code %d before %q: %s", code, text, c.Stderr.String())
		case <-t.Context().Done():
			t.Fatalf("not said: %q in %s", text, c.Stderr.String())
		case <-time.After(PollInterval):
		}
	}
}

// Run runs a command line in this process, and returns its exit code and output.
func Run(t testing.TB, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs Buffer // several goroutines write, as they may into a file
	code = cli.Run(t.Context(), args, &out, &errs)
	return code, out.String(), errs.String()
}
