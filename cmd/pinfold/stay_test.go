package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// TestStay: with --stay a gateway that has no key, and so would end with 3, stays up, not ready, and says why; it still ends with 3.
func TestStay(t *testing.T) {
	embedded := startNATS(t, t.TempDir())
	defer embedded.Stop()
	admin := freeAddress(t)
	c := startCommand(t, gatewayArgs(t, embedded.URL(), t.TempDir(), "127.0.0.1:0", "--stay", "--admin", admin)...)
	const why = "--begin"
	for code, text := 0, ""; !strings.Contains(text, why); { // or the deadline of the tests comes
		c.untilAnswers(t, admin)
		if code, text = adminGet(t, admin, "/readyz"); code != http.StatusServiceUnavailable {
			t.Fatalf("readyz: got %d %q, want 503", code, text)
		}
	}
	if _, text := adminGet(t, admin, "/status"); !strings.Contains(text, why) {
		t.Errorf("status: got %q, want %q in it", text, why)
	}
	if code := c.end(); code != exitDiverged || !strings.Contains(c.stderr.String(), "keeps the process running") {
		t.Errorf("exit code %d: %s, want %d, and that it stays up", code, c.stderr.String(), exitDiverged)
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
		code, _, stderr := pinfold(t, "status", "--ready", "nats", "--admin", server.Listener.Addr().String())
		if code != map[bool]int{true: exitOK, false: exitFailed}[want == ""] || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d and %q, want %q", said, code, stderr, want)
		}
	}
	if code, _, stderr := pinfold(t, "status", "--ready", "nats", "--admin", freeAddress(t)); code != exitFailed || !strings.Contains(stderr, "refused") {
		t.Errorf("nobody listens: exit code %d and %q, want 1 and why", code, stderr)
	}
}

// TestEvery: what is to be done once a day is done at once, and then goes on until it is stopped.
func TestEvery(t *testing.T) {
	folder := t.TempDir() + "/secrets"
	c := startCommand(t, "admin", "secrets", folder, "--turn", "--every", "24h", "--output", "json")
	for !strings.Contains(c.stdout.String(), folder) {
		select {
		case code := <-c.ended:
			t.Fatalf("exit code %d: %s", code, c.stderr.String())
		case <-time.After(pollInterval):
		}
	}
	if code := c.end(); code != exitOK {
		t.Errorf("exit code %d: %s", code, c.stderr.String())
	}
	if code, _, stderr := pinfold(t, "admin", "secrets", folder, "--every", "1s"); code != exitUsage || !strings.Contains(stderr, "--every: \"1s\"") {
		t.Errorf("exit code %d and %q, want it refused", code, stderr)
	}
}
