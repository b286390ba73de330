package e2e

import (
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// TestUnpackedEvent gives all files the mode that they have after a zip archive. One refusal must be enough to fix them all.
func TestUnpackedEvent(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "Ana's event [2]")
	first := harness.StartUp(t, data)
	harness.MustRun(t, "admin", "desk-link", "desk-1", "--data", data, "--public-url", "https://pins.example.org")
	first.Stop()
	if err := filepath.WalkDir(data, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return os.Chmod(path, 0o775)
		}
		return os.Chmod(path, 0o644)
	}); err != nil {
		t.Fatal(err)
	}
	code, _, stderr := harness.Run(t, "up", "--data", data, "--listen", "127.0.0.1:0", "--http", "", "--admin", "")
	for _, name := range []string{"checkpoint.key", "operator.denied", "operator.issued", "operator.key", "operator.pub", "services.secret", "ticket.key", "token.key", "vault-000001.key"} {
		if code != cmdutil.ExitFailed || !strings.Contains(stderr, name+": mode 0644") {
			t.Fatalf("exit code %d: %s: want a refusal that names %s", code, stderr, name)
		}
	}
	_, remedy, _ := strings.Cut(stderr, "run:\n")
	if out, err := exec.Command("sh", "-ec", remedy).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", remedy, err, out)
	}
	w := harness.StartUp(t, data)
	w.Enrol(t, harness.NewPerson(1))
}

// TestErrorsHideServerPaths makes the files of a running server unusable. Callers learn no path, and the operator learns all of it.
func TestErrorsHideServerPaths(t *testing.T) {
	t.Parallel()
	var logged harness.Buffer
	data := t.TempDir()
	w := harness.StartUpLogging(t, data, slog.New(slog.NewTextHandler(&logged, nil)), func(c *servecmd.UpCommand) {
		c.HTTP, c.Metrics, c.GuestPins = "127.0.0.1:0", "127.0.0.1:0", 1
	})
	ana, support := harness.NewPerson(1), w.OperatorWith(t, "support")
	w.Enrol(t, ana)
	key, list := filepath.Join(data, "keys", "vault-000001.key"), filepath.Join(data, "withdrawals")
	if err := os.Chmod(key, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(list); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(list, 0o700); err != nil {
		t.Fatal(err)
	}

	conn, err := cmdutil.DialLocal(w.At.Gateway) // the fixture's connection would retry
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	token := w.OperatorToken(t, "support")
	_, refused := client.New(conn).Operator(func() (string, error) { return token, nil }).Retire(t.Context(), ana.Pin.ID(), logv1.Retirement_RETIREMENT_LOST)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+w.At.HTTP+"/pinfold.gateway.v1.GatewayService/EndSession", strings.NewReader("{}"))
	if err != nil {
		t.Fatal(err)
	}
	access, err := ana.Session.AccessToken(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	request.Header = http.Header{"Content-Type": {"application/json"}, "Authorization": {"Bearer " + access}}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	state, err := support.State(t.Context())
	if err != nil || refused == nil {
		t.Fatalf("GetState: %v; RetirePin: %v", err, refused)
	}
	_, public := harness.AdminGet(t, w.At.Metrics, "/readyz")
	for what, text := range map[string]string{
		"gRPC": refused.Error(), "JSON": string(body), "the board": strings.Join(state.GetProblems(), "; "), "the public /readyz": public,
	} {
		if strings.Contains(text, data) || strings.Contains(text, "uid") || !strings.Contains(text, "the server's log") {
			t.Errorf("%s: got %q, want a pointer to the log and no details", what, text)
		}
	}
	if status := harness.MustRun(t, "status", "--data", data); !strings.Contains(status, key+": mode 0644") {
		t.Errorf("status lacks the unusable key: %s", status)
	}
	if text := logged.String(); !strings.Contains(text, list) || strings.Contains(text, "nats://") {
		t.Errorf("want the path %s in the log, and no NATS address: %s", list, text)
	}
}
