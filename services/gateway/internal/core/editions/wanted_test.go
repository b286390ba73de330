package editions_test

import (
	"fmt"
	"testing"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/editions"
)

const dayMs = 24 * 60 * 60 * 1000

func onDays(first, last fact.UnixMilli) fact.Rules {
	return fact.Rules{Zone: []fact.ZoneOffset{{}}, Opens: first * dayMs, Closes: (last + 1) * dayMs}
}

// TestWanted starts on day 90 with an event for 30 people on days 100 to 102.
func TestWanted(t *testing.T) {
	const unchanged = "30 people on 100-102, 3 packs, limit 3, series 1 from 0"
	type state struct {
		editions.Catalogue
		editions.Event
	}
	for name, c := range map[string]struct {
		change func(*state)
		want   string
	}{
		"fewer guests": {func(s *state) { s.Guests = 20 }, unchanged},
		"more guests":  {func(s *state) { s.Guests, s.Issued[101] = 300, 1 }, "300 people on 100-102, 3 packs, limit 30, series 1 from 0"},
		"typed limit": {func(s *state) {
			s.Guests = 300
			s.Labels.SetEditions(map[uint32]*vaultv1.EditionLabel{112: vaultv1.EditionLabel_builder{TypedLimit: true}.Build()})
		}, "300 people on 100-102, 3 packs, limit 3, series 1 from 0"},
		"limited copy": {func(s *state) { s.Guests, s.Issued[110] = 300, 1 }, unchanged},
		"one day":      {func(s *state) { s.Rules = onDays(101, 101) }, "30 people on 101-101, 6 packs, limit 3, series 1 from 0"},
		"typed packs": {func(s *state) {
			s.Rules = onDays(101, 101)
			s.Labels.SetTypedPacksPerDay(true)
		}, "30 people on 101-101, 3 packs, limit 3, series 1 from 0"},
		"a year": {func(s *state) { s.Rules, s.Guests = onDays(100, 459), 50 }, "50 people on 100-459, 3 packs, limit 5, series 12 from 430"},
		"opened early after a trial": {
			func(s *state) { s.Rules, s.Issued[101] = onDays(90, 95), 1 }, "30 people on 90-95, 3 packs, limit 3, series 2 from 93",
		},
		"extended while under way": {
			func(s *state) { s.Rules, s.Now, s.Issued[101] = onDays(100, 105), 101*dayMs, 1 }, "30 people on 100-105, 3 packs, limit 3, series 1 from 0",
		},
		"closed early": {func(s *state) { s.Rules, s.Now = onDays(100, 100), 101*dayMs }, unchanged},
		"finished":     {func(s *state) { s.Guests, s.Finished = 300, true }, unchanged},
	} {
		s := state{
			editions.Catalogue{Editions: editions.ForNewEvent(onDays(100, 102), 30), Labels: &vaultv1.TradingLabels{}, Issued: map[uint32]uint32{}},
			editions.Event{Rules: onDays(100, 102), Now: 90 * dayMs, Expected: 30},
		}
		c.change(&s)
		s.Editions = s.Wanted(s.Event)
		last := s.List[len(s.List)-1]
		got := fmt.Sprintf("%d people on %d-%d, %d packs, limit %d, series %d from %d",
			s.Pacing.Attendees, s.Pacing.First, s.Pacing.Last, s.Packs.PerDay, last.Limit, last.Series, last.First)
		if got != c.want || !last.Appearance.Recorded() {
			t.Errorf("%s: got %s with %x, want %s with hashes", name, got, last.Appearance, c.want)
		}
		if !s.Wanted(s.Event).Equal(s.Editions) {
			t.Errorf("%s: the rules change again", name)
		}
	}
}

func TestWantedKeepsHashesOfLostRecords(t *testing.T) {
	ev := editions.Event{Rules: onDays(100, 102), Expected: 30}
	c := editions.Catalogue{Editions: editions.ForNewEvent(ev.Rules, 30)}
	c.List = c.WithAppearance(map[uint32][]byte{110: []byte("a picture")})
	if !c.Wanted(ev).Equal(c.Editions) {
		t.Error("a lost picture changes the log")
	}
	if ev.Uploaders = map[uint32]string{110: "ana"}; !c.Wanted(ev).Equal(editions.ForNewEvent(ev.Rules, 30)) {
		t.Error("a removed picture keeps its hash")
	}
}
