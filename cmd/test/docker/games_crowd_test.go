//go:build docker

package docker

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/crowd"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

// The average wearer's day, as in docs/benchmarks.md. Half of the taps are with someone new.
const (
	gamesDays         = 17
	tapsPerDay        = 10
	walksPerDay       = 10
	wakeUp            = 7 * time.Hour
	wakingHours       = 15 * time.Hour
	slotsPerStatement = int(wakingHours / walksPerDay / (15 * time.Minute))
)

// gamesContacts returns the taps and walks of a whole Games. The most sociable wearers tap about ten times as often as the least.
func gamesContacts(people int, seed uint64) crowd.Contacts {
	rng := rand.New(rand.NewPCG(seed, 0))
	var tickets []int
	for person := range people {
		tickets = append(tickets, slices.Repeat([]int{person}, 1+int(2*rng.ExpFloat64()))...)
	}
	c := crowd.Contacts{People: people}
	for day := range gamesDays {
		morning := time.Duration(day)*24*time.Hour + wakeUp
		for len(c.Encounters) < (day+1)*people*tapsPerDay/2 {
			e := crowd.Encounter{A: tickets[rng.IntN(len(tickets))], B: tickets[rng.IntN(len(tickets))]}
			if len(c.Encounters)%2 == 1 {
				e = c.Encounters[rng.IntN(len(c.Encounters))]
			}
			if e.Begin = morning + time.Duration(rng.Int64N(int64(wakingHours))); e.A != e.B {
				c.Encounters = append(c.Encounters, e)
			}
		}
		for i := range walksPerDay * people {
			w := crowd.Walk{Begin: morning + time.Duration(i/people)*wakingHours/walksPerDay, Person: i % people}
			for range slotsPerStatement {
				w.Steps = append(w.Steps, uint16(1+rng.IntN(350)))
			}
			c.Walks = append(c.Walks, w)
		}
	}
	slices.SortStableFunc(c.Encounters, func(a, b crowd.Encounter) int { return cmp.Compare(a.Begin, b.Begin) })
	return c
}

// checkSteps compares every wearer's daily totals with their walks.
func checkSteps(t *testing.T, people *crowd.Crowd, c crowd.Contacts, minSeq uint64) {
	t.Helper()
	want := make([][gamesDays]uint32, c.People)
	for _, w := range c.Walks {
		for _, steps := range w.Steps {
			want[w.Person][w.Begin/(24*time.Hour)] += uint32(steps)
		}
	}
	for person := range c.People {
		var got []uint32
		check(t, client.Persist(t.Context(), func(ctx context.Context) error {
			r, err := gatewayv1.NewGatewayServiceClient(people.Session(person)).ListDays(ctx, stepsv1.ListDaysRequest_builder{MinSeq: minSeq}.Build())
			for _, day := range slices.Backward(r.GetDays()) {
				got = append(got, day.GetSteps())
			}
			return err
		}, nil))
		if !slices.Equal(got, want[person][:]) {
			t.Errorf("person %d: got the daily steps %v, want %v", person, got, want[person])
			return
		}
	}
}
