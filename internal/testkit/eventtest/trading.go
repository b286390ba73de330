package eventtest

import (
	"errors"
	"slices"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

// TradingBoard is an organiser's page for trading pins.
type TradingBoard struct {
	gatewayv1.OrganiserServiceClient
	T *testing.T
}

// NewTradingBoard returns the page of the organiser whose token the connection sends.
func NewTradingBoard(t *testing.T, organiser grpc.ClientConnInterface) TradingBoard {
	return TradingBoard{gatewayv1.NewOrganiserServiceClient(organiser), t}
}

// Get returns the saved set-up, or the default series if attendees is not 0.
func (b TradingBoard) Get(attendees uint32) *gatewayv1.TradingSetup {
	b.T.Helper()
	setup, err := b.GetTrading(b.T.Context(), gatewayv1.GetTradingRequest_builder{Attendees: attendees}.Build())
	NoError(b.T, err)
	return setup
}

// Edit returns the request that saves a change to the set-up. Before the first save, it turns on the default series for 400 attendees.
func (b TradingBoard) Edit(change func(*gatewayv1.Editions)) *gatewayv1.SaveTradingRequest {
	b.T.Helper()
	setup := b.Get(0)
	if !setup.GetAdopted() {
		setup = b.Get(400)
		setup.GetEditions().SetOn(true)
	}
	change(setup.GetEditions())
	return gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: setup.GetEditions(), Attendees: 400}.Build()
}

// Save saves a change, as in [TradingBoard.Edit].
func (b TradingBoard) Save(change func(*gatewayv1.Editions)) *gatewayv1.TradingSetup {
	b.T.Helper()
	setup, err := b.SaveTrading(b.T.Context(), b.Edit(change))
	NoError(b.T, err)
	return setup
}

// AddPlaces returns a change that adds places with these names and this limit.
func AddPlaces(limit uint32, names ...string) func(*gatewayv1.Editions) {
	return func(e *gatewayv1.Editions) {
		for _, name := range names {
			e.SetPlaces(append(e.GetPlaces(), gatewayv1.Edition_builder{Name: name, Limit: limit}.Build()))
		}
	}
}

// Trader makes a wearer's trading calls. The methods without an error result fail the test on an error.
type Trader struct {
	App
	API gatewayv1.TradingServiceClient
}

// Trader returns the app's trading calls.
func (a App) Trader() Trader { return Trader{a, gatewayv1.NewTradingServiceClient(a.Session)} }

// At returns the same wearer at another gateway.
func (a Trader) At(g *client.Gateway) Trader { return App{a.Over(g), a.T, a.Device}.Trader() }

// Has returns the wearer's holdings at minSeq or later.
func (a Trader) Has(minSeq uint64) *rewardsv1.Holdings {
	a.T.Helper()
	holdings, err := a.API.GetHoldings(a.T.Context(), gatewayv1.GetHoldingsRequest_builder{MinSeq: minSeq}.Build())
	NoError(a.T, err)
	return holdings
}

// WantPins checks all of the wearer's copies, in any order.
func (a Trader) WantPins(minSeq uint64, want ...fact.Copy) {
	a.T.Helper()
	var got []fact.Copy
	for _, c := range a.Has(minSeq).GetCopies() {
		got = append(got, eventlog.CopyFromProto(c))
	}
	if len(got) != len(want) || slices.ContainsFunc(want, func(c fact.Copy) bool { return !slices.Contains(got, c) }) {
		a.T.Errorf("got the pins %v, want %v", got, want)
	}
}

// TryPack opens the wearer's nth pack.
func (a Trader) TryPack(n uint32) (copies []fact.Copy, err error) {
	r, err := a.API.OpenPack(a.T.Context(), gatewayv1.OpenPackRequest_builder{Pack: n}.Build())
	for _, c := range r.GetCopies() {
		copies = append(copies, eventlog.CopyFromProto(c))
	}
	return copies, err
}

// Pack is like TryPack.
func (a Trader) Pack(n uint32) []fact.Copy {
	a.T.Helper()
	copies, err := a.TryPack(n)
	NoError(a.T, err)
	return copies
}

// TryVisit scans a place's code.
func (a Trader) TryVisit(code string) (*gatewayv1.VisitPlaceResponse, error) {
	return a.API.VisitPlace(a.T.Context(), gatewayv1.VisitPlaceRequest_builder{Code: code}.Build())
}

// Visit scans a sign, and returns the copy.
func (a Trader) Visit(sign *gatewayv1.Sign) fact.Copy {
	a.T.Helper()
	r, err := a.TryVisit(sign.GetCode())
	NoError(a.T, err)
	return fact.Copy{Edition: fact.EditionID(r.GetEdition()), Number: r.GetNumber()}
}

// TryOffer offers a copy for an edition, or as a gift if wanted is 0.
func (a Trader) TryOffer(to Trader, c fact.Copy, wanted fact.EditionID) (*rewardsv1.TradeOffer, error) {
	return a.API.MakeOffer(a.T.Context(), gatewayv1.MakeOfferRequest_builder{Friend: to.ID(), Copy: eventlog.CopyToProto(c), Wanted: uint32(wanted)}.Build())
}

// Offer is like TryOffer, and returns the offer's id.
func (a Trader) Offer(to Trader, c fact.Copy, wanted fact.EditionID) uint64 {
	a.T.Helper()
	offer, err := a.TryOffer(to, c, wanted)
	NoError(a.T, err)
	return offer.GetId()
}

// Answer accepts, declines or withdraws an offer.
func (a Trader) Answer(offer uint64, accept bool) error {
	_, err := a.API.AnswerOffer(a.T.Context(), gatewayv1.AnswerOfferRequest_builder{Offer: offer, Accept: accept}.Build())
	return err
}

// WatchTopics opens an update stream. The returned function reads it until the latest value of each topic meets a condition.
func (a Trader) WatchTopics(topics ...string) (await func(what string, holds func(*gatewayv1.Update) bool) *gatewayv1.Update) {
	a.T.Helper()
	stream, err := gatewayv1.NewUpdateServiceClient(a.Session).WatchUpdates(a.T.Context(), gatewayv1.WatchUpdatesRequest_builder{Topics: topics}.Build())
	NoError(a.T, err)
	state := &gatewayv1.Update{}
	return func(what string, holds func(*gatewayv1.Update) bool) *gatewayv1.Update {
		a.T.Helper()
		Await(a.T, what, func() bool {
			if holds(state) {
				return true
			}
			update, err := stream.Recv()
			NoError(a.T, err)
			if update.HasHoldings() {
				state.ClearHoldings()
			}
			if update.HasEditions() {
				state.ClearEditions()
			}
			proto.Merge(state, update)
			return holds(state)
		})
		return state
	}
}

// TradeRefusal returns the name of the refusal in a trading call's error, or "".
func TradeRefusal(err error) string {
	if e, ok := errors.AsType[*client.Error](err); ok && e.Unwrap() != nil {
		err = e.Unwrap()
	}
	for _, d := range status.Convert(err).Details() {
		if info, ok := d.(*errdetails.ErrorInfo); ok {
			return info.GetMetadata()["refusal"]
		}
	}
	return ""
}

// WantTradeRefused checks that a trading call failed with this refusal.
func WantTradeRefused(t *testing.T, what string, err error, want fact.TradeRefusal) {
	t.Helper()
	if WantReason(t, what, err, "TRADE_REFUSED"); TradeRefusal(err) != want.String() {
		t.Errorf("%s: got %v with the refusal %q, want %v", what, err, TradeRefusal(err), want)
	}
}

// ChangeRules adopts a change to the rules in force, and returns its sequence.
func (a *Apps) ChangeRules(t testing.TB, change func(*fact.Rules)) uint64 {
	t.Helper()
	director := a.OperatorWith(t, "direct")
	now, err := director.Rules(t.Context())
	NoError(t, err)
	rules, err := eventlog.RulesFromProto(now.GetRules())
	NoError(t, err)
	change(&rules)
	done, err := director.AdoptRules(t.Context(), eventlog.RulesToProto(rules), now.GetSeq())
	NoError(t, err)
	return done.GetSeq()
}
