package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestComposeSetup checks that running the setup again keeps the secrets, even after the private keys were moved offline.
func TestComposeSetup(t *testing.T) {
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	setup := []string{"compose-setup", dir, "--host", "localhost", "--owner", fmt.Sprintf("%d:%d", os.Geteuid(), os.Getegid())}
	mustRun(t, setup...)
	if absent(in("certs/nats/nats-3/data")) || !absent(in("secrets/operator.key")) {
		t.Error("want a mount point for the NATS store, and no operator key among the gateways' secrets")
	}
	if readText(t, in("services/services.secret")) != readText(t, in("secrets/services.secret")) {
		t.Error("the services have another secret than the gateways")
	}
	stable := func() string {
		return readText(t, in("certs/gateway/tls.crt")) + readText(t, in("secrets/operator.pub")) + readText(t, in("secrets/vault-000001.key"))
	}
	before, token := stable(), readText(t, in("cli.token"))
	mustRun(t, setup...)
	if readText(t, in("cli.token")) == token {
		t.Error("the token was not renewed")
	}
	for _, key := range []string{"certs/ca.key", "operator.key"} {
		if err := os.Remove(in(key)); err != nil {
			t.Fatal(err)
		}
	}
	mustRun(t, setup...)
	if stable() != before {
		t.Error("a certificate or key was replaced")
	}

	for owner, want := range map[string]string{
		fmt.Sprintf("%d:1", os.Geteuid()+1): "set OWNER to the value that created the cluster",
		"pinfold":                           "want a numeric user and group",
		"-1:-1":                             "want a numeric user and group",
	} {
		if code, _, stderr := pinfold(t, "compose-setup", dir, "--host", "localhost", "--owner="+owner); code == exitOK || !strings.Contains(stderr, want) {
			t.Errorf("--owner=%s: got exit code %d and %q, want %q", owner, code, stderr, want)
		}
	}
}

func FuzzFileOwner(f *testing.F) {
	f.Add("10001:10001")
	f.Add("4294967295:0")
	f.Fuzz(func(t *testing.T, text string) {
		var owner, again fileOwner
		if owner.UnmarshalText([]byte(text)) != nil {
			return
		}
		if err := again.UnmarshalText([]byte(owner.String())); err != nil || again != owner || owner.uid < 0 || owner.gid < 0 {
			t.Errorf("%q was parsed as %v, and that as %v, %v", text, owner, again, err)
		}
	})
}
