package server

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/internal/organiser/attendees"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/gatewaytest"
	"pinfold/services/gateway/internal/organiser/guests"
)

type change = gatewayv1.InvitationChange_builder

const (
	stateCancelled = gatewayv1.InvitationState_INVITATION_STATE_CANCELLED
	stateUnused    = gatewayv1.InvitationState_INVITATION_STATE_UNUSED
)

// imports returns the import API of the other gateway than the last call used.
func (f *accounts) imports() *guests.Handler {
	f.settle()
	return f.gateways[f.calls.Add(1)%2].guests
}

func (f *accounts) update(changes ...change) ([]gatewayv1.ChangeOutcome, error) {
	var b gatewayv1.UpdateInvitationsRequest_builder
	for _, c := range changes {
		b.Changes = append(b.Changes, c.Build())
	}
	r, err := f.imports().UpdateInvitations(gatewaytest.AsOperator(f.t.Context()), b.Build())
	return r.GetOutcomes(), err
}

// wantUpdate sends the change twice, because the call is idempotent.
func (f *accounts) wantUpdate(want string, c change) {
	f.t.Helper()
	for range 2 {
		if got, err := f.update(c); err != nil || got[0].String() != "CHANGE_OUTCOME_"+want {
			f.t.Fatalf("got %v, %v, want %s", got, err, want)
		}
	}
}

func describeKnown(i *gatewayv1.KnownInvitation) string {
	return strings.TrimSpace(strings.TrimPrefix(i.GetState().String(), "INVITATION_STATE_") + " " + i.GetAttendee().GetName())
}

func (f *accounts) wantChecked(code, want string) {
	f.t.Helper()
	r, err := f.imports().CheckInvitations(f.t.Context(), gatewayv1.CheckInvitationsRequest_builder{Codes: []string{code}}.Build())
	f.must(err)
	got := describeKnown(r.GetResults()[0].GetInvitation())
	if r.GetResults()[0].GetReplaced() {
		got += " replaced"
	}
	if got != want {
		f.t.Errorf("CheckInvitations: got %q, want %q", got, want)
	}
}

// wantMatches compares each match with its state, name, and rows by identity, by alias and by similarity.
func (f *accounts) wantMatches(rows []attendees.Attendee, want ...string) {
	f.t.Helper()
	var b gatewayv1.MatchInvitationsRequest_builder
	for _, row := range rows {
		b.Rows = append(b.Rows, gatewayv1.ListRow_builder{Identity: row.Identity, Alias: row.Alias, Attendee: row.Proto()}.Build())
	}
	r, err := f.imports().MatchInvitations(f.t.Context(), b.Build())
	f.must(err)
	var got []string
	for _, m := range r.GetMatches() {
		got = append(got, fmt.Sprintf("%s %v %v %v", describeKnown(m.GetInvitation()), m.GetByIdentity(), m.GetByAlias(), m.GetSimilar()))
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		f.t.Errorf("MatchInvitations: got %q, want %q", got, want)
	}
}

func officeRow(name string) attendees.Attendee {
	return attendees.Attendee{Identity: name, Details: attendees.Details{Name: name, Email: "office@example.org"}}
}

func TestCancelAndReplace(t *testing.T) {
	f := startAccounts(t, 0)
	carl, next := newInvitation("Carl"), client.NewCode()
	f.wantOutcomes("CREATED", false, carl)
	id, code := f.findOne("carl").GetId(), carl.GetCode()
	f.wantChecked(code, "UNUSED Carl")
	f.wantChecked(next, "UNSPECIFIED")

	t.Log("a cancelled code is refused, and works again once it is reinstated")
	f.wantUpdate("OTHER_CODE", change{Id: id, State: stateCancelled, Code: next})
	f.wantUpdate("APPLIED", change{Id: id, State: stateCancelled, Code: code})
	f.refuses(code, gatewayv1.Reason_REASON_INVITATION_CANCELLED)
	f.wantOutcomes("UNCHANGED", false, carl)
	f.wantChecked(code, "CANCELLED Carl")
	if !f.findOne(code).GetCancelled() {
		t.Error("the desk does not see the cancellation")
	}
	f.wantUpdate("APPLIED", change{Id: id, State: stateUnused})
	f.wantChecked(code, "UNUSED Carl")

	t.Log("a new holder gets a new code, and the old one never works again")
	transfer := change{Id: id, Attendee: officeRow("Dora").Proto(), Identity: "Dora", Code: code, NewCode: next}
	f.wantUpdate("APPLIED", transfer)
	f.refuses(code, codeSpent)
	f.wantChecked(code, "UNUSED replaced")
	_, err := f.update(change{Id: id, Code: next, NewCode: code})
	f.fails(err, gatewayv1.Reason_REASON_MALFORMED)
	f.wantOutcomes("OTHER_CODE", false, newInvitation("Dora"))
	f.redeem(next)
	f.wantUpdate("APPLIED", transfer)

	t.Log("nothing changes once she has joined")
	f.wantUpdate("JOINED", change{Id: id, Attendee: officeRow("Eve").Proto()})
	f.wantUpdate("JOINED", change{Id: id, State: stateCancelled, Code: next})
	f.wantUpdate("JOINED", change{Id: id, Code: next, NewCode: client.NewCode()})
	f.wantChecked(next, "JOINED Dora")
	f.wantUpdate("UNKNOWN", change{Id: strings.Repeat("1", 32), State: stateUnused})
}

func TestDeskReinstates(t *testing.T) {
	f := startAccounts(t, 0)
	rita := newInvitation("Rita")
	f.wantOutcomes("CREATED", false, rita)
	id := f.findOne("rita").GetId()
	f.wantUpdate("APPLIED", change{Id: id, State: stateCancelled, Code: rita.GetCode()})
	slip, err := f.reissue(id)
	f.must(err)
	f.wantUpdate("OTHER_CODE", change{Id: id, State: stateCancelled, Code: rita.GetCode()})
	f.wantChecked(slip.GetCode(), "UNUSED Rita")
	f.refuses(rita.GetCode(), codeSpent)
	f.redeem(slip.GetCode())
}

func TestMatchInvitations(t *testing.T) {
	f := startAccounts(t, 0)
	ana, anna, annie := newInvitation("Ana"), officeRow("Anna"), officeRow("Annie")
	ana.SetMovable(true)
	f.wantMatches([]attendees.Attendee{anna})
	f.wantOutcomes("CREATED", false, ana)
	rows := []attendees.Attendee{officeRow("Ana"), anna, {Identity: "ticket", Alias: "Ana"}, {Identity: "Ben", Details: attendees.Details{Name: "Ben"}}}
	f.wantMatches(rows, "UNUSED Ana [0] [2] [0 1]")
	f.wantUpdate("APPLIED", change{Id: f.findOne("ana").GetId(), Attendee: anna.Proto(), Identity: anna.Identity})
	f.wantMatches(rows, "UNUSED Anna [0 1] [2] [0 1]")
	f.settle()
	greeting, err := gatewayv1.NewAccountServiceClient(alternating{f: f}).InspectCode(t.Context(), gatewayv1.InspectCodeRequest_builder{Code: ana.GetCode()}.Build())
	if err != nil || greeting.GetInvitedName() != "Anna" || greeting.GetMovable() {
		t.Errorf("got %v, %v, want Anna's name and no moving", greeting, err)
	}

	t.Log("an erased attendee is recognised by both spellings, and by a later correction")
	f.must(f.redeem(ana.GetCode()).EraseMe(t.Context()))
	f.wantOutcomes("REMOVED REMOVED", false, newInvitation("Ana"), newInvitation("Anna"))
	f.wantChecked(ana.GetCode(), "REMOVED replaced")
	otherOrder := annie
	otherOrder.Ticket = "1002"
	f.wantMatches([]attendees.Attendee{anna, annie, otherOrder}, "REMOVED [0] [] [0 1]")
}

func TestMatchFollowsCorrections(t *testing.T) {
	f := startAccounts(t, 0)
	rows := []attendees.Attendee{{Identity: "1", Details: attendees.Details{Name: "Ana"}}, {Identity: "2", Details: attendees.Details{Name: "Anna"}}}
	f.wantOutcomes("CREATED", false, newInvitation("Ana"))
	for range f.gateways {
		f.wantMatches(rows, "UNUSED Ana [] [] [0]")
	}
	f.wantUpdate("APPLIED", change{Id: f.findOne("ana").GetId(), Attendee: officeRow("Anna").Proto()})
	for range f.gateways {
		f.wantMatches(rows, "UNUSED Anna [] [] [1]")
	}
}

func TestMatchSharedAddress(t *testing.T) {
	f := startAccounts(t, 0)
	var staff []*gatewayv1.NewInvitation
	for n := range 60 {
		staff = append(staff, newInvitation(fmt.Sprint("Guest ", n)))
		staff[n].GetAttendee().SetTicket(fmt.Sprint(n))
	}
	_, err := f.invite(false, staff...)
	f.must(err)
	corrected := officeRow("Grace")
	corrected.Ticket = "7"
	f.wantMatches([]attendees.Attendee{officeRow("Newcomer"), corrected}, "UNUSED Guest 7 [] [] [1]")
}

func TestUpdateInvitationsRefusesBadInput(t *testing.T) {
	f := startAccounts(t, 0)
	ana, ben := newInvitation("Ana"), newInvitation("Ben")
	f.wantOutcomes("CREATED CREATED", false, ana, ben)
	good, id := change{Id: f.findOne("ana").GetId(), State: stateCancelled, Code: ana.GetCode()}, f.findOne("ben").GetId()
	for _, bad := range []change{
		good,
		{Id: "ben"},
		{Id: id, State: stateCancelled},
		{Id: id, NewCode: client.NewCode()},
		{Id: id, Code: "?"},
		{Id: id, State: gatewayv1.InvitationState_INVITATION_STATE_REMOVED},
		{Id: id, Attendee: officeRow(strings.Repeat("x", 257)).Proto()},
		{Id: id, Code: ben.GetCode(), NewCode: ana.GetCode()},
		{Id: id, Code: ben.GetCode(), NewCode: f.joinCode()},
	} {
		_, err := f.update(good, bad)
		f.fails(err, gatewayv1.Reason_REASON_MALFORMED)
	}
	f.wantChecked(ana.GetCode(), "UNUSED Ana")
}
