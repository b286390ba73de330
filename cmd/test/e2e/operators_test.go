package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
)

// TestOperators: a token lets do what its roles say, until it is denied.
func TestOperators(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(w.OperatorToken(t, "register")), 0o600); err != nil {
		t.Fatal(err)
	}
	operator := w.Operator(client.TokenFile(file))
	if err := operator.Register(t.Context(), harness.NewPerson(1).Pin.Key()); err != nil {
		t.Fatal(err)
	}
	_, err := operator.PairingCode(t.Context(), client.WearerID{1}, 0)
	harness.WantRefused(t, "a role too low", err, codes.PermissionDenied, "NOT_ALLOWED")
	secrets := filepath.Join(t.TempDir(), "secrets")
	harness.MustRun(t, "admin", "secrets", secrets)
	forged := strings.TrimSpace(harness.MustRun(t, "admin", "token", "--role", "register", "--name", "desk-1", "--key", filepath.Join(secrets, "operator.key")))
	err = w.Operator(func() (string, error) { return forged, nil }).Register(t.Context(), harness.NewPerson(2).Pin.Key())
	harness.WantRefused(t, "a key that is not the operators'", err, codes.Unauthenticated, "NO_TOKEN")

	harness.MustRun(t, "admin", "deny", file, "--secrets", filepath.Dir(w.At.Token))
	for end := time.Now().Add(harness.Timeout); ; {
		if err = operator.Register(t.Context(), harness.NewPerson(2).Pin.Key()); err != nil || time.Now().After(end) {
			break
		}
		<-time.After(20 * time.Millisecond)
	}
	harness.WantRefused(t, "a token that was denied", err, codes.Unauthenticated, "NO_TOKEN")
}
