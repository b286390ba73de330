package gueststore

import (
	"context"

	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// What an import has changed about a guest is stored in the guest's own record, so it is erased with the guest. The record of the latest
// import has no personal data. It is of [ListKind], so that earlier releases rotate, back up and clear it, and they skip it as an empty list.
const importKey = "guestlist.import"

// LatestImport returns the latest import, or nil if there was none. It fails with [vault.ErrEnded] once the event is finished.
func LatestImport(v *vault.Vault) (*vaultv1.ImportUndo, error) {
	r, err := get[vaultv1.GuestList](v, importKey)
	return r.GetLatestImport(), err
}

// UpdateLatestImport changes the latest import, as [vault.Vault.UpdateEncrypted] does. It returns any error from the function change.
func UpdateLatestImport(ctx context.Context, v *vault.Vault, change func(*vaultv1.ImportUndo) error) error {
	return update(ctx, v, importKey, func(r *vaultv1.GuestList) error {
		if !r.HasLatestImport() {
			r.SetLatestImport(&vaultv1.ImportUndo{})
		}
		return change(r.GetLatestImport())
	})
}

// dropOutdatedUndo deletes the guest's earlier details once their import can no longer be undone.
func (g Guest) dropOutdatedUndo(latest *vaultv1.ImportUndo) {
	u := g.Record.GetUndo()
	outdated := u.GetStarted() < latest.GetStarted() || u.GetStarted() == latest.GetStarted() && latest.GetList() == ""
	if outdated && (u.HasDetails() || u.HasImported()) {
		g.Record.ClearUndo()
	}
}
