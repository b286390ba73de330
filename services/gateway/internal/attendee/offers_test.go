package attendee_test

import (
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/rewards/trading"
)

// TestOfferRules covers the rules of offers that gateways enforce.
func TestOfferRules(t *testing.T) {
	t.Parallel()
	f := startFair(t)
	t.Run("found wearable", f.testFoundWearable)
	t.Run("other sign-ins", f.testOtherSignIns)
	t.Run("offers of suspended people", f.testSuspendedOffers)
	t.Run("request id", f.testRequestID)
	wantCleanAudit(f.at[0])
	t.Run("pauses", f.testPauses)
}

func tryGift(from, to eventtest.Trader, c fact.Copy) error {
	_, err := from.MakeOffer(from.T.Context(), to.Wearer(), eventlog.CopyToProto(c), 0)
	return err
}

func wantTradeWait(t *testing.T, what string, err error, want string, longest time.Duration) {
	t.Helper()
	if got, wait := client.TradeWaitOf(err); got != want || wait > longest || client.Passes(err) {
		t.Errorf("%s: got %v, with %q for %v, want %s for at most %v", what, err, got, wait, want, longest)
	}
}

func (f *fair) testFoundWearable(t *testing.T) {
	ctx, rare := t.Context(), f.board(t).Save(eventtest.AddPlaces(5, "Rare")).GetSigns()[2]
	ann := f.join(t, 0, f.red)
	ben, cho := f.join(t, 0, f.red, ann), f.join(t, 0, f.blue, ann)
	only, firstRare, spareRare := ann.Visit(f.blue), ann.Visit(rare), ben.Visit(rare)
	for _, spare := range []fact.Copy{ben.pin, spareRare} {
		eventtest.NoError(t, ann.Answer(ben.Offer(ann.Trader, spare, 0), true))
	}
	signIn := func() eventtest.Trader {
		eventtest.NoError(t, f.at[0].Pair(ctx, ann.person))
		return eventtest.AppOf(t, ann.person).Trader().At(f.at[1].Gateway)
	}
	finder := signIn()
	for what, c := range map[string]fact.Copy{"an only copy": only, "a rare spare": spareRare, "the first of two": ann.pin} {
		wantTradeWait(t, what, tryGift(finder, ben.Trader, c), "YOUNG_SESSION", 24*time.Hour)
	}
	wantTradeWait(t, "a mark", finder.MarkForTrade(ctx, eventlog.CopyToProto(only), true), "YOUNG_SESSION", 24*time.Hour)
	eventtest.NoError(t, finder.Answer(finder.Offer(ben.Trader, ben.pin, 0), false))

	bens := ben.Visit(f.blue)
	offers := []uint64{ben.Offer(ann.Trader, bens, ann.pin.Edition), cho.Offer(ann.Trader, cho.pin, ann.pin.Edition)}
	errs := together(2, func(i int) error { _, err := finder.AcceptOffer(ctx, offers[i]); return err })
	eventtest.NoError(t, errs[0])
	wantTradeWait(t, "two trades for one spare", errs[1], "YOUNG_SESSION", 24*time.Hour)
	ann.WantPins(f.end(t), ann.pin, only, firstRare, spareRare, bens)

	_, _, err := finder.DeviceCode(ctx)
	eventtest.WantReason(t, "adding a phone", err, "YOUNG_SESSION")
	_, err = finder.BeginAnother(ctx, f.newPin(t).ID())
	eventtest.WantReason(t, "adding a wearable", err, "YOUNG_SESSION")
	second := signIn()
	for what, by := range map[string]eventtest.Trader{"itself": second, "the finder's older session": finder, "a friend": ben.Trader} {
		eventtest.WantReason(t, "allowed by "+what, by.AllowTrading(ctx, second.OwnSession().GetId()), "NOT_ALLOWED")
	}
	eventtest.WantReason(t, "an unknown session", ann.AllowTrading(ctx, fact.SessionID{1}.String()), "STALE")

	eventtest.NoError(t, ann.AllowTrading(ctx, finder.OwnSession().GetId()))
	eventtest.NoError(t, finder.Answer(offers[1], true))
	if finder.OwnSession().GetSparesOnlyUntilMs() != 0 || second.OwnSession().GetSparesOnlyUntilMs() == 0 {
		t.Errorf("got %v and %v, want only the second limited", finder.OwnSession(), second.OwnSession())
	}
	f.at[0].AnotherTrader(t, ann.person).Offer(ben.Trader, firstRare, 0)
}

// newPin registers a hardware pin.
func (f *fair) newPin(t *testing.T) *client.Pin {
	f.people++
	p := eventtest.NewPerson(f.people)
	f.at[0].Register(t, p)
	return p.Pin
}

func (f *fair) testOtherSignIns(t *testing.T) {
	ann, ben := f.friends(t)
	ctx, wearable := t.Context(), f.newPin(t)
	begun, err := ann.BeginAnother(ctx, wearable.ID())
	eventtest.NoError(t, err)
	paired, err := ann.Open(ctx, begun, wearable.Prove(begun.Challenge, client.Now()))
	eventtest.NoError(t, err)

	code, _, err := ann.DeviceCode(ctx)
	eventtest.NoError(t, err)
	phone := &eventtest.Person{Pin: client.NewPin()}
	prove := func(c client.Challenge) client.Signed { return phone.Pin.Prove(c, client.Now()) }
	added, err := f.at[0].Redeem(ctx, client.NewApp(), client.Redemption{Code: code, Key: phone.Pin.Key(), Prove: prove})
	eventtest.NoError(t, err)
	eventtest.NoError(t, f.at[0].Pair(ctx, phone))

	for _, s := range []*client.Session{paired, added, phone.Session} {
		app := eventtest.App{Session: s, T: t}.Trader()
		eventtest.NoError(t, app.Answer(app.Offer(ben.Trader, ann.pin, 0), false))
	}
}

func (f *fair) testSuspendedOffers(t *testing.T) {
	ann, ben := f.friends(t)
	ben.Trader = ben.At(f.at[0].Gateway)
	var others []collector
	for i := range trading.MaxReceived {
		others = append(others, f.join(t, 0, f.red, ann))
		others[i].Offer(ann.Trader, others[i].pin, 0)
	}
	freedBy := func(suspended, from, to collector) {
		t.Helper()
		eventtest.WantTradeRefused(t, "at the limit", tryGift(from.Trader, to.Trader, from.pin), fact.TradeTooManyOffers)
		_, err := f.at[0].OperatorWith(t, "support").Restrict(t.Context(), suspended.Wearer(), gatewayv1.Restriction_RESTRICTION_SUSPENDED)
		eventtest.NoError(t, err)
		from.Offer(to.Trader, from.pin, 0)
	}
	freedBy(others[trading.MaxSent], ben, ann)
	for _, other := range others[:trading.MaxSent] {
		ann.Offer(other.Trader, ann.pin, 0)
	}
	freedBy(others[0], ann, ben)
	if got, want := len(ann.Has(f.end(t)).GetOffers()), trading.MaxSent+trading.MaxReceived-1; got != want {
		t.Errorf("got %d offers, want the %d without a suspended person", got, want)
	}
}

func (f *fair) testRequestID(t *testing.T) {
	ann, ben := f.friends(t)
	offer := func(gateway int, id string, wanted fact.EditionID) uint64 {
		t.Helper()
		o, err := ann.At(f.at[gateway].Gateway).MakeOfferOnce(t.Context(), id, ben.Wearer(), eventlog.CopyToProto(ann.pin), uint32(wanted))
		eventtest.NoError(t, err)
		return o.GetId()
	}
	withdrawn := offer(0, "a", 0)
	eventtest.NoError(t, ann.Answer(withdrawn, false))
	declined := offer(0, "b", 0)
	offer(0, "equal to b", 0)
	eventtest.NoError(t, ben.Answer(declined, false))
	accepted := offer(0, "c", ben.pin.Edition)
	eventtest.NoError(t, ben.Answer(accepted, true))

	f.at[1].Restart()
	got := [...]uint64{offer(1, "a", 0), offer(1, "b", 0), offer(1, "equal to b", 0), offer(1, "c", ben.pin.Edition)}
	if want := [...]uint64{withdrawn, declined, declined, accepted}; got != want || withdrawn == declined {
		t.Errorf("got the offers %v, want %v", got, want)
	}
	_, err := ann.MakeOfferOnce(t.Context(), strings.Repeat("x", 65), ben.Wearer(), eventlog.CopyToProto(ben.pin), 0)
	eventtest.WantReason(t, "a long id", err, "MALFORMED")
}

func (f *fair) testPauses(t *testing.T) {
	ann, ben := f.friends(t)
	eventtest.NoError(t, ben.Answer(ann.Offer(ben.Trader, ann.pin, 0), false))
	for _, g := range f.at {
		wantTradeWait(t, "a declined gift", tryGift(ann.At(g.Gateway), ben.Trader, ann.pin), "JUST_DECLINED", time.Minute)
	}
	for range 3 {
		eventtest.NoError(t, ann.Answer(ann.Offer(ben.Trader, ann.pin, ben.pin.Edition), false))
	}
	wantTradeWait(t, "a fifth offer", tryGift(ann.Trader, ben.Trader, ann.Visit(f.blue)), "OFFERS_PAUSED", time.Minute)
	f.at[0].Advance(time.Minute)
	ann.Offer(ben.Trader, ann.pin, 0)
}
