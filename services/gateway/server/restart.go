package server

import (
	"pinfold/internal/security/access"
	"pinfold/services/gateway/internal/bootstrap"
)

// Restart holds the keys and secrets that one call of [Run] loaded, for the next call in the same process. A running gateway keeps working
// if its secrets or branding files become unusable. With a Restart, those problems do not prevent an automatic restart either.
//
// The zero value is ready for the first call. Calls of Run that share a Restart must not overlap.
type Restart struct {
	keys    *bootstrap.Keys // nil until a run has served
	secrets *access.Folder
}

// HasServed reports whether a call of [Run] with this Restart has completed its startup.
func (r *Restart) HasServed() bool { return r.keys != nil }

func (c Config) openKeys() (*bootstrap.Keys, error) {
	if c.Restart.HasServed() {
		return c.Restart.keys.Reopen()
	}
	return bootstrap.OpenKeys(c.Notary.Keys, c.Games)
}
