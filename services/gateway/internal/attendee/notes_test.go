package attendee_test

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/encoding/prototext"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/apitest"
)

func noteAbout(t *testing.T, s *client.Session, friend *eventtest.Person) string {
	t.Helper()
	return eventtest.FriendDetails(t, s, 0)[friend.Wearer.String()].GetPrivateNote()
}

// exportedDetails returns the notes and the meeting times in ExportMe, by wearer id.
func exportedDetails(t *testing.T, s *client.Session) (notes, met map[string]string) {
	t.Helper()
	var file struct {
		Notes   []struct{ Wearer, Text string }
		Friends []struct{ Wearer, MetMs string }
	}
	eventtest.Retried(t, func(ctx context.Context) error {
		text, err := s.ExportMe(ctx)
		if err != nil {
			return err
		}
		return json.Unmarshal(text, &file)
	})
	notes, met = map[string]string{}, map[string]string{}
	for _, n := range file.Notes {
		notes[n.Wearer] = n.Text
	}
	for _, f := range file.Friends {
		met[f.Wearer] = f.MetMs
	}
	return notes, met
}

// TestNoteLife follows a note across two gateways: who can read it, and what an unfriending, a block and an erasure do to it.
func TestNoteLife(t *testing.T) {
	t.Parallel()
	l := startLives(t)
	ctx, alice, bob := t.Context(), l.alice.Session, l.bob.Wearer
	noteIs := func(want string) func(int) bool {
		return func(gateway int) bool { return noteAbout(t, l.sessions[l.alice][gateway], l.bob) == want }
	}
	for name, stranger := range map[string]client.WearerID{"a stranger": bob, "herself": l.alice.Wearer, "nobody": {}} {
		for _, text := range []string{"text", ""} {
			_, err := alice.SetNote(ctx, stranger, text)
			eventtest.WantRefused(t, "a note about "+name, err, codes.NotFound, "NOT_FRIENDS")
		}
	}
	friendship := l.app().CarryTap(l.alice, l.bob)
	eventtest.WriteNote(t, l.sessions[l.alice][1], l.bob, "a draft") // without waiting for the friendship
	checkNoteConflicts(t, l)
	const note = "Café at noon\nsecret words"
	if got := eventtest.WriteNote(t, alice, l.bob, " \u202aCafe\u0301 at noon\u202c\r\nsecret words\n"); got != note {
		t.Errorf("stored %q, want %q", got, note)
	}
	l.everywhere("the author reads it", noteIs(note))
	for _, size := range []int{501, 20_000} {
		_, err := alice.SetNote(ctx, bob, strings.Repeat("x", size))
		eventtest.WantRefused(t, "a long note", err, codes.InvalidArgument, "MALFORMED")
		if strings.Contains(err.Error(), "card") {
			t.Errorf("the error names a card: %v", err)
		}
	}
	for f, err := range alice.Friends(ctx, 0) {
		if err != nil || f.GetPrivateNote() != "" || f.GetMetMs() != 0 {
			t.Errorf("without details: got %v, %v", f, err)
		}
	}
	checkNotePrivacy(t, l, "secret words")

	if _, err := alice.Unfriend(ctx, friendship, l.alice.Pin.Counter()); err != nil {
		t.Fatal(err)
	}
	if notes, _ := exportedDetails(t, alice); notes[bob.String()] != note {
		t.Errorf("after unfriending: exported %q, want the note", notes)
	}
	_, err := alice.SetNote(ctx, bob, "more")
	eventtest.WantRefused(t, "a note about a former friend", err, codes.NotFound, "NOT_FRIENDS")
	if got := eventtest.FriendDetails(t, alice, l.app().CarryTap(l.alice, l.bob))[bob.String()].GetPrivateNote(); got != note {
		t.Errorf("friends again: got %q, want the note", got)
	}
	if _, err := l.bob.Session.Block(ctx, l.alice.Wearer, 0, l.bob.Pin.Counter()); err != nil {
		t.Fatal(err)
	}
	eventtest.WriteNote(t, alice, l.bob, "")
	if notes, _ := exportedDetails(t, alice); len(notes) != 0 {
		t.Errorf("deleted after a block: exported %q", notes)
	}

	l.app().CarryTap(l.alice, l.carol)
	eventtest.WriteNote(t, alice, l.carol, note)
	eventtest.Retried(t, l.carol.Session.EraseMe)
	if got := noteAbout(t, alice, l.carol); got != note {
		t.Errorf("after the friend's erasure: got %q, want the note", got)
	}
}

// checkNoteConflicts edits Alice's note "a draft" about Bob through alternating gateways, naming the text to replace.
func checkNoteConflicts(t *testing.T, l *lives) {
	t.Helper()
	replace := func(ctx context.Context, gateway int, old, text string) (*gatewayv1.SetNoteResponse, error) {
		request := gatewayv1.SetNoteRequest_builder{Wearer: l.bob.Wearer.String(), Text: text, Replaces: &old}.Build()
		return gatewayv1.NewNoteServiceClient(l.sessions[l.alice][gateway]).SetNote(ctx, request)
	}
	merged := strings.Repeat("語", 2000)
	for i, step := range []struct {
		old, text, want string
		conflict        bool
	}{
		{"", "tablet", "a draft", true},
		{"a draft", " phone ", "phone", false},
		{"a draft", "phone", "phone", false}, // a retry
		{"a draft", "", "phone", true},
		{"phone", "", "", false},
		{"", merged, merged, false},
	} {
		var got *gatewayv1.SetNoteResponse
		eventtest.Retried(t, func(ctx context.Context) (err error) { got, err = replace(ctx, i%2, step.old, step.text); return err })
		if got.GetText() != step.want || got.GetConflict() != step.conflict {
			t.Errorf("replace %q with %.20q: got %.80v, want %.20q and conflict %t", step.old, step.text, got, step.want, step.conflict)
		}
	}
	_, err := replace(t.Context(), 0, merged, merged+"x")
	eventtest.WantRefused(t, "a long merged note", err, codes.InvalidArgument, "MALFORMED")
}

// checkNotePrivacy checks that neither Bob nor an operator can read the words in Alice's note about Bob.
func checkNotePrivacy(t *testing.T, l *lives, words string) {
	t.Helper()
	request := tapv1.ListFriendsRequest_builder{Wearer: l.alice.Wearer.String(), WithDetails: true}.Build()
	_, err := gatewayv1.NewGatewayServiceClient(l.bob.Session).ListFriends(t.Context(), request)
	eventtest.WantRefused(t, "the friend lists the author's friends", err, codes.PermissionDenied, "NOT_ALLOWED")
	if notes, _ := exportedDetails(t, l.bob.Session); len(notes) != 0 || noteAbout(t, l.bob.Session, l.alice) != "" {
		t.Errorf("the friend has a note: %q", notes)
	}
	operator := l.at[0].OperatorWith(t, "register", "support", "audit", "direct")
	_, err = gatewayv1.NewGatewayServiceClient(operator).ListFriends(t.Context(), request)
	eventtest.WantRefused(t, "an operator lists the author's friends", err, codes.PermissionDenied, "NOT_ALLOWED")
	timeline, err := gatewayv1.NewOperatorServiceClient(operator).GetTimeline(t.Context(),
		gatewayv1.GetTimelineRequest_builder{Wearer: l.alice.Wearer.String()}.Build())
	if err != nil || strings.Contains(prototext.Format(timeline), words) {
		t.Errorf("the timeline: got %v, %v", timeline, err)
	}
}

// TestNoteExports checks the meeting time of an offline tap and the note in every format, and on a second phone.
func TestNoteExports(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, bob, phone := eventtest.NewPerson(1), eventtest.NewPerson(2), eventtest.NewPerson(3)
	w.Enrol(t, alice, bob)
	met := time.Now().Add(-3 * time.Hour)
	one, other, err := client.Tap(alice.Pin.Approach(), bob.Pin.Approach(), client.UnixMilli(met.UnixMilli()), client.UnixMilli(met.UnixMilli()))
	if err == nil {
		_, err = alice.Session.Deliver(t.Context(), one, other)
	}
	if err != nil {
		t.Fatal(err)
	}
	const note = "x;=1+1;"
	id := bob.Wearer.String()
	eventtest.WriteNote(t, alice.Session, bob, note)
	w.SetCard(t, bob, cardv1.Card_builder{Name: eventtest.Field("Bob", cardv1.Audience_AUDIENCE_FRIENDS)})

	export := func(format gatewayv1.ExportFormat) string {
		var file bytes.Buffer
		eventtest.Retried(t, func(ctx context.Context) error { return alice.Session.ExportFriends(ctx, &file, format) })
		return strings.TrimPrefix(file.String(), "\ufeff")
	}
	if plain := export(gatewayv1.ExportFormat_EXPORT_FORMAT_CSV); !strings.HasPrefix(plain, "wearer,name,organisation,note,handles\n") {
		t.Errorf("the plain CSV lacks its released columns:\n%s", plain)
	}
	rows, err := csv.NewReader(strings.NewReader(export(gatewayv1.ExportFormat_EXPORT_FORMAT_CSV_WITH_NOTES))).ReadAll()
	want := [][]string{
		{"wearer", "name", "organisation", "note", "handles", "met", "private_note"},
		{id, "Bob", "", "", "", met.UTC().Format(time.RFC3339), "x;'=1+1;"},
	}
	if err != nil || !slices.EqualFunc(rows, want, slices.Equal) {
		t.Errorf("CSV: got %q, %v, want %q", rows, err, want)
	}
	for format, version := range map[gatewayv1.ExportFormat]string{
		gatewayv1.ExportFormat_EXPORT_FORMAT_UNSPECIFIED: "4.0", gatewayv1.ExportFormat_EXPORT_FORMAT_VCARD3: "3.0",
	} {
		if got := export(format); !strings.Contains(got, "VERSION:"+version) || !strings.Contains(got, "FN:Bob") ||
			!strings.Contains(got, "NOTE:Met at Tokyo 2020\r\n") || strings.Contains(got, "1+1") {
			t.Errorf("got %q, want vCard %s with the event and without the private note", got, version)
		}
	}
	notes, times := exportedDetails(t, alice.Session)
	if !maps.Equal(notes, map[string]string{id: note}) || times[id] != strconv.FormatInt(met.UnixMilli(), 10) {
		t.Errorf("ExportMe: got the notes %q and the times %q", notes, times)
	}

	w.Register(t, phone)
	pairing, err := alice.Session.BeginAnother(t.Context(), phone.Pin.ID())
	if err == nil {
		phone.Session, err = alice.Session.Open(t.Context(), pairing, phone.Pin.Prove(pairing.Challenge, client.Now()))
	}
	if err != nil {
		t.Fatal(err)
	}
	if f := eventtest.FriendDetails(t, phone.Session, 0)[id]; f.GetPrivateNote() != note || f.GetMetMs() != met.UnixMilli() {
		t.Errorf("on the second phone: got %v", f)
	}
}
