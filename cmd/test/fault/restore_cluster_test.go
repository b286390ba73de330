//go:build long

package fault

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"pinfold/audit"
	"pinfold/audit/backup"
	"pinfold/client"
	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
	"pinfold/internal/security/certs/certstest"
	"pinfold/internal/storage/eventlog"
)

// TestRestoreCluster: a cluster is lost with all that its NATS servers hold. It is restored as docs/operations/backup.md says, each step by the user who
// may do no more than that, and the services go on with the folders of before.
func TestRestoreCluster(t *testing.T) {
	cluster := certstest.Start(t, 1)
	secrets, now := t.TempDir(), time.Now()
	if err := access.MakeFolder(secrets, now); err != nil {
		t.Fatal(err)
	}
	if err := access.RenewOperatorToken(secrets, certstest.Games, "test", now); err != nil {
		t.Fatal(err)
	}
	services := []string{"tap", "rewards", "steps", "gateway"}
	address, data := map[string]string{}, t.TempDir()
	for _, s := range services {
		address[s] = harness.FreeAddress(t)
	}
	trust, err := client.TrustCA(cluster.File("ca.crt"))
	if err != nil {
		t.Fatal(err)
	}
	// play runs all services until two people have tapped.
	play := func() {
		t.Helper()
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan string, len(services))
		for _, s := range services {
			in := func(name string) string { return cluster.File(s, name) }
			args := []string{
				s, "--data", filepath.Join(data, s), "--admin", "", "--listen", strings.Replace(address[s], "127.0.0.1", "0.0.0.0", 1), "--secrets", secrets,
				"--tls-cert", in("tls.crt"), "--tls-key", in("tls.key"), "--tls-ca", in("ca.crt"), "--nats", cluster.URLs, "--nats-key", in("nats.nk"), "--nats-ca", in("ca.crt"),
			}
			if s == "gateway" {
				args = append(args, "--begin", "--http", "", "--vault-key", in("vault.nk"), "--tap", address["tap"], "--rewards", address["rewards"], "--steps", address["steps"])
			}
			go func() {
				var said harness.Buffer
				if code := cli.Run(ctx, args, io.Discard, &said); code != cmdutil.ExitOK {
					ended <- s + ": " + said.String()
					return
				}
				ended <- ""
			}()
		}
		if err := cmdutil.AwaitServing(ctx, address["gateway"], trust); err != nil {
			t.Error(err)
		}
		harness.MustRun(t, "try", "--gateway", address["gateway"], "--ca", cluster.File("ca.crt"), "--token", filepath.Join(secrets, access.OperatorTokenFile))
		cancel()
		for range services {
			if failed := <-ended; failed != "" {
				t.Error(failed)
			}
		}
	}
	as := func(user, vaultUser string, command ...string) []string {
		return append(command, "--nats", cluster.URLs, "--nats-ca", cluster.File("ca.crt"), "--nats-key", cluster.File(user, "nats.nk"), "--vault-key", cluster.File(vaultUser, "vault.nk"), "--secrets", secrets)
	}
	play()
	backups, list := filepath.Join(t.TempDir(), "backups"), filepath.Join(data, "gateway", "withdrawals")
	harness.MustRun(t, as("auditor", "keeper", "backup", "--out", backups, "--withdrawals", list)...)

	for _, seed := range []string{"nats.nk", "vault.nk"} {
		nc, err := cluster.Login("restore", seed).Connect(cluster.URLs, "a fire", false, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		defer nc.Close()
		js, err := jetstream.New(nc)
		if err != nil {
			t.Fatal(err)
		}
		for name := range js.StreamNames(t.Context()).Name() {
			if err := js.DeleteStream(t.Context(), name); err != nil {
				t.Fatal(err)
			}
		}
	}
	began := time.Now()
	var r backup.Result
	harness.RunJSON(t, &r, as("restore", "restore", "restore", backups, "--withdrawals", list)...)
	if want := cmp.Or(harness.LogFormat(t).Format(), eventlog.Unpacked); r.LogFormat != want {
		t.Errorf("restored in format %d, want %d", r.LogFormat, want)
	}
	if r.Epoch != 2 || r.Vault.Cards != 2 || r.Vault.Sessions != 2 || r.Report.Verdict != audit.Clean {
		t.Errorf("got %+v", r)
	}
	hosts := []string{"localhost", "127.0.0.1"}
	harness.MustRun(t, "certs", "--out", cluster.Dir, "--renew", "--epoch", "2", "--host", strings.Join(hosts, ","), "--node", strings.TrimSuffix(strings.TrimPrefix(cluster.URLs, "nats://"), ":4222"))
	cluster.Reload(t)
	play()
	t.Logf("%.1f s from the beginning of the restore until two people had tapped", time.Since(began).Seconds())
	v := harness.VerifyJSON(t, cmdutil.ExitOK, "--nats", cluster.URLs, "--nats-ca", cluster.File("ca.crt"), "--nats-key", cluster.File("auditor", "nats.nk"))
	if v.Verdict != audit.Clean || v.Friendships != 2 {
		t.Errorf("the audit says %+v", v)
	}
}
