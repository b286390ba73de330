package peer

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"flag"
	"maps"
	"math/rand/v2"
	"sync"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/testkit/testseed"
)

var seed = flag.Uint64("seed", testseed.Default(), "of what is drawn")

var stores = map[string]func(context.Context, string, []Person) (Store, error){"postgres": OpenPostgres, "redis": OpenRedis}

func people(n int) (list []Person) {
	for i := range n {
		id := sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(i)))
		list = append(list, Person{Key: id, Wearer: fact.WearerID(id[16:])})
	}
	return list
}

// meet returns both halves of a new tap.
func meet(rng *rand.Rand, a, b Person) [2]fact.Half {
	one := fact.Half{Pin: a.Key.PinID(), Peer: b.Key.PinID(), Counter: fact.Counter(rng.Uint32()), Link: fact.LinkNFC}
	binary.BigEndian.PutUint64(one.Nonce[:], rng.Uint64())
	binary.BigEndian.PutUint64(one.PeerNonce[:], rng.Uint64())
	other := one
	other.Pin, other.Peer, other.Nonce, other.PeerNonce = one.Peer, one.Pin, one.PeerNonce, one.Nonce
	return [2]fact.Half{one, other}
}

// pairs are the friendships that follow from halves, in the dullest way to find them.
func pairs(halves []fact.Half) map[[2]fact.PinID]bool {
	authors, found := map[fact.TapID]fact.PinID{}, map[[2]fact.PinID]bool{}
	for _, h := range halves {
		tap := statement.TapID(h)
		if first, there := authors[tap]; !there {
			authors[tap] = h.Pin
		} else if first != h.Pin {
			found[[2]fact.PinID{h.Pin, h.Peer}], found[[2]fact.PinID{h.Peer, h.Pin}] = true, true
		}
	}
	return found
}

// TestStores has many deliver random halves at once: alone and with others, repeated, out of order, some without a mate. What then is
// in the database is what a dull model has.
func TestStores(t *testing.T) {
	for name, open := range stores {
		t.Run(name, func(t *testing.T) {
			t.Logf("-seed %d", *seed)
			rng := rand.New(rand.NewPCG(*seed, 0))
			all := people(300)
			store, err := open(t.Context(), t.TempDir(), all)
			if err != nil {
				t.Fatal(err)
			}
			defer store.Close()

			var halves []fact.Half
			for range 20000 {
				// Some are met more often than others: they get all awards.
				a, b := rng.IntN(10+rng.IntN(len(all)-10)), rng.IntN(len(all))
				if a == b {
					continue
				}
				met := meet(rng, all[a], all[b])
				halves = append(halves, met[:1+min(1, rng.IntN(10))]...)
				if rng.IntN(5) == 0 {
					halves = append(halves, met[rng.IntN(2)])
				}
			}
			rng.Shuffle(len(halves), func(i, j int) { halves[i], halves[j] = halves[j], halves[i] })
			deliver(t, store, halves)
			compare(t, store, all, pairs(halves))
		})
	}
}

// deliver adds the halves in uploads of 1 to 100, from 8 phones at once.
func deliver(t *testing.T, store Store, halves []fact.Half) {
	t.Helper()
	uploads := make(chan []fact.Half)
	var phones sync.WaitGroup
	for range 8 {
		phones.Go(func() {
			for upload := range uploads {
				if err := store.Add(t.Context(), upload); err != nil {
					t.Error(err)
				}
			}
		})
	}
	for i := 0; len(halves) > 0; i++ {
		n := min(len(halves), 1+i%4*33)
		uploads <- halves[:n]
		halves = halves[n:]
	}
	close(uploads)
	phones.Wait()
}

// compare checks that the store has these friendships, each from both sides, and what follows from them.
func compare(t *testing.T, store Store, all []Person, want map[[2]fact.PinID]bool) {
	t.Helper()
	if err := store.Check(t.Context(), len(want)/2); err != nil {
		t.Error(err)
	}
	if err := store.Check(t.Context(), len(want)/2+1); err == nil {
		t.Error("one friendship more is not missed")
	}
	kept, err := store.(interface {
		books(context.Context) (*books, error)
	}).books(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	got := map[[2]fact.PinID]bool{}
	for person, friends := range kept.friends {
		for _, friend := range friends {
			got[[2]fact.PinID{all[person-1].Key.PinID(), all[friend-1].Key.PinID()}] = true
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %d friendships, want %d, or other ones", len(got)/2, len(want)/2)
	}
	counts := map[fact.PinID]uint32{}
	for pair := range want {
		counts[pair[0]]++
	}
	for _, p := range all {
		got, err := store.Face(t.Context(), p.Wearer)
		friends := counts[p.Key.PinID()]
		want := Face{Friends: friends, Backgrounds: min(33, friends/5)}
		for medal, needed := range map[fact.Medal]uint32{fact.Bronze: 50, fact.Silver: 100, fact.Gold: 151} {
			if friends >= needed {
				want.Medal = max(want.Medal, medal)
			}
		}
		if err != nil || got != want {
			t.Errorf("got %+v, %v, want %+v", got, err, want)
		}
	}
}
