package e2e

import (
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
)

// TestConferenceLog replays the conference and folds its log again.
func TestConferenceLog(t *testing.T) {
	data := t.TempDir()
	w := harness.StartUp(t, data)
	r := harness.NewReceipts()
	if _, err := crowd.New(crowd.Config{Gateway: w.GRPC, Operator: client.TokenFile(w.At.Token), Contacts: crowd.Synthetic(60, 2, 2), Seed: 2, Answered: r.Answered}).Play(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.Stop()
	if len(r.At) == 0 {
		t.Error("no receipts")
	}
	harness.VerifyStopped(t, data, r)
}
