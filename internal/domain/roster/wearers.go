package roster

import (
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
)

// CountWearers returns the number of wearers who ever had a pin, including erased ones. It reads every pairing.
func CountWearers(r kv.Reader) (n int) {
	var last fact.WearerID
	for key := range r.Scan(worn, nil, nil) {
		if w := fact.WearerID(key); n == 0 || w != last {
			n, last = n+1, w
		}
	}
	return n
}
