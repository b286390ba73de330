package server

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/gatewaytest"
)

// desk returns the other gateway than the last call used.
func (f *accounts) desk() *testGateway {
	f.settle()
	return f.gateways[f.calls.Add(1)%2]
}

func newInvitation(name string) *gatewayv1.NewInvitation {
	attendee := gatewayv1.Attendee_builder{Name: name, Email: "office@example.org"}.Build()
	return gatewayv1.NewInvitation_builder{Identity: name, Attendee: attendee, Code: client.NewCode()}.Build()
}

// invite returns the outcomes without their prefix, separated by spaces.
func (f *accounts) invite(dryRun bool, all ...*gatewayv1.NewInvitation) (string, error) {
	r, err := f.imports().CreateInvitations(gatewaytest.AsOperator(f.t.Context()),
		gatewayv1.CreateInvitationsRequest_builder{Invitations: all, DryRun: dryRun}.Build())
	var outcomes []string
	for _, one := range r.GetResults() {
		outcomes = append(outcomes, strings.TrimPrefix(one.GetOutcome().String(), "INVITATION_OUTCOME_"))
	}
	return strings.Join(outcomes, " "), err
}

func (f *accounts) wantOutcomes(want string, dryRun bool, all ...*gatewayv1.NewInvitation) {
	f.t.Helper()
	if got, err := f.invite(dryRun, all...); err != nil || got != want {
		f.t.Fatalf("got %s, %v, want %s", got, err, want)
	}
}

func (f *accounts) search(query gatewayv1.FindInvitationsRequest_builder) *gatewayv1.FindInvitationsResponse {
	f.t.Helper()
	r, err := f.desk().FindInvitations(f.t.Context(), query.Build())
	f.must(err)
	return r
}

func (f *accounts) findOne(query string) *gatewayv1.Invitation {
	f.t.Helper()
	r := f.search(gatewayv1.FindInvitationsRequest_builder{Query: query})
	if r.GetTotal() != 1 {
		f.t.Fatalf("%q: got %v, want one match", query, r)
	}
	return r.GetInvitations()[0]
}

func (f *accounts) reissue(id string) (*gatewayv1.ReissueInvitationResponse, error) {
	return f.desk().ReissueInvitation(gatewaytest.AsOperator(f.t.Context()), gatewayv1.ReissueInvitationRequest_builder{Id: id}.Build())
}

func TestInvitation(t *testing.T) {
	f := startAccounts(t, 1)
	ctx, ana, ben := t.Context(), newInvitation("Ana Silva"), newInvitation("Ben Okafor")
	f.wantOutcomes("CREATED CREATED", true, ana, ben)
	f.refuses(ana.GetCode(), codeSpent)
	f.wantOutcomes("CREATED", false, ana)
	f.wantOutcomes("UNCHANGED CREATED", false, ana, ben)
	other := newInvitation("Ana Silva")
	f.wantOutcomes("OTHER_CODE", false, other)
	f.refuses(other.GetCode(), codeSpent)
	f.fails(f.direct.RegisterSoftwarePin(ctx, client.NewPin().Key(), ana.GetCode()), gatewayv1.Reason_REASON_NOT_ALLOWED)

	t.Log("an invitation outlasts every plain code, and does not use up --guest-pins")
	f.advance(60 * 24 * time.Hour)
	phone := f.redeem(ana.GetCode())
	f.refuses(ana.GetCode(), codeSpent)
	f.redeem(f.joinCode())
	f.refuses(f.joinCode(), gatewayv1.Reason_REASON_TOO_MANY_PINS)
	mine, err := gatewayv1.NewInvitationServiceClient(phone).GetMyInvitation(ctx, &gatewayv1.GetMyInvitationRequest{})
	if err != nil || mine.GetAttendee().GetName() != "Ana Silva" {
		t.Fatalf("GetMyInvitation: got %v, %v", mine, err)
	}

	t.Log("reissuing recovers an account, or replaces an unused code")
	found := f.findOne("silva")
	byWearer := f.search(gatewayv1.FindInvitationsRequest_builder{Wearer: phone.Wearer().String()}).GetInvitations()
	if found.GetWearer() != phone.Wearer().String() || len(byWearer) != 1 || byWearer[0].GetId() != found.GetId() {
		t.Fatalf("got %v by name and %v by wearer", found, byWearer)
	}
	recovery, err := f.reissue(found.GetId())
	f.must(err)
	replacement := f.redeem(recovery.GetCode())
	f.wantPins(replacement, "JOIN retired", "DESK")
	slip, err := f.reissue(f.findOne("https://event.example/#pin=" + ben.GetCode()).GetId())
	f.must(err)
	f.refuses(ben.GetCode(), codeSpent)
	f.wantOutcomes("UNCHANGED OTHER_CODE", false, ana, ben)
	if got, want := f.redeem(slip.GetCode()).Wearer().String(), f.findOne("okafor").GetWearer(); got != want {
		t.Errorf("the reissued code created %s, but the invitation names %s", got, want)
	}

	t.Log("erasure removes the details for good")
	f.must(replacement.EraseMe(ctx))
	f.wantOutcomes("REMOVED", false, ana)
	f.wantOutcomes("REMOVED", false, other)
	if got := f.findOne("office@example.org").GetAttendee().GetName(); got != "Ben Okafor" {
		t.Errorf("the shared email address finds %s", got)
	}
}

func TestRevokeInvitation(t *testing.T) {
	f := startAccounts(t, 0)
	ana, ben := newInvitation("Ana"), newInvitation("Ben")
	f.wantOutcomes("CREATED CREATED", false, ana, ben)
	phone := f.redeem(ben.GetCode())
	for _, name := range []string{"Ana", "Ben"} {
		id := f.findOne(name).GetId()
		for _, already := range []bool{false, true} {
			r, err := f.desk().RevokeInvitation(gatewaytest.AsOperator(t.Context()), gatewayv1.RevokeInvitationRequest_builder{Id: id}.Build())
			if err != nil || r.GetAlready() != already {
				t.Fatalf("got %v, %v, want already = %t", r, err, already)
			}
		}
		_, err := f.reissue(id)
		f.fails(err, codeSpent)
	}
	f.refuses(ana.GetCode(), codeSpent)
	f.wantOutcomes("REMOVED REMOVED", false, ana, ben)
	f.wantPins(phone, "JOIN")
	if left := f.search(gatewayv1.FindInvitationsRequest_builder{Query: "example.org"}); left.GetTotal() != 0 {
		t.Errorf("the desk still finds %v", left)
	}
}

// TestAbandonedJoin loses a phone between claiming its invitation and the write to the log.
func TestAbandonedJoin(t *testing.T) {
	f := startAccounts(t, 0)
	ana, lost := newInvitation("Ana"), newDevice()
	f.wantOutcomes("CREATED", false, ana)
	f.interrupt(lost, ana.GetCode())
	found := f.findOne("ana")
	_, err := f.reissue(found.GetId())
	f.fails(err, gatewayv1.Reason_REASON_STALE)
	f.advance(time.Minute)
	slip, err := f.reissue(found.GetId())
	if err != nil || found.GetWearer() != "" || slip.GetKind() != gatewayv1.CodeKind_CODE_KIND_JOIN {
		t.Fatalf("got %v, %v for %v, want a join code", slip, err, found)
	}
	f.fails(lost.redeem(t.Context(), f.direct, ana.GetCode()), codeSpent)
	if got := f.findOne("ana").GetWearer(); got != "" {
		t.Errorf("the lost phone claimed the invitation again as %s", got)
	}
	f.wantPins(f.redeem(slip.GetCode()), "JOIN")
}

func TestInvitationBatchLimits(t *testing.T) {
	f := startAccounts(t, 0)
	long, noCode, plain := newInvitation(strings.Repeat("x", 257)), newInvitation("no code"), newInvitation("plain")
	noCode.SetCode("")
	plain.SetCode(f.joinCode())
	for _, bad := range []*gatewayv1.NewInvitation{long, noCode, plain, newInvitation(""), newInvitation("good")} {
		_, err := f.invite(false, newInvitation("good"), bad)
		f.fails(err, gatewayv1.Reason_REASON_MALFORMED)
	}
	var many []*gatewayv1.NewInvitation
	for n := range 200 {
		many = append(many, newInvitation(fmt.Sprint("Guest ", 200-n)))
	}
	f.wantOutcomes(strings.TrimSpace(strings.Repeat("CREATED ", 200)), false, many...)
	if all := f.search(gatewayv1.FindInvitationsRequest_builder{Query: "example"}); all.GetTotal() != 200 || len(all.GetInvitations()) != 50 {
		t.Errorf("got %d of %d matches, want 50 of 200 and nothing from the refused batches", len(all.GetInvitations()), all.GetTotal())
	}
	if first := f.search(gatewayv1.FindInvitationsRequest_builder{Query: "guest 9"}).GetInvitations()[0]; first.GetAttendee().GetName() != "Guest 9" {
		t.Errorf("got %v first, want the exact match", first)
	}
}

// TestRevokeAfterAbandonedJoin checks that only someone who has really joined keeps their badge.
func TestRevokeAfterAbandonedJoin(t *testing.T) {
	f := startAccounts(t, 0)
	ana, ben, v := newInvitation("Ana"), newInvitation("Ben"), f.gateways[0].Vault
	f.wantOutcomes("CREATED CREATED", false, ana, ben)
	f.interrupt(newDevice(), ana.GetCode())
	f.redeem(ben.GetCode())
	f.advance(time.Minute)
	for name, want := range map[string]error{"Ana": vault.ErrEnded, "Ben": nil} {
		var id vault.InvitationID
		f.must(id.UnmarshalText([]byte(f.findOne(name).GetId())))
		printed, err := badgestore.Issue(t.Context(), v, id, fact.WearerID{}, gatewaytest.Now())
		f.must(err)
		_, err = f.desk().RevokeInvitation(gatewaytest.AsOperator(t.Context()), gatewayv1.RevokeInvitationRequest_builder{Id: id.String()}.Build())
		f.must(err)
		f.settle()
		if _, err := badgestore.Find(t.Context(), v, printed.ID); !errors.Is(err, want) {
			t.Errorf("%s's badge: got %v, want %v", name, err, want)
		}
	}
}
