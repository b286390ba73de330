package jobstore

import "pinfold/internal/vault"

// Holder returns who has the lease according to this gateway's copy of the vault, or "" if it is free.
func (l Lease) Holder(v *vault.Vault) string {
	if r := decode(v.Get(string(l))); isHeld(r) {
		return r.GetClaim()
	}
	return ""
}
