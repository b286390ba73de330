package phone

import (
	"testing"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

// withMarks returns a state in which a pack and an offer wait for the wearer.
func withMarks(wearer client.WearerID) client.State {
	series := gatewayv1.Series_builder{
		FirstDay: "2021-07-24", LastDay: "2021-07-24", Editions: []*gatewayv1.Edition{gatewayv1.Edition_builder{Weight: 1}.Build()},
	}.Build()
	offer := rewardsv1.TradeOffer_builder{Recipient: wearer.String()}.Build()
	return client.State{
		Games: &gatewayv1.GetGamesResponse{}, Account: &gatewayv1.AccountState{},
		Editions: gatewayv1.Editions_builder{On: true, Series: []*gatewayv1.Series{series}}.Build(),
		Holdings: rewardsv1.Holdings_builder{Day: "2021-07-24", Packs: 1, PacksLeftToday: 1, Offers: []*rewardsv1.TradeOffer{offer}}.Build(),
	}
}

func TestMarksOf(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(client.State)
		want   marks
	}{
		"both":           {func(client.State) {}, marks{pack: true, offer: true}},
		"endless series": {func(s client.State) { s.Editions.GetSeries()[0].SetLastDay("") }, marks{pack: true, offer: true}},
		"no pack":        {func(s client.State) { s.Holdings.SetPacks(0) }, marks{offer: true}},
		"daily limit":    {func(s client.State) { s.Holdings.SetPacksLeftToday(0) }, marks{offer: true}},
		"future series":  {func(s client.State) { s.Holdings.SetDay("2021-07-23") }, marks{offer: true}},
		"past series":    {func(s client.State) { s.Holdings.SetDay("2021-07-25") }, marks{offer: true}},
		"withdrawn pins": {func(s client.State) { s.Editions.GetSeries()[0].GetEditions()[0].SetWeight(0) }, marks{offer: true}},
		"own offer":      {func(s client.State) { s.Holdings.GetOffers()[0].SetRecipient("a friend") }, marks{pack: true}},
		"trading off":    {func(s client.State) { s.Editions.SetOn(false) }, marks{}},
		"finished":       {func(s client.State) { s.Games.SetFinished(true) }, marks{}},
		"suspended":      {func(s client.State) { s.Account.SetRestriction(gatewayv1.Restriction_RESTRICTION_SUSPENDED) }, marks{}},
	} {
		wearer := client.WearerID{1}
		state := withMarks(wearer)
		c.change(state)
		if got := marksOf(state, wearer); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
