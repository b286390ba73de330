package gatewaytest

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/kinds"
)

// emptyRoster is the roster of an event whose log is empty.
type emptyRoster struct{}

func (emptyRoster) Folded() fact.Seq                          { return 0 }
func (emptyRoster) AllErased() []fact.WearerID                { return nil }
func (emptyRoster) Erased(fact.WearerID) bool                 { return false }
func (emptyRoster) Retired(fact.PinID) (fact.SessionID, bool) { return fact.SessionID{}, false }
func (emptyRoster) Wait(context.Context, fact.Seq) error      { return nil }

// OpenVault runs an empty vault until the test ends.
func OpenVault(t *testing.T) *vault.Vault {
	t.Helper()
	ctx, nc, logger := t.Context(), ConnectNATS(t), slog.New(slog.DiscardHandler)
	list, err := vault.OpenWithdrawals(filepath.Join(t.TempDir(), "withdrawals"), logger)
	if err := errors.Join(err, vault.Create(ctx, nc, "test", 1, 1, 0)); err != nil {
		t.Fatal(err)
	}
	config := vault.Config{NATS: nc, Games: "test", Epoch: 1, Roster: emptyRoster{}, Keys: t.TempDir(), Withdrawals: list, Logger: logger}
	v, err := vault.Open(ctx, config, kinds.All)
	if err != nil {
		t.Fatal(err)
	}
	Go(t, v.Run)
	return v
}
