package audit

import (
	"sync"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/proof/sigcheck"
)

// maxPrepared limits the keys that are prepared for faster verification, to about 90 MB.
const maxPrepared = 1 << 15

// pinKey is the key that the log first registered for a pin.
type pinKey struct {
	key      fact.PublicKey
	prepared func() *sigcheck.Key // nil for pins beyond maxPrepared
}

func newPinKey(key fact.PublicKey, earlierPins int) *pinKey {
	k := &pinKey{key: key}
	if earlierPins < maxPrepared {
		k.prepared = sync.OnceValue(func() *sigcheck.Key { return sigcheck.NewKey(key) })
	}
	return k
}

// verify reports whether the pin signed a statement.
func (k *pinKey) verify(raw []byte, signature fact.Signature) bool {
	if k.prepared == nil {
		return statement.Verify(k.key, raw, signature)
	}
	return k.prepared().Verify(raw, signature)
}
