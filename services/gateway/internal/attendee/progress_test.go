package attendee_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/apitest"
)

func TestWatchFace(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	people := []*eventtest.Person{eventtest.NewPerson(0), eventtest.NewPerson(1), eventtest.NewPerson(2), eventtest.NewPerson(3), eventtest.NewPerson(4), eventtest.NewPerson(5)}
	w.Enrol(t, people...)
	hub := people[0].Wearer.String()
	ctx, cancel := context.WithCancel(t.Context())
	faces := eventtest.Watch(ctx, w.API, []string{hub, people[1].Wearer.String()})
	defer faces.Wait()
	defer cancel()
	faces.Await(t, hub, "no friend", func(f *gatewayv1.Face) bool { return f.GetFriends() == 0 && f.GetStepGoal() == 10_000 })
	faces.Await(t, hub, "what the rules say", func(f *gatewayv1.Face) bool {
		return f.GetThresholds().GetFriendsPerBackground() == 5 && f.GetZone().GetOffsetQuarters() == 36 &&
			f.GetNextBackground().GetName() == "Aquatics" && time.Since(time.UnixMilli(f.GetTimeMs())).Abs() < time.Minute
	})

	for _, other := range people[1:] {
		a, b := eventtest.TapPins(t, people[0], other)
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

	now := eventtest.SlotOfToday()
	for _, steps := range []uint16{4000, 4400, 4300} { // the largest value of a slot wins
		if _, err := w.Deliver(t.Context(), people[0].Pin, people[0].Pin.Count(now, []uint16{steps})); err != nil {
			t.Fatal(err)
		}
	}
	faces.Await(t, hub, "steps", func(f *gatewayv1.Face) bool { return f.GetToday().GetSteps() == 4400 })
	checkSteps(t, w, hub)
}

// checkSteps reads the day that WatchFace has shown in the other ways.
func checkSteps(t *testing.T, w *apitest.Gateway, wearer string) {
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

// TestThresholds lets one wearer make 166 friends, one after the other, and looks at the edges.
func TestThresholds(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	hub := eventtest.NewPerson(0)
	people := []*eventtest.Person{hub}
	for i := range 166 {
		people = append(people, eventtest.NewPerson(i+1))
	}
	w.Enrol(t, people...)
	medals := map[int]int{50: 1, 100: 2, 151: 3}
	held := 0
	for n := 1; n <= 166; n++ {
		a, b := eventtest.TapPins(t, hub, people[n])
		r, err := w.Deliver(t.Context(), hub.Pin, a, b)
		if err != nil {
			t.Fatal(err)
		}
		held = max(held, medals[n])
		awards, err := w.API.GetAwards(t.Context(), rewardsv1.GetAwardsRequest_builder{
			Wearer: hub.Wearer.String(), MinSeq: r.GetSeq(),
		}.Build())
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprintf("%d friends, %d backgrounds, %d medals, next %d more", awards.GetFriends(), len(awards.GetBackgrounds()),
			len(awards.GetMedals()), awards.GetNextBackground().GetFriendsMore())
		next := 5 - n%5
		if n >= 165 {
			next = 0
		}
		if want := fmt.Sprintf("%d friends, %d backgrounds, %d medals, next %d more", n, min(n/5, 33), held, next); got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
		if has := awards.HasNextBackground(); has != (n < 165) {
			t.Errorf("%d friends: a next background: %t", n, has)
		}
		nextMedal := map[int]logv1.Medal{49: logv1.Medal_MEDAL_BRONZE, 99: logv1.Medal_MEDAL_SILVER, 150: logv1.Medal_MEDAL_GOLD}
		if m, ok := nextMedal[n]; ok && (awards.GetNextMedal().GetMedal() != m || awards.GetNextMedal().GetFriendsMore() != 1) {
			t.Errorf("%d friends: next medal %v, want %v with 1 more", n, awards.GetNextMedal(), m)
		}
	}

	checkPages(t, w, hub, people[1:])
	checkChoice(t, w, hub)
}

// checkPages reads all friends of the hub by pages of 50: newest first, each once.
func checkPages(t *testing.T, w *apitest.Gateway, hub *eventtest.Person, friends []*eventtest.Person) {
	t.Helper()
	var got []string
	token := ""
	for {
		r, err := w.API.ListFriends(t.Context(), tapv1.ListFriendsRequest_builder{Wearer: hub.Wearer.String(), PageToken: token}.Build())
		if err != nil {
			t.Fatal(err)
		}
		if r.GetTotal() != uint32(len(friends)) {
			t.Fatalf("total %d, want %d", r.GetTotal(), len(friends))
		}
		for _, f := range r.GetFriends() {
			got = append(got, f.GetWearer())
		}
		if token = r.GetNextPageToken(); token == "" {
			break
		}
	}
	if len(got) != len(friends) {
		t.Fatalf("%d friends on all pages, want %d", len(got), len(friends))
	}
	for i, f := range friends {
		if want := f.Wearer.String(); got[len(got)-1-i] != want {
			t.Fatalf("friend %d from the end is %s, want %s", i, got[len(got)-1-i], want)
		}
	}
}

func checkChoice(t *testing.T, w *apitest.Gateway, hub *eventtest.Person) {
	t.Helper()
	c, err := w.API.ChooseBackground(t.Context(), gatewayv1.ChooseBackgroundRequest_builder{
		Wearer: hub.Wearer.String(), Background: "judo",
	}.Build())
	if err != nil {
		t.Fatal(err)
	}
	awards, err := w.API.GetAwards(t.Context(), rewardsv1.GetAwardsRequest_builder{Wearer: hub.Wearer.String(), MinSeq: c.GetSeq()}.Build())
	if err != nil {
		t.Fatal(err)
	}
	if awards.GetChosen() != "judo" {
		t.Errorf("chosen %q, want judo", awards.GetChosen())
	}
	friends, err := w.API.ListFriends(t.Context(), tapv1.ListFriendsRequest_builder{Wearer: hub.Wearer.String(), PageSize: 1}.Build())
	if err != nil {
		t.Fatal(err)
	}
	f, err := w.API.GetFriendship(t.Context(), tapv1.GetFriendshipRequest_builder{Friendship: friends.GetFriends()[0].GetFriendship()}.Build())
	if err != nil {
		t.Fatal(err)
	}
	if f.GetSecondHalf() != f.GetFirstHalf()+1 || f.GetEnding() != logv1.Ending_ENDING_UNSPECIFIED {
		t.Errorf("friendship %v: want its two halves one after the other, and no ending", f)
	}
}
