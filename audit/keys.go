package audit

import (
	"sync"

	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/sigcheck"
)

// maxPrepared limits the prepared keys that an audit keeps, to about 90 MB. Further pins use crypto/ed25519, which is faster
// than preparing a key for a single signature.
const maxPrepared = 1 << 15

// pinKey is the key that the log first registered for a pin.
type pinKey struct {
	key      fact.PublicKey
	prepared func() *sigcheck.Key // nil after the first maxPrepared pins
}

func newPinKey(key fact.PublicKey, earlierPins int) *pinKey {
	if earlierPins >= maxPrepared {
		return &pinKey{key: key}
	}
	return &pinKey{key: key, prepared: sync.OnceValue(func() *sigcheck.Key { return sigcheck.NewKey(key) })}
}
