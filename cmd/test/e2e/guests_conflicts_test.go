package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestRefundWithoutLink refunds and transfers tickets through imports that lack the codes.
func TestRefundWithoutLink(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "speakers")
	e.ImportHashes(eventtest.GuestHeader + eventtest.AnaRow + eventtest.BenRow + eventtest.CleoRow)
	const doraRow = "102,3,Dora New,dora@example.org,Attending\n"
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.Refunded(eventtest.BenRow)+doraRow, eventtest.Into("Attendees", true))
	e.WantStates("Ana no_link, Ben withheld, Cleo withheld, Dora ready")

	const eveRow, zoeRow = "200,7,Eve Old,eve@example.org,Attending\n", "201,8,Zoe Late,zoe@example.org,Attending\n"
	e.useToken(e.OperatorToken(t, "register", "support"))
	e.invite(dir, eventtest.GuestHeader+eveRow+zoeRow)
	e.ChangeGuests("", eventtest.NewGuestLink)
	e.invite(dir, eventtest.GuestHeader+eventtest.Refunded(eveRow)+zoeRow, "--sync")
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Ana Dora Zoe")

	badges := filepath.Join(t.TempDir(), "badges")
	harness.MustRun(t, e.admin("badges", "--out", badges)...)
	if printed := harness.ReadText(t, filepath.Join(badges, "badges.csv")); strings.Count(printed, "https://") != 3 || strings.Contains(printed, "Ben") {
		t.Errorf("want the badges of Ana, Dora and Zoe, got %s", printed)
	}
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow+doraRow, eventtest.Into("Attendees", true))
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Ben")
}

func TestCommandKeepsEdits(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "Attendees")
	e.WantEditsKept(func(file string) { e.invite(dir, file, "--sync") })
}

// TestAccidentalSecondList follows the advice after a lost directory was not recognised, because the file has grown so much.
func TestAccidentalSecondList(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "invitations")
	e.invite(dir, eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow)
	e.Must(os.RemoveAll(dir))
	grown := eventtest.GuestHeader + eventtest.AnaRow + eventtest.BenRow + eventtest.GuestRows(2)
	if r := e.invite(dir, grown); r.List != "invitations 2" || len(r.Notices) != 1 || r.Notices[0].Code != "similar_list" {
		t.Fatalf("got %+v", r)
	}
	for args, want := range map[string]string{"invite --list invitations --out " + dir: `admin lists --delete "invitations 2"`, "lists --delete other": "has no list"} {
		if code, _, stderr := harness.Run(t, e.admin(strings.Fields(args)...)...); code == 0 || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d: %s", args, code, stderr)
		}
	}
	if printed := harness.MustRun(t, e.admin("lists", "--delete", "Invitations 2")...); !slices.Equal(strings.Fields(printed), []string{"LIST", "GUESTS", "invitations", "2"}) {
		t.Errorf("got %q", printed)
	}
	e.invite(dir, strings.Replace(grown, eventtest.AnaRow, eventtest.Refunded(eventtest.AnaRow), 1), "--list", "invitations", "--sync")
	e.WantStates("Ana cancelled, Ben ready, Guest000 ready, Guest001 ready")
	e.WantMailed(e.send(dir), "Guest000 Guest001 Ben")
}

// TestLinkWithAnotherIdentity stores a link under the identity of someone else's ticket.
func TestLinkWithAnotherIdentity(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "invitations")
	list := eventtest.GuestHeader + eventtest.AnaRow + eventtest.BenRow
	e.invite(dir, list)
	link, code := e.linksIn(dir)["Ana"], e.ImportHashes("Name,Email\nZed Other,zed@example.org\n")[0]
	zed := e.Guest("zed")
	_, err := gatewayv1.NewDirectoryServiceClient(e.OperatorWith(t, "register")).StoreLinks(t.Context(), gatewayv1.StoreLinksRequest_builder{
		List:  "invitations",
		Links: []*gatewayv1.DirectoryLink{gatewayv1.DirectoryLink_builder{Id: zed.GetId(), Code: code, Attendee: zed.GetAttendee(), Identities: []string{e.RowsOf(list)[0].Identity}}.Build()},
	}.Build())
	e.Must(err)
	e.invite(dir, list)
	e.WantStates("Ana ready, Ben ready, Zed ready")
	if got, _ := client.ParseCode(e.linksIn(dir)["Zed"]); e.linksIn(dir)["Ana"] != link || got != code {
		t.Errorf("got %v", e.linksIn(dir))
	}
}
