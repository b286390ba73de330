package e2e

import (
	"context"
	"encoding/xml"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestAddGuest(t *testing.T) {
	t.Parallel()
	e := startGuestEvent(t)
	add := func(name, email string) (*gatewayv1.Guest, error) {
		return e.organiser.AddGuest(t.Context(), gatewayv1.Attendee_builder{Name: name, Email: email}.Build())
	}
	e.importList("added Ana", guestHeader+anaRow, into("Attendees", false))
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

	e.importList("", guestHeader+anaRow, into("Attendees", true))
	e.wantStates("Ana ready, Ben ready")
	e.importList("", guestHeader+anaRow+benRow, into("Attendees", true))
	if g := e.guest("ben"); g.GetLink() != ben.GetLink() || !slices.Equal(g.GetLists(), []string{"Attendees"}) {
		t.Errorf("got %v, want the same link on the list", g)
	}
	if got := noticeCodes(e.preview(guestHeader+anaRow+benRow, into("Guests", false)).GetNotices()); !slices.Contains(got, "similar_list") {
		t.Errorf("a second list of the same people has the notices %q", got)
	}
}

func TestGuestPagesAndSamples(t *testing.T) {
	t.Parallel()
	e := startGuestEvent(t)
	e.importList("*", guestHeader+guestRows(7), into("Attendees", false))
	e.change("guest000", gatewayv1.GuestAction_GUEST_ACTION_CANCEL)
	e.divert("guest001")
	page := func(b gatewayv1.ListGuestsRequest_builder) *gatewayv1.ListGuestsResponse {
		r, err := e.organiser.GuestPage(t.Context(), b.Build())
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
	_, err := e.organiser.StartMailing(t.Context(), gatewayv1.MailingOptions_builder{Selection: gatewayv1.GuestSelection_builder{Problems: true}.Build()}.Build())
	e.Must(err)
	e.settled()
	e.wantMailed(e.smtp.Take(t), "")
	for tokens, offset := []string{"", ""}, uint32(0); offset < 7; offset += 3 {
		r := page(gatewayv1.ListGuestsRequest_builder{PageSize: 3, PageToken: tokens[1]})
		if r.GetOffset() != offset || r.GetPreviousPageToken() != tokens[0] {
			t.Errorf("got %v, want the offset %d after the page %q", r, offset, tokens[0])
		}
		tokens = []string{tokens[1], r.GetNextPageToken()}
	}

	fetch := func(kind gatewayv1.PrintKind, sample bool) (string, uint32) {
		var content strings.Builder
		r, err := e.organiser.PrintGuests(t.Context(), gatewayv1.PrintGuestsRequest_builder{Kind: kind, Sample: sample}.Build(), func(_ string, data []byte) error {
			_, err := content.Write(data)
			return err
		})
		e.Must(err)
		return content.String(), r.GetPrinted()
	}
	for _, kind := range []gatewayv1.PrintKind{gatewayv1.PrintKind_PRINT_KIND_SLIPS, gatewayv1.PrintKind_PRINT_KIND_BADGES} {
		image, expected := fetch(kind, true)
		if err := xml.Unmarshal([]byte(image), new(struct{})); err != nil || e.guest("guest002").GetBadge() != "" {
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

func TestDemoGuests(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	gateway, data, exited := harness.FreeAddress(t), harness.PrivateDir(t), make(chan struct{})
	var output harness.Buffer
	go func() {
		defer close(exited)
		cli.Run(ctx, []string{"demo", "--people", "2", "--days", "1", "--data", data, "--listen", gateway, "--http", harness.FreeAddress(t)}, io.Discard, &output)
	}()
	defer func() { stop(); <-exited }()
	harness.Await(t, "the demo's last message", func() bool { return strings.Contains(output.String(), "Ctrl-C") })
	_, rest, _ := strings.Cut(output.String(), "PINFOLD_TOKEN=")
	token := harness.MustRun(t, "admin", "token", "--role", "register", "--organiser", "--name", "test",
		"--key", filepath.Join(filepath.Dir(strings.Fields(rest)[0]), access.OperatorKeyFile))
	g, err := cmdutil.CAFlag{}.Dial(gateway)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	organiser := g.Operator(func() (string, error) { return strings.TrimSpace(token), nil })
	harness.Await(t, "a guest in every state", func() bool {
		seen := map[string]bool{}
		for guest, err := range organiser.Guests(ctx, nil) {
			if err != nil || strings.Contains(output.String(), "unavailable") {
				t.Fatal(err, output.String())
			}
			if guest.GetAttendee().GetEmail() != "" { // the showcase's attendees have no address
				seen[guest.GetState().String()] = true
			}
			if guest.GetTeam() != guest.GetAttendee().GetOrganisation() && len(guest.GetLists()) > 0 {
				t.Fatalf("got %v, want the organisation's team", guest)
			}
			if guest.GetLink() != "" {
				seen[guest.GetMail().String()] = true
			}
		}
		return len(seen) == len(gatewayv1.GuestState_name)-1+len(gatewayv1.MailState_name)-1
	})
}
