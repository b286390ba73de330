package servecmd

import "testing"

func TestNearlyFull(t *testing.T) {
	const mib, gib = 1 << 20, 1 << 30
	for size, threshold := range map[uint64]uint64{gib: 256 * mib, 20 * gib: 2 * gib, 1000 * gib: 5 * gib} {
		if !nearlyFull(threshold-1, size) || nearlyFull(threshold, size) {
			t.Errorf("a disk of %d GiB: want a warning below %d MiB", size/gib, threshold/mib)
		}
	}
}
