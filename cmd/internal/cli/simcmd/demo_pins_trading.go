package simcmd

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"pinfold/client"
	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

// offerDelay lets the visitor see the display's mark disappear before the next offer arrives.
const offerDelay = 4 * time.Second

var (
	errTradingOff = errors.New("trading is off: turn it on in the organiser's console")
	errNoOffer    = errors.New("no friend can offer a trading pin now: try again in a minute")
)

// trader plays the friends who make offers to the wearer of an emulated pin.
type trader struct {
	gateway *client.Gateway
	wearer  attendee
	friends []attendee

	mu sync.Mutex // prevents an offer from being replaced while it is accepted
}

// bid is a trading pin that a friend could offer.
type bid struct {
	friend attendee
	pin    *logv1.Copy
	appeal int
}

// run has a friend make an offer for each trading pin that is worn, until the context or the session ends. Accepting such an offer in
// the app takes the pin off, which changes the display.
func (t *trader) run(ctx context.Context, logger *slog.Logger) {
	var delay time.Duration // the first offer is made at once
	for state, err := range t.wearer.Updates(ctx, client.State{}, client.TopicHoldings) {
		if err != nil { // the stream reconnects if it can
			continue
		}
		if t.needsOffer(state.Holdings) && retry.Sleep(ctx, delay) {
			if err := client.Persist(ctx, t.offerForWorn, nil); err != nil && ctx.Err() == nil {
				logger.Warn("cannot make an offer", "wearer", t.wearer.name, "error", err)
			}
		}
		delay = offerDelay
	}
}

// waiting returns the oldest open offer from one of the trader's friends, and that friend. The offer is nil if there is none.
func (t *trader) waiting(h *rewardsv1.Holdings) (*rewardsv1.TradeOffer, attendee) {
	for _, offer := range h.GetOffers() {
		for _, friend := range t.friends {
			if offer.GetSender() == friend.Wearer().String() {
				return offer, friend
			}
		}
	}
	return nil, attendee{}
}

func (t *trader) needsOffer(h *rewardsv1.Holdings) bool {
	offer, _ := t.waiting(h)
	return h.HasWorn() && offer.GetWanted() != h.GetWorn().GetEdition()
}

func (t *trader) offerForWorn(ctx context.Context) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	h, err := t.wearer.Holdings(ctx, 0)
	if err == nil && t.needsOffer(h) {
		_, _, err = t.offer(ctx, h)
	}
	return err
}

// trade accepts a friend's offer, wears the new pin and returns the friend's name.
func (t *trader) trade(ctx context.Context) (string, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	h, err := t.wearer.Holdings(ctx, 0)
	if err != nil {
		return "", err
	}
	offer, friend, err := t.offer(ctx, h)
	if err != nil {
		return "", err
	}
	if _, err := t.wearer.AcceptOffer(ctx, offer.GetId()); err != nil {
		return "", err
	}
	return friend.name, t.wearer.WearCopy(ctx, offer.GetCopy())
}

// offer returns an open offer for the worn pin, or else for another of the wearer's pins. It makes the offer if necessary.
func (t *trader) offer(ctx context.Context, h *rewardsv1.Holdings) (*rewardsv1.TradeOffer, attendee, error) {
	wanted := h.GetWorn().GetEdition()
	if own := h.GetCopies(); wanted == 0 && len(own) > 0 {
		wanted = own[0].GetEdition()
	}
	if offer, friend := t.waiting(h); offer != nil {
		if !t.needsOffer(h) && ownsEdition(h, offer.GetWanted()) {
			return offer, friend, nil
		}
		if err := friend.EndOffer(ctx, offer.GetId()); err != nil {
			return nil, attendee{}, err
		}
	}
	bids, err := t.bids(ctx, h, wanted)
	if err != nil {
		return nil, attendee{}, err
	}
	for _, b := range bids {
		offer, err := b.friend.MakeOffer(ctx, t.wearer.Wearer(), b.pin, wanted)
		if client.ReasonOf(err) != gatewayv1.Reason_REASON_TRADE_REFUSED { // the visitor may have declined or removed this friend
			return offer, b.friend, err
		}
	}
	return nil, attendee{}, errNoOffer
}

// bids lists the pins that friends could give for the wanted edition, the most appealing first.
func (t *trader) bids(ctx context.Context, h *rewardsv1.Holdings, wanted uint32) ([]bid, error) {
	editions, err := t.gateway.Editions(ctx)
	if err != nil {
		return nil, err
	}
	if !editions.GetOn() {
		return nil, errTradingOff
	}
	appeal := editionAppeal(editions, h)
	var bids []bid
	for _, friend := range t.friends {
		theirs, err := friend.Holdings(ctx, h.GetSeq())
		if client.Passes(err) {
			return nil, err
		}
		// The visitor may have erased this friend. An open offer may be the showcase's, which a trade could end.
		if err != nil || len(theirs.GetOffers()) > 0 {
			continue
		}
		for _, pin := range theirs.GetCopies() {
			if pin.GetEdition() != wanted {
				bids = append(bids, bid{friend, pin, appeal[pin.GetEdition()]})
			}
		}
	}
	slices.SortStableFunc(bids, func(a, b bid) int { return b.appeal - a.appeal })
	return bids, nil
}

// editionAppeal scores editions so that rare ones come first, and successive trades bring different pins. Editions that the wearer owns
// come last, because a later trade might take the other copy and leave the worn one on.
func editionAppeal(editions *gatewayv1.Editions, h *rewardsv1.Holdings) map[uint32]int {
	const rare, recentlyTraded, owned = 1, -2, -100
	appeal := map[uint32]int{}
	for _, series := range editions.GetSeries() {
		for _, edition := range series.GetEditions() {
			if edition.GetLimit() > 0 {
				appeal[edition.GetId()] += rare
			}
		}
	}
	for _, trade := range h.GetTrades() {
		appeal[trade.GetWanted()] += recentlyTraded
	}
	for _, pin := range h.GetCopies() {
		appeal[pin.GetEdition()] += owned
	}
	return appeal
}

func ownsEdition(h *rewardsv1.Holdings, edition uint32) bool {
	return slices.ContainsFunc(h.GetCopies(), func(c *logv1.Copy) bool { return c.GetEdition() == edition })
}
