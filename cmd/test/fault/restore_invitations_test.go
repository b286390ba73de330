package fault

import (
	"cmp"
	"encoding/json"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	created   = gatewayv1.InvitationOutcome_INVITATION_OUTCOME_CREATED
	unchanged = gatewayv1.InvitationOutcome_INVITATION_OUTCOME_UNCHANGED
	otherCode = gatewayv1.InvitationOutcome_INVITATION_OUTCOME_OTHER_CODE
	removed   = gatewayv1.InvitationOutcome_INVITATION_OUTCOME_REMOVED
)

// invitedEvent is an event whose attendees are known by their names.
type invitedEvent struct {
	harness.CodeEvent
	slips map[string]string // the first code of each attendee
}

func (e *invitedEvent) desk() gatewayv1.InvitationServiceClient {
	return gatewayv1.NewInvitationServiceClient(e.OperatorWith(e.T, "register", "support"))
}

// invite imports the attendees as a repeated "admin invite" does, and checks their outcome.
func (e *invitedEvent) invite(want gatewayv1.InvitationOutcome, names ...string) {
	e.T.Helper()
	var b gatewayv1.CreateInvitationsRequest_builder
	for _, name := range names {
		if e.slips[name] == "" {
			e.slips[name] = client.NewCode()
		}
		attendee := gatewayv1.Attendee_builder{Name: name, Email: "office@example.org"}.Build()
		b.Invitations = append(b.Invitations, gatewayv1.NewInvitation_builder{Identity: name, Attendee: attendee, Code: e.slips[name], Movable: true}.Build())
	}
	r, err := e.desk().CreateInvitations(e.T.Context(), b.Build())
	e.Must(err)
	for n, result := range r.GetResults() {
		if result.GetOutcome() != want {
			e.T.Errorf("%s: got %v, want %v", names[n], result.GetOutcome(), want)
		}
	}
}

func (e *invitedEvent) find(query string) []*gatewayv1.Invitation {
	e.T.Helper()
	r, err := e.desk().FindInvitations(e.T.Context(), gatewayv1.FindInvitationsRequest_builder{Query: query}.Build())
	e.Must(err)
	return r.GetInvitations()
}

func (e *invitedEvent) revoke(name string) {
	e.T.Helper()
	_, err := e.desk().RevokeInvitation(e.T.Context(), gatewayv1.RevokeInvitationRequest_builder{Id: e.find(name)[0].GetId()}.Build())
	e.Must(err)
}

func (e *invitedEvent) reissue(name string) string {
	e.T.Helper()
	r, err := e.desk().ReissueInvitation(e.T.Context(), gatewayv1.ReissueInvitationRequest_builder{Id: e.find(name)[0].GetId()}.Build())
	e.Must(err)
	return r.GetCode()
}

// wantWearers checks everyone whom the desk can find, by name.
func (e *invitedEvent) wantWearers(want map[string]string) {
	e.T.Helper()
	got := map[string]string{}
	for _, i := range e.find("example.org") {
		got[i.GetAttendee().GetName()] = i.GetWearer()
	}
	if !maps.Equal(got, want) {
		e.T.Errorf("the desk finds %v, want %v", got, want)
	}
}

// TestRestoreInvitations changes invitations in every way after a backup, and restores with and without the vault key.
func TestRestoreInvitations(t *testing.T) {
	t.Parallel()
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &invitedEvent{CodeEvent: harness.CodeEvent{T: t}, slips: map[string]string{}}
	join := func(name string) *harness.CodeHolder { return e.RedeemOnNewPhone(e.slips[name]) }
	e.Start(lost)
	e.invite(created, "Unused", "Early", "Later", "Reissued", "Erased", "Revoked", "Cancelled")
	early := join("Early")
	e.revoke("Cancelled")
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)

	e.invite(created, "Newcomer", "Leaver", "Absent")
	later, reissued, newcomer := join("Later"), e.RedeemOnNewPhone(e.reissue("Reissued")), join("Newcomer")
	e.Must(join("Erased").Session.EraseMe(t.Context()))
	e.Must(join("Leaver").Session.EraseMe(t.Context()))
	e.revoke("Revoked")
	var export struct {
		Invitation struct{ Attendee struct{ Name string } }
	}
	file, err := later.Session.ExportMe(t.Context())
	e.Must(err)
	if e.Must(json.Unmarshal(file, &export)); export.Invitation.Attendee.Name != "Later" {
		t.Errorf("the export lacks the invitation: %s", file)
	}
	e.Stop()
	list := filepath.Join(lost, "withdrawals")
	files, err := filepath.Glob(filepath.Join(backups, "*", "vault-*"))
	e.Must(err)
	for _, file := range append(files, list) {
		if text := harness.ReadText(t, file); strings.Contains(text, e.slips["Unused"]) || strings.Contains(text, "example.org") {
			t.Errorf("%s holds a code or an email address", file)
		}
	}
	check := func() {
		t.Helper()
		e.invite(removed, "Erased", "Revoked", "Cancelled", "Leaver")
		for _, name := range []string{"Reissued", "Erased", "Revoked", "Cancelled", "Leaver", "Later"} {
			e.Refuses(name, client.NewPin(), e.slips[name], gatewayv1.Reason_REASON_CODE_SPENT)
		}
	}

	data, r := e.Restore(backups, lost, "--withdrawals", list)
	if r.Vault.Invitations != 4 || r.Vault.InvitationsLost != 0 {
		t.Errorf("got %+v, want 4 invitations", r.Vault)
	}
	e.Start(data)
	want := map[string]string{"Unused": "", "Early": early.Wearer.String(), "Later": later.Wearer.String(), "Reissued": reissued.Wearer.String()}
	e.wantWearers(want)
	check()
	e.invite(unchanged, "Unused", "Early", "Later")
	e.invite(created, "Newcomer", "Absent")
	want["Newcomer"], want["Absent"] = newcomer.Wearer.String(), join("Absent").Wearer.String()
	e.wantWearers(want)
	printed := e.slips
	e.slips = map[string]string{} // as in an import from another computer
	e.invite(removed, "Erased", "Revoked", "Cancelled", "Leaver")
	e.slips = printed
	e.Stop()

	t.Log("Without the key, slips still work, and importing again stores the details again")
	data, r = e.Restore(backups, "", "--withdrawals", list)
	if r.Vault.Invitations != 0 || r.Vault.InvitationsLost != 4 {
		t.Errorf("got %+v, want 4 lost invitations", r.Vault)
	}
	e.Start(data, func(c *servecmd.UpCommand) { c.Join = true })
	e.wantWearers(map[string]string{})
	unused := join("Unused")
	check()
	e.invite(created, "Unused", "Later")
	e.wantWearers(map[string]string{"Unused": unused.Wearer.String(), "Later": later.Wearer.String()})
}

// TestRestoreBeforeImport restores a backup that has no invitations, so only the withdrawals list and the printed codes identify anyone.
func TestRestoreBeforeImport(t *testing.T) {
	t.Parallel()
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &invitedEvent{CodeEvent: harness.CodeEvent{T: t}, slips: map[string]string{}}
	e.Start(lost)
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	e.invite(created, "Revoked", "Reissued", "Waiting", "Recovered", "Erased")
	e.revoke("Revoked")
	reissued := e.RedeemOnNewPhone(e.reissue("Reissued"))
	e.reissue("Waiting")
	e.RedeemOnNewPhone(e.slips["Recovered"])
	recovered := e.RedeemOnNewPhone(e.reissue("Recovered"))
	e.Must(e.RedeemOnNewPhone(e.reissue("Erased")).Session.EraseMe(t.Context()))
	e.Stop()

	data, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.Start(data)
	e.invite(created, "Recovered")
	for range 2 {
		e.invite(removed, "Revoked", "Erased")
		e.invite(otherCode, "Reissued", "Waiting")
		e.invite(unchanged, "Recovered")
	}
	for name, code := range e.slips {
		e.Refuses(name, client.NewPin(), code, gatewayv1.Reason_REASON_CODE_SPENT)
	}
	waiting := e.RedeemOnNewPhone(e.reissue("Waiting"))
	e.wantWearers(map[string]string{"Reissued": reissued.Wearer.String(), "Waiting": waiting.Wearer.String(), "Recovered": recovered.Wearer.String()})
}

// update changes the invitation of a first code, and checks that the change applies.
func (e *invitedEvent) update(name string, change gatewayv1.InvitationChange_builder) {
	e.T.Helper()
	imports := gatewayv1.NewImportServiceClient(e.OperatorWith(e.T, "register"))
	checked, err := imports.CheckInvitations(e.T.Context(), gatewayv1.CheckInvitationsRequest_builder{Codes: []string{e.slips[name]}}.Build())
	e.Must(err)
	change.Id, change.Code = checked.GetResults()[0].GetInvitation().GetId(), cmp.Or(change.Code, e.slips[name])
	r, err := imports.UpdateInvitations(e.T.Context(), gatewayv1.UpdateInvitationsRequest_builder{Changes: []*gatewayv1.InvitationChange{change.Build()}}.Build())
	if e.Must(err); r.GetOutcomes()[0] != gatewayv1.ChangeOutcome_CHANGE_OUTCOME_APPLIED {
		e.T.Errorf("%s: got %v", name, r.GetOutcomes())
	}
}

// TestRestoreUpdates corrects, cancels and transfers invitations before and after a backup.
func TestRestoreUpdates(t *testing.T) {
	t.Parallel()
	type change = gatewayv1.InvitationChange_builder
	cancel := change{State: gatewayv1.InvitationState_INVITATION_STATE_CANCELLED}
	rename := func(name, code, newCode string) change {
		return change{Identity: name, Attendee: gatewayv1.Attendee_builder{Name: name, Email: "office@example.org"}.Build(), Code: code, NewCode: newCode}
	}
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &invitedEvent{CodeEvent: harness.CodeEvent{T: t}, slips: map[string]string{}}
	e.Start(lost)
	e.invite(created, "Jhon", "Refunded", "Returned", "Late refund", "Ana", "Carl", "Seller")
	e.update("Jhon", rename("John", "", ""))
	e.update("Refunded", cancel)
	e.update("Returned", cancel)
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)

	e.update("Late refund", cancel)
	e.update("Returned", change{State: gatewayv1.InvitationState_INVITATION_STATE_UNUSED})
	returned := e.RedeemOnNewPhone(e.slips["Returned"])
	e.update("Ana", rename("Anna", "", ""))
	e.Must(e.RedeemOnNewPhone(e.slips["Ana"]).Session.EraseMe(t.Context()))
	dora, eve, buyer := client.NewCode(), client.NewCode(), client.NewCode()
	e.update("Carl", rename("Dora", "", dora))
	e.update("Carl", rename("Eve", dora, eve))
	e.update("Seller", rename("Buyer", "", buyer))
	bought := e.RedeemOnNewPhone(buyer)
	e.Stop()

	data, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.Start(data)
	e.invite(otherCode, "John")
	e.invite(removed, "Anna")
	e.Refuses("Refunded", client.NewPin(), e.slips["Refunded"], gatewayv1.Reason_REASON_INVITATION_CANCELLED)
	for name, code := range map[string]string{"Carl": e.slips["Carl"], "Dora": dora, "Seller": e.slips["Seller"]} {
		e.Refuses(name, client.NewPin(), code, gatewayv1.Reason_REASON_CODE_SPENT)
	}
	e.Returns("Buyer", bought)
	t.Log("The desk cannot give a new holder's account to the previous holder")
	want := map[string]string{"John": "", "Refunded": "", "Returned": returned.Wearer.String(), "Late refund": ""}
	e.wantWearers(want)
	if e.find("returned")[0].GetCancelled() {
		t.Error("someone who has joined is shown as cancelled")
	}

	t.Log("Importing again repeats the later changes")
	e.update("Late refund", cancel)
	e.Refuses("Late refund", client.NewPin(), e.slips["Late refund"], gatewayv1.Reason_REASON_INVITATION_CANCELLED)
	e.update("Carl", rename("Eve", eve, ""))
	want["Eve"] = e.RedeemOnNewPhone(eve).Wearer.String()
	e.update("Seller", rename("Buyer", buyer, ""))
	want["Buyer"] = bought.Wearer.String()
	e.wantWearers(want)
}
