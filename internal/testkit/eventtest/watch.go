package eventtest

import (
	"context"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// watchers watch faces and begin again when their stream breaks.
type watchers struct {
	wearers []string
	Wait    func() // until all have ended

	mu    sync.Mutex
	shown map[string]*gatewayv1.Face // the last face of each wearer
	moved chan struct{}              // closed and replaced when shown changes
}

// Watch starts watching the faces of these wearers.
func Watch(ctx context.Context, gateway gatewayv1.GatewayServiceClient, wearers []string) *watchers {
	w := &watchers{wearers: wearers, shown: map[string]*gatewayv1.Face{}, moved: make(chan struct{})}
	var group sync.WaitGroup
	for _, wearer := range wearers {
		group.Go(func() {
			for ctx.Err() == nil {
				w.follow(ctx, gateway, wearer)
			}
		})
	}
	w.Wait = group.Wait
	return w
}

// follow watches until the stream breaks.
func (w *watchers) follow(ctx context.Context, gateway gatewayv1.GatewayServiceClient, wearer string) {
	stream, err := gateway.WatchFace(ctx, gatewayv1.GetFaceRequest_builder{Wearer: wearer}.Build())
	for err == nil {
		var face *gatewayv1.Face
		if face, err = stream.Recv(); err == nil {
			w.mu.Lock()
			w.shown[wearer] = face
			close(w.moved)
			w.moved = make(chan struct{})
			w.mu.Unlock()
		}
	}
	select {
	case <-time.After(20 * time.Millisecond): // not to besiege a gateway that is away
	case <-ctx.Done():
	}
}

// Await waits until the wearer's latest face meets the condition.
func (w *watchers) Await(t testing.TB, wearer, what string, ok func(*gatewayv1.Face) bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), Timeout)
	defer cancel()
	for {
		w.mu.Lock()
		face, moved := w.shown[wearer], w.moved
		w.mu.Unlock()
		if face != nil && ok(face) {
			return
		}
		select {
		case <-moved:
		case <-ctx.Done():
			t.Fatalf("wearer %s: %s was never shown; the last face was %v", wearer, what, face)
		}
	}
}

// AwaitFinal waits until each watcher's face equals the one that the gateway returns on request.
func (w *watchers) AwaitFinal(t testing.TB, gateway gatewayv1.GatewayServiceClient, minSeq uint64) {
	t.Helper()
	for _, wearer := range w.wearers {
		want, err := gateway.GetFace(t.Context(), gatewayv1.GetFaceRequest_builder{Wearer: wearer, MinSeq: minSeq}.Build())
		if err != nil {
			t.Fatal(err)
		}
		w.Await(t, wearer, "its final state", func(f *gatewayv1.Face) bool {
			f = proto.CloneOf(f)
			f.SetSeq(want.GetSeq())
			f.SetReflected(want.GetReflected())
			f.SetTimeMs(want.GetTimeMs())
			return proto.Equal(f, want)
		})
	}
}
