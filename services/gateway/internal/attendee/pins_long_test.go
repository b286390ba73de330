//go:build long

package attendee_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// TestThousandPins lists 1,000 friends before and after each has a design and a team, and logs how long that takes.
func TestThousandPins(t *testing.T) {
	const friends, runs = 1000, 21
	e, ctx := startPinEvent(t), t.Context()
	ana := e.join("Ana", "")
	var people []eventtest.App
	var seq uint64
	for i := range friends {
		p := e.join(fmt.Sprint("Friend ", i), "Atlantis")
		p.EditCard(func(c *cardv1.Card) {
			c.SetOrganisation(eventtest.Field("Atlantis Ltd", cardv1.Audience_AUDIENCE_FRIENDS))
		})
		seq = p.Scan(ana.Device.Offer(client.Now()))
		people = append(people, p)
	}
	for _, r := range ana.WantRequests(seq, friends) {
		seq = ana.Accept(r)
	}
	measure := func(what string, wantPins int) {
		var took []time.Duration
		eventtest.Await(t, what, func() bool {
			began, listed, pins := time.Now(), 0, 0
			for f, err := range ana.FriendsWithDetails(ctx, seq) {
				if err != nil {
					return false
				}
				if listed++; f.HasDesign() && f.GetTeam() != "" {
					pins++
				}
			}
			if listed == friends && pins == wantPins {
				took = append(took, time.Since(began))
			}
			return len(took) == runs
		})
		slices.Sort(took)
		t.Logf("%s: fastest %v, median %v", what, took[0], took[runs/2])
	}
	measure("cards only", 0)
	eventtest.NoError(t, os.WriteFile(filepath.Join(e.branding, "teams.csv"), []byte("Atlantis\n"), 0o600))
	for _, p := range people {
		_, err := p.SetDesign(ctx, &cardv1.Design{})
		eventtest.NoError(t, err)
	}
	measure("cards, designs and teams", friends)
	if album, err := ana.Album(ctx, seq); err != nil || len(album) != 1 || album[0].GetFriends() != friends {
		t.Errorf("got the album %v, %v, want one team with all friends", album, err)
	}
}
