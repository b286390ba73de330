package poster

import (
	"maps"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
)

const (
	// placeLife is how long a join may take from taking its place to deciding on its write to the log.
	placeLife = time.Minute
	// placeMargin is how much longer the place stays taken. It covers that write, lagging gateways and differing clocks.
	placeMargin = time.Minute
)

// places is this gateway's index of the places that were taken. It may be behind the vault, which then refuses a write.
type places struct {
	following sync.Mutex // guards revision. It is separate because settle runs inside a read of the roster, which must not wait for the vault
	revision  uint64

	mu       sync.Mutex
	all      map[int]codestore.Place
	byPin    map[fact.PinID]int
	unpaired map[int]codestore.Place // in flight, or abandoned
	next     int                     // the lowest number that was never taken
}

func newPlaces() *places {
	return &places{all: map[int]codestore.Place{}, byPin: map[fact.PinID]int{}, unpaired: map[int]codestore.Place{}}
}

// follow adds the places that the vault has gained.
func (x *places) follow(v *vault.Vault) {
	x.following.Lock()
	defer x.following.Unlock()
	var taken []codestore.Place
	taken, x.revision = codestore.PlacesAfter(v, x.revision)
	x.add(taken...)
}

func (x *places) add(taken ...codestore.Place) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, p := range taken {
		x.all[p.Number], x.unpaired[p.Number], x.byPin[p.Pin] = p, p, p.Number
	}
	for x.all[x.next].Revision != 0 {
		x.next++
	}
}

// settle notes whose pins the roster has paired, and returns how many people have joined.
func (x *places) settle(r kv.Reader) int {
	x.mu.Lock()
	defer x.mu.Unlock()
	maps.DeleteFunc(x.unpaired, func(_ int, p codestore.Place) bool {
		pin, _ := roster.PinByID(r, p.Pin)
		return pin.Paired != 0
	})
	return len(x.all) - len(x.unpaired)
}

// of returns the place that a pin has.
func (x *places) of(pin fact.PinID) (codestore.Place, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	p := x.all[x.byPin[pin]]
	return p, pin != fact.PinID{} && p.Pin == pin
}

// free returns the lowest free place, unless limit places are in use. All gateways choose in the same order, so concurrent joins meet at
// one record, and the loser sees the winner before it chooses again.
func (x *places) free(limit int, now fact.UnixMilli) (codestore.Place, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	lowest, used := codestore.Place{Number: x.next}, len(x.all)
	for _, p := range x.unpaired {
		if now < p.Ends.Add(placeMargin) {
			continue
		}
		if used--; p.Number < lowest.Number {
			lowest = p
		}
	}
	return lowest, used < limit
}
