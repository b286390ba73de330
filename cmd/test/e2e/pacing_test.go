package e2e

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/view"
	"pinfold/internal/testkit/eventtest"
	"pinfold/services/rewards"
	"pinfold/services/rewards/trading"
)

const conferenceDay fact.Day = 14399 // 4 June 2009

// A packReplay feeds meetings to the rewards fold. At each meeting, both people open all the packs that they may.
type packReplay struct {
	tx       kv.Tx
	rng      *rand.Rand
	seq      fact.Seq
	editions fact.Editions

	rare               []int // for each rare pin, the number of packs before its own
	packs              int
	earned, withChance int
}

func (p *packReplay) fold(f fact.Fact) []fact.Fact {
	p.seq++
	return rewards.Core{}.Step(p.tx, fact.Entry{Seq: p.seq, Record: fact.Record{Fact: f}})
}

func (p *packReplay) hasChance(day fact.Day) bool {
	if p.editions.Pacing.On() {
		return slices.ContainsFunc(trading.Pool(p.tx, p.editions.List, day), func(s trading.Share) bool { return s.Copies > 0 })
	}
	return len(p.rare) < p.limits()
}

func (p *packReplay) limits() (sum int) {
	for _, e := range p.editions.List {
		sum += int(e.Limit)
	}
	return sum
}

func (p *packReplay) openPacks(w fact.WearerID, day fact.Day) {
	waiting, left, next := trading.PacksOf(p.tx, w, day)
	for pack := next; pack < next+min(waiting, left); pack++ {
		if pack > 1 {
			p.earned++
			p.withChance += int(harness.Count(p.hasChance(day)))
		}
		command := fact.PackOpened{Wearer: w, Pack: pack, Day: day}
		binary.BigEndian.PutUint64(command.Random[:], p.rng.Uint64())
		for _, f := range p.fold(command) {
			if issued, ok := f.(fact.CopyIssued); ok && issued.Limit != 0 {
				p.rare = append(p.rare, p.packs)
			}
		}
		p.packs++
	}
}

// play returns three percentages: earned packs with a chance of a rare pin, rare pins in the later half of the packs, and rare pins issued.
func (p *packReplay) play(contacts crowd.Contacts, days fact.Day, percent int) [3]int {
	p.fold(fact.EditionsAdopted{Editions: p.editions})
	wearer := func(n int) fact.WearerID { return fact.WearerID{1, byte(n >> 8), byte(n)} }
	met := map[[2]int]bool{}
	for _, e := range contacts.Encounters {
		day, pair := fact.Day(e.Begin/(24*time.Hour)), [2]int{e.A, e.B}
		if day < days && !met[pair] && p.rng.IntN(100) < percent {
			p.fold(fact.FriendshipFormed{Lo: wearer(e.A), Hi: wearer(e.B)})
			p.openPacks(wearer(e.A), conferenceDay+day)
			p.openPacks(wearer(e.B), conferenceDay+day)
		}
		met[pair] = true
	}
	earlier, _ := slices.BinarySearch(p.rare, p.packs/2)
	return [3]int{100 * p.withChance / p.earned, 100 * (len(p.rare) - earlier) / len(p.rare), 100 * len(p.rare) / p.limits()}
}

// TestPacing replays a share of a conference's first meetings with the default editions, and checks the medians of nine seeds.
func TestPacing(t *testing.T) {
	t.Parallel()
	contacts, _ := harness.Conference(t)
	medians := func(editions fact.Editions, days fact.Day, percent int) (middle [3]int) {
		var results [3][]int
		for seed := range uint64(9) {
			eventtest.NoError(t, view.NewMemory().Update(func(tx kv.Tx) error {
				p := packReplay{tx: tx, rng: rand.New(rand.NewPCG(seed, 0)), editions: editions}
				for i, value := range p.play(contacts, days, percent) {
					results[i] = append(results[i], value)
				}
				return nil
			}))
		}
		for i, values := range results {
			slices.Sort(values)
			middle[i] = values[len(values)/2]
		}
		return middle
	}
	people := uint32(contacts.People)
	for _, days := range []fact.Day{1, 2} {
		for _, percent := range []int{10, 30} {
			name := fmt.Sprintf("days: %d, meetings: %d%%", days, percent)
			paced := medians(rules.PacedEditions(fact.Pacing{Attendees: people, First: conferenceDay, Last: conferenceDay + days - 1}), days, percent)
			t.Logf("%s: paced %v, by weight %v", name, paced, medians(rules.DefaultEditions(fact.Rules{}, people), days, percent))
			if paced[0] < 95 || paced[1] < 25 || paced[2] < 50 {
				t.Errorf("%s: got %v, want at least 95%% with a chance, 25%% in the later half and 50%% issued", name, paced)
			}
		}
	}
}
