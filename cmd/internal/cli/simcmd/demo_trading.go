package simcmd

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/client"
	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

const tradingLinks = `%[2]s also has packs to open and an offer to answer. Friends accept the trades that they can.
To collect a place pin, open the link on its sign:
  %[1]s/#place=%[3]s
`

// answerDelay lets the visitor see their offer before a friend answers it.
const answerDelay = time.Second

// demoAttendees returns the --trading of a demo. That is its attendance: the crowd, the showcase and the sample guests.
func demoAttendees(people int) int { return people + showcaseFriends + sampleGuests }

// addPlaces adds two places unless the event has some, and returns the code on the first sign. The code is empty if trading is off.
func addPlaces(ctx context.Context, organiser *client.Operator) (string, error) {
	board := gatewayv1.NewOrganiserServiceClient(organiser)
	setup, err := board.GetTrading(ctx, &gatewayv1.GetTradingRequest{})
	if err != nil || !setup.GetEditions().GetOn() {
		return "", err
	}
	if editions := setup.GetEditions(); len(setup.GetSigns()) == 0 {
		editions.SetPlaces([]*gatewayv1.Edition{
			gatewayv1.Edition_builder{Name: "Teapot Air lounge", Limit: 200}.Build(), gatewayv1.Edition_builder{Name: "Moonbeam TV studio"}.Build(),
		})
		if setup, err = board.SaveTrading(ctx, gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: editions}.Build()); err != nil {
			return "", fmt.Errorf("add places: %w", err)
		}
	}
	return setup.GetSigns()[0].GetCode(), nil
}

// others returns everyone whom the visitor can trade with.
func (s *showcase) others() []attendee { return append(slices.Clone(s.friends), s.asker, s.greeter) }

// deal opens the others' packs and one of the host's. Friends then give the host spares, and one offers a swap for a spare.
func (s *showcase) deal(ctx context.Context) error {
	others := s.others()
	pins := make([][]*logv1.Copy, len(others))
	group, opening := errgroup.WithContext(ctx)
	for i, a := range others {
		group.Go(func() (err error) { pins[i], err = a.openPacks(opening, s.seq, 2); return err })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	own, err := s.host.openPacks(ctx, s.seq, 1)
	if err != nil || len(own) == 0 {
		return err
	}
	// offer has one friend, who has not offered anything yet, offer the host a spare that matches. It returns the offer's id, or 0.
	offer := func(wanted uint32, matches func(*logv1.Copy) bool) (uint64, error) {
		for i, friend := range s.friends {
			for j, c := range pins[i] {
				if matches(c) && slices.ContainsFunc(pins[i][:j], sameEdition(c)) {
					pins[i] = nil
					o, err := friend.MakeOffer(ctx, s.host.Wearer(), c, wanted)
					return o.GetId(), err
				}
			}
		}
		return 0, nil
	}
	spare := own[0]
	for _, c := range own {
		gift, err := offer(0, sameEdition(c))
		if gift != 0 {
			spare = c
			_, err = s.host.AcceptOffer(ctx, gift)
		}
		if err != nil {
			return err
		}
	}
	_, err = offer(spare.GetEdition(), func(c *logv1.Copy) bool { return !slices.ContainsFunc(own, sameEdition(c)) })
	return err
}

func sameEdition(c *logv1.Copy) func(*logv1.Copy) bool {
	return func(other *logv1.Copy) bool { return other.GetEdition() == c.GetEdition() }
}

// openPacks opens at most so many of a new attendee's packs, and returns their pins.
func (a attendee) openPacks(ctx context.Context, minSeq uint64, most uint32) (pins []*logv1.Copy, err error) {
	h, err := a.Holdings(ctx, minSeq)
	for i := uint32(0); err == nil && i < min(most, h.GetPacks(), h.GetPacksLeftToday()); i++ {
		var copies []*logv1.Copy
		copies, err = a.OpenPack(ctx, h.GetNextPack()+i)
		pins = append(pins, copies...)
	}
	return pins, err
}

// answerOffers accepts every offer that the attendee can, and declines the others, until the context or the session ends.
func (a attendee) answerOffers(ctx context.Context) {
	for state, err := range a.Updates(ctx, client.State{}, client.TopicHoldings) {
		if err != nil { // the stream reconnects if it can
			continue
		}
		for _, offer := range state.Holdings.GetOffers() {
			if offer.GetRecipient() != a.Wearer().String() || !retry.Sleep(ctx, answerDelay) {
				continue
			}
			_ = client.Persist(ctx, func(ctx context.Context) error { // a refusal leaves the offer for the visitor to withdraw
				_, err := a.AcceptOffer(ctx, offer.GetId())
				if client.TradeRefusalOf(err) == logv1.TradeRefusal_TRADE_REFUSAL_LACKS_WANTED {
					return a.EndOffer(ctx, offer.GetId())
				}
				return err
			}, nil)
		}
	}
}
