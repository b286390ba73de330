package auditcmd_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/auditcmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/serve"
	"pinfold/internal/storage/view"
)

func wantKind(t *testing.T, v auditcmd.TimedReport, kind audit.Kind) {
	t.Helper()
	if len(v.Findings) != 1 || v.Findings[0].Kind != kind {
		t.Errorf("got %v, want one finding of %s", v.Findings, kind)
	}
}

func verifyRefuses(t *testing.T, wantCode int, want string, args ...string) {
	t.Helper()
	code, stdout, stderr := harness.Run(t, append([]string{"audit", "verify"}, args...)...)
	if code != wantCode || stdout != "" || !strings.Contains(stderr, want) {
		t.Errorf("%v: exit code %d, %q and %q, want code %d and %q", args, code, stdout, stderr, wantCode, want)
	}
}

// TestAuditVerifyRate: the rate is printed, and the keys of the JSON object are those that auditors' scripts know.
func TestAuditVerifyRate(t *testing.T) {
	data, archive := playedLog(t, crowd.Synthetic(8, 1, 1))
	v := harness.VerifyJSON(t, cmdutil.ExitOK, archive, "--scratch", t.TempDir())
	if v.Seconds <= 0 || v.FactsPerSecond*v.Seconds < float64(v.Facts)*0.999 || v.FactsPerSecond*v.Seconds > float64(v.Facts)*1.001 {
		t.Errorf("%d facts in %v s: got a rate of %v", v.Facts, v.Seconds, v.FactsPerSecond)
	}
	_, stdout, _ := harness.Run(t, "audit", "verify", "--data", data)
	for _, want := range []string{"\nrate         ", " facts/s\n", "\nviews        4 match the log\n", "\nroot         " + v.Root.String() + "\n"} {
		if !strings.Contains(stdout, want) {
			t.Errorf("got %q, want %q in it", stdout, want)
		}
	}
	_, stdout, _ = harness.Run(t, "audit", "verify", "--output", "json", archive)
	var object map[string]any
	if err := json.Unmarshal([]byte(stdout), &object); err != nil {
		t.Fatal(err)
	}
	want := []string{"backgrounds", "facts", "facts_per_second", "findings", "friendships", "halves", "medals", "root", "rules_adopted", "seconds", "size", "verdict"}
	if got := slices.Sorted(maps.Keys(object)); !slices.Equal(got, want) {
		t.Errorf("got the keys %v, want %v", got, want)
	}
}

// TestAuditVerifyLive asks a `pinfold up` that runs for its digests, and holds them against the log that it leaves.
func TestAuditVerifyLive(t *testing.T) {
	data := t.TempDir()
	w := harness.StartUp(t, data)
	w.Play(t, crowd.Synthetic(20, 1, 1))
	live, err := auditcmd.AskDigests(t.Context(), []string{w.At.Admin})
	if err != nil {
		t.Fatal(err)
	}
	w.Enrol(t, harness.NewPerson(1), harness.NewPerson(2)) // the log goes on
	w.Stop()
	archive := filepath.Join(t.TempDir(), "log.pinfold")
	harness.ExportLog(t, archive, "--data", data)
	var services []string
	for _, d := range live {
		services = append(services, d.Service)
	}
	if !slices.Equal(services, harness.ServiceNames) {
		t.Fatalf("got digests of %v, want %v", services, harness.ServiceNames)
	}
	var answer []serve.ViewDigest
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/digest" {
			http.NotFound(w, r)
			return
		}
		_ = json.NewEncoder(w).Encode(answer)
	}))
	defer admin.Close()
	address := strings.TrimPrefix(admin.URL, "http://")

	answer = live
	if v := harness.VerifyJSON(t, cmdutil.ExitOK, archive, "--admin", address); v.Views != 4 {
		t.Errorf("%d views equal, want 4", v.Views)
	}
	if v := harness.VerifyJSON(t, cmdutil.ExitOK, archive, "--admin", address+", "+address); v.Views != 8 {
		t.Errorf("%d views equal, want 8 of two processes", v.Views)
	}
	for i := range live {
		answer = slices.Clone(live)
		answer[i].Digest[31] ^= 1
		wantKind(t, harness.VerifyJSON(t, cmdutil.ExitBroken, archive, "--admin", address), audit.ViewDiffers)
	}
	answer = slices.Clone(live)
	answer[1].Seq += 1_000_000
	wantKind(t, harness.VerifyJSON(t, cmdutil.ExitBroken, archive, "--admin", address), audit.ViewDiffers)
	answer = slices.Clone(live)
	answer[2].Epoch = 2
	verifyRefuses(t, cmdutil.ExitFailed, "the view of rewards (epoch 2) with the log (epoch 1)", archive, "--admin", address)
	answer = []serve.ViewDigest{{Service: "tea", Seq: 1}}
	verifyRefuses(t, cmdutil.ExitFailed, `service "tea"`, archive, "--admin", address)
	verifyRefuses(t, cmdutil.ExitFailed, "connection refused", archive, "--admin", address+","+harness.FreeAddress(t))
}

// TestAuditVerifyAtRest compares the views of a stopped `pinfold up`, one of which was changed by hand.
func TestAuditVerifyAtRest(t *testing.T) {
	data, _ := playedLog(t, crowd.Synthetic(8, 1, 1))
	if v := harness.VerifyJSON(t, cmdutil.ExitOK, "--data", data); v.Views != 4 {
		t.Errorf("%d views equal, want 4", v.Views)
	}
	path := func(service string) string { return filepath.Join(data, "views", service+".db") }
	store, err := view.OpenBolt(path("rewards"))
	if err != nil {
		t.Fatal(err)
	}
	if err := store.Update(changeAny); err != nil {
		t.Fatal(err)
	}
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	v := harness.VerifyJSON(t, cmdutil.ExitBroken, "--data", data)
	wantKind(t, v, audit.ViewDiffers)
	if v.Views != 3 || !strings.Contains(v.Findings[0].Expected, "a rewards view") {
		t.Errorf("%d views equal, %v: want 3, and rewards to differ", v.Views, v.Findings)
	}
	if err := os.Remove(path("rewards")); err != nil { // it is rebuilt at the next start
		t.Fatal(err)
	}
	if v := harness.VerifyJSON(t, cmdutil.ExitOK, "--data", data); v.Views != 3 {
		t.Errorf("%d views equal, want 3", v.Views)
	}
	if err := os.Rename(path("steps"), path("rewards")); err != nil {
		t.Fatal(err)
	}
	verifyRefuses(t, cmdutil.ExitDiverged, "the view belongs to another service", "--data", data)

	// It reports what is damaged, and changes nothing.
	for name, content := range map[string][]byte{
		"empty": {}, "zeroed": make([]byte, 1<<16), "of another kind": []byte("some text\n"),
	} {
		if err := errors.Join(os.Remove(path("tap")), os.WriteFile(path("tap"), content, 0o400)); err != nil {
			t.Fatal(err)
		}
		verifyRefuses(t, cmdutil.ExitDiverged, path("tap")+" is corrupt: ", "--data", data)
		if now, err := os.ReadFile(path("tap")); err != nil || !bytes.Equal(now, content) {
			t.Errorf("%s: the file was changed (error %v)", name, err)
		}
	}
	if err := errors.Join(os.Remove(path("tap")), os.Mkdir(path("tap"), 0o700)); err != nil {
		t.Fatal(err)
	}
	verifyRefuses(t, cmdutil.ExitDiverged, path("tap")+" is corrupt: the path is a directory", "--data", data)
}

// changeAny changes a value of a core.
func changeAny(tx kv.Tx) error {
	for _, bucket := range tx.(view.Reader).Buckets() {
		if bucket == "runner" {
			continue
		}
		for k, v := range tx.Scan(bucket, nil, nil) {
			tx.Put(bucket, slices.Clone(k), append(slices.Clone(v[:len(v)-1]), v[len(v)-1]^1))
			return nil
		}
	}
	return io.EOF
}

// TestAuditVerifyCheckpoints holds an archive against checkpoints that were kept.
func TestAuditVerifyCheckpoints(t *testing.T) {
	_, archive := playedLog(t, crowd.Synthetic(8, 1, 1))
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	private, public, err := merkle.GenerateKey("tokyo2020")
	if err != nil {
		t.Fatal(err)
	}
	signer, _, err := merkle.NewSigner(private, "tokyo2020")
	if err != nil {
		t.Fatal(err)
	}
	sign := func(c merkle.Checkpoint) string {
		text, err := c.Sign(signer)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	whole := harness.VerifyJSON(t, cmdutil.ExitOK, archive)
	end := merkle.Checkpoint{Games: "tokyo2020", Size: whole.Size, Root: whole.Root}
	forged, later := end, end
	forged.Root[0] ^= 1
	later.Size++
	begin := merkle.Checkpoint{Games: "tokyo2020", Root: new(merkle.Edge).Root()}
	key := write("key", public+"\n")
	two := write("two", sign(end)+"\n"+sign(begin))

	if v := harness.VerifyJSON(t, cmdutil.ExitOK, archive, "--checkpoint", two, "--checkpoint-key", public); v.Checkpoints != 2 {
		t.Errorf("%d checkpoints hold, want 2", v.Checkpoints)
	}
	v := harness.VerifyJSON(t, cmdutil.ExitOK, archive, "--checkpoint", write("one", sign(begin)), "--checkpoint", write("other", sign(end)), "--checkpoint-key", key)
	if v.Checkpoints != 2 {
		t.Errorf("%d checkpoints of two files hold, want 2", v.Checkpoints)
	}
	broken := func(kind audit.Kind, seq fact.Seq, c merkle.Checkpoint) {
		t.Helper()
		v := harness.VerifyJSON(t, cmdutil.ExitBroken, archive, "--checkpoint", write("broken", sign(c)), "--checkpoint-key", key)
		if wantKind(t, v, kind); v.Findings[0].Seq != seq {
			t.Errorf("found at sequence %d, want %d", v.Findings[0].Seq, seq)
		}
	}
	broken(audit.RewrittenSince, 1, forged)
	broken(audit.Cut, end.Size+1, later)

	_, stranger, err := merkle.GenerateKey("tokyo2020")
	if err != nil {
		t.Fatal(err)
	}
	_, otherGames, err := merkle.GenerateKey("paris2024")
	if err != nil {
		t.Fatal(err)
	}
	verifyRefuses(t, cmdutil.ExitUsage, "--checkpoint requires --checkpoint-key", archive, "--checkpoint", two)
	verifyRefuses(t, cmdutil.ExitFailed, "not signed by a known key", archive, "--checkpoint", two, "--checkpoint-key", stranger)
	verifyRefuses(t, cmdutil.ExitFailed, fmt.Sprintf("want %q", merkle.Origin("tokyo2020")), archive, "--checkpoint", two, "--checkpoint-key", otherGames)
	verifyRefuses(t, cmdutil.ExitFailed, "no checkpoint: want at least one", archive, "--checkpoint", write("empty", "\n"), "--checkpoint-key", key)
	verifyRefuses(t, cmdutil.ExitFailed, "is invalid", archive, "--checkpoint", write("changed", strings.Replace(sign(end), end.Size.String(), "7", 1)), "--checkpoint-key", key)
}
