package server

import (
	"pinfold/internal/security/access"
	"pinfold/services/gateway/internal/bootstrap"
)

// Restart carries state from one call of [Run] to the next in the same process. A running gateway keeps working if its secrets or branding
// files become unusable. Restart lets the gateway tolerate the same problems after an automatic restart. The zero value is ready for the
// first run. Runs that share a Restart must not overlap.
type Restart struct {
	keys    *bootstrap.Keys // nil until a run has served
	secrets *access.Folder
}

// HasServed reports whether an earlier run completed its startup.
func (r *Restart) HasServed() bool { return r.keys != nil }

func (c Config) openKeys() (*bootstrap.Keys, error) {
	if c.Restart.HasServed() {
		return c.Restart.keys.Reopen()
	}
	return bootstrap.OpenKeys(c.Notary.Keys, c.Games)
}
