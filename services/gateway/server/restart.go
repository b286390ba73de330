package server

import (
	"pinfold/internal/security/access"
	"pinfold/services/gateway/internal/bootstrap"
)

// Restart carries state from one run of a gateway to the next in the same process. A running gateway tolerates secrets and branding
// files that become unusable, so a restart that nobody asked for must tolerate them too. The zero value is ready for the first run.
// Runs must not overlap.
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
