package fault

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestRestoreCodes spends and revokes every kind of code after a backup. It then restores twice in a row, and once without the list.
func TestRestoreCodes(t *testing.T) {
	t.Parallel()
	const spent, retired = gatewayv1.Reason_REASON_CODE_SPENT, gatewayv1.Reason_REASON_RETIRED_PIN
	ctx, lost, backups := t.Context(), t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &harness.CodeEvent{T: t}
	e.Start(lost)
	join := func() *harness.CodeHolder { return e.RedeemOnNewPhone(e.JoinCode()) }
	ana, ben, cleo, dan, eve := join(), join(), join(), join(), join()
	unusedJoin, fayJoin, unusedLink, unusedDesk, laptopCode := e.JoinCode(), e.JoinCode(), e.RecoveryCode(ana), e.DeskCode(ben), e.DeviceCode(ana)
	revoked := map[string]string{
		"a replaced link": e.RecoveryCode(ben), "a lost pin's link": e.RecoveryCode(cleo),
		"a link from before desk recovery": e.RecoveryCode(dan), "an erased wearer's link": e.RecoveryCode(eve),
	}
	e.Stop()
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)

	e.Start(lost)
	fay, gus, erased, stolen := e.RedeemOnNewPhone(fayJoin), join(), join(), join()
	laptop, stolenLaptop, newPhone := e.RedeemOnNewPhone(laptopCode), e.RedeemOnNewPhone(e.DeviceCode(ana)), e.RedeemOnNewPhone(e.DeskCode(dan))
	tablet := e.RedeemOnNewPhone(e.DeviceCode(newPhone))
	revoked["a link that is newer than the backup, and replaced"] = e.RecoveryCode(ben)
	revoked["an unused link that is newer than the backup"] = e.RecoveryCode(ben)
	e.Must(cleo.Session.Over(e.Gateway).ReportLost(ctx, cleo.Pin.ID()))
	e.Must(ana.Session.Over(e.Gateway).ReportLost(ctx, stolenLaptop.Pin.ID()))
	e.Must(stolen.Session.ReportLost(ctx, stolen.Pin.ID()))
	e.Must(eve.Session.Over(e.Gateway).EraseMe(ctx))
	e.Must(erased.Session.EraseMe(ctx))
	_, err := fay.Session.Block(ctx, gus.Wearer, 0, 0)
	e.Must(err)
	ended := e.RedeemOnNewPhone(e.JoinCode()).Session
	e.Must(ended.Over(e.Gateway).End(ctx))
	faysHalf, gussHalf := harness.TapPins(t, &fay.Person, &gus.Person)
	e.Stop()
	list := filepath.Join(lost, "withdrawals")
	files, err := filepath.Glob(filepath.Join(backups, "*", "vault-*"))
	e.Must(err)
	for _, file := range append(files, list) {
		text := harness.ReadText(t, file)
		for _, code := range e.Codes {
			if strings.Contains(text, code) {
				t.Errorf("%s holds the code %s", file, code)
			}
		}
	}

	t.Log("The second restore has a backup of the first, an empty list and no keys")
	first, r := e.Restore(backups, lost, "--withdrawals", list)
	e.WantCounts(r, 5, 3, 6, 7)
	e.Must(os.Truncate(filepath.Join(first, "withdrawals"), 0)) // as for a cluster's new gateway
	e.Start(first)
	e.WantSessionEnded("a lost session", gus.Session, "unknown")
	e.WantSessionEnded("an ended session", ended, "")
	e.Stop()
	later := filepath.Join(t.TempDir(), "backups")
	harness.MustRun(t, "backup", "--data", first, "--out", later)
	second, r := e.Restore(later, "", "--withdrawals", filepath.Join(first, "withdrawals"))
	e.WantCounts(r, 0, 3, 0, 0)
	e.Start(second, func(c *servecmd.UpCommand) { c.Join = true })
	for name, code := range revoked {
		e.Refuses(name, client.NewPin(), code, spent)
	}
	e.Refuses("an erased wearer's key", erased.Pin, erased.Code, retired)
	e.Refuses("a retired first pin", stolen.Pin, stolen.Code, retired)
	e.Refuses("a retired device", stolenLaptop.Pin, stolenLaptop.Code, spent)
	e.Returns("a join code in the backup", fay)
	e.Returns("a join code that is newer than the backup", gus)
	e.Returns("a join code spent before the backup", ana)
	e.Returns("a device code", laptop)
	e.Returns("a desk code", newPhone)
	e.Returns("a device code of the recovered phone", tablet)
	e.RedeemOnNewPhone(unusedJoin)
	if e.RedeemOnNewPhone(unusedLink).Wearer != ana.Wearer || e.RedeemOnNewPhone(unusedDesk).Wearer != ben.Wearer {
		t.Error("an unused code opens another account")
	}
	delivered, err := gus.Session.Deliver(ctx, faysHalf, gussHalf)
	e.Must(err)
	if face, err := gus.Session.Face(ctx, delivered.GetSeq()); err != nil || face.GetFriends() != 0 {
		t.Errorf("got %v, %v; want that Fay's block still prevents a friendship", face, err)
	}
	e.Stop()
	if v := harness.VerifyJSON(t, cmdutil.ExitOK, "--data", second); len(v.Findings) > 0 {
		t.Errorf("audit: %v", v.Findings)
	}

	t.Log("Without the list, only join codes work, and they open no existing account")
	e.Must(os.Remove(list))
	third, r := e.Restore(backups, lost, "--without-withdrawals")
	e.WantCounts(r, 0, 2, 0, 7)
	e.Start(third)
	for name, code := range map[string]string{"a link": unusedLink, "a desk code": unusedDesk, "a device code": laptopCode} {
		e.Refuses(name, client.NewPin(), code, spent)
	}
	if e.RedeemOnNewPhone(fayJoin).Wearer == fay.Wearer {
		t.Error("Fay's join code opens her account for another key")
	}
}

func TestSecondRestoreKeepsCodeSpent(t *testing.T) {
	t.Parallel()
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &harness.CodeEvent{T: t}
	e.Start(lost)
	code := e.RecoveryCode(e.RedeemOnNewPhone(e.JoinCode()))
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	owner := e.RedeemOnNewPhone(code)
	e.Stop()
	data, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.Start(data)
	e.Stop()

	e.Must(os.RemoveAll(filepath.Join(data, "log")))
	harness.MustRun(t, "restore", backups, "--data", data, "--epoch", "3")
	e.Start(data)
	e.Returns("after the second restore", owner)

	harness.MustRun(t, "backup", "--data", data, "--out", backups)
	e.Stop()
	data, _ = e.Restore(backups, data, "--withdrawals", filepath.Join(data, "withdrawals"))
	e.Start(data)
	e.Returns("after a restore from a later backup", owner)
}

// TestRestoreReportsNewerCodes checks that a restore mentions the codes that it cannot count.
func TestRestoreReportsNewerCodes(t *testing.T) {
	t.Parallel()
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &harness.CodeEvent{T: t}
	e.Start(lost)
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	e.JoinCode()
	e.Stop()
	out := harness.MustRun(t, "restore", backups, "--data", t.TempDir(), "--withdrawals", filepath.Join(lost, "withdrawals"))
	if want := "issued after the backup are lost"; !strings.Contains(out, want) {
		t.Errorf("got %q, want %q in it", out, want)
	}
}
