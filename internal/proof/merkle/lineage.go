package merkle

import (
	"math"

	"pinfold/internal/domain/fact"
)

// Lineage lists the restores that a log records, oldest first.
type Lineage []fact.Restored

// Shared returns how many facts the log is known to share with the given epoch, where 0 means the first epoch as in Checkpoint.
// A larger checkpoint of that epoch covers facts that a restore lost.
//
// The result is 0 for an abandoned epoch, which the log does not descend from because a later restore used a backup of an earlier
// epoch. It is the largest possible sequence number if no restore followed the epoch.
func (l Lineage) Shared(epoch uint32) fact.Seq {
	epoch = max(epoch, 1)
	parent := uint32(1)
	for _, r := range l {
		switch {
		case r.Epoch <= epoch:
			parent = r.Epoch
		case parent == epoch:
			return r.Kept
		default:
			return 0
		}
	}
	return math.MaxUint64
}
