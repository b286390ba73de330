package brandapi

import (
	"context"
	"strings"
	"time"

	"pinfold/internal/organiser/brand"
	"pinfold/internal/platform/retry"
	"pinfold/internal/vault"
	"pinfold/internal/vault/settingstore"
)

// settingPrefix is followed by an item's name. Other packages have their own settings in the same store.
const settingPrefix = "branding/"

// Store implements [brand.Store] with the vault's settings.
type Store struct{ Vault *vault.Vault }

// Revision implements [brand.Store].
func (s Store) Revision() uint64 { return settingstore.Revision(s.Vault) }

// Items implements [brand.Store].
func (s Store) Items() (map[brand.Item]brand.Saved, error) {
	all, err := settingstore.All(s.Vault)
	items := map[brand.Item]brand.Saved{}
	for _, one := range all {
		if name, ok := strings.CutPrefix(one.Name, settingPrefix); ok {
			items[brand.Item(name)] = brand.Saved{Version: one.Version, Overrides: one.Saved, Content: one.Value, By: one.By, At: one.At}
		}
	}
	return items, err
}

// AfterVault returns [brand.Source.Event] for the web pages, which a gateway serves before it is ready. In the first seconds, the function
// waits for the vault, so that phones do not store a look that lacks the saved items.
func AfterVault(s *brand.Source, v *vault.Vault) func() *brand.Event {
	const timeout, interval = 5 * time.Second, 20 * time.Millisecond
	deadline := time.Now().Add(timeout)
	return func() *brand.Event {
		for time.Now().Before(deadline) && v.Fresh(0) != nil {
			retry.Sleep(context.Background(), interval)
		}
		return s.Event()
	}
}
