package e2e

import (
	"context"
	"log/slog"
	"net"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/storage/natsd"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

var alarming = regexp.MustCompile(`(?m)^.*level=(WARN|ERROR).*$`)

// namedOnce checks that no line of the log names its service twice.
func namedOnce(t *testing.T, logged string) {
	t.Helper()
	for line := range strings.Lines(logged) {
		if strings.Count(line, " service=") > 1 {
			t.Errorf("it names its service twice: %s", line)
		}
	}
}

// TestCleanStopIsSilent stops all services while somebody watches a face and after a crowd has met: nothing went wrong, so
// nothing is said to.
func TestCleanStopIsSilent(t *testing.T) {
	var logged harness.Buffer
	w := harness.StartUpLogging(t, t.TempDir(), slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{Level: slog.LevelDebug})))
	w.Play(t, crowd.Synthetic(20, 1, 1))
	alice := harness.NewPerson(1)
	w.Enrol(t, alice)
	watch, err := w.API.WatchFace(context.Background(), gatewayv1.GetFaceRequest_builder{Wearer: alice.Wearer.String()}.Build())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := watch.Recv(); err != nil {
		t.Fatal(err)
	}
	w.Stop()
	if said := alarming.FindString(logged.String()); said != "" {
		t.Errorf("a clean stop says %s", said)
	}
	namedOnce(t, logged.String())
}

// TestNATSComesLate starts two services before their NATS, which comes, and goes while they run.
func TestNATSComesLate(t *testing.T) {
	address := harness.FreeAddress(t)
	service := func(args ...string) *harness.Command {
		return harness.StartCommand(t, append(args, "--nats", "nats://"+address, "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--admin", "")...)
	}
	began := time.Now()
	both := []*harness.Command{service("gateway", "--begin", "--http", ""), service("rewards")}
	for _, c := range both {
		c.AwaitStderr(t, address+": connect: connection refused")
		said := alarming.FindAllString(c.Stderr.String(), -1)
		most := 1 + int(time.Since(began)/(10*time.Second)) // it is said again then
		if len(said) == 0 || len(said) > most || !strings.Contains(said[0], address) {
			t.Errorf("got %q, want one warning that names %s, or on a slow machine up to %d", said, address, most)
		}
	}

	_, port, _ := net.SplitHostPort(address)
	number, err := strconv.Atoi(port)
	if err != nil {
		t.Fatal(err)
	}
	embedded, err := natsd.StartEmbedded(t.TempDir(), number, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range both {
		c.AwaitStderr(t, "msg=serving ")
	}
	embedded.Stop()
	for _, c := range both {
		c.AwaitStderr(t, "reading the log failed, retrying")
		if code := c.Stop(); code != cmdutil.ExitOK {
			t.Errorf("exit code %d: %s", code, c.Stderr.String())
		}
		namedOnce(t, c.Stderr.String())
	}
}
