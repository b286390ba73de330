package watch

import (
	"sync"

	"pinfold/internal/domain/fact"
)

// Digest identifies content.
type Digest [12]byte

// Digests caches a digest of what each wearer's friends see of them, so that a stream can verify its app's list without decrypting it.
type Digests struct {
	mu sync.Mutex
	of map[fact.WearerID]*Digest // zero while it is being computed
}

// Get returns a wearer's digest, and calls compute if it is not cached. Follow the wearer first: the result can predate a change that
// the stream has yet to be told of.
func (d *Digests) Get(w fact.WearerID, compute func() (Digest, error)) (Digest, error) {
	slot, digest := d.slot(w)
	if digest != (Digest{}) {
		return digest, nil
	}
	digest, err := compute()
	if err == nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		*slot = digest // a change during compute has removed this slot from the cache
	}
	return digest, err
}

func (d *Digests) slot(w fact.WearerID) (*Digest, Digest) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.of == nil {
		d.of = map[fact.WearerID]*Digest{}
	}
	slot := d.of[w]
	if slot == nil {
		slot = new(Digest)
		d.of[w] = slot
	}
	return slot, *slot
}

func (d *Digests) forget(w fact.WearerID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.of, w)
}

func (d *Digests) clear() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.of = nil
}
