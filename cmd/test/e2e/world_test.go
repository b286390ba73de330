package e2e

import (
	"testing"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/storage/view"
)

// restingRewards returns the digest of the view of a stopped rewards service.
func restingRewards(t testing.TB, data string) view.Digest {
	t.Helper()
	var at harness.StoredState
	at.Add(t, data, "rewards")
	return at.Views[0].Digest
}
