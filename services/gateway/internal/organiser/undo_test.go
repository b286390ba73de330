package organiser_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/vault/jobstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	threeGuests = eventtest.GuestHeader + eventtest.AnaRow + eventtest.BenRow + eventtest.CleoRow
	xavierRow   = "900,90,Xavier Wrong,xavier@example.org,Attending\n"
	yaraRow     = "901,91,Yara Wrong,yara@example.org,Attending\n"
	zoltanRow   = "902,92,Zoltan Wrong,zoltan@example.org,Attending\n"
)

type undoCounts = gatewayv1.UndoImportResponse_builder

func (e *event) latestImport() *gatewayv1.LatestImport {
	e.T.Helper()
	latest, err := e.Host.LatestImport(e.T.Context())
	e.Must(err)
	return latest
}

func undoOf(latest *gatewayv1.LatestImport, dryRun bool) *gatewayv1.UndoImportRequest {
	return gatewayv1.UndoImportRequest_builder{StartedMs: latest.GetStartedMs(), DryRun: dryRun}.Build()
}

// undoLatest checks the counts of a dry run and of the undo, and that a repetition does nothing.
func (e *event) undoLatest(want undoCounts) {
	e.T.Helper()
	latest := e.latestImport()
	for n, want := range []undoCounts{want, want, {}} {
		got, err := e.Host.UndoImport(e.T.Context(), undoOf(latest, n == 0))
		if e.Must(err); !proto.Equal(got, want.Build()) {
			e.T.Fatalf("call %d: got %v, want %v", n, got, want.Build())
		}
	}
	if latest := e.latestImport(); latest != nil {
		e.T.Fatalf("%v can still be undone", latest)
	}
}

// guestsAndLists describes the guests and lists as the board and the command see them.
func (e *event) guestsAndLists() string {
	e.T.Helper()
	lists, err := e.Host.GuestLists(e.T.Context())
	e.Must(err)
	guests, request := e.Guests(gatewayv1.GuestSelection_builder{}), gatewayv1.ExportLinksRequest_builder{}
	for _, g := range guests {
		request.Ids = append(request.Ids, g.GetId())
	}
	links, err := gatewayv1.NewDirectoryServiceClient(e.Host).ExportLinks(e.T.Context(), request.Build())
	e.Must(err)
	for _, link := range links.GetLinks() {
		link.SetMovable(false) // another name or address turns moving off for good
	}
	return fmt.Sprint(lists, "\n", guests, "\n", links)
}

func (e *event) editGuest(query string, change func(*gatewayv1.Attendee)) {
	e.T.Helper()
	g := e.Guest(query)
	change(g.GetAttendee())
	_, err := e.Host.EditGuest(e.T.Context(), gatewayv1.EditGuestRequest_builder{Id: g.GetId(), Attendee: g.GetAttendee()}.Build())
	e.Must(err)
}

func TestUndoRestoresEverything(t *testing.T) {
	t.Parallel()
	const daiRow, eveRow = "103,4,Dai Sato,dai@example.org,Attending\n", "104,5,Eve New,eve@example.org,Attending\n"
	const header = eventtest.GuestHeader
	e := startMailing(t)
	e.ImportList("*", threeGuests+daiRow+eveRow, eventtest.Into("Attendees", false))
	e.SendMailing(gatewayv1.MailingOptions_builder{})
	e.ImportList("*", threeGuests+eveRow, eventtest.Into("Attendees", true))
	right := threeGuests + eventtest.Refunded(eveRow)
	e.ImportList("*", right, eventtest.Into("Attendees", false))
	e.WantStates("Ana ready, Ben ready, Cleo ready, Dai cancelled, Eve withheld")
	before := e.guestsAndLists()
	e.Restart() // resets the rate limit of imports

	withChoice := gatewayv1.ImportOptions_builder{List: "Attendees", Choices: gatewayv1.ListChoices_builder{Column: []string{"organisation=Note"}}.Build()}
	for _, tt := range []struct {
		name, file string
		options    *gatewayv1.ImportOptions
		want       undoCounts
	}{
		{"as the whole list", header + xavierRow + eventtest.AnaRow, eventtest.Into("Attendees", true), undoCounts{Deleted: 1, Restored: 3}},
		{"a new list", header + xavierRow + eventtest.AnaRow, eventtest.Into("Sponsors", true), undoCounts{Deleted: 1, Restored: 1}},
		{"an old export", threeGuests + daiRow + eveRow, eventtest.Into("Attendees", true), undoCounts{Restored: 2}},
		{"a refund", header + eventtest.Refunded(eventtest.BenRow) + eventtest.AnaRow, eventtest.Into("Attendees", false), undoCounts{Restored: 1}},
		{"no address", strings.Replace(right, "ben@example.org", "", 1), eventtest.Into("Attendees", false), undoCounts{Restored: 1}},
		{"another holder", strings.Replace(right, "Ben Okri,ben@", "Xavier Wrong,xavier@", 1), eventtest.Into("Attendees", true), undoCounts{Deleted: 1, Restored: 2}},
		{"a column and an identity", "Name,Email,Note\nAna Díaz,ana@example.org,Owes money\n", withChoice.Build(), undoCounts{Restored: 1}},
		{"anonymous", "", gatewayv1.ImportOptions_builder{List: "Door", Count: 3}.Build(), undoCounts{Deleted: 3}},
	} {
		t.Log(tt.name)
		e.ImportList("*", tt.file, tt.options)
		e.undoLatest(tt.want)
		if after := e.guestsAndLists(); after != before {
			t.Fatalf("got\n%s\nwant\n%s", after, before)
		}
	}
	e.WantStates("Ana ready, Ben ready, Cleo ready, Dai cancelled, Eve withheld")
	row := gatewayv1.ListRow_builder{Identity: e.RowsOf("Name,Email\nAna Díaz,ana@example.org\n")[0].Identity}.Build()
	r, err := gatewayv1.NewImportServiceClient(e.Host).MatchInvitations(t.Context(), gatewayv1.MatchInvitationsRequest_builder{Rows: []*gatewayv1.ListRow{row}}.Build())
	if e.Must(err); len(r.GetMatches()) > 0 {
		t.Errorf("the identity from an undone import matches %v", r)
	}
	e.ImportList("cancelled Eve", right, eventtest.Into("Attendees", false))
	if latest := e.latestImport(); latest != nil {
		t.Errorf("an import without changes can be undone: %v", latest)
	}
}

func TestUndoKeepsJoinsAndEdits(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.ImportList("*", threeGuests, eventtest.Into("Attendees", false))
	wrong := strings.NewReplacer("Ana Díaz", "Ana Diaz", "Ben Okri", "Ben Okry", eventtest.CleoRow, "").Replace(threeGuests)
	e.ImportList("*", wrong+xavierRow+yaraRow+zoltanRow+"903,93,Walter  Wrong,Walter <walter@example.org>,Attending\n", eventtest.Into("Attendees", true))
	e.RedeemOnNewPhone(e.Guest("xavier").GetLink())
	e.RedeemOnNewPhone(e.Guest("ben").GetLink())
	e.editGuest("yara", func(a *gatewayv1.Attendee) { a.SetName("Yara Right") })
	e.editGuest("ana", func(a *gatewayv1.Attendee) { a.SetEmail("edited@example.org") })
	e.editGuest("walter", func(*gatewayv1.Attendee) {})
	e.ChangeGuests("zoltan", eventtest.CancelGuest)
	e.ChangeGuests("cleo", eventtest.ReinstateGuest)
	e.ChangeGuests("cleo", eventtest.CancelGuest)

	e.Restart()
	e.another().undoLatest(undoCounts{Deleted: 2, Restored: 3, Joined: 1, Kept: 1})
	e.ImportList("*", threeGuests, eventtest.Into("Attendees", false))
	e.WantStates("Ana ready, Ben joined, Cleo cancelled, Xavier joined, Yara ready")
	if ana := e.Guest("ana").GetAttendee(); ana.GetName() != "Ana Díaz" || ana.GetEmail() != "edited@example.org" {
		t.Errorf("got %v, want the earlier name and the edited address", ana)
	}
}

func TestUndoKeepsEarlierEdit(t *testing.T) {
	t.Parallel()
	const file = "Order,Ticket ID,Name,Email,Company\nH1,1,Ana Díaz,ana@example.org,Old\n"
	e, options := start(t), eventtest.Into("Attendees", false)
	e.ImportList("*", file, options)
	e.editGuest("ana", func(a *gatewayv1.Attendee) { a.SetOrganisation("Edited") })
	e.ImportList("changed Anna", strings.Replace(file, "Ana ", "Anna ", 1), options)
	e.undoLatest(undoCounts{Restored: 1})
	e.ImportList("", file, options)
	if ana := e.Guest("ana").GetAttendee(); ana.GetName() != "Ana Díaz" || ana.GetOrganisation() != "Edited" {
		t.Errorf("got %v, want the earlier name and the edited organisation", ana)
	}
}

func TestUndoAfterJoining(t *testing.T) {
	t.Parallel()
	const file = "Order,Ticket ID,Name,Email,Company\nH1,1,Ana Díaz,ana@example.org,Right\n" +
		"H2,2,Ben Okri,ben@example.org,Right\nH3,3,Cleo Park,cleo@example.org,Right\n"
	wrong := strings.NewReplacer("ana@", "one@", "ben@", "two@", "Right", "Wrong").Replace(file)
	for sync, want := range map[bool][]string{
		false: {"ana@example.org Right", "two@example.org Wrong", "cleo@example.org Right"},
		true:  {"one@example.org Wrong", "two@example.org Wrong", "cleo@example.org Right"},
	} {
		t.Run(fmt.Sprint("sync ", sync), func(t *testing.T) {
			t.Parallel()
			e := startMailing(t)
			e.ImportList("*", file, eventtest.Into("Attendees", false))
			e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{Selection: gatewayv1.GuestSelection_builder{Query: "ana"}.Build()}), "Ana")
			e.ImportList("*", wrong, eventtest.Into("Attendees", sync))
			e.RedeemOnNewPhone(e.Guest("ana").GetLink())
			e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Ben Cleo")
			e.RedeemOnNewPhone(e.Guest("ben").GetLink())
			e.RedeemOnNewPhone(e.Guest("cleo").GetLink())

			e.undoLatest(map[bool]undoCounts{false: {Restored: 2, Joined: 1}, true: {Restored: 1, Joined: 2}}[sync])
			e.WantStates("Ana joined, Ben joined, Cleo joined")
			for n, name := range []string{"ana", "ben", "cleo"} {
				if a := e.Guest(name).GetAttendee(); a.GetEmail()+" "+a.GetOrganisation() != want[n] {
					t.Errorf("got %v, want %s", a, want[n])
				}
			}
		})
	}
}

// TestUndoFlagsLinksOfWrongAddresses covers links that the organiser may have mailed with another program.
func TestUndoFlagsLinksOfWrongAddresses(t *testing.T) {
	t.Parallel()
	e, right := start(t), strings.Replace(threeGuests, "cleo@example.org", "", 1)
	e.ImportList("*", right, eventtest.Into("Attendees", false))
	before := map[string]*gatewayv1.Guest{"ben": e.Guest("ben"), "cleo": e.Guest("cleo")}
	e.ImportList("*", strings.Replace(threeGuests, "ben@", "stranger@", 1), eventtest.Into("Attendees", false))
	e.undoLatest(undoCounts{Restored: 2})
	for name, want := range before {
		if want.SetNewAddress(true); !proto.Equal(e.Guest(name), want) {
			t.Errorf("got %v, want %v", e.Guest(name), want)
		}
	}
	e.ImportList("*", right, eventtest.Into("Attendees", true))
	if e.Works(before["ben"].GetLink()) {
		t.Error("a sync has kept the link")
	}
}

func TestUndoReplacesLinksOfWrongAddresses(t *testing.T) {
	t.Parallel()
	for _, sync := range []bool{false, true} {
		t.Run(fmt.Sprint("sync ", sync), func(t *testing.T) {
			t.Parallel()
			e := startMailing(t)
			e.ImportList("*", threeGuests, eventtest.Into("Attendees", false))
			e.SendMailing(gatewayv1.MailingOptions_builder{})
			first := e.Guest("ben").GetLink()
			e.ImportList("*", strings.Replace(threeGuests, "ben@", "stranger@", 1)+xavierRow, eventtest.Into("Attendees", sync))
			e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Ben Xavier")
			second := e.Guest("ben").GetLink()

			e.undoLatest(undoCounts{Deleted: 1, Mailed: 1, Restored: 1, NewLinks: 1})
			e.WantStates("Ana ready, Ben ready, Cleo ready")
			received := e.SendMailing(gatewayv1.MailingOptions_builder{})
			if e.WantMailed(received, "Ben"); received[0].Recipient != "ben@example.org" || e.Works(first) || e.Works(second) {
				t.Errorf("mailed %s, want only a new link for the earlier address", received[0].Recipient)
			}
		})
	}
}

func TestOnlyTheLatestImportIsUndone(t *testing.T) {
	t.Parallel()
	e, options := start(t), eventtest.Into("Attendees", false)
	_, err := e.Host.UndoImport(t.Context(), nil)
	eventtest.WantReason(t, "no import", err, "MALFORMED")
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow, options)
	first := e.latestImport()
	e.ImportList("*", threeGuests, options)
	_, err = e.Host.UndoImport(t.Context(), undoOf(first, false))
	eventtest.WantReason(t, "an earlier import", err, "STALE")

	e.ImportList("", threeGuests, options) // one undo covers a repetition
	token := e.Preview(threeGuests, options).GetToken()
	e.undoLatest(undoCounts{Deleted: 2})
	_, err = e.Host.ApplyImport(t.Context(), []byte(threeGuests), options, token)
	eventtest.WantReason(t, "a preview from before the undo", err, "STALE")
	e.WantStates("Ana ready")
}

// TestUndoResumes interrupts an undo by hiding the withdrawals list. The undo needs that for Ben's link, after it has restored the others.
func TestUndoResumes(t *testing.T) {
	t.Parallel()
	e := start(t)
	right := threeGuests + eventtest.GuestRows(250)
	e.ImportList("*", right, eventtest.Into("Attendees", false))
	e.ImportList("*", eventtest.GuestHeader+strings.Replace(eventtest.BenRow, "ben@", "stranger@", 1), eventtest.Into("Attendees", true))
	list := filepath.Join(e.Data, "withdrawals")
	e.Must(os.Rename(list, list+".away"))

	ctx, cancel := context.WithCancel(t.Context())
	request, ended := undoOf(e.latestImport(), false), make(chan error)
	go func() {
		_, err := e.Host.UndoImport(ctx, request)
		ended <- err
	}()
	eventtest.Await(t, "the interruption", func() bool { return e.latestImport().GetPartlyUndone() })
	if cancel(); <-ended == nil {
		t.Fatal("the undo succeeded without the withdrawals list")
	}
	e.Stop()
	e.Must(os.Rename(list+".away", list))
	e.Restart()
	e.undoLatest(undoCounts{Restored: 253, NewLinks: 1})
	ready := gatewayv1.GuestSelection_builder{List: "Attendees", States: []gatewayv1.GuestState{gatewayv1.GuestState_GUEST_STATE_READY}}
	if n := len(e.Guests(ready)); n != 253 {
		t.Errorf("%d guests are ready", n)
	}
	e.ImportList("", right, eventtest.Into("Attendees", true))
}

// TestRepeatedUndoFreesImports leaves the lease as a gateway does that crashes after the last step of an undo.
func TestRepeatedUndoFreesImports(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.ImportList("*", threeGuests, eventtest.Into("Attendees", false))
	request := undoOf(e.latestImport(), false)
	e.undoLatest(undoCounts{Deleted: 3})
	lease, err := proto.Marshal(vaultv1.Job_builder{Claim: "undo", Until: time.Now().Add(time.Hour).UnixMilli()}.Build())
	e.Must(err)
	_, err = e.NATS().RequestWithContext(t.Context(), "$KV.PINFOLD_VAULT_"+eventtest.Games+"_1."+string(jobstore.Import), lease)
	e.Must(err)
	_, err = e.Host.UndoImport(t.Context(), request)
	e.Must(err)
	e.ImportList("added Ana, added Ben, added Cleo", threeGuests, eventtest.Into("Attendees", false))
}

func TestDeleteGuests(t *testing.T) {
	t.Parallel()
	e, options := startMailing(t), eventtest.Into("Attendees", false)
	file := threeGuests + xavierRow + yaraRow + zoltanRow
	e.ImportList("*", file, options)
	remove := func(query string, b gatewayv1.DeleteGuestsRequest_builder) (*gatewayv1.DeleteGuestsResponse, error) {
		b.Selection = gatewayv1.GuestSelection_builder{Query: query}.Build()
		return e.Host.DeleteGuests(t.Context(), b.Build())
	}
	_, err := e.Host.DeleteGuests(t.Context(), nil)
	eventtest.WantReason(t, "no selection", err, "MALFORMED")
	_, err = remove("wrong", gatewayv1.DeleteGuestsRequest_builder{AtMost: 2})
	eventtest.WantReason(t, "a selection that has grown", err, "STALE")

	t.Log("A running mailing skips deleted guests")
	xavier := e.Guest("xavier")
	arrived, proceed := e.HoldMessages()
	_, err = e.Host.StartMailing(t.Context(), nil)
	e.Must(err)
	<-arrived
	_, err = remove("wrong", gatewayv1.DeleteGuestsRequest_builder{AtMost: 3})
	e.Must(err)
	close(proceed)
	if m := e.Settled(); m.GetSent() != 3 || m.GetRemaining() != 0 {
		t.Errorf("got %v", m)
	}
	e.WantMailed(e.SMTP.Take(t), "Ana Ben Cleo")
	_, err = e.InspectCode(t.Context(), xavier.GetLink())
	eventtest.WantReason(t, "a deleted guest's link", err, "INVITATION_CANCELLED")

	t.Log("Someone who has joined stays")
	phone := e.RedeemOnNewPhone(e.Guest("ana").GetLink())
	e.ChangeGuests("ben", eventtest.CancelGuest)
	for _, dryRun := range []bool{true, false} {
		got, err := remove("", gatewayv1.DeleteGuestsRequest_builder{DryRun: dryRun})
		if e.Must(err); !proto.Equal(got, gatewayv1.DeleteGuestsResponse_builder{Deleted: 2, Mailed: 2, Joined: 1}.Build()) {
			t.Errorf("got %v", got)
		}
	}
	e.WantStates("Ana joined")

	t.Log("An import invites deleted people again, but not those who were erased or revoked")
	e.Must(phone.Session.EraseMe(t.Context()))
	e.ImportList("added Ben, added Cleo, added Xavier, added Yara, added Zoltan, removed", file, options)
	if again := e.Guest("xavier"); e.Works(xavier.GetLink()) || again.GetId() == xavier.GetId() {
		t.Errorf("got %v, want a new invitation", again)
	}
	_, err = gatewayv1.NewInvitationServiceClient(e.OperatorWith(t, "support")).RevokeInvitation(t.Context(),
		gatewayv1.RevokeInvitationRequest_builder{Id: e.Guest("ben").GetId()}.Build())
	e.Must(err)
	e.undoLatest(undoCounts{Deleted: 4})
	e.ImportList("added Cleo, removed, removed", threeGuests, options)
	e.WantStates("Cleo ready")
	if lists := e.Guest("cleo").GetLists(); !slices.Equal(lists, []string{"Attendees"}) {
		t.Errorf("got the lists %q", lists)
	}
}
