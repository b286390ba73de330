package vault_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
)

// TestRestoreAbandonedPlaces passes a place from pin 1 to pin 2, and back. Only its last holder can have joined.
func TestRestoreAbandonedPlaces(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	var backup []vault.Record
	for turn, n := range []byte{1, 2, 1} {
		var place codestore.Place
		if places, _ := codestore.PlacesAfter(g.Vault, 0); turn > 0 {
			place = places[0]
		}
		at := now.Add(time.Duration(turn) * 2 * time.Minute)
		want(t, "take", insist(t, func() error {
			return codestore.TakePlace(t.Context(), g.Vault, place, spender(n), at, at.Add(time.Minute))
		}), nil)
		invite(t, g, newInvitation(fmt.Sprint(turn)))
		places, next := codestore.PlacesAfter(g.Vault, place.Revision)
		if len(places) != 1 || places[0].Pin != pin(n) {
			t.Fatalf("turn %d: got the places %v, want that of pin %d", turn, places, n)
		}
		if again, _ := codestore.PlacesAfter(g.Vault, places[0].Revision); len(again) > 0 || next <= places[0].Revision {
			t.Errorf("turn %d: got %v and revision %d after an invitation, want no place", turn, again, next)
		}
		list, err := vault.ReadWithdrawals(g.list)
		want(t, "read", err, nil)
		replayed := invitationstore.WithoutAbandonedJoins(list)
		if len(replayed) == 0 || slices.ContainsFunc(replayed, func(w vault.Withdrawal) bool { return w.Pin != pin(n) }) {
			t.Errorf("turn %d: got %v, want only the joins of pin %d", turn, replayed, n)
		}
		key := list[0].Code.Key
		values, _, err := vault.PlanRestore(backup, vault.Since{Withdrawals: list})
		want(t, "restore", err, nil)
		if c, _, err := codestore.Decode(values[key]); err != nil || c.Spender != pin(n) || c.Revoked {
			t.Errorf("turn %d: got %+v, %v, want the place of pin %d", turn, c, err, n)
		}
		backup = []vault.Record{{Key: key, Value: values[key]}}
	}
}
