package vault_test

import (
	"bytes"
	"fmt"
	"sync"
	"testing"

	"pinfold/internal/vault"
	"pinfold/internal/vault/accountmove"
	"pinfold/internal/vault/designstore"
)

func setDesign(t *testing.T, g *gateway, n byte, design string) error {
	t.Helper()
	return insist(t, func() error { return designstore.Set(t.Context(), g.Vault, wearer(n), []byte(design)) })
}

func awaitDesign(t *testing.T, g *gateway, n byte, design string) {
	t.Helper()
	until(t, fmt.Sprintf("wearer %d has the design %q", n, design), func() bool {
		got, err := designstore.Get(g.Vault, wearer(n))
		return err == nil && string(got) == design
	})
}

// TestDesignLifecycle checks that a move and a rotation keep current designs, and that a rotation destroys all earlier records.
func TestDesignLifecycle(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	const kept, erased, moved = 1, 2, 3
	old := map[byte][]byte{kept: nil, erased: nil, moved: nil}
	for n := range old {
		want(t, "set", setDesign(t, a, n, "old design"), nil)
		old[n] = designRecord(a.Vault, wearer(n))
		if bytes.Contains(old[n], []byte("old design")) || !designOpens(a.Vault, wearer(n), old[n]) {
			t.Fatal("want a record that is encrypted and can be decrypted")
		}
		if cardOpens(a.Vault, wearer(n), old[n]) || designOpens(a.Vault, wearer(9), old[n]) {
			t.Error("the record also decrypts as a card or as another wearer's design")
		}
	}
	want(t, "set at another gateway", setDesign(t, b, kept, "new"), nil)
	mustSet(t, b, kept, 0, "card")
	want(t, "move", insist(t, func() error { return accountmove.ClearCard(t.Context(), a.Vault, wearer(moved)) }), nil)
	a.roster.fold(func(r *roster) { r.erased[wearer(erased)] = true }) // nobody sweeps, and b never learns of it
	if done := rotate(t, a); done.Reencrypted[designstore.Prefix] != 2 {
		t.Errorf("got %+v, want 2 designs", done)
	}
	for n, record := range old {
		if designOpens(a.Vault, wearer(n), record) {
			t.Errorf("the old design of wearer %d can still be decrypted", n)
		}
	}
	awaitDesign(t, b, kept, "new")
	awaitDesign(t, b, moved, "old design")
	awaitDesign(t, b, erased, "")
	want(t, "a design by an erased wearer", setDesign(t, b, erased, "late"), vault.ErrEnded)

	record := designRecord(a.Vault, wearer(kept))
	_, err := a.Clear(t.Context(), now)
	want(t, "clear", err, nil)
	if done := rotate(t, a); done.Reencrypted[designstore.Prefix] != 0 || designOpens(a.Vault, wearer(kept), record) {
		t.Errorf("a design survived Clear: %+v", done)
	}
	awaitDesign(t, b, kept, "")
}

// TestPrintOnBadge changes the choice and the design concurrently at two gateways.
func TestPrintOnBadge(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	choose := func(wanted bool) error {
		return insist(t, func() error { return designstore.SetPrintOnBadge(t.Context(), a.Vault, wearer(1), wanted) })
	}
	expect := func(design string, wanted bool) {
		t.Helper()
		want(t, "catch up", insist(t, func() error { return b.CatchUp(t.Context()) }), nil)
		if got, err := designstore.Get(b.Vault, wearer(1)); err != nil || string(got) != design || designstore.PrintOnBadge(b.Vault, wearer(1)) != wanted {
			t.Fatalf("got %q, %v, want %q and the choice %v", got, err, design, wanted)
		}
	}
	for i := range 11 {
		design, wanted := fmt.Sprint("design ", i/2), i%2 == 0
		var calls sync.WaitGroup
		calls.Go(func() { want(t, "set", setDesign(t, b, 1, design), nil) })
		calls.Go(func() { want(t, "choose", choose(wanted), nil) })
		calls.Wait()
		expect(design, wanted)
	}
	rotate(t, a)
	expect("design 5", true)
	a.roster.fold(func(r *roster) { r.erased[wearer(1)] = true })
	rotate(t, a)
	expect("", false)
	want(t, "a choice by an erased wearer", choose(true), vault.ErrEnded)
}
