package auditcmd_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/testkit/eventtest"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// TestCopyCertificateAfterRestore issues No. 1 of 1 twice, on both sides of a restore.
func TestCopyCertificateAfterRestore(t *testing.T) {
	data, dir := t.TempDir(), t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	key := filepath.Join(data, "keys", "checkpoint.pub")
	w := harness.StartUp(t, data)
	collect := func(p *harness.Person, sign, name string) {
		t.Helper()
		w.Enrol(t, p)
		visit, err := p.Session.VisitPlace(t.Context(), sign)
		if err != nil {
			t.Fatal(err)
		}
		file, err := p.Session.CopyCertificate(t.Context(), logv1.Copy_builder{Edition: visit.GetEdition(), Number: visit.GetNumber()}.Build())
		if err != nil {
			t.Fatal(err)
		}
		harness.WriteFile(t, path(name), string(file))
	}
	want := func(code int, text string, args ...string) {
		t.Helper()
		if got, stdout, stderr := harness.Run(t, args...); got != code || !strings.Contains(stdout+stderr, text) {
			t.Errorf("%v: exit code %d, want %d and %q:\n%s%s", args, got, code, text, stdout, stderr)
		}
	}
	check := func(name string, flags ...string) []string {
		return append([]string{"audit", "check", path(name), "--checkpoint-key", key}, flags...)
	}

	ana, ben, cleo := harness.NewPerson(0), harness.NewPerson(1), harness.NewPerson(2)
	signs := eventtest.NewTradingBoard(t, w.Organiser(t)).SavePaced(20, eventtest.AddPlaces(1, "Lobby", "Roof")).GetSigns()
	collect(ana, signs[0].GetCode(), "kept.json")
	w.Stop()
	harness.MustRun(t, "backup", "--data", data, "--out", path("backups"))
	w = harness.StartUp(t, data)
	collect(ben, signs[1].GetCode(), "lost.json")
	w.Stop()
	if err := os.RemoveAll(filepath.Join(data, "log")); err != nil {
		t.Fatal(err)
	}
	harness.MustRun(t, "restore", path("backups"), "--data", data)
	w = harness.StartUp(t, data)
	want(cmdutil.ExitBroken, "abandoned history", check("lost.json", "--gateway", w.At.Gateway)...) // the log is shorter
	collect(cleo, signs[1].GetCode(), "again.json")
	want(cmdutil.ExitBroken, "abandoned history", check("lost.json", "--gateway", w.At.Gateway)...) // it has another fact
	want(cmdutil.ExitOK, "add --gateway", check("lost.json")...)
	want(cmdutil.ExitOK, "current log (epoch 2)", check("kept.json", "--gateway", w.At.Gateway)...)
	for _, text := range []string{"No. 1 of 1", "Roof", "received on", "later trade", "only an audit", "from epoch 2"} {
		want(cmdutil.ExitOK, text, check("again.json")...)
	}

	token := harness.WriteFile(t, path("token"), w.OperatorToken(t, "audit"))
	fetch := func(p *harness.Person, copied string) []string {
		return []string{"audit", "certificate", "--gateway", w.At.Gateway, "--token", token, "--wearer", p.Wearer.String(), "--copy", copied, "--out", path("fetched.json")}
	}
	want(cmdutil.ExitUsage, "want an edition and a number", fetch(cleo, "1000002")...)
	want(cmdutil.ExitFailed, "does not own it", fetch(ana, "1000002/1")...)
	harness.MustRun(t, fetch(cleo, "1000002, No. 1 of 1")...)
	var got evidence.Checked
	if err := json.Unmarshal([]byte(harness.MustRun(t, check("fetched.json", "--output", "json")...)), &got); err != nil {
		t.Fatal(err)
	}
	if c := got.Copy; c == nil || c.Number != 1 || c.Limit != 1 || c.Epoch != 2 || c.Name != "Roof" || c.Design.Motif == "" {
		t.Errorf("got %+v", c)
	}

	harness.MustRun(t, "audit", "checkpoint", "--gateway", w.At.Gateway, "--keep", path("checkpoints"))
	w.Stop()
	harness.MustRun(t, "audit", "export", "--data", data, "--out", path("log.pinfold"))
	harness.MustRun(t, "audit", "certificate", "--archive", path("log.pinfold"), "--checkpoint", path("checkpoints"), "--checkpoint-key", key,
		"--wearer", cleo.Wearer.String(), "--copy", "1000002/1", "--out", path("archive.json"))
	want(cmdutil.ExitOK, "left out", check("archive.json")...)
}
