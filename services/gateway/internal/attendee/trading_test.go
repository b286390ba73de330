package attendee_test

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/server"
)

// fair is an event with trading, two gateways, and the places Red and Blue.
type fair struct {
	at        []*apitest.Gateway
	log       eventlog.Log
	red, blue *gatewayv1.Sign
	people    int
	lagging   *laggingRewards // of the first gateway
}

// collector is a wearer at a fair, with the copy from their first visit.
type collector struct {
	eventtest.Trader
	person *eventtest.Person
	pin    fact.Copy
}

func startFair(t *testing.T) *fair {
	t.Helper()
	f := &fair{lagging: &laggingRewards{}}
	first := apitest.Start(t, func(c *server.Config) {
		if f.lagging.ClientConnInterface == nil {
			c.Within = maps.Clone(c.Within)
			f.lagging.ClientConnInterface, c.Within["rewards"] = c.Within["rewards"], f.lagging
		}
	})
	f.at, f.log = []*apitest.Gateway{first, first.Another()}, first.Log()
	signs := f.board(t).Save(eventtest.AddPlaces(0, "Red", "Blue")).GetSigns()
	f.red, f.blue = signs[0], signs[1]
	return f
}

func (f *fair) board(t *testing.T) eventtest.TradingBoard {
	return eventtest.NewTradingBoard(t, f.at[0].Organiser(t))
}

// end returns the last sequence of the log.
func (f *fair) end(t *testing.T) uint64 {
	t.Helper()
	head, err := f.log.Head(t.Context())
	eventtest.NoError(t, err)
	return uint64(head.Last)
}

// join adds a wearer who uses one of the gateways, has scanned the sign, and is a friend of the others.
func (f *fair) join(t *testing.T, gateway int, sign *gatewayv1.Sign, friends ...collector) collector {
	t.Helper()
	f.people++
	c := collector{person: eventtest.NewPerson(f.people)}
	f.at[0].Enrol(t, c.person)
	c.Trader = eventtest.AppOf(t, c.person).Trader().At(f.at[gateway].Gateway)
	for _, friend := range friends {
		c.Has(f.at[0].Befriend(t, c.person, friend.person))
	}
	if sign != nil {
		c.pin = c.Visit(sign)
	}
	return c
}

// friends returns two friends at different gateways, with a red and a blue pin.
func (f *fair) friends(t *testing.T) (ann, ben collector) {
	t.Helper()
	ann = f.join(t, 0, f.red)
	return ann, f.join(t, 1, f.blue, ann)
}

// wantUnchanged checks that each wearer has only their first pin.
func (f *fair) wantUnchanged(t *testing.T, people ...collector) {
	t.Helper()
	for _, c := range people {
		c.WantPins(f.end(t), c.pin)
	}
}

// together runs n calls concurrently.
func together(n int, call func(i int) error) []error {
	errs := make([]error, n)
	var running sync.WaitGroup
	for i := range n {
		running.Go(func() { errs[i] = call(i) })
	}
	running.Wait()
	return errs
}

// wantOneWinner checks that one of two calls succeeded and that the other was refused, and returns the first's index.
func wantOneWinner(t *testing.T, errs []error, refusal fact.TradeRefusal) int {
	t.Helper()
	winner := slices.Index(errs, nil)
	if winner < 0 {
		t.Fatalf("got %v, want one success", errs)
	}
	eventtest.WantTradeRefused(t, "the slower call", errs[1-winner], refusal)
	return winner
}

// laggingRewards replaces the outcomes that need not reflect any sequence, as a replica that is behind may.
type laggingRewards struct {
	grpc.ClientConnInterface
	outcome atomic.Pointer[rewardsv1.GetOutcomeResponse]
}

func (l *laggingRewards) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	if r, ok := request.(*rewardsv1.GetOutcomeRequest); ok && r.GetSeq() == 0 && r.GetMinSeq() == 0 && l.outcome.Load() != nil {
		proto.Merge(reply.(proto.Message), l.outcome.Load())
		return nil
	}
	return l.ClientConnInterface.Invoke(ctx, method, request, reply, options...)
}

// TestTrading runs its cases at one event, with new wearers for each.
func TestTrading(t *testing.T) {
	t.Parallel()
	f := startFair(t)
	t.Run("swap", f.testSwap)
	t.Run("bad offers", f.testBadOffers)
	t.Run("one copy for two friends", f.testTwoAccept)
	t.Run("crossed offers", f.testCrossed)
	t.Run("last copy", f.testLastCopy)
	t.Run("retried pack", f.testRetriedPack)
	t.Run("lagging replica", f.testLaggingReplica)
	t.Run("block", f.testBlock)
	t.Run("erasure", f.testErasure)
	t.Run("suspension", f.testSuspension)
	t.Run("spares", f.testSpares)
	t.Run("signs", f.testSigns)
	t.Run("off", f.testOff)
	wantCleanAudit(f.at[0])
	t.Run("closing", f.testClosing)
}

func (f *fair) testSwap(t *testing.T) {
	ann, ben := f.friends(t)
	anns, bens, released := ann.WatchTopics("holdings"), ben.WatchTopics("holdings"), ben.WatchTopics()
	offer := ann.Offer(ben.Trader, ann.pin, ben.pin.Edition)
	if again := ann.Offer(ben.Trader, ann.pin, ben.pin.Edition); again != offer {
		t.Errorf("a repeated offer: got the id %d, want %d", again, offer)
	}
	arrived := bens("the offer", func(u *gatewayv1.Update) bool { return len(u.GetHoldings().GetOffers()) == 1 }).GetHoldings().GetOffers()[0]
	eventtest.NoError(t, ben.Answer(arrived.GetId(), true))
	ben.WantPins(0, ann.pin)
	eventtest.NoError(t, ben.Answer(offer, true))
	eventtest.WantTradeRefused(t, "a late withdrawal", ann.Answer(offer, false), fact.TradeOfferEnded)
	traded := func(got fact.Copy) func(*gatewayv1.Update) bool {
		return func(u *gatewayv1.Update) bool {
			h := u.GetHoldings()
			return len(h.GetTrades()) == 1 && len(h.GetOffers()) == 0 && len(h.GetCopies()) == 1 && eventlog.CopyFromProto(h.GetCopies()[0]) == got
		}
	}
	anns("Ben's pin", traded(ben.pin))
	bens("Ann's pin", traded(ann.pin))

	gift := ann.Offer(ben.Trader, ben.pin, 0)
	anns("her gift", func(u *gatewayv1.Update) bool { return len(u.GetHoldings().GetOffers()) == 1 })
	eventtest.NoError(t, ben.Answer(gift, false))
	anns("the declined gift", traded(ben.pin))

	ben.Rename("Ben")
	if u := released("the default topics", func(u *gatewayv1.Update) bool {
		return len(u.GetVersions()) >= eventtest.TopicCount && u.GetCard().GetCard().HasName()
	}); u.HasHoldings() || u.HasEditions() {
		t.Errorf("got the topics %v by default", u.GetVersions())
	}
	file, err := ben.ExportMe(t.Context())
	eventtest.NoError(t, err)
	var export struct{ Trading json.RawMessage }
	holdings := &rewardsv1.Holdings{}
	eventtest.NoError(t, json.Unmarshal(file, &export))
	eventtest.NoError(t, protojson.Unmarshal(export.Trading, holdings))
	if !traded(ann.pin)(gatewayv1.Update_builder{Holdings: holdings}.Build()) || !slices.Equal(holdings.GetVisited(), []uint32{f.blue.GetEdition()}) {
		t.Errorf("got the export %s, want the pin, the trade and the visit", export.Trading)
	}
}

func (f *fair) testBadOffers(t *testing.T) {
	ann, ben := f.friends(t)
	stranger := f.join(t, 0, f.blue)
	offer := func(to collector, c fact.Copy, wanted fact.EditionID) error {
		_, err := ann.TryOffer(to.Trader, c, wanted)
		return err
	}
	eventtest.WantTradeRefused(t, "to a stranger", offer(stranger, ann.pin, 0), fact.TradeNotFriends)
	eventtest.WantTradeRefused(t, "another's copy", offer(ben, ben.pin, 0), fact.TradeNotOwner)
	eventtest.WantTradeRefused(t, "no copy", offer(ben, fact.Copy{}, 0), fact.TradeNotOwner)
	eventtest.WantTradeRefused(t, "for an unknown edition", offer(ben, ann.pin, 7), fact.TradeUnknownEdition)
	if offer(ann, ann.pin, 0) == nil {
		t.Error("Ann could make an offer to herself")
	}
	id := ann.Offer(ben.Trader, ann.pin, 101)
	eventtest.WantTradeRefused(t, "other terms", offer(ben, ann.pin, 0), fact.TradeOfferPending)
	eventtest.WantTradeRefused(t, "without the wanted pin", ben.Answer(id, true), fact.TradeLacksWanted)
	eventtest.WantTradeRefused(t, "accepted by its sender", ann.Answer(id, true), fact.TradeOfferEnded)
	eventtest.WantTradeRefused(t, "declined by a stranger", stranger.Answer(id, false), fact.TradeOfferEnded)
	for _, unknown := range []uint64{0, id + 1000, id + 1<<40, 1<<64 - 1} {
		eventtest.WantTradeRefused(t, "an unknown offer", ben.Answer(unknown, false), fact.TradeOfferEnded)
	}
	eventtest.NoError(t, ann.Answer(id, false))
	eventtest.WantTradeRefused(t, "a withdrawn offer", ben.Answer(id, true), fact.TradeOfferEnded)
	f.wantUnchanged(t, ann, ben, stranger)
}

func (f *fair) testTwoAccept(t *testing.T) {
	ann, ben := f.friends(t)
	takers := []collector{ben, f.join(t, 0, f.blue, ann)}
	offers := []uint64{ann.Offer(takers[0].Trader, ann.pin, ben.pin.Edition), ann.Offer(takers[1].Trader, ann.pin, ben.pin.Edition)}
	winner := wantOneWinner(t, together(2, func(i int) error { return takers[i].Answer(offers[i], true) }), fact.TradeNotOwner)
	ann.WantPins(f.end(t), takers[winner].pin)
	takers[winner].WantPins(f.end(t), ann.pin)
	f.wantUnchanged(t, takers[1-winner])
}

func (f *fair) testCrossed(t *testing.T) {
	ann, ben := f.friends(t)
	offers := []uint64{ben.Offer(ann.Trader, ben.pin, ann.pin.Edition), ann.Offer(ben.Trader, ann.pin, ben.pin.Edition)}
	wantOneWinner(t, together(2, func(i int) error { return []collector{ann, ben}[i].Answer(offers[i], true) }), fact.TradeNotOwner)
	ann.WantPins(f.end(t), ben.pin)
	ben.WantPins(f.end(t), ann.pin)
	if h := ann.Has(f.end(t)); len(h.GetOffers()) != 0 || len(h.GetTrades()) != 1 {
		t.Errorf("got %v, want one trade and no offer", h)
	}
}

func (f *fair) testLastCopy(t *testing.T) {
	sign := f.board(t).Save(eventtest.AddPlaces(1, "Rare")).GetSigns()[2]
	visitors, visits := []collector{f.join(t, 0, nil), f.join(t, 1, nil), f.join(t, 1, nil)}, make([]*gatewayv1.VisitPlaceResponse, 3)
	errs := together(3, func(i int) (err error) { visits[i], err = visitors[i].TryVisit(sign.GetCode()); return err })
	var issued uint32
	for i, v := range visitors {
		again, err := v.TryVisit(sign.GetCode())
		if errs[i] != nil || err != nil || visits[i].GetAgain() || !again.GetAgain() || again.GetNumber() != visits[i].GetNumber() {
			t.Errorf("got %v, %v and then %v, %v, want the same copy again", visits[i], errs[i], again, err)
		}
		if issued += again.GetNumber(); len(v.Has(0).GetCopies()) != int(again.GetNumber()) {
			t.Errorf("got %v after %v", v.Has(0), again)
		}
	}
	if got := f.board(t).Get(0); issued != 1 || got.GetSigns()[2].GetVisits() != 3 || got.GetEditions().GetPlaces()[2].GetIssued() != 1 {
		t.Errorf("got %d copies and the sign %v, want 1 copy and 3 visits", issued, got.GetSigns()[2])
	}
}

func (f *fair) testRetriedPack(t *testing.T) {
	ann := f.join(t, 0, nil, f.join(t, 0, nil))
	tabs, packs := []eventtest.Trader{ann.Trader, ann.At(f.at[1].Gateway)}, make([][]fact.Copy, 2)
	errs := together(2, func(i int) (err error) { packs[i], err = tabs[i].TryPack(1); return err })
	end := f.end(t)
	if errs[0] != nil || errs[1] != nil || len(packs[0]) != 3 || !slices.Equal(packs[0], packs[1]) || !slices.Equal(ann.Pack(1), packs[0]) {
		t.Fatalf("got %v and %v, want the same three pins in both tabs and after a retry", packs, errs)
	}
	ann.WantPins(end, packs[0]...)
	second := ann.Pack(2)
	for pack, want := range map[uint32]fact.TradeRefusal{0: fact.TradeNoPack, 1: fact.TradeRepeated, 3: fact.TradeNoPack} {
		_, err := tabs[1].TryPack(pack)
		eventtest.WantTradeRefused(t, "another pack", err, want)
	}
	ann.WantPins(0, slices.Concat(packs[0], second)...)
}

// testLaggingReplica repeats a withdrawn offer. A replica that has not seen the withdrawal reports the repetition as done.
func (f *fair) testLaggingReplica(t *testing.T) {
	ann, ben := f.friends(t)
	first, err := ann.TryOffer(ben.Trader, ann.pin, 0)
	eventtest.NoError(t, err)
	eventtest.NoError(t, ann.Answer(first.GetId(), false))
	f.lagging.outcome.Store(rewardsv1.GetOutcomeResponse_builder{Done: true, Offer: first}.Build())
	defer f.lagging.outcome.Store(nil)
	eventtest.NoError(t, ben.Answer(ann.Offer(ben.Trader, ann.pin, 0), true))
	ben.WantPins(0, ann.pin, ben.pin)
}

func (f *fair) testBlock(t *testing.T) {
	ann, ben := f.friends(t)
	toBen, toAnn := ann.Offer(ben.Trader, ann.pin, ben.pin.Edition), ben.Offer(ann.Trader, ben.pin, 0)
	bens := ben.WatchTopics("holdings")
	bens("both offers", func(u *gatewayv1.Update) bool { return len(u.GetHoldings().GetOffers()) == 2 })
	_, err := ann.Block(t.Context(), ben.Wearer(), 0, ann.Device.Counter())
	eventtest.NoError(t, err)
	eventtest.WantTradeRefused(t, "the blocker accepts", ann.Answer(toAnn, true), fact.TradeNotFriends)
	bens("the end of the offers", func(u *gatewayv1.Update) bool { return len(u.GetHoldings().GetOffers()) == 0 })
	eventtest.WantTradeRefused(t, "the blocked wearer accepts", ben.Answer(toBen, true), fact.TradeNotFriends)
	_, err = ben.TryOffer(ann.Trader, ben.pin, 0)
	eventtest.WantTradeRefused(t, "the blocked wearer offers", err, fact.TradeNotFriends)
	f.wantUnchanged(t, ann, ben)
}

func (f *fair) testErasure(t *testing.T) {
	ann, ben := f.friends(t)
	offer := ann.Offer(ben.Trader, ann.pin, ben.pin.Edition)
	ben.Offer(ann.Trader, ben.pin, 0)
	bens := ben.WatchTopics("holdings")
	bens("both offers", func(u *gatewayv1.Update) bool { return len(u.GetHoldings().GetOffers()) == 2 })
	eventtest.NoError(t, ann.EraseMe(t.Context()))
	eventtest.WantTradeRefused(t, "an erased wearer's offer", ben.Answer(offer, true), fact.TradeNotFriends)
	bens("the end of the offers", func(u *gatewayv1.Update) bool { return len(u.GetHoldings().GetOffers()) == 0 })
	f.wantUnchanged(t, ben)
	if next := ben.Visit(f.red); next.Number != ann.pin.Number+1 {
		t.Errorf("got %v after the erasure of %v, want the next number", next, ann.pin)
	}
}

func (f *fair) testSuspension(t *testing.T) {
	ann, ben := f.friends(t)
	toBen, toAnn := ann.Offer(ben.Trader, ann.pin, ben.pin.Edition), ben.Offer(ann.Trader, ben.pin, 0)
	bens, desk := ben.WatchTopics("holdings"), f.at[0].OperatorWith(t, "support")
	restrict := func(to gatewayv1.Restriction, offers int) {
		_, err := desk.Restrict(t.Context(), ann.Wearer(), to)
		eventtest.NoError(t, err)
		bens("the offers that Ben may see", func(u *gatewayv1.Update) bool { return len(u.GetHoldings().GetOffers()) == offers })
	}
	bens("both offers", func(u *gatewayv1.Update) bool { return len(u.GetHoldings().GetOffers()) == 2 })
	restrict(gatewayv1.Restriction_RESTRICTION_SUSPENDED, 1)
	eventtest.WantTradeRefused(t, "a suspended wearer's offer", ben.Answer(toBen, true), fact.TradeNotFriends)
	for what, err := range ann.tryAll(f, ben, toAnn) {
		eventtest.WantReason(t, what, err, "SUSPENDED")
	}
	f.wantUnchanged(t, ann, ben)
	eventtest.NoError(t, ben.Answer(toAnn, false))
	bens("the withdrawal", func(u *gatewayv1.Update) bool { return len(u.GetHoldings().GetOffers()) == 0 })
	restrict(gatewayv1.Restriction_RESTRICTION_NONE, 1)
	eventtest.NoError(t, ben.Answer(toBen, true))
}

// tryAll submits each command in a form that would usually succeed.
func (c collector) tryAll(f *fair, friend collector, offer uint64) map[string]error {
	errs := map[string]error{"accept": c.Answer(offer, true)}
	_, errs["open"] = c.TryPack(1)
	_, errs["visit"] = c.TryVisit(f.blue.GetCode())
	_, errs["offer"] = c.TryOffer(friend.Trader, c.pin, 0)
	return errs
}

func (f *fair) testSpares(t *testing.T) {
	ann := f.join(t, 0, f.red)
	ben, stranger := f.join(t, 0, f.red, ann), f.join(t, 0, nil)
	eventtest.NoError(t, ann.Answer(ben.Offer(ann.Trader, ben.pin, 0), true))
	spares := func(of collector, friend string) ([]*rewardsv1.Spares, error) {
		r, err := of.API.ListSpares(t.Context(), gatewayv1.ListSparesRequest_builder{Friend: friend}.Build())
		return r.GetFriends(), err
	}
	want := func(what string, shown bool) {
		t.Helper()
		for _, friend := range []string{"", ann.ID()} {
			got, err := spares(ben, friend)
			if err != nil && (shown || eventtest.TradeRefusal(err) != "NOT_FRIENDS") || (len(got) == 1) != shown ||
				shown && (got[0].GetWearer() != ann.ID() || !slices.Equal(got[0].GetHas(), []uint32{f.red.GetEdition()})) {
				t.Errorf("%s, friend %q: got %v, %v, want Ann's spare: %v", what, friend, got, err, shown)
			}
		}
	}
	want("at first", true)
	if got, err := spares(ann, ben.ID()); err != nil || len(got) != 1 || !slices.Equal(got[0].GetLacks(), []uint32{f.red.GetEdition()}) {
		t.Errorf("got %v, %v, want that Ben lacks the red pin", got, err)
	}
	_, err := spares(stranger, ann.ID())
	eventtest.WantTradeRefused(t, "a stranger's spares", err, fact.TradeNotFriends)
	for _, ghost := range []bool{true, false} {
		ann.EditCard(func(c *cardv1.Card) { c.SetGhost(ghost) })
		want("after a change of ghost mode", !ghost)
	}
	_, err = f.at[0].OperatorWith(t, "support").Restrict(t.Context(), ann.Wearer(), gatewayv1.Restriction_RESTRICTION_SUSPENDED)
	eventtest.NoError(t, err)
	want("suspended", false)
}

func (f *fair) testSigns(t *testing.T) {
	ann, board := f.join(t, 1, nil), f.board(t)
	editions := ann.WatchTopics("editions")
	editions("the editions", func(u *gatewayv1.Update) bool { return u.GetEditions().GetOn() })
	places := len(board.Get(0).GetSigns())
	signs := board.Save(func(e *gatewayv1.Editions) {
		eventtest.AddPlaces(0, "Booth", "Later")(e)
		e.GetPlaces()[places+1].SetFirstDay("2099-01-01")
	}).GetSigns()[places:]
	replace := board.Edit(func(e *gatewayv1.Editions) { e.GetPlaces()[places].SetName("Stand") })
	replace.SetReplaceCodes([]uint32{signs[0].GetEdition()})
	setup, err := board.SaveTrading(t.Context(), replace)
	eventtest.NoError(t, err)
	streamed := editions("a change of labels only", func(u *gatewayv1.Update) bool {
		return slices.ContainsFunc(u.GetEditions().GetPlaces(), func(e *gatewayv1.Edition) bool { return e.GetName() == "Stand" })
	})
	for code, want := range map[string]fact.TradeRefusal{
		signs[0].GetCode(): fact.TradeUnknownEdition, "": fact.TradeUnknownEdition, " - ": fact.TradeUnknownEdition, signs[1].GetCode(): fact.TradeWrongDay,
	} {
		_, err := ann.TryVisit(code)
		eventtest.WantTradeRefused(t, "the code "+code, err, want)
	}
	code := setup.GetSigns()[places].GetCode()
	if r, err := ann.TryVisit(" " + strings.ToUpper(code[:4]+"-"+code[4:])); err != nil || r.GetEdition() != signs[0].GetEdition() {
		t.Errorf("the new code, typed: got %v, %v", r, err)
	}
	public, err := gatewayv1.NewTradingServiceClient(f.at[1].GRPC).ListEditions(t.Context(), &gatewayv1.ListEditionsRequest{})
	if err != nil || public.GetPlaces()[places].GetIssued() != 1 {
		t.Errorf("got %v, %v, want the new copy counted", public.GetPlaces(), err)
	}
	for _, sign := range setup.GetSigns() {
		if strings.Contains(public.String()+streamed.String(), sign.GetCode()) {
			t.Errorf("attendees can read the code of %v", sign)
		}
	}
	if r, err := gatewayv1.NewCollectionServiceClient(ann.Session).DrawPin(t.Context(), gatewayv1.DrawPinRequest_builder{Edition: 112}.Build()); err != nil ||
		!strings.HasPrefix(r.GetSvg(), "<svg") {
		t.Errorf("DrawPin: got %.40q, %v", r.GetSvg(), err)
	}
}

func (f *fair) testOff(t *testing.T) {
	ann, ben := f.friends(t)
	offer := ben.Offer(ann.Trader, ben.pin, 0)
	f.board(t).Save(func(e *gatewayv1.Editions) { e.SetOn(false) })
	for what, err := range ann.tryAll(f, ben, offer) {
		eventtest.WantTradeRefused(t, what, err, fact.TradeOff)
	}
	f.wantUnchanged(t, ann, ben)
	f.board(t).Save(func(e *gatewayv1.Editions) { e.SetOn(true) })
	eventtest.NoError(t, ann.Answer(offer, true))
}

func (f *fair) testClosing(t *testing.T) {
	ann, ben := f.friends(t)
	offer := ben.Offer(ann.Trader, ben.pin, 0)
	f.at[0].SetClosing(t, client.Now().Add(-30*24*time.Hour), 0)
	for what, err := range ann.tryAll(f, ben, offer) {
		eventtest.WantReason(t, what, err, "CLOSED")
	}
	_, err := ann.API.ListSpares(t.Context(), &gatewayv1.ListSparesRequest{})
	eventtest.WantReason(t, "spares", err, "CLOSED")
	f.wantUnchanged(t, ann, ben)
	before := f.board(t).Get(0).GetEditions()
	_, _, err = f.at[0].OperatorWith(t, "direct").Finish(t.Context())
	eventtest.NoError(t, err)
	after, err := gatewayv1.NewTradingServiceClient(f.at[0].GRPC).ListEditions(t.Context(), &gatewayv1.ListEditionsRequest{})
	if err != nil || !proto.Equal(after, before) || after.GetPlaces()[0].GetName() != "Red" {
		t.Errorf("after the finish: got %v, %v, want the names and counts from before", after, err)
	}
}

// TestTradingDays turns trading on while an app is open, and follows the daily limit through midnight and a change of time zone.
func TestTradingDays(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	g, people := apitest.Start(t), eventtest.People(1, 4)
	g.Enrol(t, people...)
	g.Befriend(t, people[0], people[1]) // too early to earn a pack
	inTokyo := time.Duration(g.Now().UnixNano()) + 9*time.Hour
	g.Advance(-inTokyo%day - 5*time.Minute) // to 23:55 yesterday, because the log's time cannot follow into the future
	g.ConfirmClock()
	ann := eventtest.AppOf(t, people[0]).Trader()
	_, err := ann.TryPack(1)
	eventtest.WantTradeRefused(t, "before trading", err, fact.TradeOff)
	stream := ann.WatchTopics("editions", "holdings")
	stream("both topics, empty", func(u *gatewayv1.Update) bool { return u.HasHoldings() && u.HasEditions() && !u.GetEditions().GetOn() })
	await := func(what string, packs, left uint32, after string) (day string) {
		t.Helper()
		return stream(what, func(u *gatewayv1.Update) bool {
			h := u.GetHoldings()
			return u.GetEditions().GetOn() && h.GetPacks() == packs && h.GetPacksLeftToday() == left && h.GetDay() != after
		}).GetHoldings().GetDay()
	}
	wantLimit := func(what string, pack uint32) {
		t.Helper()
		_, err := ann.TryPack(pack)
		eventtest.WantTradeRefused(t, what, err, fact.TradeDailyLimit)
	}
	eventtest.NewTradingBoard(t, g.Organiser(t)).Save(func(e *gatewayv1.Editions) { e.SetPacksPerDay(1) })
	await("the first pack", 1, 1, "")
	g.Befriend(t, people[0], people[2])
	g.Befriend(t, people[0], people[3])
	await("two more packs", 3, 1, "")
	first := ann.Pack(1)
	yesterday := await("the limit", 2, 0, "")
	wantLimit("a second pack", 2)

	g.Advance(6 * time.Minute)
	g.ConfirmClock() // a change of the log's date wakes the streams
	today := await("a new day", 2, 1, yesterday)
	second := ann.Pack(2)
	for _, quarters := range []int8{0, 36} {
		g.ChangeRules(t, func(r *fact.Rules) { r.Zone = []fact.ZoneOffset{{Quarters: quarters}} })
		today = await("another date", 1, 0, today)
		wantLimit("after a change of time zone", 3)
	}
	ann.WantPins(0, slices.Concat(first, second)...)
}
