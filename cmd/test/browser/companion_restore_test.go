//go:build browser

package browser

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
)

// TestCompanionRestore: two people become friends after the backup. Ana joined with a code that the backup holds. Ben joined with a
// newer one, and tapped with a second phone, whose pin the restore loses. Nobody touches a phone after the restore.
func TestCompanionRestore(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	data, backups, at, rules := t.TempDir(), filepath.Join(t.TempDir(), "backups"), harness.FreeAddress(t), qrRules(t, "")
	start := func() *harness.Fixture {
		return harness.StartUp(t, data, func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins, c.Rules = at, 2, cmdutil.RulesFile(rules) })
	}
	w := start()
	invitation := pinLink(ctx, w, t)
	w.Stop()
	harness.MustRun(t, "backup", "--data", data, "--out", backups)

	w = start()
	ctx = startBrowser(ctx, t)
	phone := look{"en", 390, "light"}
	ana := phone.visit(ctx, t, at, invitation)
	ana.join("", "")
	e := &harness.CodeEvent{Fixture: w, T: t}
	ben := phone.visit(ctx, t, at, "#pin="+e.DeviceCode(e.RedeemOnNewPhone(pinLink(ctx, w, t))))
	ben.press("redeem.CODE_KIND_DEVICE.action")
	ben.atHome()
	ben.connectTo(ana.scan())
	ana.hasFriends(1)
	ben.hasFriends(1)

	t.Log("The log is lost")
	w.Stop()
	for _, v := range []guest{ana, ben} {
		v.sees("offline")
	}
	if err := os.RemoveAll(filepath.Join(data, "log")); err != nil {
		t.Fatal(err)
	}
	harness.MustRun(t, "restore", backups, "--data", data)
	w = start()

	t.Log("Both phones return")
	w.Enrol(t, harness.NewPerson(1)) // reading the outcomes needs a session
	(&venue{Fixture: w, t: t, browser: ctx}).awaitOutcomes(2, 1, 0)
	for _, v := range []guest{ana, ben} {
		v.until(stored(`part.epoch > 1`)) // the stream has resumed on the restored log
		v.hasFriends(1)
		v.atHome()
	}
}
