package e2e

import (
	"context"
	"testing"
	"time"

	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

func TestWatchFace(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	people := []*harness.Person{harness.NewPerson(0), harness.NewPerson(1), harness.NewPerson(2), harness.NewPerson(3), harness.NewPerson(4), harness.NewPerson(5)}
	w.Enrol(t, people...)
	hub := people[0].Wearer.String()
	ctx, cancel := context.WithCancel(t.Context())
	faces := harness.Watch(ctx, w.API, []string{hub, people[1].Wearer.String()})
	defer faces.Wait()
	defer cancel()
	faces.Await(t, hub, "no friend", func(f *gatewayv1.Face) bool { return f.GetFriends() == 0 && f.GetStepGoal() == 10_000 })
	faces.Await(t, hub, "what the rules say", func(f *gatewayv1.Face) bool {
		return f.GetThresholds().GetFriendsPerBackground() == 5 && f.GetZone().GetOffsetQuarters() == 36 &&
			f.GetNextBackground().GetName() == "Aquatics" && time.Since(time.UnixMilli(f.GetTimeMs())).Abs() < time.Minute
	})

	for _, other := range people[1:] {
		a, b := harness.TapPins(t, people[0], other)
		if _, err := w.Deliver(t.Context(), other.Pin, b, a); err != nil { // one phone carries both halves
			t.Fatal(err)
		}
	}
	faces.Await(t, people[1].Wearer.String(), "one friend", func(f *gatewayv1.Face) bool { return f.GetFriends() == 1 })
	faces.Await(t, hub, "a background", func(f *gatewayv1.Face) bool { return f.GetFriends() == 5 && f.GetBackgrounds() == 1 })

	if _, err := w.API.ChooseBackground(t.Context(), gatewayv1.ChooseBackgroundRequest_builder{
		Wearer: hub, Background: "aquatics",
	}.Build()); err != nil {
		t.Fatal(err)
	}
	faces.Await(t, hub, "the chosen background", func(f *gatewayv1.Face) bool { return f.GetBackground() == "aquatics" })

	now := harness.SlotOfToday()
	for _, steps := range []uint16{4000, 4400, 4300} { // the largest value of a slot wins
		if _, err := w.Deliver(t.Context(), people[0].Pin, people[0].Pin.Count(now, []uint16{steps})); err != nil {
			t.Fatal(err)
		}
	}
	faces.Await(t, hub, "steps", func(f *gatewayv1.Face) bool { return f.GetToday().GetSteps() == 4400 })
	checkSteps(t, w, hub)
}

// checkSteps reads the day that WatchFace has shown in the other ways.
func checkSteps(t *testing.T, w *harness.Fixture, wearer string) {
	t.Helper()
	days, err := w.API.ListDays(t.Context(), stepsv1.ListDaysRequest_builder{Wearer: wearer}.Build())
	if err != nil || len(days.GetDays()) != 1 || days.GetDays()[0].GetSteps() != 4400 {
		t.Errorf("days: %v, %v; want one with 4400 steps", days, err)
	}
	board, err := w.API.ListStepsLeaderboard(t.Context(), &stepsv1.ListLeaderboardRequest{})
	if err != nil || len(board.GetPlaces()) != 1 || board.GetPlaces()[0].GetWearer() != wearer {
		t.Errorf("leaderboard: %v, %v; want only wearer %s", board, err, wearer)
	}
	standing, err := w.API.GetStepsStanding(t.Context(), stepsv1.GetStandingRequest_builder{Wearer: wearer, Neighbours: 3}.Build())
	if err != nil || standing.GetRank() != 1 || len(standing.GetPlaces()) != 1 {
		t.Errorf("standing: %v, %v; want rank 1", standing, err)
	}
}

// TestRealPhones lets a crowd meet with phones as they are: what comes of it is what comes of perfect ones.
func TestRealPhones(t *testing.T) {
	t.Parallel()
	contacts := crowd.Synthetic(100, 1, 1)
	for _, seed := range harness.Seeds(t) {
		harness.CheckPhones(t, contacts, harness.Expect(contacts), crowd.Config{Phones: crowd.RealPhones, Seed: seed})
	}
}

// TestThreeTimes delivers everything three times.
func TestThreeTimes(t *testing.T) {
	t.Parallel()
	contacts := crowd.Synthetic(100, 1, 1)
	for _, phones := range []crowd.Phones{crowd.PerfectPhones, crowd.RealPhones} {
		harness.CheckPhones(t, contacts, harness.Expect(contacts), crowd.Config{Phones: phones, Seed: 1, Times: 3})
	}
}
