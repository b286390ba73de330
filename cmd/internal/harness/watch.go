package harness

import (
	"context"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/crowd"
	"pinfold/internal/testkit/testseed"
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

// Seeds returns three fixed seeds and a fourth that depends on SEED, which it prints.
func Seeds(t *testing.T) []uint64 {
	t.Helper()
	chosen := 3 + testseed.Default()
	t.Logf("seeds 1, 2, 3 and %d", chosen)
	return []uint64{1, 2, 3, chosen}
}

// CheckPhones plays a crowd with the given phone behaviour, and checks the results and the whole log.
func CheckPhones(t *testing.T, contacts crowd.Contacts, want crowd.Summary, c crowd.Config) {
	t.Helper()
	data := t.TempDir()
	w := StartUp(t, data)
	r := NewReceipts()
	c.Gateway, c.Operator, c.Contacts, c.Answered = w.GRPC, client.TokenFile(w.At.Token), contacts, r.Answered
	got, err := crowd.New(c).Play(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := WithoutTimings(got); got != want {
		t.Errorf("%s phones, seed %d, %d times: got %+v, want %+v", c.Phones, c.Seed, c.Times, got, want)
	}
	w.Stop()
	VerifyStopped(t, data, r)
}
