package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// refusedGateway runs a gateway that is to end by itself because of its key or its log, and checks what it says.
func refusedGateway(t *testing.T, nats, data, want string, flags ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), harness.Timeout) // if it does not
	defer cancel()
	var stderr bytes.Buffer
	code := cli.Run(ctx, harness.GatewayArgs(t, nats, data, "127.0.0.1:0", flags...), io.Discard, &stderr)
	if code != cmdutil.ExitDiverged || !strings.Contains(stderr.String(), want) {
		t.Errorf("%v: exit code %d, %s, want %d and %q", flags, code, stderr.String(), cmdutil.ExitDiverged, want)
	}
}

// listedKey is a row of `pinfold checkpoint-keys list --output json`.
type listedKey struct {
	Name      string `json:"name"`
	PublicKey string `json:"public_key"`
	Facts     uint64 `json:"facts"`
	Newest    string `json:"newest_checkpoint"`
	Removed   bool   `json:"removed"`
}

// listedKeys returns what `pinfold checkpoint-keys list` shows, by public key.
func listedKeys(t *testing.T, from ...string) map[string]listedKey {
	t.Helper()
	var list struct {
		Keys []listedKey `json:"keys"`
	}
	if err := json.Unmarshal([]byte(harness.MustRun(t, append([]string{"checkpoint-keys", "list", "--output", "json"}, from...)...)), &list); err != nil {
		t.Fatal(err)
	}
	byKey := map[string]listedKey{}
	for _, k := range list.Keys {
		byKey[k.PublicKey] = k
	}
	return byKey
}

// awaitListed waits until the list has a checkpoint that the gateway of the folder signed.
func awaitListed(t *testing.T, w *harness.Fixture) {
	t.Helper()
	public, _ := harness.PublicKey(t, w.Data)
	for {
		list, err := gatewayv1.NewAuditServiceClient(w.GRPC).ListCheckpointKeys(t.Context(), &gatewayv1.ListCheckpointKeysRequest{})
		if err != nil {
			t.Fatal(err)
		}
		for _, k := range list.GetKeys() {
			if k.GetPublicKey() == public && k.GetNewestCheckpoint() != "" {
				return
			}
		}
		<-time.After(10 * time.Millisecond)
	}
}

// TestUpLost starts `pinfold up` on a folder that has lost its log, or its keys: it makes neither anew by itself.
func TestUpLost(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	log, keys := filepath.Join(data, "log"), filepath.Join(data, "keys")
	keptLog, keptKeys := filepath.Join(t.TempDir(), "log"), filepath.Join(t.TempDir(), "keys")
	w := harness.StartUp(t, data)
	w.Enrol(t, harness.People(1, 3)...)
	awaitListed(t, w)
	w.Stop()
	first, _ := harness.PublicKey(t, data)
	harness.ReplaceDir(t, keptLog, log)
	harness.ReplaceDir(t, keptKeys, keys)

	if err := os.RemoveAll(log); err != nil {
		t.Fatal(err)
	}
	if said := harness.UpFails(t, data); !strings.Contains(said, "but the log is missing") {
		t.Errorf("without its log: %s", said)
	}
	harness.ReplaceDir(t, log, keptLog)
	if err := os.RemoveAll(keys); err != nil {
		t.Fatal(err)
	}
	if said := harness.UpFails(t, data); !strings.Contains(said, "create a key with --join") {
		t.Errorf("without its keys: %s", said)
	}
	if _, err := os.Stat(filepath.Join(keys, "checkpoint.key")); err == nil {
		t.Error("a key was made")
	}

	// What was signed remains, and the key is lost.
	harness.ReplaceDir(t, keys, keptKeys)
	if err := os.Remove(filepath.Join(keys, "checkpoint.key")); err != nil {
		t.Fatal(err)
	}
	if said := harness.UpFails(t, data); !strings.Contains(said, "but the key that signed them is missing") {
		t.Errorf("without its key: %s", said)
	}

	// The folder of keys is lost for good.
	if err := os.RemoveAll(keys); err != nil {
		t.Fatal(err)
	}
	w = harness.StartUp(t, data, func(c *servecmd.UpCommand) { c.Join = true })
	w.Enrol(t, harness.People(4, 5)...)
	k := harness.Auditor{Data: data, Path: filepath.Join(t.TempDir(), "kept")}
	k.Fetch(t, w)
	awaitListed(t, w)
	w.Stop()
	second, _ := harness.PublicKey(t, data)
	list := listedKeys(t, "--data", data)
	if len(list) != 2 || list[first].Facts == 0 || list[second].Facts == 0 || first == second {
		t.Errorf("got the keys %+v, want the old and the new one, and what each signed", list)
	}
	harness.MustRun(t, "checkpoint-keys", "remove", list[first].Name, "--data", data)
	if list := listedKeys(t, "--data", data); !list[first].Removed || list[second].Removed {
		t.Errorf("got the keys %+v, want the old one removed", list)
	}
	harness.StartUp(t, data).Stop()
	if code, _, stderr := harness.Run(t, "checkpoint-keys", "remove", "01234567", "--data", data); code != cmdutil.ExitFailed || !strings.Contains(stderr, list[second].Name) {
		t.Errorf("exit code %d and %s", code, stderr)
	}
}

// TestGatewaysBegin: of the gateways of a cluster one makes the log, the others join it, each with a key of its own, and
// none makes a key or a log that may have been lost.
func TestGatewaysBegin(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	nats := harness.StartNATS(t, store)
	a, b := t.TempDir(), t.TempDir()
	refusedGateway(t, nats.URL(), a, "Start the first gateway of new Games with --begin")
	one := harness.StartGateway(t, nats.URL(), a, "--begin")
	refusedGateway(t, nats.URL(), b, "create a key with --join")
	refusedGateway(t, nats.URL(), b, "create a key with --join", "--begin")
	two := harness.StartGateway(t, nats.URL(), b, "--begin", "--join")
	one.Register(t, harness.People(1, 12)...)
	keyA, _ := harness.PublicKey(t, a)
	keyB, _ := harness.PublicKey(t, b)
	if keyA == keyB {
		t.Fatal("two gateways have one key")
	}
	both := harness.WriteFile(t, filepath.Join(t.TempDir(), "both.pub"), keyA+"\n"+keyB+"\n")
	kept := filepath.Join(t.TempDir(), "kept")
	for i, keys := range [][]string{{"--checkpoint-key", both}, {"--checkpoint-key", keyA, "--checkpoint-key", keyB}, {"--checkpoint-key", both}} {
		g := []*harness.LocalGateway{one, two}[i%2]
		harness.MustRun(t, append([]string{"audit", "checkpoint", "--gateway", g.At.Gateway, "--keep", kept, "--all"}, keys...)...)
		g.Register(t, harness.People(20+2*i, 21+2*i)...)
	}
	if code, _, stderr := harness.Run(t, "audit", "checkpoint", "--gateway", two.At.Gateway, "--checkpoint-key", keyA, "--keep", kept); code != cmdutil.ExitFailed ||
		!strings.Contains(stderr, "not signed by a known key") {
		t.Errorf("with one of two keys: exit code %d, %s", code, stderr)
	}
	awaitListed(t, one.Fixture)
	awaitListed(t, two.Fixture)
	if list := listedKeys(t, "--nats", nats.URL()); len(list) != 2 || list[keyA].Facts == 0 || list[keyB].Facts == 0 {
		t.Errorf("got the keys %+v, want both, and what each signed", list)
	}
	for _, g := range []*harness.LocalGateway{one, two} {
		if code, stderr := g.Stop(); code != cmdutil.ExitOK {
			t.Errorf("exit code %d: %s", code, stderr)
		}
	}
	archive := filepath.Join(t.TempDir(), "archive")
	harness.MustRun(t, "audit", "export", "--nats", nats.URL(), "--out", archive)
	harness.MustRun(t, "audit", "verify", archive, "--unfinished", "--checkpoint", kept, "--checkpoint-key", keyB, "--checkpoint-key", keyA)
	nats.Stop()

	// All that NATS kept is lost.
	nats = harness.StartNATS(t, t.TempDir())
	defer nats.Stop()
	for _, flags := range [][]string{nil, {"--begin"}, {"--begin", "--join"}} {
		refusedGateway(t, nats.URL(), a, "but the log is missing", flags...)
	}
	nc, err := nats.Connect()
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	if _, err := eventlog.Open(t.Context(), nc, "tokyo2020"); !errors.Is(err, eventlog.ErrNoLog) {
		t.Errorf("got %v, want that no log was made", err)
	}
}

// TestGatewayRestored lets an older copy of all that NATS keeps come back: the gateway that signed for what is lost does not
// go on, nor does another with its key; a new one joins, under a key of its own.
func TestGatewayRestored(t *testing.T) {
	t.Parallel()
	store, older := t.TempDir(), filepath.Join(t.TempDir(), "older")
	a := t.TempDir()
	nats := harness.StartNATS(t, store)
	one := harness.StartGateway(t, nats.URL(), a, "--begin")
	one.Register(t, harness.People(1, 10)...)
	awaitListed(t, one.Fixture)
	one.Stop()
	nats.Stop()
	harness.ReplaceDir(t, older, store)
	nats = harness.StartNATS(t, store)
	one = harness.StartGateway(t, nats.URL(), a)
	one.Register(t, harness.People(11, 20)...)
	harness.MustRun(t, "audit", "checkpoint", "--gateway", one.At.Gateway)
	one.Stop()
	nats.Stop()

	harness.ReplaceDir(t, store, older)
	nats = harness.StartNATS(t, store)
	defer nats.Stop()
	if err := os.RemoveAll(filepath.Join(a, "views")); err != nil {
		t.Fatal(err)
	}
	refusedGateway(t, nats.URL(), a, "facts was signed, but the log ends at sequence ", "--begin", "--join")
	twin := t.TempDir()
	harness.CopyKey(t, a, twin)
	refusedGateway(t, nats.URL(), twin, "another gateway uses the same key", "--begin", "--join")
	two := harness.StartGateway(t, nats.URL(), t.TempDir(), "--join")
	two.Register(t, harness.People(30, 35)...)
	harness.MustRun(t, "audit", "checkpoint", "--gateway", two.At.Gateway)
	if code, stderr := two.Stop(); code != cmdutil.ExitOK {
		t.Errorf("exit code %d: %s", code, stderr)
	}
}
