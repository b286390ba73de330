package badgestore

import (
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/badge"
	"pinfold/internal/vault"
)

// FuzzRecord checks that a record that can be read as a badge survives being written again.
func FuzzRecord(f *testing.F) {
	b := newBadge(badge.ID{1}, vault.InvitationID{2}, fact.WearerID{3}, 4)
	value, err := b.encode()
	if err != nil {
		f.Fatal(err)
	}
	f.Add(Key(b.ID), value)
	f.Fuzz(func(t *testing.T, key string, value []byte) {
		b, err := decodeBadge(key, value)
		if err != nil {
			return
		}
		written, _ := b.encode()
		if again, err := decodeBadge(Key(b.ID), written); err != nil || again.Badge != b.Badge || again.disabled != b.disabled {
			t.Errorf("got %+v, %v, want %+v", again, err, b)
		}
	})
}
