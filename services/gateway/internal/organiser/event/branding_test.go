package event

import (
	"errors"
	"log/slog"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/vault"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/gatewaytest"
)

// insist repeats a call while the vault is busy, as it may be on a loaded machine.
func insist(call func() error) error {
	for {
		if err := call(); !errors.Is(err, vault.ErrRetry) {
			return err
		}
	}
}

func TestFullStoreDropsOnlyUnusedPictures(t *testing.T) {
	ctx, v, logger := t.Context(), gatewaytest.OpenVault(t), slog.New(slog.DiscardHandler)
	source := brand.NewSource("", func() (fact.Rules, error) { return rules.Tokyo2020(), nil }, logger)
	source.Follow(core.BrandStore{Vault: v})
	h := New(Options{App: &core.App{Now: gatewaytest.Now, Logger: logger, Brand: source, Vault: v}})

	for name, size := range map[string]int{"picture/judo": settingstore.MaxTotal - 500_000, "team/removed": 400_000} {
		if err := insist(func() error {
			_, err := settingstore.Put(ctx, v, settingstore.Setting{Name: core.BrandingPrefix + name, Saved: true, Value: make([]byte, size), At: h.Now()})
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
	saveTeam := func(version uint64, aliasSize int) error {
		return insist(func() error {
			data := `[{"name": "Acme", "aliases": ["` + strings.Repeat("a", aliasSize) + `"]}]`
			_, err := h.save(gatewaytest.AsOperator(ctx), brand.Teams, gatewayv1.SaveBrandingRequest_builder{Version: version}.Build(), strings.NewReader(data))
			return err
		})
	}
	if err := saveTeam(0, 200_000); err != nil {
		t.Errorf("with the space of a removed team's picture: %v", err)
	}
	if err := saveTeam(1, 900_000); !errors.Is(err, settingstore.ErrFull) || source.Event().Pictures["judo"] == nil {
		t.Errorf("got %v and %d pictures, want ErrFull and the picture that is in use", err, len(source.Event().Pictures))
	}
}
