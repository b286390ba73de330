package roster

import (
	"iter"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
)

// Wearers yields the wearers who ever had a pin, including erased ones, in the order of their ids. It reads every pairing.
func Wearers(r kv.Reader) iter.Seq[fact.WearerID] {
	return func(yield func(fact.WearerID) bool) {
		var last fact.WearerID
		first := true
		for key := range r.Scan(worn, nil, nil) {
			w := fact.WearerID(key)
			if (first || w != last) && !yield(w) {
				return
			}
			first, last = false, w
		}
	}
}

// CountWearers returns the number of [Wearers].
func CountWearers(r kv.Reader) (n int) {
	for range Wearers(r) {
		n++
	}
	return n
}
