//go:build long

package fault

import (
	"cmp"
	"encoding/json"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/natsd"
)

// olderCodec has the build that it is laid over not know one fact: to it, TimeCorrected is what it was to a version that was made
// before there was one, a field without a name.
const olderCodec = `	if m.HasTimeCorrected() {
		m.Reset()
		m.ProtoReflect().SetUnknown(payload)
	}
`

// buildOlder builds pinfold as it was before it knew of TimeCorrected.
func buildOlder(t *testing.T) string {
	t.Helper()
	codec, err := filepath.Abs("../../../internal/storage/eventlog/codec.go")
	if err != nil {
		t.Fatal(err)
	}
	const behind = "	if err := checkKnown(m.ProtoReflect()); err != nil {\n		return fact.Record{}, err\n"
	text := harness.ReadText(t, codec)
	if strings.Count(text, behind) != 1 {
		t.Fatalf("%s does not read facts as it did: want one place with %q", codec, behind)
	}
	dir := t.TempDir()
	older, overlay, binary := filepath.Join(dir, "codec.go"), filepath.Join(dir, "overlay.json"), filepath.Join(dir, "pinfold")
	replaced, err := json.Marshal(map[string]any{"Replace": map[string]string{codec: older}})
	if err != nil {
		t.Fatal(err)
	}
	for path, text := range map[string]string{older: strings.Replace(text, behind, olderCodec+behind, 1), overlay: string(replaced)} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := exec.Command("go", "build", "-overlay", overlay, "-o", binary, "pinfold/cmd/pinfold").CombinedOutput(); err != nil {
		t.Fatalf("go build: %v: %s", err, out)
	}
	return binary
}

// TestUpgrade replaces one process after another by a version that knows one fact more, the gateways last, while people meet. Then
// an operator has that fact written. Of three processes that were forgotten, two meet it: they stop, say so, and go on from there
// once they are upgraded.
func TestUpgrade(t *testing.T) {
	rng := seededRand(t, "upgrade")
	older, newer := buildOlder(t), harness.BuildBinary(t)
	embedded, err := natsd.StartEmbedded(t.TempDir(), -1, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer embedded.Stop()

	var upgraded, forgotten []harness.Replica
	at := map[string]string{}
	for _, service := range []string{"tap", "rewards", "steps"} {
		upgraded = append(upgraded, harness.NewReplica(t, older, embedded.URL(), service), harness.NewReplica(t, older, embedded.URL(), service))
		forgotten = append(forgotten, harness.NewReplica(t, older, embedded.URL(), service))
		at[service] = upgraded[len(upgraded)-2].Address + "," + upgraded[len(upgraded)-1].Address
	}
	services := []string{"--tap", at["tap"], "--rewards", at["rewards"], "--steps", at["steps"]}
	gateway := harness.NewReplica(t, older, embedded.URL(), "gateway", append([]string{"--begin"}, services...)...)
	upgraded = append(upgraded, harness.NewReplica(t, older, embedded.URL(), "gateway", append([]string{"--join"}, services...)...), gateway)
	serves := func(r harness.Replica) {
		if err := cmdutil.AwaitServing(t.Context(), r.Address); err != nil {
			t.Error(err)
		}
	}
	serves(gateway)

	contacts := crowd.Synthetic(60, 1, 1)
	r := harness.NewReceipts()
	got := playUnder(t, rng, gateway.Address, harness.TokenOf(t), contacts, r, len(upgraded), func(i int) {
		upgraded[i].Stop(t)
		upgraded[i].Binary = newer
		upgraded[i].Start(t)
		serves(upgraded[i])
	})
	harness.WantSummary(t, got, harness.Expect(contacts))

	code, token, stderr := harness.Run(t, "admin", "token", "--role", "direct", "--name", "desk-1", "--key", filepath.Join(harness.SecretsOf(t), "operator.key"))
	desk := filepath.Join(t.TempDir(), "desk.token")
	if err := os.WriteFile(desk, []byte(token), 0o600); code != cmdutil.ExitOK || err != nil {
		t.Fatal(stderr, err)
	}
	if code, _, stderr := harness.Run(t, "admin", "correct-time", "now", "--yes", "--gateway", gateway.Address, "--token", desk); code != cmdutil.ExitOK {
		t.Fatal(stderr)
	}
	for _, f := range forgotten {
		if f.Service != "rewards" { // which does not act on time, and so does not look at such facts
			stopsAtUnknown(t, f)
			f.Binary = newer
			f.Start(t)
			serves(f)
		}
	}

	nc, err := nats.Connect(embedded.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	var left harness.StoredState
	for _, one := range append(upgraded, forgotten...) {
		one.Stop(t)
		left.Add(t, one.Data, one.Service)
	}
	// Both gateways signed the same trees: what is verified is how many there are.
	slices.SortFunc(left.Checkpoints, func(a, b merkle.Checkpoint) int { return cmp.Compare(a.Size, b.Size) })
	left.Checkpoints = slices.Compact(left.Checkpoints)
	harness.VerifyLog(t, harness.OpenGames(t, nc), r, left)
}

// stopsAtUnknown waits until the process has ended, and checks that it says why.
func stopsAtUnknown(t *testing.T, r harness.Replica) {
	t.Helper()
	if err := r.Cmd.Wait(); r.Cmd.ProcessState.ExitCode() != cmdutil.ExitFailed {
		t.Errorf("%s: %v, want exit code %d", r.Service, err, cmdutil.ExitFailed)
	}
	const want = "unknown field in pinfold.log.v1.Fact: written by a newer version"
	if said := harness.ReadText(t, r.Log.Name()); !strings.Contains(said, want) || !strings.Contains(said, "family time") {
		t.Errorf("%s printed %s, want %q", r.Service, harness.Tail([]byte(said), 1000), want)
	}
}
