package phone

import (
	"slices"
	"time"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

// marks tell the wearer that a pack or an offer waits in the app.
type marks struct {
	pack, offer bool
	closes      time.Time // when both expire; zero if the event has no closing time
}

func marksOf(s client.State, wearer client.WearerID) marks {
	suspended := s.Account.GetRestriction() == gatewayv1.Restriction_RESTRICTION_SUSPENDED
	if !s.Editions.GetOn() || s.Games.GetFinished() || suspended {
		return marks{}
	}
	available := func(series *gatewayv1.Series) bool { return inPacks(series, s.Holdings.GetDay()) }
	received := func(offer *rewardsv1.TradeOffer) bool { return offer.GetRecipient() == wearer.String() }
	m := marks{
		pack:  s.Holdings.GetPacks() > 0 && s.Holdings.GetPacksLeftToday() > 0 && slices.ContainsFunc(s.Editions.GetSeries(), available),
		offer: slices.ContainsFunc(s.Holdings.GetOffers(), received),
	}
	if closes, ok := gatewayTime(s.Games.GetClosesMs()); ok {
		m.closes = closes
	}
	return m
}

// inPacks reports whether a pack can contain a pin of the series on a local day.
func inPacks(series *gatewayv1.Series, day string) bool {
	if day < series.GetFirstDay() || series.GetLastDay() != "" && day > series.GetLastDay() {
		return false
	}
	return slices.ContainsFunc(series.GetEditions(), func(e *gatewayv1.Edition) bool { return e.GetWeight() > 0 })
}

// at returns the marks to show at a time.
func (m marks) at(now time.Time) marks {
	if !m.closes.IsZero() && !now.Before(m.closes) {
		return marks{}
	}
	return m
}
