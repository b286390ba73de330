package servecmd_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

// TestStay: with --stay a gateway that has no key, and so would end with 3, stays up, not ready, and says why; it still ends with 3.
func TestStay(t *testing.T) {
	embedded := harness.StartNATS(t, t.TempDir())
	defer embedded.Stop()
	admin := harness.FreeAddress(t)
	c := harness.StartCommand(t, harness.GatewayArgs(t, embedded.URL(), t.TempDir(), "127.0.0.1:0", "--stay", "--admin", admin)...)
	const why = "--begin"
	for code, text := 0, ""; !strings.Contains(text, why); { // or the deadline of the tests comes
		c.AwaitListening(t, admin)
		if code, text = harness.AdminGet(t, admin, "/readyz"); code != http.StatusServiceUnavailable {
			t.Fatalf("readyz: got %d %q, want 503", code, text)
		}
	}
	if _, text := harness.AdminGet(t, admin, "/status"); !strings.Contains(text, why) {
		t.Errorf("status: got %q, want %q in it", text, why)
	}
	if code := c.Stop(); code != cmdutil.ExitDiverged || !strings.Contains(c.Stderr.String(), "keeps the process running") {
		t.Errorf("exit code %d: %s, want %d, and that it stays up", code, c.Stderr.String(), cmdutil.ExitDiverged)
	}
}

// TestReadyNATS asks NATS servers how they are.
func TestReadyNATS(t *testing.T) {
	for said, want := range map[string]string{
		`{"status":"ok"}`: "",
		`{"status":"unavailable","status_code":503,"error":"JetStream has not established contact with a meta leader"}`: "503 Service Unavailable: JetStream has not",
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/healthz" {
				t.Errorf("asked for %s", r.URL)
			}
			if want != "" {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			_, _ = w.Write([]byte(said))
		}))
		defer server.Close()
		code, _, stderr := harness.Run(t, "status", "--ready", "nats", "--admin", server.Listener.Addr().String())
		if code != map[bool]int{true: cmdutil.ExitOK, false: cmdutil.ExitFailed}[want == ""] || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d and %q, want %q", said, code, stderr, want)
		}
	}
	if code, _, stderr := harness.Run(t, "status", "--ready", "nats", "--admin", harness.FreeAddress(t)); code != cmdutil.ExitFailed || !strings.Contains(stderr, "refused") {
		t.Errorf("nobody listens: exit code %d and %q, want 1 and why", code, stderr)
	}
}

// TestEvery: what is to be done once a day is done at once, and then goes on until it is stopped.
func TestEvery(t *testing.T) {
	folder := t.TempDir() + "/secrets"
	c := harness.StartCommand(t, "admin", "secrets", folder, "--turn", "--every", "24h", "--output", "json")
	for !strings.Contains(c.Stdout.String(), folder) {
		select {
		case code := <-c.Ended:
			t.Fatalf("exit code %d: %s", code, c.Stderr.String())
		case <-time.After(harness.PollInterval):
		}
	}
	if code := c.Stop(); code != cmdutil.ExitOK {
		t.Errorf("exit code %d: %s", code, c.Stderr.String())
	}
	if code, _, stderr := harness.Run(t, "admin", "secrets", folder, "--every", "1s"); code != cmdutil.ExitUsage || !strings.Contains(stderr, "--every: \"1s\"") {
		t.Errorf("exit code %d and %q, want it refused", code, stderr)
	}
}
