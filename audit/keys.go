package audit

import (
	"sync"

	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/sigcheck"
)

// maxPrepared limits the prepared keys that an audit keeps, to about 90 MB. Further pins' keys are prepared for each statement.
const maxPrepared = 1 << 15

// pinKey is the key that the log first registered for a pin.
type pinKey struct {
	key      fact.PublicKey
	prepared func() *sigcheck.Key
}

func newPinKey(key fact.PublicKey, earlierPins int) *pinKey {
	prepare := func() *sigcheck.Key { return sigcheck.NewKey(key) }
	if earlierPins < maxPrepared {
		prepare = sync.OnceValue(prepare)
	}
	return &pinKey{key: key, prepared: prepare}
}
