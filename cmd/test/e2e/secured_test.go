package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
	"pinfold/internal/security/certs/certstest"
)

// TestSecuredCluster runs every service as `pinfold certs` has it: they listen beyond loopback, know each other by nothing but
// their certificates, and log in to NATS each as its own user. Two pins tap, and all that they get back has gone that way.
func TestSecuredCluster(t *testing.T) {
	cluster := certstest.Start(t, 1)
	secrets, now := t.TempDir(), time.Now()
	if err := access.MakeFolder(secrets, now); err != nil {
		t.Fatal(err)
	}
	if err := access.RenewOperatorToken(secrets, certstest.Games, "test", now); err != nil {
		t.Fatal(err)
	}
	all, failed := context.WithCancelCause(t.Context())
	defer failed(nil)
	// start runs a service until the test ends, and returns where it is to be reached.
	start := func(service string, more ...string) (address string) {
		address = harness.FreeAddress(t)
		in := func(name string) string { return cluster.File(service, name) }
		runUntilEnd(t, failed, append([]string{
			service, "--data", t.TempDir(), "--admin", "", "--listen", strings.Replace(address, "127.0.0.1", "0.0.0.0", 1),
			"--tls-cert", in("tls.crt"), "--tls-key", in("tls.key"), "--tls-ca", in("ca.crt"),
			"--nats", cluster.URLs, "--nats-key", in("nats.nk"), "--nats-ca", in("ca.crt"),
		}, more...))
		return address
	}
	web := harness.FreeAddress(t)
	gateway := start("gateway", "--begin", "--http", web, "--vault-key", cluster.File("gateway", "vault.nk"), "--secrets", secrets,
		"--tap", start("tap"), "--rewards", start("rewards"), "--steps", start("steps"))
	trust, err := client.TrustCA(cluster.File("ca.crt"))
	if err != nil {
		t.Fatal(err)
	}
	if err := cmdutil.AwaitServing(all, gateway, trust); err != nil {
		t.Fatal(err, context.Cause(all))
	}
	var out, problems strings.Builder
	code := cli.Run(t.Context(), []string{
		"try", "--gateway", gateway, "--ca", cluster.File("ca.crt"), "--token", filepath.Join(secrets, access.OperatorTokenFile),
	}, &out, &problems)
	if code != cmdutil.ExitOK || strings.Count(out.String(), "Aquatics, with 4 more") != 2 {
		t.Errorf("exit code %d, %s%s, want two wearers with a friend each", code, out.String(), problems.String())
	}

	keeper := func(name string) string { return cluster.File("keeper", name) }
	keyCopy := t.TempDir()
	if code, said, problems := harness.Run(t, "vault", "turn", "--key-copy", keyCopy, "--secrets", secrets, "--nats", cluster.URLs, "--nats-ca", keeper("ca.crt"),
		"--nats-key", cluster.File("auditor", "nats.nk"), "--vault-key", keeper("vault.nk")); code != cmdutil.ExitOK || said != "key 2 is now active, and 2 cards were re-encrypted\n" {
		t.Errorf("the keys turned with %d, %s%s", code, said, problems)
	}
	if got := harness.VaultKeys(t, keyCopy); got != "vault-000002.key" {
		t.Errorf("the key copy holds %q, want only the new key", got)
	}

	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM([]byte(harness.ReadText(t, cluster.File("ca.crt"))))
	browser := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: authorities}, ForceAttemptHTTP2: true}
	defer browser.CloseIdleConnections()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+web+"/.well-known/jwks.json", http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	answer, err := browser.RoundTrip(request)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK || answer.ProtoMajor != 2 {
		t.Errorf("a browser gets %s by %s, want the keys by HTTP/2", answer.Status, answer.Proto)
	}
}

// runUntilEnd runs a command line until the test ends. That it ends before is told at once, so that nobody waits for it.
func runUntilEnd(t *testing.T, failed context.CancelCauseFunc, args []string) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	var problems strings.Builder
	go func() {
		defer close(ended)
		if code := cli.Run(ctx, args, io.Discard, &problems); code != cmdutil.ExitOK {
			t.Errorf("%s ended with %d: %s", args[0], code, problems.String())
			failed(fmt.Errorf("%s ended", args[0]))
		}
	}()
	t.Cleanup(func() { cancel(); <-ended })
}
