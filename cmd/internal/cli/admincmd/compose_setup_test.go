package admincmd_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/admincmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

// TestComposeSetup checks that running the setup again keeps the secrets, even after the private keys were moved offline.
func TestComposeSetup(t *testing.T) {
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	setup := []string{"compose-setup", dir, "--host", "localhost", "--owner", fmt.Sprintf("%d:%d", os.Geteuid(), os.Getegid())}
	harness.MustRun(t, setup...)
	if admincmd.Absent(in("certs/nats/nats-3/data")) || !admincmd.Absent(in("secrets/operator.key")) {
		t.Error("want a mount point for the NATS store, and no operator key among the gateways' secrets")
	}
	if harness.ReadText(t, in("services/services.secret")) != harness.ReadText(t, in("secrets/services.secret")) {
		t.Error("the services have another secret than the gateways")
	}
	stable := func() string {
		return harness.ReadText(t, in("certs/gateway/tls.crt")) + harness.ReadText(t, in("secrets/operator.pub")) + harness.ReadText(t, in("secrets/vault-000001.key"))
	}
	before, token := stable(), harness.ReadText(t, in("cli.token"))
	harness.MustRun(t, setup...)
	if harness.ReadText(t, in("cli.token")) == token {
		t.Error("the token was not renewed")
	}
	for _, key := range []string{"certs/ca.key", "operator.key"} {
		if err := os.Remove(in(key)); err != nil {
			t.Fatal(err)
		}
	}
	harness.MustRun(t, setup...)
	if stable() != before {
		t.Error("a certificate or key was replaced")
	}

	for owner, want := range map[string]string{
		fmt.Sprintf("%d:1", os.Geteuid()+1): "set OWNER to the value that created the cluster",
		"pinfold":                           "want a numeric user and group",
		"-1:-1":                             "want a numeric user and group",
	} {
		if code, _, stderr := harness.Run(t, "compose-setup", dir, "--host", "localhost", "--owner="+owner); code == cmdutil.ExitOK || !strings.Contains(stderr, want) {
			t.Errorf("--owner=%s: got exit code %d and %q, want %q", owner, code, stderr, want)
		}
	}
}
