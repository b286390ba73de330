package organiser_test

import (
	"encoding/xml"
	"maps"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestAddGuest(t *testing.T) {
	t.Parallel()
	e := start(t)
	add := func(name, email string) (*gatewayv1.Guest, error) {
		return e.Host.AddGuest(t.Context(), gatewayv1.Attendee_builder{Name: name, Email: email}.Build())
	}
	e.ImportList("added Ana", eventtest.GuestHeader+eventtest.AnaRow, eventtest.Into("Attendees", false))
	ben, err := add(" Ben  Okri ", "Ben <ben@example.org>")
	e.Must(err)
	for _, bad := range [][3]string{
		{"ben okri", "BEN@example.org", "already on the guest list"},
		{"", " ", "enter a name"},
		{"Cleo", "cleo at example.org", "attendee.email"},
		{strings.Repeat("x", 300), "", "attendee.name: too long"},
	} {
		if _, err := add(bad[0], bad[1]); err == nil || !strings.Contains(err.Error(), bad[2]) {
			t.Errorf("%.20q: got %v, want %q", bad[:2], err, bad[2])
		}
	}

	e.ImportList("", eventtest.GuestHeader+eventtest.AnaRow, eventtest.Into("Attendees", true))
	e.WantStates("Ana ready, Ben ready")
	e.ImportList("", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow, eventtest.Into("Attendees", true))
	if g := e.Guest("ben"); g.GetLink() != ben.GetLink() || !slices.Equal(g.GetLists(), []string{"Attendees"}) {
		t.Errorf("got %v, want the same link on the list", g)
	}
	if got := eventtest.NoticeCodes(e.Preview(eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow, eventtest.Into("Guests", false)).GetNotices()); !slices.Contains(got, "similar_list") {
		t.Errorf("a second list of the same people has the notices %q", got)
	}
}

func TestGuestEdits(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow+eventtest.CleoRow, eventtest.Into("Attendees", false))
	edit := func(g *gatewayv1.Guest, name, email string, keep bool) (*gatewayv1.Guest, error) {
		return e.Host.EditGuest(t.Context(), gatewayv1.EditGuestRequest_builder{
			Id: g.GetId(), Was: g.GetAttendee(), KeepLink: keep, Attendee: gatewayv1.Attendee_builder{Name: name, Email: email}.Build(),
		}.Build())
	}
	ana, ben, cleo := e.Guest("ana"), e.Guest("ben"), e.Guest("cleo")
	renamed, err := edit(ana, " Ana  Vega ", "Ana <ana@example.org>", false)
	if e.Must(err); renamed.GetLink() != ana.GetLink() || renamed.GetAttendee().GetName() != "Ana Vega" {
		t.Errorf("a new name: got %v", renamed)
	}
	_, err = edit(ana, "Ana Other", "ana@example.org", false)
	eventtest.WantReason(t, "a second editor", err, "STALE")
	_, err = edit(renamed, "Ana Vega", "ana at example", false)
	eventtest.WantReason(t, "a bad address", err, "MALFORMED")
	moved, err := edit(renamed, "Ana Vega", "vega@example.org", false)
	if e.Must(err); e.Works(ana.GetLink()) || !e.Works(moved.GetLink()) {
		t.Errorf("a new address: got %v", moved)
	}
	kept, err := edit(ben, "Ben Okri", "okri@example.org", true)
	if e.Must(err); kept.GetLink() != ben.GetLink() || !kept.GetNewAddress() {
		t.Errorf("keeping the link: got %v", kept)
	}
	e.RedeemOnNewPhone(cleo.GetLink())
	_, err = edit(cleo, "Cleo Other", "cleo@example.org", false)
	eventtest.WantReason(t, "after joining", err, "CODE_SPENT")

	if n := e.ChangeGuests("", eventtest.CancelGuest); n != 2 || e.Works(moved.GetLink()) {
		t.Errorf("cancelled %d", n)
	}
	e.ChangeGuests("ben", eventtest.ReinstateGuest)
	e.WantStates("Ana cancelled, Ben ready, Cleo joined")
	_, err = e.Host.ChangeGuests(t.Context(), nil, eventtest.CancelGuest)
	eventtest.WantReason(t, "no selection", err, "MALFORMED")

	// The server has only the hash of a link that an earlier release has uploaded.
	old := gatewayv1.NewInvitation_builder{Identity: "old", Code: client.NewCode(), Attendee: gatewayv1.Attendee_builder{Name: "Dai Sato"}.Build()}.Build()
	_, err = gatewayv1.NewInvitationServiceClient(e.Host).CreateInvitations(t.Context(), gatewayv1.CreateInvitationsRequest_builder{Invitations: []*gatewayv1.NewInvitation{old}}.Build())
	e.Must(err)
	e.WantStates("Ana cancelled, Ben ready, Cleo joined, Dai no_link")
	without := gatewayv1.GuestSelection_builder{States: []gatewayv1.GuestState{gatewayv1.GuestState_GUEST_STATE_NO_LINK}}.Build()
	if n, err := e.Host.ChangeGuests(t.Context(), without, eventtest.NewGuestLink); n != 1 || err != nil || e.Works(old.GetCode()) || !e.Works(ben.GetLink()) {
		t.Errorf("new links: got %d, %v", n, err)
	}
	e.WantStates("Ana cancelled, Ben ready, Cleo joined, Dai ready")
}

func TestGuestPagesAndSamples(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.GuestRows(7), eventtest.Into("Attendees", false))
	e.ChangeGuests("guest000", gatewayv1.GuestAction_GUEST_ACTION_CANCEL)
	e.divert("guest001")
	page := func(b gatewayv1.ListGuestsRequest_builder) *gatewayv1.ListGuestsResponse {
		r, err := e.Host.GuestPage(t.Context(), b.Build())
		e.Must(err)
		return r
	}
	problems := page(gatewayv1.ListGuestsRequest_builder{Selection: gatewayv1.GuestSelection_builder{Problems: true}.Build()})
	var counts []uint32
	for _, c := range problems.GetCounts() {
		counts = append(counts, c.GetGuests())
	}
	if problems.GetTotal() != 1 || !slices.Equal(counts, []uint32{5, 1, 1}) || !problems.GetCounts()[2].GetProblem() {
		t.Errorf("got %v, want one problem, and the counts of everyone", problems)
	}
	_, err := e.Host.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Selection: gatewayv1.GuestSelection_builder{Problems: true}.Build()}.Build())
	e.Must(err)
	e.Settled()
	e.WantMailed(e.SMTP.Take(t), "")
	for tokens, offset := []string{"", ""}, uint32(0); offset < 7; offset += 3 {
		r := page(gatewayv1.ListGuestsRequest_builder{PageSize: 3, PageToken: tokens[1]})
		if r.GetOffset() != offset || r.GetPreviousPageToken() != tokens[0] {
			t.Errorf("got %v, want the offset %d after the page %q", r, offset, tokens[0])
		}
		tokens = []string{tokens[1], r.GetNextPageToken()}
	}

	fetch := func(kind gatewayv1.PrintKind, sample bool) (string, uint32) {
		var content strings.Builder
		r, err := e.Host.PrintGuests(t.Context(), gatewayv1.PrintGuestsRequest_builder{Kind: kind, Sample: sample}.Build(), func(_ string, data []byte) error {
			_, err := content.Write(data)
			return err
		})
		e.Must(err)
		return content.String(), r.GetPrinted()
	}
	for _, kind := range []gatewayv1.PrintKind{gatewayv1.PrintKind_PRINT_KIND_SLIPS, gatewayv1.PrintKind_PRINT_KIND_BADGES} {
		image, expected := fetch(kind, true)
		if err := xml.Unmarshal([]byte(image), new(struct{})); err != nil || e.Guest("guest002").GetBadge() != "" {
			t.Errorf("%v: the sample is malformed, or has created a badge: %v", kind, err)
		}
		if _, printed := fetch(kind, false); printed != expected {
			t.Errorf("%v: printed %d, but the sample promised %d", kind, printed, expected)
		}
	}
	if list, n := fetch(gatewayv1.PrintKind_PRINT_KIND_LIST, false); n != 7 || strings.Contains(list, "#pin=") || !strings.Contains(list, "Attendees,cancelled,not sent") {
		t.Errorf("got %d guests in %s, want everyone's states and no links", n, list)
	}
}

func TestGuestPagesAndPrints(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.GuestRows(1010)+eventtest.AnaRow+eventtest.BenRow, eventtest.Into("Attendees", false))
	e.ImportList("added Zoe", "Name\nZoe Late\n", eventtest.Into("Speakers", false))
	all := e.Guests(gatewayv1.GuestSelection_builder{})
	if len(all) != 1013 || all[0].GetAttendee().GetName() != "Ana Díaz" || all[1012].GetAttendee().GetName() != "Zoe Late" {
		t.Fatalf("got %d guests", len(all))
	}
	e.ChangeGuests("ben", eventtest.CancelGuest)
	for want, s := range map[int]gatewayv1.GuestSelection_builder{
		1:    {Query: "DIAZ ana"},
		10:   {Query: "guest00 lee", List: "attendees"},
		0:    {Query: "guest00", List: "Speakers"},
		2:    {Ids: []string{all[3].GetId(), all[5].GetId()}},
		1012: {States: []gatewayv1.GuestState{gatewayv1.GuestState_GUEST_STATE_READY}},
	} {
		page, err := e.Host.GuestPage(t.Context(), gatewayv1.ListGuestsRequest_builder{Selection: s.Build(), PageSize: 5}.Build())
		if e.Must(err); int(page.GetTotal()) != want || len(page.GetGuests()) != min(want, 5) || (page.GetNextPageToken() != "") != (want > 5) {
			t.Errorf("%v: got %v, want %d", s.Build(), page, want)
		}
	}
	if g := e.Guests(gatewayv1.GuestSelection_builder{Mail: []gatewayv1.MailState{gatewayv1.MailState_MAIL_STATE_NO_ADDRESS}}); len(g) != 1 {
		t.Errorf("without an address: got %v", g)
	}

	fetch := func(kind gatewayv1.PrintKind, s gatewayv1.GuestSelection_builder, printed, leftOut uint32) map[string]string {
		files := map[string]string{}
		summary, err := e.Host.PrintGuests(t.Context(), gatewayv1.PrintGuestsRequest_builder{Kind: kind, Selection: s.Build(), Paper: "letter"}.Build(),
			func(name string, data []byte) error { files[name] += string(data); return nil })
		if e.Must(err); summary.GetPrinted() != printed || summary.GetLeftOut() != leftOut {
			t.Errorf("%v: got %v", kind, summary)
		}
		return files
	}
	slips := fetch(gatewayv1.PrintKind_PRINT_KIND_SLIPS, gatewayv1.GuestSelection_builder{}, 1012, 1)
	if len(slips) != 2 || strings.Count(slips["slips-letter-002.html"], "<article>") != 12 || strings.Contains(slips["slips-letter-001.html"], "Okri") {
		t.Errorf("got %v", slices.Collect(maps.Keys(slips)))
	}
	two := gatewayv1.GuestSelection_builder{Ids: []string{all[0].GetId(), all[1].GetId()}}
	if table := fetch(gatewayv1.PrintKind_PRINT_KIND_TABLE, two, 1, 1)["invitations.csv"]; !strings.Contains(table, all[0].GetLink()) || strings.Contains(table, all[1].GetLink()) {
		t.Errorf("got %s", table)
	}
	badges := fetch(gatewayv1.PrintKind_PRINT_KIND_BADGES, two, 1, 1)
	badge := e.Guest("ana").GetBadge()
	if fetch(gatewayv1.PrintKind_PRINT_KIND_BUTTONS, two, 1, 1); !strings.Contains(badges["badges-letter.html"], "Ana Díaz") || badge == "" || e.Guest("ana").GetBadge() != badge {
		t.Errorf("got the badge %q and %v", badge, slices.Collect(maps.Keys(badges)))
	}
}
