package crowd

import (
	"math"
	"testing"

	logv1 "pinfold/proto/pinfold/log/v1"
)

func TestPlannedShares(t *testing.T) {
	const taps = 10_000
	plan := func(c Config, b *phone) (packs, trades float64, choices uint32) {
		m := newMarket(&Crowd{config: c}, taps, 0)
		for range taps {
			d := m.plan(&phone{}, b)
			if d == nil {
				continue
			}
			if choices += d.choice; d.pack {
				packs += 1.0 / taps
			}
			if d.trade {
				trades += 1.0 / taps
			}
		}
		return packs, trades, choices
	}
	for name, tt := range map[string]struct {
		shares        *Shares
		offline       bool
		packs, trades float64
	}{
		"default": {nil, false, 0.2, 0.1}, "none": {&Shares{}, false, 0, 0}, "all": {&Shares{1, 1}, false, 1, 1}, "offline": {&Shares{1, 1}, true, 0.5, 0},
	} {
		other := &phone{habits: habits{never: tt.offline}}
		packs, trades, choices := plan(Config{Seed: 1, Shares: tt.shares}, other)
		if math.Abs(packs-tt.packs) > 0.02 || math.Abs(trades-tt.trades) > 0.02 {
			t.Errorf("%s: got the shares %.2f and %.2f, want %v and %v", name, packs, trades, tt.packs, tt.trades)
		}
		if _, _, again := plan(Config{Seed: 1, Shares: tt.shares}, other); again != choices {
			t.Errorf("%s: the same seed gave other deals", name)
		}
	}
}

func TestBestToGive(t *testing.T) {
	copies := func(editions ...uint32) (list []*logv1.Copy) {
		for _, id := range editions {
			list = append(list, logv1.Copy_builder{Edition: id}.Build())
		}
		return list
	}
	for choice := range uint32(6) {
		if got := bestToGive(copies(1, 2, 2, 3, 3), copies(3), choice); got.GetEdition() != 2 {
			t.Errorf("choice %d: got %v, want the spare that the receiver lacks", choice, got)
		}
	}
}
