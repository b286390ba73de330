package client

import (
	"context"
	"slices"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// olderGateway has no TradingService, and rejects the trading topics.
type olderGateway struct {
	grpc.ClientStream
	topics []string // of the last stream
}

func (*olderGateway) Invoke(context.Context, string, any, any, ...grpc.CallOption) error {
	return status.Error(codes.Unimplemented, "unknown service")
}

func (g *olderGateway) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return g, nil
}

func (g *olderGateway) SendMsg(m any) error {
	g.topics = m.(*gatewayv1.WatchUpdatesRequest).GetTopics()
	return nil
}

func (*olderGateway) CloseSend() error { return nil }

func (g *olderGateway) RecvMsg(any) error {
	if slices.Contains(g.topics, "editions") || slices.Contains(g.topics, "holdings") {
		return &Error{Reason: gatewayv1.Reason_REASON_MALFORMED}
	}
	return nil
}

func TestTradingAtOlderGateway(t *testing.T) {
	ctx, older := t.Context(), &olderGateway{}
	g := New(older)
	s := g.Resume(NewApp(), Kept{})
	s.take(gatewayv1.Session_builder{AccessToken: "token"}.Build())
	if editions, err := g.Editions(ctx); err != nil || editions.GetOn() {
		t.Errorf("got %v, %v, want trading off", editions, err)
	}
	if holdings, err := s.Holdings(ctx, 0); err != nil || holdings.GetPacks() != 0 {
		t.Errorf("got %v, %v, want no packs", holdings, err)
	}
	if _, err := s.OpenPack(ctx, 1); TradeRefusalOf(err) != logv1.TradeRefusal_TRADE_REFUSAL_OFF || Passes(err) {
		t.Errorf("got %v, want the refusal OFF", err)
	}
	for want, topics := range map[string][]Topic{"face": {TopicEditions, TopicFace, TopicHoldings}, "brand": {TopicHoldings}} {
		for _, err := range s.Updates(ctx, State{}, topics...) {
			if err != nil || !slices.Equal(older.topics, []string{want}) {
				t.Errorf("%v: got a stream of %v, %v, want one of %s", topics, older.topics, err, want)
			}
			break
		}
	}
}
