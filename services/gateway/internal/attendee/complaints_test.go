package attendee_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	unrestricted = gatewayv1.Restriction_RESTRICTION_NONE
	hidden       = gatewayv1.Restriction_RESTRICTION_HIDDEN
	suspended    = gatewayv1.Restriction_RESTRICTION_SUSPENDED
)

// TestComplaints covers the queue, the desk's search, and a suspended wearer's move, recovery, export and erasure.
func TestComplaints(t *testing.T) {
	t.Parallel()
	e, ctx := startPinEvent(t), t.Context()
	suspend := func(a eventtest.App) {
		t.Helper()
		_, err := e.desk.Restrict(ctx, a.Wearer(), suspended)
		eventtest.NoError(t, err)
	}
	_, slip := e.at[0].Invite("Troll", "")
	first, ana, ben := e.redeem(slip), e.join("Ana", ""), e.join("Ben", "")
	suspend(first)
	move := client.NewCode()
	eventtest.NoError(t, e.at[0].MoveAccount(ctx, slip, move))
	moved := e.redeem(move)
	if got := moved.Follow().Account.GetRestriction(); got != suspended {
		t.Errorf("after a move: got %v", got)
	}
	code, err := e.desk.PairingCode(ctx, moved.Wearer(), 0)
	eventtest.NoError(t, err)
	if got := e.redeem(code).Follow().Account.GetRestriction(); got != suspended {
		t.Errorf("after a recovery: got %v", got)
	}

	troll := e.join("Second", "")
	troll.Rename("Only For Friends")
	ben.Publish("(!)")
	for query, want := range map[string]uint32{"only for friends": 0, "(!)": 1, "?": 0} {
		if found, err := e.desk.FindAccounts(ctx, query, false); err != nil || found.GetTotal() != want {
			t.Errorf("%q: got %v, %v, want %d", query, found, err, want)
		}
	}
	report := func(a eventtest.App, b gatewayv1.FileComplaintRequest_builder) error {
		return a.FileComplaint(ctx, b.Build())
	}
	const spam = gatewayv1.ComplaintKind_COMPLAINT_KIND_SPAM
	seen := cardv1.Shown_builder{Name: "Only For Friends"}.Build()
	for name, b := range map[string]gatewayv1.FileComplaintRequest_builder{
		"nobody": {Kind: spam}, "no kind": {Wearer: troll.ID()}, "herself": {Wearer: ana.ID(), Kind: spam},
		"a long comment": {Wearer: troll.ID(), Kind: spam, Comment: strings.Repeat("語", 501)},
		"a huge card":    {Wearer: troll.ID(), Kind: spam, Card: cardv1.Shown_builder{Note: strings.Repeat("x", 20_000)}.Build()},
	} {
		eventtest.WantReason(t, name, report(ana, b), "MALFORMED")
	}
	eventtest.WantReason(t, "an unknown pin", report(ana, gatewayv1.FileComplaintRequest_builder{Pin: client.NewPin().ID().String(), Kind: spam}), "UNKNOWN_PEER")
	eventtest.NoError(t, report(ana, gatewayv1.FileComplaintRequest_builder{Pin: troll.Device.ID().String(), Kind: spam, Comment: strings.Repeat("語", 500), Card: seen}))
	link := cardv1.ShownHandle_builder{Text: "forged\x1b[2J", Link: "https://forged.example"}.Build()
	eventtest.NoError(t, report(ben, gatewayv1.FileComplaintRequest_builder{Wearer: troll.ID(), Kind: spam, Card: cardv1.Shown_builder{Handles: []*cardv1.ShownHandle{link}}.Build()}))
	queue := func(n int) []*gatewayv1.Complaint {
		t.Helper()
		list, err := e.desk.Complaints(ctx)
		if err != nil || len(list.GetComplaints()) != n || int(list.GetTotal()) != n {
			t.Fatalf("got %v, %v, want %d complaints", list, err, n)
		}
		return list.GetComplaints()
	}
	read := queue(2)

	// The reported card outlasts an edit, also if the reporter then adds words.
	troll.Rename("Innocent")
	eventtest.NoError(t, report(ana, gatewayv1.FileComplaintRequest_builder{Wearer: troll.ID(), Kind: spam, Comment: "again and again"}))
	eventtest.WantReason(t, "closing an unread replacement", e.desk.CloseComplaint(ctx, read[0].GetId()), "STALE")
	eventtest.WantReason(t, "a partial id", e.desk.CloseComplaint(ctx, read[0].GetId()[:8]), "MALFORMED")
	read = queue(2)
	if c := read[0]; c.GetReporter() != ana.ID() || c.GetAccount().GetWearer() != troll.ID() || !proto.Equal(c.GetCard(), seen) || !c.GetCardVerified() || c.GetComment() != "again and again" {
		t.Errorf("got %v, want Ana's complaint with the verified card", c)
	}
	if c := read[1]; c.GetCardVerified() || c.GetCard().GetHandles()[0].GetLink() != "" {
		t.Errorf("got %v, want an unverified card without links", c)
	}
	for range 2 {
		eventtest.NoError(t, e.desk.CloseComplaint(ctx, read[1].GetId()))
	}
	queue(1)

	// Each export has only the wearer's own side.
	suspend(troll)
	eventtest.NoError(t, report(troll, gatewayv1.FileComplaintRequest_builder{Wearer: ben.ID(), Kind: spam, Comment: "revenge"}))
	export := func(a eventtest.App, restriction gatewayv1.Restriction, comment string, secrets ...string) {
		t.Helper()
		file, err := a.ExportMe(ctx)
		eventtest.NoError(t, err)
		var got struct {
			Moderation struct{ Restriction string }
			Complaints []struct{ Comment string }
		}
		eventtest.NoError(t, json.Unmarshal(file, &got))
		if got.Moderation.Restriction != restriction.String() || len(got.Complaints) != 1 || got.Complaints[0].Comment != comment {
			t.Errorf("got %+v, want %v and the complaint %q", got, restriction, comment)
		}
		for _, secret := range secrets {
			if bytes.Contains(file, []byte(secret)) {
				t.Errorf("the export reveals %q: %s", secret, file)
			}
		}
	}
	export(troll, suspended, "revenge", ana.ID(), "again and again")
	export(ana, unrestricted, "again and again", "SUSPENDED", "cardVerified")
	queue(2)
	eventtest.NoError(t, troll.EraseMe(ctx))
	if c := queue(1)[0]; c.GetComment() != "again and again" || c.GetKind() != spam || !c.GetAccount().GetErased() || c.HasCard() || c.GetCardVerified() {
		t.Errorf("got %v, want only Ana's words about an erased account", c)
	}
	eventtest.NoError(t, e.desk.CloseComplaint(ctx, read[0].GetId()))
	queue(0)
	if found, err := e.desk.FindAccounts(ctx, "", true); err != nil || found.GetTotal() != 1 || found.GetAccounts()[0].GetWearer() != moved.ID() {
		t.Errorf("got %v, %v, want only the remaining suspension", found, err)
	}
	_, err = e.desk.Restrict(ctx, troll.Wearer(), hidden)
	eventtest.WantReason(t, "restricting an erased wearer", err, "RETIRED_PIN")
	_, err = e.desk.Restrict(ctx, ana.Wearer(), 0)
	eventtest.WantReason(t, "no restriction", err, "MALFORMED")
	_, err = e.director.Restrict(ctx, ana.Wearer(), hidden)
	eventtest.WantReason(t, "another role", err, "NOT_ALLOWED")
}
