// Package withdrawal writes changes that take away access or consent, such as retiring a pin or erasing a wearer. Each change goes
// to the withdrawals list first, so that restoring an older backup cannot undo it.
package withdrawal

import (
	"context"
	"errors"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/vault"
	"pinfold/internal/vault/complaintstore"
	"pinfold/internal/vault/emailstore"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Options holds the dependencies of a Writer.
type Options struct {
	Epoch   uint32
	Now     func() fact.UnixMilli
	Barrier *commit.Barrier
	Roster  *commit.FencedWriter
	Vault   *vault.Vault
}

// Writer records withdrawals and applies them to the log and the vault.
type Writer struct{ Options }

// New returns a Writer.
func New(o Options) *Writer { return &Writer{Options: o} }

// Record appends an entry to the withdrawals list. Call it before the withdrawal has any other effect.
func (w *Writer) Record(ctx context.Context, entry vault.Withdrawal) error {
	entry.At, entry.Epoch = w.Now(), w.Epoch
	return rpcerr.Unavailable(w.Vault.Withdraw(ctx, entry))
}

// WriteRoster writes roster facts that end the wearer's sessions or erase the wearer. It returns once they apply on every gateway.
func (w *Writer) WriteRoster(ctx context.Context, wearer fact.WearerID, decide func(kv.Reader) ([]fact.Fact, error)) (fact.Seq, error) {
	seq, _, err := w.Roster.Write(ctx, decide)
	if err != nil {
		return 0, rpcerr.FromRefusal(err)
	}
	v := w.Vault
	if err := errors.Join(v.Sweep(ctx, wearer), v.Report(ctx, seq), emailstore.RemoveRetired(ctx, v, wearer, w.Now())); err != nil {
		return 0, rpcerr.FromVault(err)
	}
	return seq, nil
}

// Erase removes the wearer from the Games.
func (w *Writer) Erase(ctx context.Context, wearer fact.WearerID, by fact.Order) (fact.Seq, error) {
	erase := func(r kv.Reader) ([]fact.Fact, error) { return gateway.Erase(r, wearer, by) }
	if err := w.Barrier.Check(ctx, func(r kv.Reader) error { _, err := erase(r); return err }); err != nil {
		return 0, rpcerr.FromRefusal(err)
	}
	if err := complaintstore.KeepTexts(ctx, w.Vault, wearer); err != nil {
		return 0, rpcerr.FromVault(err)
	}
	if err := w.Record(ctx, vault.Withdrawal{Kind: vault.WearerErased, Wearer: wearer}); err != nil {
		return 0, err
	}
	return w.WriteRoster(ctx, wearer, erase)
}

// Retire retires a pin for an operator and ends the sessions opened with it. already reports that the pin was retired before.
func (w *Writer) Retire(ctx context.Context, f fact.PinRetired) (seq fact.Seq, already bool, err error) {
	retire := func(r kv.Reader) ([]fact.Fact, error) { return gateway.Retire(r, f) }
	var pin roster.Pin
	if err := w.Barrier.Check(ctx, func(r kv.Reader) error {
		pin, _ = roster.PinByID(r, f.Pin)
		_, err := retire(r)
		return err
	}); err != nil {
		return 0, false, rpcerr.FromRefusal(err)
	}
	if err := w.Record(ctx, vault.Withdrawal{Kind: vault.PinRetired, Pin: f.Pin, Reason: f.Reason}); err != nil {
		return 0, false, err
	}
	seq, err = w.WriteRoster(ctx, pin.Wearer, retire)
	return seq, pin.Retired != 0, err
}
