package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"

	"pinfold/audit"
	"pinfold/audit/backup"
	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// codeHolder is a phone that has redeemed a code.
type codeHolder struct {
	person
	code string
}

// codeEvent is a running event in which every error is fatal.
type codeEvent struct {
	*world
	t     *testing.T
	desk  *client.Operator
	codes []string // all that were issued
}

func (e *codeEvent) start(data string, change ...func(*upCommand)) {
	e.t.Helper()
	e.world = startUp(e.t, data, append(change, func(c *upCommand) { c.GuestPins = 30 })...)
	token := e.operatorToken(e.t, "register", "support")
	e.desk = e.Operator(func() (string, error) { return token, nil })
}

func (e *codeEvent) must(err error) {
	e.t.Helper()
	if err != nil {
		e.t.Fatal(err)
	}
}

func (e *codeEvent) issued(code string, err error) string {
	e.t.Helper()
	e.must(err)
	e.codes = append(e.codes, code)
	return code
}

func (e *codeEvent) joinCode() string {
	e.t.Helper()
	return e.issued(e.desk.PinCode(e.t.Context(), 0))
}

func (e *codeEvent) deskCode(h *codeHolder) string {
	e.t.Helper()
	r, err := gatewayv1.NewOperatorServiceClient(e.desk).MakePairingCode(e.t.Context(), gatewayv1.MakePairingCodeRequest_builder{Wearer: h.wearer.String()}.Build())
	return e.issued(r.GetCode(), err)
}

func (e *codeEvent) deviceCode(h *codeHolder) string {
	e.t.Helper()
	code, _, err := h.session.Over(e.Gateway).DeviceCode(e.t.Context())
	return e.issued(code, err)
}

func (e *codeEvent) recoveryCode(h *codeHolder) string {
	e.t.Helper()
	return e.issued(h.session.Over(e.Gateway).RecoveryCode(e.t.Context()))
}

func (e *codeEvent) try(pin *client.Pin, code string) (*client.Session, error) {
	return e.Redeem(e.t.Context(), client.NewApp(), client.Redemption{
		Code: code, Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	})
}

func (e *codeEvent) redeem(code string) *codeHolder {
	e.t.Helper()
	pin := client.NewPin()
	session, err := e.try(pin, code)
	e.must(err)
	return &codeHolder{person{wearer: session.Wearer(), pin: pin, session: session}, code}
}

// returns checks that the holder's code opens the same account as before, and only for the holder's key.
func (e *codeEvent) returns(name string, h *codeHolder) {
	e.t.Helper()
	e.refuses(name+", for another key", client.NewPin(), h.code, gatewayv1.Reason_REASON_CODE_SPENT)
	session, err := e.try(h.pin, h.code)
	if err != nil || session.Wearer() != h.wearer {
		e.t.Fatalf("%s: got %v, want a session of the same wearer", name, err)
	}
	h.session = session
}

func (e *codeEvent) refuses(name string, pin *client.Pin, code string, reason gatewayv1.Reason) {
	e.t.Helper()
	if _, err := e.try(pin, code); client.ReasonOf(err) != reason {
		e.t.Errorf("%s: got %v, want %v", name, err, reason)
	}
}

// wantSessionEnded checks the metadata from which a page learns whether it may sign in again without asking.
func (e *codeEvent) wantSessionEnded(name string, s *client.Session, want string) {
	e.t.Helper()
	_, err := s.Over(e.Gateway).Account(e.t.Context())
	got := ""
	for _, detail := range status.Convert(errors.Unwrap(err)).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			got = info.GetMetadata()["session"]
		}
	}
	if client.ReasonOf(err) != gatewayv1.Reason_REASON_SESSION_ENDED || got != want {
		e.t.Errorf("%s: got %v, want SESSION_ENDED with session=%q", name, err, want)
	}
}

// restore restores into a new data directory that has the keys of the lost one, unless that is "".
func (e *codeEvent) restore(backups, lost string, flags ...string) (data string, r backup.Result) {
	e.t.Helper()
	data = e.t.TempDir()
	if lost != "" {
		copyAll(e.t, filepath.Join(lost, "keys"), filepath.Join(data, "keys"))
	}
	answer(e.t, &r, append([]string{"restore", backups, "--data", data}, flags...)...)
	if r.Report.Verdict == audit.Broken || r.Vault.CodesNotStored {
		e.t.Fatalf("restore: got %+v", r)
	}
	return data, r
}

func (e *codeEvent) wantCounts(r backup.Result, rejoined, unused, spent, void int) {
	e.t.Helper()
	if v := r.Vault; r.Rejoined != rejoined || v.Codes != unused || v.CodesSpent != spent || v.CodesVoid != void {
		e.t.Errorf("got %d rejoined and %+v, want %d rejoined and codes: %d unused, %d spent, %d void", r.Rejoined, v, rejoined, unused, spent, void)
	}
}

// TestRestoreCodes spends and revokes every kind of code after a backup. It then restores twice in a row, and once without the list.
func TestRestoreCodes(t *testing.T) {
	t.Parallel()
	const spent, retired = gatewayv1.Reason_REASON_CODE_SPENT, gatewayv1.Reason_REASON_RETIRED_PIN
	ctx, lost, backups := t.Context(), t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &codeEvent{t: t}
	e.start(lost)
	join := func() *codeHolder { return e.redeem(e.joinCode()) }
	ana, ben, cleo, dan, eve := join(), join(), join(), join(), join()
	unusedJoin, fayJoin, unusedLink, unusedDesk, laptopCode := e.joinCode(), e.joinCode(), e.recoveryCode(ana), e.deskCode(ben), e.deviceCode(ana)
	revoked := map[string]string{
		"a replaced link": e.recoveryCode(ben), "a lost pin's link": e.recoveryCode(cleo),
		"a link from before desk recovery": e.recoveryCode(dan), "an erased wearer's link": e.recoveryCode(eve),
	}
	e.stop()
	mustRun(t, "backup", "--data", lost, "--out", backups)

	e.start(lost)
	fay, gus, erased, stolen := e.redeem(fayJoin), join(), join(), join()
	laptop, stolenLaptop, newPhone := e.redeem(laptopCode), e.redeem(e.deviceCode(ana)), e.redeem(e.deskCode(dan))
	tablet := e.redeem(e.deviceCode(newPhone))
	revoked["a link that is newer than the backup, and replaced"] = e.recoveryCode(ben)
	revoked["an unused link that is newer than the backup"] = e.recoveryCode(ben)
	e.must(cleo.session.Over(e.Gateway).ReportLost(ctx, cleo.pin.ID()))
	e.must(ana.session.Over(e.Gateway).ReportLost(ctx, stolenLaptop.pin.ID()))
	e.must(stolen.session.ReportLost(ctx, stolen.pin.ID()))
	e.must(eve.session.Over(e.Gateway).EraseMe(ctx))
	e.must(erased.session.EraseMe(ctx))
	_, err := fay.session.Block(ctx, gus.wearer, 0, 0)
	e.must(err)
	ended := e.redeem(e.joinCode()).session
	e.must(ended.Over(e.Gateway).End(ctx))
	faysHalf, gussHalf := tapPins(t, &fay.person, &gus.person)
	e.stop()
	list := filepath.Join(lost, "withdrawals")
	files, err := filepath.Glob(filepath.Join(backups, "*", "vault-*"))
	e.must(err)
	for _, file := range append(files, list) {
		text := readText(t, file)
		for _, code := range e.codes {
			if strings.Contains(text, code) {
				t.Errorf("%s holds the code %s", file, code)
			}
		}
	}

	t.Log("The second restore has a backup of the first, an empty list and no keys")
	first, r := e.restore(backups, lost, "--withdrawals", list)
	e.wantCounts(r, 5, 3, 6, 7)
	e.must(os.Truncate(filepath.Join(first, "withdrawals"), 0)) // as for a cluster's new gateway
	e.start(first)
	e.wantSessionEnded("a lost session", gus.session, "unknown")
	e.wantSessionEnded("an ended session", ended, "")
	e.stop()
	later := filepath.Join(t.TempDir(), "backups")
	mustRun(t, "backup", "--data", first, "--out", later)
	second, r := e.restore(later, "", "--withdrawals", filepath.Join(first, "withdrawals"))
	e.wantCounts(r, 0, 3, 0, 0)
	e.start(second, func(c *upCommand) { c.Join = true })
	for name, code := range revoked {
		e.refuses(name, client.NewPin(), code, spent)
	}
	e.refuses("an erased wearer's key", erased.pin, erased.code, retired)
	e.refuses("a retired first pin", stolen.pin, stolen.code, retired)
	e.refuses("a retired device", stolenLaptop.pin, stolenLaptop.code, spent)
	e.returns("a join code in the backup", fay)
	e.returns("a join code that is newer than the backup", gus)
	e.returns("a join code spent before the backup", ana)
	e.returns("a device code", laptop)
	e.returns("a desk code", newPhone)
	e.returns("a device code of the recovered phone", tablet)
	e.redeem(unusedJoin)
	if e.redeem(unusedLink).wearer != ana.wearer || e.redeem(unusedDesk).wearer != ben.wearer {
		t.Error("an unused code opens another account")
	}
	delivered, err := gus.session.Deliver(ctx, faysHalf, gussHalf)
	e.must(err)
	if face, err := gus.session.Face(ctx, delivered.GetSeq()); err != nil || face.GetFriends() != 0 {
		t.Errorf("got %v, %v; want that Fay's block still prevents a friendship", face, err)
	}
	e.stop()
	if v := verifyJSON(t, exitOK, "--data", second); len(v.Findings) > 0 {
		t.Errorf("audit: %v", v.Findings)
	}

	t.Log("Without the list, only join codes work, and they open no existing account")
	e.must(os.Remove(list))
	third, r := e.restore(backups, lost, "--without-withdrawals")
	e.wantCounts(r, 0, 2, 0, 7)
	e.start(third)
	for name, code := range map[string]string{"a link": unusedLink, "a desk code": unusedDesk, "a device code": laptopCode} {
		e.refuses(name, client.NewPin(), code, spent)
	}
	if e.redeem(fayJoin).wearer == fay.wearer {
		t.Error("Fay's join code opens her account for another key")
	}
}

func TestSecondRestoreKeepsCodeSpent(t *testing.T) {
	t.Parallel()
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &codeEvent{t: t}
	e.start(lost)
	code := e.recoveryCode(e.redeem(e.joinCode()))
	mustRun(t, "backup", "--data", lost, "--out", backups)
	owner := e.redeem(code)
	e.stop()
	data, _ := e.restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.start(data)
	e.stop()

	e.must(os.RemoveAll(filepath.Join(data, "log")))
	mustRun(t, "restore", backups, "--data", data, "--epoch", "3")
	e.start(data)
	e.returns("after the second restore", owner)

	mustRun(t, "backup", "--data", data, "--out", backups)
	e.stop()
	data, _ = e.restore(backups, data, "--withdrawals", filepath.Join(data, "withdrawals"))
	e.start(data)
	e.returns("after a restore from a later backup", owner)
}

// TestRestoreReportsNewerCodes checks that a restore mentions the codes that it cannot count.
func TestRestoreReportsNewerCodes(t *testing.T) {
	t.Parallel()
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &codeEvent{t: t}
	e.start(lost)
	mustRun(t, "backup", "--data", lost, "--out", backups)
	e.joinCode()
	e.stop()
	out := mustRun(t, "restore", backups, "--data", t.TempDir(), "--withdrawals", filepath.Join(lost, "withdrawals"))
	if want := "issued after the backup are lost"; !strings.Contains(out, want) {
		t.Errorf("got %q, want %q in it", out, want)
	}
}
