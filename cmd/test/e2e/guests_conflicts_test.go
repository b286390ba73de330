package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestRefundWithoutLink refunds and transfers tickets through imports that lack the codes.
func TestRefundWithoutLink(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "speakers")
	e.importHashes(guestHeader + anaRow + benRow + cleoRow)
	const doraRow = "102,3,Dora New,dora@example.org,Attending\n"
	e.importList("*", guestHeader+anaRow+refunded(benRow)+doraRow, into("Attendees", true))
	e.wantStates("Ana no_link, Ben withheld, Cleo withheld, Dora ready")

	const eveRow, zoeRow = "200,7,Eve Old,eve@example.org,Attending\n", "201,8,Zoe Late,zoe@example.org,Attending\n"
	e.useToken(e.OperatorToken(t, "register", "support"))
	e.invite(dir, guestHeader+eveRow+zoeRow)
	e.change("", newGuestLink)
	e.invite(dir, guestHeader+refunded(eveRow)+zoeRow, "--sync")
	e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{}), "Ana Dora Zoe")

	badges := filepath.Join(t.TempDir(), "badges")
	harness.MustRun(t, e.admin("badges", "--out", badges)...)
	if printed := harness.ReadText(t, filepath.Join(badges, "badges.csv")); strings.Count(printed, "https://") != 3 || strings.Contains(printed, "Ben") {
		t.Errorf("want the badges of Ana, Dora and Zoe, got %s", printed)
	}
	e.importList("*", guestHeader+anaRow+benRow+doraRow, into("Attendees", true))
	e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{}), "Ben")
}

func TestCommandKeepsEdits(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "Attendees")
	sync := func(file string) { e.invite(dir, file, "--sync") }
	edit := func(query, name, email string) {
		g := e.guest(query)
		g.GetAttendee().SetName(name)
		g.GetAttendee().SetEmail(email)
		_, err := e.organiser.EditGuest(t.Context(), gatewayv1.EditGuestRequest_builder{Id: g.GetId(), Attendee: g.GetAttendee()}.Build())
		e.Must(err)
	}
	list := guestHeader + anaRow + benRow + cleoRow
	sync(list)
	edit("ana", "Ana Díaz", "typo@example.org")
	edit("ana", "Ana Díaz", "right@example.org")
	edit("cleo", "Dora New", "dora@example.org")
	e.change("ben", cancelGuest)
	e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{}), "Ana Dora")
	if r := e.preview(list, into("Attendees", true)); changesIn(r) != "" || !slices.Equal(noticeCodes(r.GetNotices()), []string{"edits_kept"}) {
		t.Errorf("got %v", r)
	}
	// The export may also catch up with an edit.
	for _, file := range []string{list, strings.Replace(list, "Cleo Park,cleo@", "Dora New,dora@", 1)} {
		sync(file)
		e.wantStates("Ana ready, Ben cancelled, Dora ready")
		e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{}), "")
	}

	e.change("ben", reinstateGuest)
	if ben := e.guest("ben"); len(ben.GetLists()) != 1 {
		t.Errorf("got %v, want Ben on his list", ben)
	}
	sync(strings.Replace(list, "ana@", "newer@", 1))
	received := e.mail(gatewayv1.MailingOptions_builder{})
	if e.wantMailed(received, "Ana Ben"); received[0].Recipient != "newer@example.org" {
		t.Errorf("the file's new address lost to the edit: mailed %s", received[0].Recipient)
	}
}

// TestAccidentalSecondList follows the advice after a lost directory was not recognised, because the file has grown so much.
func TestAccidentalSecondList(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "invitations")
	e.invite(dir, guestHeader+anaRow+benRow)
	e.Must(os.RemoveAll(dir))
	grown := guestHeader + anaRow + benRow + guestRows(2)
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
	e.invite(dir, strings.Replace(grown, anaRow, refunded(anaRow), 1), "--list", "invitations", "--sync")
	e.wantStates("Ana cancelled, Ben ready, Guest000 ready, Guest001 ready")
	e.wantMailed(e.send(dir), "Guest000 Guest001 Ben")
}

// TestLinkWithAnotherIdentity stores a link under the identity of someone else's ticket.
func TestLinkWithAnotherIdentity(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "invitations")
	list := guestHeader + anaRow + benRow
	e.invite(dir, list)
	link, code := e.linksIn(dir)["Ana"], e.importHashes("Name,Email\nZed Other,zed@example.org\n")[0]
	zed := e.guest("zed")
	_, err := gatewayv1.NewDirectoryServiceClient(e.OperatorWith(t, "register")).StoreLinks(t.Context(), gatewayv1.StoreLinksRequest_builder{
		List:  "invitations",
		Links: []*gatewayv1.DirectoryLink{gatewayv1.DirectoryLink_builder{Id: zed.GetId(), Code: code, Attendee: zed.GetAttendee(), Identities: []string{e.rowsOf(list)[0].Identity}}.Build()},
	}.Build())
	e.Must(err)
	e.invite(dir, list)
	e.wantStates("Ana ready, Ben ready, Zed ready")
	if got, _ := client.ParseCode(e.linksIn(dir)["Zed"]); e.linksIn(dir)["Ana"] != link || got != code {
		t.Errorf("got %v", e.linksIn(dir))
	}
}
