package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

var (
	acceptMedian = tradingFigure("Accept to both albums, median", millis, synced)
	acceptP99    = tradingFigure("Accept to both albums, p99", millis, synced)
	dealTaps     = tradingFigure("in the steady window, taps", "", nothing)
	dealPacks    = tradingFigure("in the steady window, packs opened", "", nothing)
	dealTrades   = tradingFigure("in the steady window, trades completed", "", nothing)
)

// album is what a page knows of its trading pins. The companion's lock protects it.
type album struct {
	pageHoldings
	seen map[sighting]time.Time // when the stream first showed each
}

// pageHoldings has the fields of the holdings that the model uses.
type pageHoldings struct {
	Copies         json.RawMessage // decoded only for a trade, because the load generator shares the cores
	Offers, Trades []struct {
		ID uint64 `json:",string"`
	}
}

type pageCopy struct{ Edition, Number uint32 }

// sighting is an offer in an album, while it is open or once it is accepted.
type sighting struct {
	offer    uint64
	accepted bool
}

// show records the holdings of an update.
func (a *album) show(h pageHoldings) {
	if a.pageHoldings = h; a.seen == nil {
		a.seen = map[sighting]time.Time{}
	}
	for i, offer := range slices.Concat(h.Offers, h.Trades) {
		if s := (sighting{offer.ID, i >= len(h.Offers)}); a.seen[s].IsZero() {
			a.seen[s] = time.Now()
		}
	}
}

// at returns when an app's album first showed the offer, or the zero time.
func (s sighting) at(c *companion) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.album.seen[s]
}

func (c *companion) holdings() pageHoldings {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.album.pageHoldings
}

// deal is the trading of one tap. Wait for done before reading it.
type deal struct {
	done           sync.WaitGroup
	opened, traded bool
	took           time.Duration // from Accept to both albums
	err            error
}

// deal starts the trading of a tap. A fifth of the taps open a pack and a tenth trade, evenly over both kinds of pin. The pack is opened
// just before the friendship forms, which replaces it, so packs are earned as fast as they are opened.
func (k *market) deal(ctx context.Context, m meeting) {
	d, n := &deal{}, len(k.deals)
	k.deals = append(k.deals, d)
	a, b := k.venue.apps[m.people[0]], k.venue.apps[m.people[1]]
	switch {
	case n%5 == 0:
		k.opened[a]++
		pack := k.packs + k.opened[a]
		d.done.Go(func() {
			a.browse(ctx)
			defer a.browse(ctx)
			var r gatewayv1.OpenPackResponse
			d.err = a.insist(ctx, "TradingService/OpenPack", &r, `{"pack":%d}`, pack)
			d.opened = len(r.GetCopies()) > 0
		})
	case n/2%10 == 1:
		d.done.Go(func() {
			if _, d.err = lastOf(ctx, []meeting{m}, k.shown); d.err == nil {
				d.took, d.err = swap(ctx, a, b)
			}
			d.traded = d.err == nil
		})
	}
}

// browse starts the request of the trading screen, which the page makes on opening it and after its pins change.
func (c *companion) browse(ctx context.Context) {
	go c.get(ctx, "TradingService/ListSpares", "{}")
}

// compare starts the request of a friend's card, which the page makes at the same times.
func (c *companion) compare(ctx context.Context, friend *companion) {
	go c.get(ctx, "TradingService/ListSpares", `{"friend":"%v"}`, friend.session.Wearer())
}

// swap has two friends trade one pin, and returns the time from Accept until both streams have shown the trade.
func swap(ctx context.Context, from, to *companion) (time.Duration, error) {
	from.compare(ctx, to)
	to.compare(ctx, from)
	defer from.compare(ctx, to)
	defer to.compare(ctx, from)
	retry.Sleep(ctx, tapLead)
	var own, theirs []pageCopy
	if err := errors.Join(json.Unmarshal(from.holdings().Copies, &own), json.Unmarshal(to.holdings().Copies, &theirs)); err != nil {
		return 0, fmt.Errorf("read the copies: %w", err)
	}
	var offer rewardsv1.TradeOffer
	given := own[rand.N(len(own))]
	if err := from.insist(ctx, "TradingService/MakeOffer", &offer, `{"friend":"%v","copy":{"edition":%d,"number":%d},"wanted":%d}`,
		to.session.Wearer(), given.Edition, given.Number, theirs[rand.N(len(theirs))].Edition); err != nil {
		return 0, err
	}
	if _, err := lastOf(ctx, []*companion{to}, sighting{offer.GetId(), false}.at); err != nil {
		return 0, fmt.Errorf("offer %d did not reach the friend: %w", offer.GetId(), err)
	}
	due := time.Now().Add(tapLead) // as for Connect, the time counts from when the press was due
	retry.Sleep(ctx, tapLead)
	if err := to.insist(ctx, "TradingService/AnswerOffer", nil, `{"offer":"%d","accept":true}`, offer.GetId()); err != nil {
		return 0, err
	}
	shown, err := lastOf(ctx, []*companion{from, to}, sighting{offer.GetId(), true}.at)
	if err != nil {
		return 0, fmt.Errorf("trade %d did not reach both albums: %w", offer.GetId(), err)
	}
	return shown.Sub(due), nil
}

// measureDeals counts the packs and trades, and fails if one did not happen.
func (k *market) measureDeals(deals []*deal) error {
	var accepts spread
	for _, d := range deals {
		if d.done.Wait(); d.err != nil {
			return d.err
		}
		if d.opened {
			k.found[dealPacks]++
		}
		if d.traded {
			accepts = append(accepts, d.took)
		}
	}
	k.found[dealTaps], k.found[dealTrades] = float64(len(deals)), float64(len(accepts))
	k.found[acceptMedian], k.found[acceptP99] = accepts.at(0.5), accepts.at(0.99)
	return nil
}
