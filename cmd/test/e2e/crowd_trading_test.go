package e2e

import (
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
)

func TestCrowdTrades(t *testing.T) {
	t.Parallel()
	w, contacts := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.Trading = "20" }), crowd.Synthetic(30, 1, 1)
	config := crowd.Config{Gateway: w.GRPC, Operator: client.TokenFile(w.At.Token), Contacts: contacts, Seed: 1, Phones: crowd.RealPhones}
	ledger := harness.NewLedger(t, &config)
	people := crowd.New(config)
	got, err := people.Play(t.Context())
	if err != nil || got.Trading.Trades == 0 || got.Trading.Packs > 3*contacts.People {
		t.Fatalf("got %+v, %v, want trades, and at most one day's packs", got, err)
	}
	want := harness.Expect(contacts)
	want.Trading = ledger.Counts()
	harness.WantSummary(t, got, want)
	ledger.CheckHoldings(t, people)
	w.Stop()
	log, closeLog := harness.OpenLog(t, w.Data)
	defer closeLog()
	ledger.CheckLog(t, harness.Entries(t, log))
}
