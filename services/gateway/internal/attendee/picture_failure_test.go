package attendee_test

import (
	"context"
	"maps"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/server"
)

// failingRewards can fail the reads of awards and holdings.
type failingRewards struct {
	grpc.ClientConnInterface
	down atomic.Bool
}

func (f *failingRewards) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	switch request.(type) {
	case *rewardsv1.GetAwardsRequest, *rewardsv1.GetHoldingsRequest:
		if f.down.Load() {
			return status.Error(codes.Unavailable, "down")
		}
	}
	return f.ClientConnInterface.Invoke(ctx, method, request, reply, options...)
}

func (c collector) pictureError() error {
	_, err := c.WornPicture(eventtest.WithoutRetries(c.T.Context()), nil, 0)
	return err
}

// wantNoPicture checks that a call fails with a transient error, or keeps waiting.
func wantNoPicture(a eventtest.Trader, what string) {
	a.T.Helper()
	ctx, cancel := context.WithTimeout(eventtest.WithoutRetries(a.T.Context()), 300*time.Millisecond)
	defer cancel()
	got, err := a.WornPicture(ctx, nil, 0)
	if code := status.Code(err); code != codes.Unavailable && code != codes.DeadlineExceeded {
		a.T.Errorf("%s: got the picture %x, %v, want a transient error", what, got.GetId(), err)
	}
}

func TestPictureHasNoFallback(t *testing.T) {
	t.Parallel()
	rewards := &failingRewards{}
	g := apitest.Start(t, func(c *server.Config) {
		c.Within = maps.Clone(c.Within)
		rewards.ClientConnInterface, c.Within["rewards"] = c.Within["rewards"], rewards
	})
	f := &fair{at: []*apitest.Gateway{g}}
	setup := f.board(t).Save(eventtest.AddPlaces(0, "Red"))
	trader, designer, newcomer := f.join(t, 0, setup.GetSigns()[0]), f.join(t, 0, nil), f.join(t, 0, nil)
	trader.design(cardv1.Design_builder{})
	trader.wear(trader.pin)
	fox := pinPicture(designer.design(cardv1.Design_builder{Motif: "fox"}), nil, "")

	rewards.down.Store(true)
	wantNoPicture(trader.Trader, "a trading pin without the rewards service")
	wantNoPicture(newcomer.Trader, "no design without the rewards service")
	wantPicture(designer.Trader, "a design without the rewards service", 0, fox)
	rewards.down.Store(false)

	repair := eventtest.BreakVault(t, g.NATS())
	eventtest.Await(t, "the outage", func() bool { return status.Code(designer.pictureError()) == codes.Unavailable })
	wantNoPicture(trader.Trader, "a trading pin without the vault")
	repair()
	wantPicture(trader.Trader, "after the outages", 0, pinPicture(setup.GetEditions().GetPlaces()[0].GetDesign(), nil, "#1"))

	director := g.OperatorWith(t, "direct")
	_, err := director.Erase(t.Context(), trader.Wearer())
	eventtest.NoError(t, err)
	eventtest.WantReason(t, "after an erasure", trader.pictureError(), "SESSION_ENDED")

	g.SetClosing(t, client.Now().Add(-31*24*time.Hour), time.Hour)
	wantPicture(designer.Trader, "after closing", 0, fox)
	_, _, err = director.Finish(t.Context())
	eventtest.NoError(t, err)
	designer.Trader = g.AnotherTrader(t, designer.person)
	eventtest.WantReason(t, "after the finish", designer.pictureError(), "CLOSED")
}

// pausableNATS is a gateway's connection to NATS. The gateway receives nothing while paused is locked.
type pausableNATS struct {
	net.Conn
	paused sync.Mutex
}

func (p *pausableNATS) InProcessConn() (net.Conn, error) { return p, nil }

func (p *pausableNATS) Read(b []byte) (int, error) {
	n, err := p.Conn.Read(b)
	p.paused.Lock()
	defer p.paused.Unlock()
	return n, err
}

func TestPictureAtLaggingGateway(t *testing.T) {
	t.Parallel()
	first, link := apitest.Start(t), &pausableNATS{}
	second := first.Another(func(c *server.Config) {
		var err error
		link.Conn, err = c.NATS.Opts.InProcessServer.InProcessConn()
		eventtest.NoError(t, err)
		options := c.NATS.Opts
		options.InProcessServer = link
		c.NATS, err = options.Connect()
		eventtest.NoError(t, err)
	})
	ann := (&fair{at: []*apitest.Gateway{first}}).join(t, 0, nil)
	lagging := ann.At(second.Gateway)
	wantPicture(lagging, "at first", 0, ann.defaultPicture())

	link.paused.Lock()
	resume := sync.OnceFunc(link.paused.Unlock)
	defer resume()
	fox := ann.design(cardv1.Design_builder{Motif: "fox", Metal: "gold"})
	wantNoPicture(lagging, "before the design arrives")
	resume()
	wantPicture(lagging, "after the design arrives", 0, pinPicture(fox, nil, ""))
}

func TestPictureHasItsOwnRateLimit(t *testing.T) {
	t.Parallel()
	f := &fair{at: []*apitest.Gateway{apitest.Start(t)}}
	ann, ben := f.join(t, 0, nil), f.join(t, 0, nil)
	var err error
	for calls := 0; err == nil && calls < 1000; calls++ {
		_, err = ann.WornPicture(t.Context(), nil, 0)
	}
	eventtest.WantReason(t, "many calls", err, "RATE_LIMITED")
	ann.CarryTap(ann.person, ben.person)
	ann.design(cardv1.Design_builder{})
	eventtest.NoError(t, ben.pictureError())
}
