package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// helpDesk is a desk that is signed in with a link.
type helpDesk struct {
	e    *harness.CodeEvent
	link string
	id   string
}

func openDesk(e *harness.CodeEvent, name string) helpDesk {
	e.T.Helper()
	var issued struct{ ID, Link string }
	harness.RunJSON(e.T, &issued, "admin", "desk-link", name, "--data", e.Data, "--public-url", "https://pins.example.org")
	return helpDesk{e: e, link: issued.Link, id: issued.ID}
}

func (d helpDesk) operator() *client.Operator {
	_, token, _ := strings.Cut(d.link, "#token=")
	return d.e.Operator(func() (string, error) { return token, nil })
}

func (d helpDesk) must(code string, err error) string {
	d.e.T.Helper()
	d.e.Must(err)
	return code
}

func (d helpDesk) recovery(of *harness.CodeHolder) string {
	d.e.T.Helper()
	return d.must(d.operator().PairingCode(d.e.T.Context(), of.Wearer, 0))
}

// invite creates an invitation as the board does. A walk-in's identity begins with "walk-in ".
func (d helpDesk) invite(identity, name string) (id, code string) {
	d.e.T.Helper()
	code = client.NewCode()
	r, err := gatewayv1.NewInvitationServiceClient(d.operator()).CreateInvitations(d.e.T.Context(), gatewayv1.CreateInvitationsRequest_builder{
		Invitations: []*gatewayv1.NewInvitation{
			gatewayv1.NewInvitation_builder{Identity: identity, Code: code, Movable: true, Attendee: gatewayv1.Attendee_builder{Name: name}.Build()}.Build(),
		},
	}.Build())
	d.e.Must(err)
	return r.GetResults()[0].GetId(), code
}

func (d helpDesk) reissue(id string) string {
	d.e.T.Helper()
	r, err := gatewayv1.NewInvitationServiceClient(d.operator()).ReissueInvitation(d.e.T.Context(), gatewayv1.ReissueInvitationRequest_builder{Id: id}.Build())
	return d.must(r.GetCode(), err)
}

// deny runs "admin deny", and checks that its messages contain each text.
func deny(t *testing.T, args []string, texts ...string) (stdout string) {
	t.Helper()
	code, stdout, stderr := harness.Run(t, append([]string{"admin", "deny"}, args...)...)
	t.Log(stderr)
	if code != 0 {
		t.Fatalf("exit code %d", code)
	}
	for _, text := range texts {
		if !strings.Contains(stderr, text) {
			t.Errorf("want %q in the messages", text)
		}
	}
	return stdout
}

func withNewKey(c *servecmd.UpCommand) { c.Join = true }

func TestDenyVoidsWhatADeskIssued(t *testing.T) {
	t.Parallel()
	e := &harness.CodeEvent{T: t}
	e.Start(t.TempDir())
	stolen, other := openDesk(e, "north"), openDesk(e, "south")
	anaID, anaCode := other.invite("ana", "Ana Silva")
	benID, _ := other.invite("ben", "Ben Okafor")
	ana, carl, dora := e.RedeemOnNewPhone(anaCode), e.RedeemOnNewPhone(e.JoinCode()), e.RedeemOnNewPhone(e.JoinCode())

	thief := e.RedeemOnNewPhone(stolen.recovery(ana))
	thiefsLink := e.RecoveryCode(thief)
	_, walkIn := stolen.invite("walk-in 1", "Wanda")
	_, imported := stolen.invite("ines", "Ines")
	reissued, replaced := stolen.reissue(benID), client.NewCode()
	_, err := gatewayv1.NewImportServiceClient(stolen.operator()).UpdateInvitations(t.Context(), gatewayv1.UpdateInvitationsRequest_builder{
		Changes: []*gatewayv1.InvitationChange{gatewayv1.InvitationChange_builder{Id: benID, Code: reissued, NewCode: replaced}.Build()},
	}.Build())
	e.Must(err)
	eveID, _ := other.invite("eve", "Eve")
	void := map[string]string{
		"recovery": stolen.recovery(carl), "recovery by reissuing": stolen.reissue(anaID), "reissued invitation": stolen.reissue(eveID),
		"reissued, then replaced by an import": replaced,
		"walk-in":                              walkIn, "join": stolen.must(stolen.operator().PinCode(t.Context(), 0)),
	}
	valid := map[string]string{"another desk's": other.recovery(dora), "the wearer's own": e.RecoveryCode(carl), "imported": imported}
	e.Event().WantCodes(e.GRPC, true, void)

	deny(t, []string{"nroth", "--data", e.Data}, `Warning: found no link or code of a desk named "nroth"`, "north, south")
	out := deny(t, []string{"<" + stolen.link + ">.", "--data", e.Data}, "no longer work: 6", "Ben Okafor", benID, "already used: 1",
		"Ana Silva  "+ana.Wearer.String()+"  "+thief.Pin.ID().String(), "admin retire PIN", "1 still work, 0 are void", "--imports void")
	if out != stolen.id+"\n" {
		t.Errorf("printed %q, want only the token's id", out)
	}
	e.Event().WantCodes(e.GRPC, false, void)
	e.Event().WantCodes(e.GRPC, true, valid)

	// The printed steps give Ana her account back, and Ben a link.
	harness.MustRun(t, "admin", "retire", thief.Pin.ID().String(), "--reason", "lost", "--yes", "--data", e.Data)
	if back := e.RedeemOnNewPhone(strings.TrimSpace(harness.MustRun(t, "admin", "code", "--wearer", ana.Wearer.String(), "--data", e.Data))); back.Wearer != ana.Wearer {
		t.Error("Ana got another account")
	}
	void["the thief's own recovery link"], valid["Ben's new link"] = thiefsLink, other.reissue(benID)

	deny(t, []string{stolen.id, "--imports", "void", "--data", e.Data}, "0 still work, 1 are void", "--imports keep", "(not active)")
	e.Event().WantCodes(e.GRPC, false, map[string]string{"imported": imported})
	checked, err := gatewayv1.NewImportServiceClient(other.operator()).CheckInvitations(t.Context(),
		gatewayv1.CheckInvitationsRequest_builder{Codes: []string{imported}}.Build())
	if err != nil || !checked.GetResults()[0].GetReplaced() {
		t.Errorf("an import sees %v, %v, want a replaced code", checked, err)
	}

	// A name covers every link so far, and no later one. Denying it leaves the choice about imports as it is.
	second := openDesk(e, "north")
	void["of the desk's second link"] = second.recovery(carl)
	var result struct {
		Denied string
		Codes  struct {
			Used          []struct{ Kind, Desk, Used, Wearer, Pin string }
			ImportsVoided int `json:"imports_voided"`
		}
	}
	e.Must(json.Unmarshal([]byte(deny(t, []string{"North", "--data", e.Data, "--output", "json"}, "desk-link north")), &result))
	if used := result.Codes.Used; result.Denied != "north" || result.Codes.ImportsVoided != 1 || len(used) != 1 ||
		used[0].Kind != "recovery" || used[0].Desk != "north" || used[0].Used == "" || used[0].Pin != thief.Pin.ID().String() {
		t.Errorf("got %+v", result)
	}
	_, err = second.operator().PinCode(t.Context(), 0)
	harness.WantRefused(t, "the second link", err, codes.Unauthenticated, "NO_TOKEN")
	valid["of a new link with the same name"] = openDesk(e, "north").recovery(dora)

	// With the server stopped: change the choice, deny one more desk, and back up.
	late := openDesk(e, "west")
	void["denied offline"] = late.recovery(carl)
	e.Stop()
	data, backups := e.Data, t.TempDir()
	deny(t, []string{stolen.id, "--imports", "keep", "--data", data}, "is not running")
	deny(t, []string{"west", "--secrets", filepath.Join(data, "keys")}, "not listed", "desk-link west")
	e.Must(os.Chmod(filepath.Join(data, "keys", "operator.issued"), 0o644))
	deny(t, []string{"west", "--secrets", filepath.Join(data, "keys")}, "could not read the record of issued tokens", "operator.issued: mode 0644")
	e.Must(os.Chmod(filepath.Join(data, "keys", "operator.issued"), 0o600))
	deny(t, []string{"wset", "--secrets", filepath.Join(data, "keys")}, "Warning")
	harness.MustRun(t, "backup", "--data", data, "--out", backups)

	// The restore has no keys, and so no deny list.
	restored, _ := e.Restore(backups, "", "--withdrawals", filepath.Join(data, "withdrawals"))
	for _, dir := range []string{restored, data} {
		e.Start(dir, withNewKey)
		e.Event().WantCodes(e.GRPC, false, void)
		e.Event().WantCodes(e.GRPC, true, valid)
		e.Stop()
	}
}

// TestDenyOutlivesTheDenyList restores a backup from before the denial, without the secrets directory.
func TestDenyOutlivesTheDenyList(t *testing.T) {
	t.Parallel()
	e := &harness.CodeEvent{T: t}
	data, backups := t.TempDir(), t.TempDir()
	e.Start(data)
	desk, ana := openDesk(e, "north"), e.RedeemOnNewPhone(e.JoinCode())
	void, valid := map[string]string{"recovery": desk.recovery(ana)}, map[string]string{"another desk's": e.DeskCode(ana)}
	harness.MustRun(t, "backup", "--data", data, "--out", backups)
	deny(t, []string{desk.id, "--data", data})
	withdrawals := filepath.Join(data, "withdrawals")
	harness.Await(t, "the code's revocation", func() bool { return strings.Contains(harness.ReadText(t, withdrawals), `"revoked"`) })
	e.Stop()
	restored, _ := e.Restore(backups, "", "--withdrawals", withdrawals)
	e.Start(restored, withNewKey)
	e.Event().WantCodes(e.GRPC, false, void)
	e.Event().WantCodes(e.GRPC, true, valid)
}
