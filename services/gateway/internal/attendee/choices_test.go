package attendee_test

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/server"
)

func (c collector) wear(pin fact.Copy) {
	c.T.Helper()
	eventtest.NoError(c.T, c.WearCopy(c.T.Context(), eventlog.CopyToProto(pin)))
}

func (c collector) mark(forTrade bool) {
	c.T.Helper()
	eventtest.NoError(c.T, c.MarkForTrade(c.T.Context(), eventlog.CopyToProto(c.pin), forTrade))
}

func (c collector) give(to collector, pin fact.Copy) {
	c.T.Helper()
	eventtest.NoError(c.T, to.Answer(c.Offer(to.Trader, pin, 0), true))
}

// watchWorn returns a function that waits until the stream shows what the wearer's only friend wears, and compares that with ListFriends.
func (c collector) watchWorn() func(when string, want fact.Copy) {
	await := c.WatchTopics("friends")
	return func(when string, want fact.Copy) {
		c.T.Helper()
		await(when, func(u *gatewayv1.Update) bool {
			all := u.GetFriends().GetChanged()
			return len(all) > 0 && eventlog.CopyFromProto(all[len(all)-1].GetWorn()) == want
		})
		eventtest.Await(c.T, when, func() bool { return eventlog.CopyFromProto(onlyFriend(c.App, 0).GetWorn()) == want })
	}
}

func TestChoices(t *testing.T) {
	t.Parallel()
	f := startFair(t)
	t.Run("wearing", f.testWearing)
	t.Run("visibility", f.testWornVisibility)
	t.Run("for trade", f.testForTrade)
}

func (f *fair) testWearing(t *testing.T) {
	ann, ben := f.friends(t)
	sees := ben.watchWorn()
	eventtest.WantTradeRefused(t, "a friend's copy", ann.WearCopy(t.Context(), eventlog.CopyToProto(ben.pin)), fact.TradeNotOwner)
	ann.wear(ann.pin)
	sees("put on", ann.pin)
	own, err := ann.SetDesign(t.Context(), cardv1.Design_builder{Motif: "fox"}.Build())
	eventtest.NoError(t, err)
	sees("after saving a design", fact.Copy{})

	ann.wear(ann.pin)
	sees("put on again", ann.pin)
	if got := onlyFriend(ben.App, 0).GetDesign(); !proto.Equal(got, own.GetDesign()) {
		t.Errorf("a released app gets the design %v, want %v", got, own.GetDesign())
	}
	ann.wear(fact.Copy{})
	sees("taken off", fact.Copy{})

	ann.wear(ann.pin)
	ann.mark(true)
	sees("before the trade", ann.pin)
	if got := ann.Has(0); !got.HasWorn() || len(got.GetForTrade()) != 1 {
		t.Errorf("got %v, want both choices", got)
	}
	ann.give(ben, ann.pin)
	sees("traded away", fact.Copy{})
	ben.give(ann, ann.pin)
	if got := ann.Has(f.end(t)); got.HasWorn() || len(got.GetForTrade()) > 0 {
		t.Errorf("after the copy has returned: got %v, want no choice", got)
	}
}

func (f *fair) testWornVisibility(t *testing.T) {
	ann, ben := f.friends(t)
	ann.wear(ann.pin)
	sees := ben.watchWorn()
	sees("at first", ann.pin)
	f.at[0].SetCard(t, ann.person, cardv1.Card_builder{Ghost: true})
	sees("in ghost mode", fact.Copy{})
	f.at[0].SetCard(t, ann.person, cardv1.Card_builder{})
	sees("after ghost mode", ann.pin)
	_, err := f.at[0].OperatorWith(t, "direct").Erase(t.Context(), ann.person.Wearer)
	eventtest.NoError(t, err)
	sees("after an erasure", fact.Copy{})
}

func (f *fair) testForTrade(t *testing.T) {
	ann := f.join(t, 0, f.red)
	ben := f.join(t, 0, f.blue, ann)
	check := func(when string, want ...uint32) {
		t.Helper()
		anns, err := ann.SparesWith(t.Context(), ben.person.Wearer, 0)
		eventtest.NoError(t, err)
		bens, err := ben.SparesWith(t.Context(), ann.person.Wearer, 0)
		eventtest.NoError(t, err)
		if !slices.Equal(anns.GetLacks(), want) || !slices.Equal(bens.GetHas(), want) || len(anns.GetHas()) > 0 {
			t.Errorf("%s: got %v and %v, want Ann's spares %v", when, anns, bens, want)
		}
	}
	eventtest.WantTradeRefused(t, "no copy", ann.MarkForTrade(t.Context(), nil, true), fact.TradeNotOwner)
	ann.mark(true)
	ann.mark(true)
	check("marked", uint32(ann.pin.Edition))
	ann.mark(false)
	check("unmarked")
	ann.mark(true)
	ann.give(ben, ann.pin)
	check("given away")
}

// unsureRewards counts the checks of worn pins. It can fail them, or ignore them as an older service does.
type unsureRewards struct {
	grpc.ClientConnInterface
	checks    atomic.Int32
	down, old atomic.Bool
}

func (u *unsureRewards) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	if r, ok := request.(*rewardsv1.CompareHoldingsRequest); ok {
		if u.checks.Add(1); u.down.Load() {
			return status.Error(codes.Unavailable, "down")
		}
		if u.old.Load() {
			r.SetVerify(nil)
		}
	}
	return u.ClientConnInterface.Invoke(ctx, method, request, reply, options...)
}

func TestWornWithoutRewards(t *testing.T) {
	t.Parallel()
	rewards := &unsureRewards{}
	g := apitest.Start(t, func(c *server.Config) {
		c.Within = maps.Clone(c.Within)
		rewards.ClientConnInterface, c.Within["rewards"] = c.Within["rewards"], rewards
	})
	f := &fair{at: []*apitest.Gateway{g}}
	ann := f.join(t, 0, f.board(t).Save(eventtest.AddPlaces(0, "Red")).GetSigns()[0])
	ben := f.join(t, 0, nil, ann)
	ann.mark(true)
	if onlyFriend(ben.App, 0); rewards.checks.Load() != 0 {
		t.Error("the rewards service was called although nobody wears a pin")
	}
	ann.wear(ann.pin)
	rewards.down.Store(true)
	sees := ben.watchWorn()
	sees("while the service is down", fact.Copy{})
	rewards.down.Store(false)
	sees("once it is back", ann.pin)
	rewards.old.Store(true)
	ben.watchWorn()("with an older service", fact.Copy{})
}
