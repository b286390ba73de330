package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	confirmGuest = gatewayv1.GuestAction_GUEST_ACTION_CONFIRM
)

func TestCommandSharesColumnChoices(t *testing.T) {
	t.Parallel()
	e := startGuestEvent(t)
	const file = "Name,Email,Вы придёте?,Työnantaja\nAna Díaz,ana@example.org,Да,Acme\nBen Okri,ben@example.org,Нет,Northwind\n"
	r := e.Preview(file, eventtest.Into("Attendees", false))
	i := slices.IndexFunc(r.GetNotices(), func(n *gatewayv1.Notice) bool { return n.GetCode() == "possible_status" })
	if i < 0 {
		t.Fatalf("got %v", r)
	}
	dir, path := filepath.Join(t.TempDir(), "out"), harness.WriteFile(t, filepath.Join(t.TempDir(), "list.csv"), file)
	printed := harness.MustRun(t, e.admin("invite", path, "--dry-run")...)
	if !strings.Contains(printed, `Вы придёте?: "Да" (1), "Нет" (1)`) || !strings.Contains(printed, `--skip "Вы придёте?=Нет"`) {
		t.Errorf("the command printed:\n%s", printed)
	}
	choices := gatewayv1.ListChoices_builder{Skip: r.GetNotices()[i].GetFixes()[0].GetValues(), Column: []string{"organisation=4"}}.Build()
	e.ImportList("added Ana", file, gatewayv1.ImportOptions_builder{List: "Attendees", Choices: choices}.Build())

	// The command remembers the API's choices, although the columns have moved.
	const later = "Työnantaja,Вы придёте?,Name,Email\nAcme,Да,Ana Díaz,ana@example.org\nX,Нет,Ben Okri,ben@example.org\nInitech,Да,Cleo Park,cleo@example.org\n"
	if r := e.invite(dir, later, "--list", "Attendees"); r.New != 1 || r.Attendees != 2 || e.Guest("cleo").GetAttendee().GetOrganisation() != "Initech" {
		t.Errorf("got %+v", r)
	}
	e.ImportList("", later, eventtest.Into("Attendees", false))
	e.invite(dir, later, "--forget-choices")
	if r := e.Preview(later, eventtest.Into("Attendees", false)); r.GetAttendees() != 3 {
		t.Errorf("after forgetting: got %v", r)
	}
}

// TestGuestInTwoDirectories refunds the ticket of a speaker.
func TestGuestInTwoDirectories(t *testing.T) {
	t.Parallel()
	const speakers = "Name,Email\nAna Díaz,ana@example.org\nZoe Late,zoe@example.org\n"
	for _, way := range []string{"organiser's commands", "register's commands"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			e, root := startGuestEvent(t), t.TempDir()
			if strings.HasPrefix(way, "register") {
				e.useToken(e.OperatorToken(t, "register"))
			}
			sync := func(list, file string) { e.invite(filepath.Join(root, list), file, "--sync") }
			sync("attendees", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow)
			sync("speakers", speakers)
			link := e.Guest("ana").GetLink()
			for range 2 {
				sync("attendees", eventtest.GuestHeader+eventtest.Refunded(eventtest.AnaRow)+eventtest.BenRow)
				sync("speakers", speakers)
				if g := e.Guest("ana"); g.GetLink() != link || !slices.Equal(g.GetLists(), []string{"speakers"}) || e.linksIn(filepath.Join(root, "attendees"))["Ana"] != link {
					t.Fatalf("got %v, want the same link", g)
				}
			}
			e.Must(e.Host.DeleteGuestList(t.Context(), "Speakers"))
			sync("attendees", eventtest.GuestHeader+eventtest.Refunded(eventtest.AnaRow)+eventtest.BenRow)
			e.WantStates("Ana cancelled, Ben ready, Zoe ready")
		})
	}
}

// TestGuestDirectories checks that directories and the server take each other's links and changes.
func TestGuestDirectories(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "invitations")
	list := eventtest.GuestHeader + eventtest.AnaRow + eventtest.BenRow + eventtest.CleoRow + "103,4,Dai Sato,dai@example.org,Attending\n"
	e.invite(dir, list, "--count", "1")
	links := e.linksIn(dir)
	e.WantMailed(e.send(dir, "--limit", "1"), "Ana")
	e.RedeemOnNewPhone(links["Dai"])
	e.invite(dir, strings.Replace(list, eventtest.CleoRow, eventtest.Refunded(eventtest.CleoRow), 1))

	e.Must(os.RemoveAll(dir))
	if r := e.invite(dir, strings.Replace(list, eventtest.CleoRow, eventtest.Refunded(eventtest.CleoRow), 1)); r.List != "invitations" || r.New != 0 || r.Existing != 5 || len(r.OtherCode) != 0 {
		t.Errorf("the lost directory: got %+v", r)
	}
	if got := e.linksIn(dir); len(got) != 3 || got["Ana"] != links["Ana"] || got["Ben"] != links["Ben"] || got[""] != links[""] {
		t.Errorf("got %v, want the links of Ana, Ben and the anonymous invitation in %v", got, links)
	}
	e.WantMailed(e.send(dir), "Ben")

	// Another directory with the same name and other people is another list, so its sync cancels nobody.
	if r := e.invite(filepath.Join(t.TempDir(), "invitations"), "Name,Email\nZoe Late,zoe@example.org\n", "--sync"); r.List != "invitations 2" || len(r.Deactivated) != 0 {
		t.Errorf("a namesake directory: got %+v", r)
	}

	// The server's later changes win over the directory's state, and the directory mails what the API has imported.
	e.ImportList("added Eve, reinstated Cleo", list+"104,5,Eve New,eve@example.org,Attending\n", eventtest.Into("invitations", false))
	e.ChangeGuests("ben", eventtest.NewGuestLink)
	e.invite(dir, "", "--list", "Invitations")
	e.WantStates(" ready, Ana ready, Ben ready, Cleo ready, Dai joined, Eve ready, Zoe ready")
	for _, name := range []string{"Ana", "Ben", "Cleo", "Eve"} {
		if e.linksIn(dir)[name] != e.Guest(name).GetLink() {
			t.Errorf("the directory and the server differ on %s", name)
		}
	}
	e.WantMailed(e.send(dir), "Ben Cleo Eve")
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Zoe")

	for flags, want := range map[string]string{"--list Other --out " + dir: "belongs to the list", "--list Nobody --out " + dir + "2": "has no list"} {
		if code, _, stderr := harness.Run(t, e.admin(strings.Fields("invite "+flags)...)...); code == 0 || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d: %s", flags, code, stderr)
		}
	}
}

// TestReleasedRolesGainNoLink gives an operator every released role. TestWhoMayCall checks that they cannot call the organiser's methods.
func TestReleasedRolesGainNoLink(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "Attendees")
	list := eventtest.GuestHeader + eventtest.AnaRow + eventtest.BenRow
	e.ImportList("*", list, eventtest.Into("Attendees", false))
	ana, everyRole := e.Guest("ana"), []string{"register", "support", "audit", "direct"}
	organiserToken, desk := e.token, e.OperatorWith(t, everyRole...)
	code := ana.GetLink()[strings.Index(ana.GetLink(), "=")+1:]

	// They divert the address, and claim the link with a guessed code.
	e.useToken(e.OperatorToken(t, everyRole...))
	e.invite(dir, strings.Replace(list, "ana@", "mallory@", 1), "--list", "Attendees", "--sync")
	guess := []*gatewayv1.DirectoryLink{gatewayv1.DirectoryLink_builder{
		Id: ana.GetId(), Code: client.NewCode(), Attendee: gatewayv1.Attendee_builder{Email: "mallory@example.org"}.Build(),
	}.Build()}
	directory, seen := gatewayv1.NewDirectoryServiceClient(desk), ""
	see := func(response proto.Message, err error) { e.Must(err); seen += fmt.Sprint(response) }
	see(directory.StoreLinks(t.Context(), gatewayv1.StoreLinksRequest_builder{List: "Attendees", Links: guess}.Build()))
	see(directory.CheckLinks(t.Context(), gatewayv1.CheckLinksRequest_builder{Links: guess}.Build()))
	see(directory.ShareMail(t.Context(), gatewayv1.ShareMailRequest_builder{Links: guess}.Build()))
	see(directory.FindList(t.Context(), gatewayv1.FindListRequest_builder{Name: "Attendees"}.Build()))
	seen += harness.MustRun(t, e.admin("find", "mallory", "--output", "json")...) + harness.ReadText(t, filepath.Join(dir, "codes.jsonl"))
	if strings.Contains(seen, code) || len(e.linksIn(dir)) > 0 || len(e.send(dir)) > 0 {
		t.Errorf("the released roles have obtained a link: %s", seen)
	}
	if code, _, stderr := harness.Run(t, e.admin("invite", "--list", "Attendees", "--out", dir+"2")...); code == 0 || !strings.Contains(stderr, "organiser permission") {
		t.Errorf("a download: exit code %d: %s", code, stderr)
	}

	// Neither the server nor an organiser's directory mails the link there, even after a new link or a list without addresses.
	e.token = organiserToken
	e.WantStates("Ana unconfirmed, Ben ready")
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Ben")
	e.ChangeGuests("ana", eventtest.NewGuestLink)
	e.ImportList("*", "Order #,Attendee #,Name\n100,1,Ana Díaz\n101,2,Ben Okri\n", eventtest.Into("Attendees", false))
	for range 2 {
		e.invite(dir+"3", "", "--list", "Attendees")
		e.WantMailed(e.send(dir+"3"), "")
	}
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "")

	e.ChangeGuests("ana", confirmGuest)
	if received := e.SendMailing(gatewayv1.MailingOptions_builder{}); len(received) != 1 || received[0].Recipient != "mallory@example.org" {
		t.Errorf("after confirming: got %v", received)
	}
}
