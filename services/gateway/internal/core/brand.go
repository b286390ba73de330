package core

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/platform/retry"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault"
	"pinfold/internal/vault/settingstore"
	"pinfold/services/gateway"
)

// BrandingPrefix is followed by an item's name. Other packages have their own settings in the same store.
const BrandingPrefix = "branding/"

// BrandStore implements [brand.Store] with the vault's settings.
type BrandStore struct{ Vault *vault.Vault }

// Revision implements [brand.Store].
func (s BrandStore) Revision() uint64 { return settingstore.Revision(s.Vault) }

// Items implements [brand.Store].
func (s BrandStore) Items() (map[brand.Item]brand.Saved, error) {
	all, err := settingstore.All(s.Vault)
	items := map[brand.Item]brand.Saved{}
	for _, one := range all {
		if name, ok := strings.CutPrefix(one.Name, BrandingPrefix); ok {
			items[brand.Item(name)] = brand.Saved{Version: one.Version, Overrides: one.Saved, Content: one.Value, By: one.By, At: one.At}
		}
	}
	return items, err
}

// EventAfterVault returns [brand.Source.Event] for the web pages, which a gateway serves before it is ready. In the first seconds, the function
// waits for the vault, so that phones do not store a look that lacks the saved items.
func (a *App) EventAfterVault() func() *brand.Event {
	const timeout, interval = 5 * time.Second, 20 * time.Millisecond
	deadline := time.Now().Add(timeout)
	return func() *brand.Event {
		for time.Now().Before(deadline) && a.Vault.Fresh(0) != nil {
			retry.Sleep(context.Background(), interval)
		}
		return a.Brand.Event()
	}
}

// newBrand returns the look of a gateway, which follows a branding directory and the rules in the runner's view.
func newBrand(dir string, runner *fold.Runner, logger *slog.Logger) *brand.Source {
	var (
		mu      sync.Mutex
		adopted fact.Seq
		inForce fact.Rules // cached, because every open page polls for the look
	)
	return brand.NewSource(dir, func() (fact.Rules, error) {
		mu.Lock()
		defer mu.Unlock()
		err := runner.Query(func(_ fact.Seq, r view.Reader) error {
			if seq := gateway.LastAdoption(r); seq != adopted {
				adopted = seq
				inForce, _ = gateway.RulesInForce(r)
			}
			return nil
		})
		return inForce, err
	}, logger)
}
