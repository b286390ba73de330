package organiser_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/server"
)

// scheduledEvent lasts from day 0 to day 4. It has an announcement on day 3, a series from day 1, and places on day 2 and until day 1.
type scheduledEvent struct {
	*event
	today time.Time
}

func startScheduled(t *testing.T) scheduledEvent {
	e := scheduledEvent{start(t), time.Now().UTC().Truncate(24 * time.Hour)}
	e.send(e.dates(0, 4))
	e.mustAnnounce(1, announcement{Text: "Welcome"})
	e.mustAnnounce(2, announcement{Text: "Lunch", DueMs: e.today.Add((3*24 + 12) * time.Hour).UnixMilli()})
	e.board().Save(func(f *gatewayv1.Editions) {
		eventtest.AddPlaces(0, "Booth", "Gate", "Any day")(f)
		f.GetSeries()[0].SetFirstDay(e.day(1))
		f.GetPlaces()[0].SetFirstDay(e.day(2))
		f.GetPlaces()[0].SetLastDay(e.day(2))
		f.GetPlaces()[1].SetLastDay(e.day(1))
	})
	return e
}

func (e scheduledEvent) day(n int) string { return e.today.AddDate(0, 0, n).Format(time.DateOnly) }

func (e scheduledEvent) board() eventtest.TradingBoard {
	return eventtest.NewTradingBoard(e.T, e.Organiser(e.T))
}

func (e scheduledEvent) dates(first, last int) *gatewayv1.ChangeRulesRequest {
	return editRules(e.Gateway).edited(func(f *rulesForm) {
		f.SetTimeZone("UTC")
		f.SetFirstDay(e.day(first))
		f.SetLastDay(e.day(last))
	})
}

// send returns the response's schedule as lines, with the days' numbers instead of their dates.
func (e scheduledEvent) send(request *gatewayv1.ChangeRulesRequest) (text string) {
	e.T.Helper()
	r, err := editRules(e.Gateway).ChangeRules(e.T.Context(), request)
	if err != nil || len(r.GetProblems()) > 0 {
		e.T.Fatalf("got %v, %v", r, err)
	}
	for _, i := range r.GetSchedule() {
		text += strings.Join(strings.Fields(fmt.Sprintln(i.GetKind(), i.GetName(), i.GetBefore(), i.GetAfter(), i.GetWarning())), " ") + "\n"
	}
	for n := -20; n < 40; n++ {
		text = strings.ReplaceAll(text, e.day(n), fmt.Sprint(n))
	}
	return text
}

func (e scheduledEvent) wantReview(first, last int, want ...string) {
	e.T.Helper()
	request := e.dates(first, last)
	request.SetDryRun(true)
	if got := e.send(request); got != strings.Join(want, "\n")+"\n" {
		e.T.Errorf("days %d to %d: got\n%swant %q", first, last, got, want)
	}
}

func (e scheduledEvent) hasMoved(days int) bool {
	editions := e.board().Get(0).GetEditions()
	series, booth := editions.GetSeries()[0], editions.GetPlaces()[0]
	return e.announcements()[0].GetDueMs() == e.today.AddDate(0, 0, 3+days).Add(12*time.Hour).UnixMilli() &&
		series.GetFirstDay() == e.day(1+days) && series.GetLastDay() == "" && booth.GetFirstDay() == e.day(2+days) && booth.GetLastDay() == e.day(2+days)
}

func (e scheduledEvent) wantMoved(when string, days int) {
	e.T.Helper()
	if !e.hasMoved(days) {
		e.T.Fatalf("%s: got %v and %v, want them moved by %d days", when, e.announcements(), e.board().Get(0), days)
	}
}

func TestScheduleFollowsDates(t *testing.T) {
	t.Parallel()
	e := startScheduled(t)
	visitor, signs := eventtest.People(1, 1)[0], e.board().Get(0).GetSigns()
	e.Enrol(t, visitor)
	eventtest.AppOf(t, visitor).Trader().Visit(signs[1])

	e.wantReview(14, 18, "announcement Lunch 3 12:00 17 12:00", "series 1/ 15/", "place Booth 2/2 16/16", "place Gate /1 /1 has_copies")
	e.wantReview(-4, 4, "announcement Lunch 3 12:00 3 12:00 past", "series 1/ -3/", "place Booth 2/2 -2/-2", "place Gate /1 /1 has_copies")
	e.wantReview(0, 1, "announcement Lunch 3 12:00 3 12:00 outside", "series 1/ 1/", "place Booth 2/2 2/2 outside", "place Gate /1 /1")
	e.wantMoved("reviewed", 0)

	postpone := e.dates(14, 18)
	for range 2 {
		e.send(postpone)
		e.wantMoved("postponed", 14)
	}
	if got := e.board().Get(0); got.GetSigns()[0].GetCode() != signs[0].GetCode() || got.GetEditions().GetPlaces()[1].GetLastDay() != e.day(1) {
		t.Errorf("got %v, want the same codes, and the visited place on its old days", got)
	}

	keep := e.dates(21, 25)
	keep.SetKeepSchedule(true)
	e.send(keep)
	e.wantMoved("kept", 14)
	e.ChangeRules(t, func(r *fact.Rules) { r.Opens = r.Opens.Add(-14 * 24 * time.Hour) })
	e.wantMoved("moved back by AdoptRules", 0)
}

func TestSchedulePreviewPermissions(t *testing.T) {
	t.Parallel()
	e := startScheduled(t)
	now, err := e.OperatorWith(t, "direct").Rules(t.Context())
	e.Must(err)
	now.GetRules().SetClosesMs(0)
	request := gatewayv1.GetRulesRequest_builder{Preview: gatewayv1.AdoptRulesRequest_builder{Rules: now.GetRules()}.Build()}.Build()
	r, err := gatewayv1.NewOperatorServiceClient(e.OperatorWith(t, "direct")).GetRules(t.Context(), request)
	if len(r.GetSchedule()) != 4 || r.GetSchedule()[0].GetName() != "" {
		t.Errorf("got %v, %v, want the schedule without the announcement's text", r.GetSchedule(), err)
	}
	_, err = gatewayv1.NewOperatorServiceClient(e.OperatorWith(t, "support")).GetRules(t.Context(), request)
	eventtest.WantReason(t, "the desk's preview", err, "NOT_ALLOWED")
}

func TestScheduleWithTwoOrganisers(t *testing.T) {
	t.Parallel()
	e := startScheduled(t)
	editors := []rulesEditor{editRules(e.Gateway), editRules(e.Another())}
	for _, days := range [][2]int{{7, 7}, {9, 10}, {14, 14}, {2, 20}} {
		var saves sync.WaitGroup
		for i, request := range []*gatewayv1.ChangeRulesRequest{e.dates(days[0], 30), e.dates(days[1], 30)} {
			saves.Go(func() {
				if _, err := editors[i].ChangeRules(t.Context(), request); err != nil {
					eventtest.WantReason(t, "the slower save", err, "STALE")
				}
			})
		}
		saves.Wait()
		eventtest.Await(t, "the winner's move", func() bool {
			first := editors[0].form().GetFirstDay()
			return first == e.day(days[0]) && e.hasMoved(days[0]) || first == e.day(days[1]) && e.hasMoved(days[1])
		})
	}
}

// failingRewards fails the calls that a test selects. After the first failure, it fails all calls about trading.
type failingRewards struct {
	grpc.ClientConnInterface
	selects func(request any) bool
	failed  atomic.Bool
}

func (r *failingRewards) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	if strings.Contains(method, "OwnershipService") && (r.failed.Load() || r.selects(request)) {
		r.failed.Store(true)
		return status.Error(codes.Internal, "injected fault")
	}
	return r.ClientConnInterface.Invoke(ctx, method, request, reply, options...)
}

func TestScheduleInterrupted(t *testing.T) {
	t.Parallel()
	for name, selects := range map[string]func(any) bool{
		"before the editions move": func(any) bool { return true },
		"after the editions move": func(request any) bool {
			r, _ := request.(*rewardsv1.GetOutcomeRequest)
			return r.GetSeq() != 0
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, rewards := startScheduled(t), &failingRewards{selects: selects}
			e.Restart(func(c *server.Config) {
				if !rewards.failed.Load() {
					c.Within = maps.Clone(c.Within)
					rewards.ClientConnInterface, c.Within["rewards"] = c.Within["rewards"], rewards
				}
			})
			e.send(e.dates(14, 18))
			e.wantReview(15, 19, "announcement Lunch 17 12:00 18 12:00", "trading unavailable")
			e.Restart()
			eventtest.Await(t, "the rest of the move", func() bool { return e.hasMoved(14) })
			e.send(e.dates(15, 19))
			e.wantMoved("postponed again", 15)
		})
	}
}
