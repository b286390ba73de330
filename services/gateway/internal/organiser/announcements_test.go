package organiser_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/vault/announcementstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type announcement = gatewayv1.PostAnnouncementRequest_builder

func announcementID(n int) string { return fmt.Sprintf("%032x", n) }

func (e *event) announcer() gatewayv1.OrganiserServiceClient {
	return gatewayv1.NewOrganiserServiceClient(e.Organiser(e.T))
}

func (e *event) announce(n int, a announcement) (*gatewayv1.Announcement, error) {
	a.Id = announcementID(n)
	r, err := e.announcer().PostAnnouncement(e.T.Context(), a.Build())
	return r.GetAnnouncement(), err
}

func (e *event) mustAnnounce(n int, a announcement) *gatewayv1.Announcement {
	e.T.Helper()
	stored, err := e.announce(n, a)
	e.Must(err)
	return stored
}

func (e *event) withdraw(n int) {
	e.T.Helper()
	_, err := e.announcer().WithdrawAnnouncement(e.T.Context(), gatewayv1.WithdrawAnnouncementRequest_builder{Id: announcementID(n)}.Build())
	e.Must(err)
}

func (e *event) announcements() []*gatewayv1.Announcement {
	e.T.Helper()
	r, err := e.announcer().ListAnnouncements(e.T.Context(), &gatewayv1.ListAnnouncementsRequest{})
	e.Must(err)
	return r.GetAnnouncements()
}

// reader is an app that follows the announcements.
type reader struct {
	t       *testing.T
	stream  gatewayv1.UpdateService_WatchUpdatesClient
	texts   map[string]string // by id
	version string
	last    *gatewayv1.AnnouncementChanges
	hidden  string // a text that must not arrive
}

func (r *reader) connect(e *event, s *client.Session) *reader {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), eventtest.Timeout)
	r.t.Cleanup(cancel)
	request := gatewayv1.WatchUpdatesRequest_builder{Topics: []string{"announcements"}, Versions: map[string]string{"announcements": r.version}}
	var err error
	r.stream, err = gatewayv1.NewUpdateServiceClient(s.Over(client.New(e.GRPC))).WatchUpdates(ctx, request.Build())
	e.Must(err)
	return r
}

// await applies updates until the app has exactly these texts, in alphabetical order.
func (r *reader) await(want ...string) {
	r.t.Helper()
	for {
		var got []string
		for _, text := range r.texts {
			got = append(got, text)
		}
		if slices.Sort(got); slices.Contains(got, r.hidden) {
			r.t.Fatalf("the app has received %q", r.hidden)
		} else if r.version != "" && slices.Equal(got, want) {
			return
		}
		update, err := r.stream.Recv()
		if err != nil {
			r.t.Fatalf("the app has %q, want %q: %v", got, want, err)
		}
		if update.HasAnnouncements() {
			r.apply(update)
		}
	}
}

func (r *reader) apply(update *gatewayv1.Update) {
	r.last, r.version = update.GetAnnouncements(), update.GetVersions()["announcements"]
	if r.last.GetReplace() {
		r.texts = map[string]string{}
	}
	for _, id := range r.last.GetRemoved() {
		delete(r.texts, id)
	}
	for _, a := range r.last.GetChanged() {
		r.texts[a.GetId()] = a.GetText()
	}
}

// wallAnnouncements opens the wall. Each call of the result checks the next change of its announcement.
func (e *event) wallAnnouncements() func(want string) {
	ctx, cancel := context.WithTimeout(e.T.Context(), eventtest.Timeout)
	e.T.Cleanup(cancel)
	stream, err := gatewayv1.NewWallServiceClient(e.GRPC).WatchWall(ctx, &gatewayv1.WatchWallRequest{})
	e.Must(err)
	return func(want string) {
		e.T.Helper()
		for {
			m, err := stream.Recv()
			if e.Must(err); !m.HasAnnouncement() {
				continue
			}
			if got := m.GetAnnouncement().GetText(); got != want {
				e.T.Fatalf("the wall shows %q, want %q", got, want)
			}
			return
		}
	}
}

func TestAnnouncementsReachEveryGateway(t *testing.T) {
	t.Parallel()
	a := start(t)
	b := a.another()
	ana := a.RedeemInApp(a.JoinCode())
	session := ana.Session
	released := eventtest.FollowAll(t, a.GRPC, session)
	app, wall := (&reader{t: t, hidden: "Keynote"}).connect(b, session), b.wallAnnouncements()
	app.await()

	keynote := announcement{Text: "Keynote", DueMs: a.Now().Add(5 * time.Minute).UnixMilli(), OnWall: true}
	if stored := a.mustAnnounce(1, keynote); !stored.GetPending() {
		t.Errorf("got %v, want it pending", stored)
	}
	a.mustAnnounce(2, announcement{Text: "Lunch", OnWall: true})
	app.await("Lunch")
	wall("Lunch")
	b.mustAnnounce(3, announcement{Text: " مرحبا\r\n<b>\u200b "})
	app.await("Lunch", "مرحبا\n<b>")
	if app.last.GetReplace() || len(app.last.GetChanged()) != 1 {
		t.Errorf("an open app got %v, want only the new announcement", app.last)
	}
	a.withdraw(2)
	app.await("مرحبا\n<b>")
	wall("")

	t.Log("The scheduled one appears at its time after a restart, and leaves the wall an hour later")
	b.Restart()
	(&reader{t: t, hidden: "Keynote"}).connect(b, session).await("مرحبا\n<b>")
	app.connect(b, session).hidden, wall = "", b.wallAnnouncements()
	a.Advance(5 * time.Minute)
	app.await("Keynote", "مرحبا\n<b>")
	wall("Keynote")
	b.mustAnnounce(1, keynote) // a retry after its time

	a.RedeemInApp(a.JoinCode()).Meet(ana)
	released.Await("a friend", func() bool { return len(released.Friends) == 1 })
	if slices.ContainsFunc(released.Received(), (*gatewayv1.Update).HasAnnouncements) {
		t.Error("the default topics include announcements")
	}
	a.Advance(time.Hour)
	wall("")
}

func TestAnnouncementRetriesAndLimit(t *testing.T) {
	t.Parallel()
	a := start(t)
	gateways := []*event{a, a.another()}
	var posts sync.WaitGroup
	for i := range 8 { // four announcements, each at both gateways
		api := gateways[i%2].announcer()
		posts.Go(func() {
			if _, err := api.PostAnnouncement(t.Context(), announcement{Id: announcementID(1 + i/2), Text: "Hello"}.Build()); err != nil {
				t.Error(err)
			}
		})
	}
	posts.Wait()
	if got := a.announcements(); len(got) != 4 {
		t.Fatalf("got %v, want four announcements", got)
	}
	_, err := a.announce(1, announcement{Text: "Another"})
	eventtest.WantRefused(t, "a used id", err, codes.FailedPrecondition, "STALE")
	a.withdraw(1)
	a.withdraw(1)
	if again := gateways[1].mustAnnounce(1, announcement{Text: "Hello"}); again != nil || len(a.announcements()) != 3 {
		t.Errorf("a retry after the withdrawal stored %v", again)
	}

	for n := 5; n <= announcementstore.Max+1; n++ {
		a.mustAnnounce(n, announcement{Text: "Hello"})
	}
	_, err = a.announce(100, announcement{Text: "One more"})
	wantProblem(t, err, "text too_many")
	a.mustAnnounce(2, announcement{Text: "Hello"}) // a retry needs no room
	a.withdraw(2)
	a.mustAnnounce(100, announcement{Text: "One more"})
}

func wantProblem(t *testing.T, err error, want string) {
	t.Helper()
	for _, d := range status.Convert(err).Details() {
		if info, ok := d.(*errdetails.ErrorInfo); ok && info.GetMetadata()["field"]+" "+info.GetMetadata()["problem"] == want {
			return
		}
	}
	t.Errorf("got %v, want %s", err, want)
}

func TestAnnouncementsAfterClosing(t *testing.T) {
	t.Parallel()
	e := start(t, alreadyClosed)
	for want, bad := range map[string]announcement{
		"text empty":          {Text: " \n\u200b"},
		"text too_long":       {Text: strings.Repeat("é", 281)},
		"text too_many_lines": {Text: strings.Repeat("a\n", 7)},
		"text character":      {Text: "a\u202eb"},
		"text link":           {Text: "Join at https://pins.example.org/%23pin=0123456789ABCDEF"},
		"due_ms past":         {Text: "a", DueMs: e.Now().Add(-time.Hour).UnixMilli()},
		"due_ms too_late":     {Text: "a", DueMs: e.Now().AddDate(2, 0, 0).UnixMilli()},
	} {
		_, err := e.announce(1, bad)
		wantProblem(t, err, want)
	}
	for _, id := range []string{"", "*", announcementID(0), strings.Repeat("A", 32)} {
		_, err := e.announcer().PostAnnouncement(t.Context(), announcement{Id: id, Text: "a"}.Build())
		eventtest.WantRefused(t, "posting "+id, err, codes.InvalidArgument, "MALFORMED")
		_, err = e.announcer().WithdrawAnnouncement(t.Context(), gatewayv1.WithdrawAnnouncementRequest_builder{Id: id}.Build())
		eventtest.WantRefused(t, "withdrawing "+id, err, codes.InvalidArgument, "MALFORMED")
	}

	text, wall := strings.Repeat("😀", 280), e.wallAnnouncements()
	if stored := e.mustAnnounce(1, announcement{Text: text, OnWall: true, DueMs: e.Now().UnixMilli()}); stored.GetPending() {
		t.Errorf("got %v for the current time, want it shown", stored)
	}
	wall(text)
	_, err := gatewayv1.NewOperatorServiceClient(e.OperatorWith(t, "direct")).FinishGames(t.Context(), &gatewayv1.FinishGamesRequest{})
	e.Must(err)
	wall("")
	_, err = e.announce(2, announcement{Text: "Too late"})
	eventtest.WantRefused(t, "after the finish", err, codes.FailedPrecondition, "CLOSED")
	if left := e.announcements(); len(left) > 0 {
		t.Errorf("the finish left %v", left)
	}
}
