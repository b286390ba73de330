package peer

import (
	"context"
	"crypto/ed25519"
	"math/rand/v2"
	"net"
	"sync"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// heap is a store that only remembers what came.
type heap struct {
	Store
	mu     sync.Mutex
	halves map[fact.Half]int
}

func (h *heap) Add(_ context.Context, halves []fact.Half) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, half := range halves {
		h.halves[half]++
	}
	return nil
}

// TestServe has many phones deliver at once, each a good half, one that was changed after it was signed, and one of a stranger: the first
// is in the store once it is accepted, and the others never are.
func TestServe(t *testing.T) {
	var keys []ed25519.PrivateKey
	var people []Person
	for i := range 3 {
		seed := make([]byte, ed25519.SeedSize)
		seed[0] = byte(i)
		keys = append(keys, ed25519.NewKeyFromSeed(seed))
		people = append(people, Person{Key: fact.PublicKey(keys[i].Public().(ed25519.PublicKey))})
	}
	store := &heap{halves: map[fact.Half]int{}}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := Serve(store, people[:2])
	defer server.Stop()
	go server.Serve(listener) //nolint:errcheck // the calls fail then
	conn, err := grpc.NewClient(listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	var phones sync.WaitGroup
	for i := range 32 {
		phones.Go(func() {
			rng := rand.New(rand.NewPCG(uint64(i), 0))
			good, changed, strange := meet(rng, people[0], people[1])[0], meet(rng, people[0], people[1])[1], meet(rng, people[0], people[2])[1]
			statements := []*gatewayv1.SignedStatement{sign(keys[0], good), sign(keys[1], changed), sign(keys[2], strange)}
			changed.Counter++
			statements[1].SetStatement(statement.AppendHalf(nil, changed))
			r, err := gatewayv1.NewGatewayServiceClient(conn).Deliver(t.Context(), gatewayv1.DeliverRequest_builder{Statements: statements}.Build())
			if err != nil {
				t.Error(err)
				return
			}
			want := []gatewayv1.Reason{0, gatewayv1.Reason_REASON_BAD_SIGNATURE, gatewayv1.Reason_REASON_UNKNOWN_PIN}
			for j, a := range r.GetAnswers() {
				if accepted := a.GetStatus() == gatewayv1.Status_STATUS_ACCEPTED; accepted != (j == 0) || a.GetReason() != want[j] {
					t.Errorf("statement %d: got %v", j, a)
				}
			}
			store.mu.Lock()
			defer store.mu.Unlock()
			if n := store.halves[good]; n != 1 {
				t.Errorf("an accepted half is in the store %d times", n)
			}
		})
	}
	phones.Wait()
	if len(store.halves) != 32 {
		t.Errorf("got %d halves, want 32", len(store.halves))
	}
}

func sign(key ed25519.PrivateKey, h fact.Half) *gatewayv1.SignedStatement {
	raw := statement.AppendHalf(nil, h)
	sig := statement.Sign(key, raw)
	return gatewayv1.SignedStatement_builder{Statement: raw, Signature: sig[:]}.Build()
}
