package server

import (
	"pinfold/internal/security/access"
	"pinfold/services/gateway/internal/core/bootstrap"
)

// Restart caches the keys and secrets that [Run] loads, so that a later call of Run in the same process can reuse them. Pass the same
// Restart to each call, in [Config.Restart].
//
// A running gateway keeps working if its secrets files or branding files become unusable. Restart lets the gateway also start again in that
// state. The later call uses the cached secrets, and only logs an error in the branding files.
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
