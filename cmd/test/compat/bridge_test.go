package compat

import (
	"context"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/client/link/linktest"
	"pinfold/client/phone"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// bridgeResults describes the memory of the bridge for seededPin(1).
type bridgeResults struct {
	Time     client.UnixMilli
	Zone     int32           // offset in quarter hours
	Accepted []client.Signed // only in the bridge's memory
	Refused  client.Signed   // refused temporarily, so still in the pin
}

func TestBridgeMemory(t *testing.T) {
	eachRelease(t, "bridge", writeBridge, func(t *testing.T, f fixture, want bridgeResults) {
		dir := f.unpack(t)
		pin := linktest.NewPin(t, seededPin(1), linktest.Holding(want.Refused), linktest.NeverPressed)
		var online atomic.Bool
		delivered := map[client.Signature]bool{}
		// Responses report a new epoch at the time of the recording: a bridge delivers again after a restore, but only for 48 hours.
		intercept := func(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
			if !online.Load() {
				return status.Error(codes.Unavailable, "offline")
			}
			err := invoke(ctx, method, req, reply, cc, opts...)
			if response, ok := reply.(*gatewayv1.DeliverResponse); ok && err == nil {
				response.SetEpoch(2)
				response.SetTimeMs(int64(want.Time))
				for i, s := range req.(*gatewayv1.DeliverRequest).GetStatements() {
					pin.Change(func() {
						delivered[client.Signature(s.GetSignature())] = client.Refusal(response.GetAnswers()[i]) == nil
					})
				}
			}
			return err
		}
		startBridge(t, dir, up(t, dir), pin, grpc.WithChainUnaryInterceptor(intercept))

		pin.Await(t, "the stored refusal and time zone", func() bool { return len(pin.MayDrop) == 1 && len(pin.Times) > 0 })
		pin.Look(func() { compare(t, "time zone", pin.Times[0].GetOffsetQuarters(), want.Zone) })
		online.Store(true)
		pin.Await(t, "the stored statements", func() bool {
			return pin.Asked > 0 || !slices.ContainsFunc(want.Accepted, func(s client.Signed) bool { return !delivered[s.Signature] })
		})
		pin.Look(func() { compare(t, "prompts to open a new session", pin.Asked, 0) })
	})
}

func writeBridge(t *testing.T, dir string) bridgeResults {
	s := up(t, dir)
	defer s.stop()
	own, friend, unregistered := seededPin(1), seededPin(2), seededPin(3)
	check(t, s.operator.Register(t.Context(), own.Key(), friend.Key()))
	s.enter(t, "friend", friend)
	now := client.Now()
	want := bridgeResults{Time: now, Accepted: tap(t, own, friend, now), Refused: tap(t, own, unregistered, now)[0]}
	pin := linktest.NewPin(t, own, linktest.Holding(append(want.Accepted, want.Refused)...))
	defer startBridge(t, dir, s, pin)()
	pin.Await(t, "the delivery", func() bool { return len(pin.Acked) == 2 && len(pin.MayDrop) == 1 })
	pin.Look(func() { want.Zone = pin.Times[0].GetOffsetQuarters() })
	return want
}

// startBridge runs the library behind `pinfold bridge` with its memory in dir/memory.
func startBridge(t *testing.T, dir string, s *server, pin *linktest.Pin, options ...grpc.DialOption) (stop func()) {
	config := phone.Config{
		Gateway: must(client.Dial(s.address, options...))(t), Memory: filepath.Join(dir, "memory"),
		Connect: func(ctx context.Context) (net.Conn, error) { return new(net.Dialer).DialContext(ctx, "unix", pin.Path) },
	}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		defer config.Gateway.Close()
		if err := phone.Run(ctx, config); err != nil {
			t.Error(err)
		}
	})
	stop = func() { cancel(); running.Wait() }
	t.Cleanup(stop)
	return stop
}
