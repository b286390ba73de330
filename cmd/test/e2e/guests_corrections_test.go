package e2e

import (
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestCommandAfterCorrectedNames imports the same file again after the desk has corrected the names of guests who have joined.
func TestCommandAfterCorrectedNames(t *testing.T) {
	t.Parallel()
	const file = eventtest.GuestHeader + eventtest.AnaRow + "101,2,Guest,ben@example.org,Attending\n"
	for _, role := range []string{"organiser", "register"} {
		t.Run(role, func(t *testing.T) {
			t.Parallel()
			e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "attendees")
			if role == "register" {
				e.useToken(e.OperatorToken(t, role))
			}
			e.invite(dir, file)
			links := map[string]string{}
			for query, name := range map[string]string{"ana@": "Anna Díaz", "ben@": "Ben Okri"} {
				g := e.Guest(query)
				e.RedeemOnNewPhone(g.GetLink())
				_, err := gatewayv1.NewOrganiserServiceClient(e.OperatorWith(t, "support")).CorrectName(t.Context(),
					gatewayv1.CorrectNameRequest_builder{Id: g.GetId(), Was: g.GetAttendee().GetName(), Name: name}.Build())
				e.Must(err)
				links[eventtest.FirstName(name)] = g.GetLink()
			}
			for range 2 {
				r := e.invite(dir, file, "--sync")
				if got := e.linksIn(dir); r.New != 0 || got["Anna"] != links["Anna"] || got["Ben"] != links["Ben"] {
					t.Fatalf("got %+v and %v, want %v", r, got, links)
				}
			}
		})
	}
}

// TestUndoAfterLostMailRecords restores a backup from between a wrong import and its mailing.
func TestUndoAfterLostMailRecords(t *testing.T) {
	t.Parallel()
	e, options := startGuestEvent(t), eventtest.Into("Attendees", false)
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow, options)
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Ana")
	e.ImportList("*", eventtest.GuestHeader+strings.Replace(eventtest.AnaRow, "ana@", "stranger@", 1)+eventtest.BenRow, options)
	link, backups, lost := e.Guest("ana").GetLink(), filepath.Join(t.TempDir(), "backups"), e.Data
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Ana Ben")
	e.Stop()
	restored, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.serve(restored)

	selection := gatewayv1.GuestSelection_builder{Query: "ben"}.Build()
	plan, err := e.Host.DeleteGuests(t.Context(), gatewayv1.DeleteGuestsRequest_builder{Selection: selection, DryRun: true}.Build())
	if e.Must(err); plan.GetMailed() != 1 {
		t.Errorf("got %v, want Ben to count as mailed", plan)
	}
	latest, err := e.Host.LatestImport(t.Context())
	e.Must(err)
	got, err := e.Host.UndoImport(t.Context(), gatewayv1.UndoImportRequest_builder{StartedMs: latest.GetStartedMs()}.Build())
	want := gatewayv1.UndoImportResponse_builder{Deleted: 1, Mailed: 1, Restored: 1, NewLinks: 1}.Build()
	if e.Must(err); !proto.Equal(got, want) || e.Works(link) {
		t.Errorf("got %v, want %v and the stranger's link stopped", got, want)
	}
}
