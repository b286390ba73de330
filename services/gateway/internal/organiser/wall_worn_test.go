package organiser_test

import (
	"context"
	"testing"
	"time"

	"pinfold/internal/storage/eventlog"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestWallWornPins(t *testing.T) {
	t.Parallel()
	e := startRareEvent(t)
	for _, p := range []*eventtest.Person{e.ann, e.ben} {
		e.SetCard(t, p, cardv1.Card_builder{OnWall: true, PinOnWall: true})
	}
	ann, ben := eventtest.AppOf(t, e.ann).Trader(), eventtest.AppOf(t, e.ben).Trader()
	ann.Has(e.Befriend(t, e.ann, e.ben))
	lion := ann.Pack(1)[0]
	e.Must(ben.WearCopy(t.Context(), eventlog.CopyToProto(ben.Visit(e.booth))))
	e.Must(ann.WearCopy(t.Context(), eventlog.CopyToProto(lion)))
	gift := ann.Offer(ben, lion, 0)
	e.Advance(90 * time.Second)

	ctx, cancel := context.WithTimeout(t.Context(), eventtest.Timeout)
	defer cancel()
	stream, err := gatewayv1.NewWallServiceClient(e.GRPC).WatchWall(ctx, &gatewayv1.WatchWallRequest{})
	e.Must(err)
	wearing := map[uint32]bool{}
	awaitLions := func(want int) {
		t.Helper()
		for len(wearing) != want {
			m, err := stream.Recv()
			e.Must(err)
			for _, p := range m.GetPeople() {
				switch p.GetWornEdition() {
				case 0:
					delete(wearing, p.GetNumber())
				case uint32(lion.Edition):
					wearing[p.GetNumber()] = true
				default:
					t.Fatalf("the wall shows a place pin: %v", p)
				}
			}
		}
	}
	awaitLions(1)
	e.Must(ben.Answer(gift, true))
	awaitLions(0)
}
