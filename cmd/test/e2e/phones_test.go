package e2e

import (
	"testing"

	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
)

// TestRealPhones lets a crowd meet with phones as they are: what comes of it is what comes of perfect ones.
func TestRealPhones(t *testing.T) {
	t.Parallel()
	contacts := crowd.Synthetic(100, 1, 1)
	for _, seed := range harness.Seeds(t) {
		harness.CheckPhones(t, contacts, harness.Expect(contacts), crowd.Config{Phones: crowd.RealPhones, Seed: seed})
	}
}

// TestThreeTimes delivers everything three times.
func TestThreeTimes(t *testing.T) {
	t.Parallel()
	contacts := crowd.Synthetic(100, 1, 1)
	for _, phones := range []crowd.Phones{crowd.PerfectPhones, crowd.RealPhones} {
		harness.CheckPhones(t, contacts, harness.Expect(contacts), crowd.Config{Phones: phones, Seed: 1, Times: 3})
	}
}
