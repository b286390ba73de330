package roster

import (
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
)

// Present returns the wearers who ever had a pin and are not erased. It reads every pairing.
func Present(r kv.Reader) (wearers []fact.WearerID) {
	for key := range r.Scan(worn, nil, nil) {
		wearers = append(wearers, fact.WearerID(key))
	}
	return slices.DeleteFunc(slices.Compact(wearers), func(w fact.WearerID) bool { return Erased(r, w) })
}
