package vault_test

import (
	"testing"

	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/notestore"
)

// TestOnChange checks records that a watch finds when it starts, records written later, and a rotation.
func TestOnChange(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	writer := start(t, nc)
	mustSet(t, writer, 1, 0, "card")
	changes := make(chan vault.Change, 100)
	start(t, nc, func(v *vault.Vault) { v.OnChange(func(c vault.Change) { changes <- c }) })
	next := func(want vault.Change) {
		t.Helper()
		until(t, "a change is reported", func() bool { return len(changes) > 0 })
		if got := <-changes; got != want {
			t.Fatalf("got %+v, want %+v", got, want)
		}
	}
	next(vault.Change{Kind: cardstore.Changed, Wearer: wearer(1)})
	mustNote(t, writer, 1, 2, "note")
	next(vault.Change{Kind: notestore.Changed, Wearer: wearer(1), About: wearer(2)})
	rotate(t, writer)
	mustSet(t, writer, 3, 0, "card")
	next(vault.Change{Kind: cardstore.Changed, Wearer: wearer(3)})
	writer.roster.fold(func(r *roster) { r.erased[wearer(3)] = true })
	want(t, "sweep", insist(t, func() error { return writer.Sweep(t.Context(), wearer(3)) }), nil)
	next(vault.Change{Kind: cardstore.Changed, Wearer: wearer(3)})
}
