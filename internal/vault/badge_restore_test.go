package vault_test

import (
	"bytes"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/badge"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// TestRestoreListedBadges applies withdrawals in both orders, because the gateways' clocks may differ. The backup has the badge as a
// blank, or lacks it.
func TestRestoreListedBadges(t *testing.T) {
	id, secret := badge.NewID(), bytes.Repeat([]byte{7}, 16)
	key := badgestore.Key(id)
	blank, err := proto.Marshal(vaultv1.Badge_builder{Made: 1, Secret: secret}.Build())
	if err != nil {
		t.Fatal(err)
	}
	line := func(kind vault.WithdrawalKind, w fact.WearerID) vault.Withdrawal {
		return vault.Withdrawal{At: 2, Epoch: 1, Kind: kind, Badge: vault.ListedBadge(id), Wearer: w}
	}
	var none fact.WearerID
	owner := wearer(1)
	claim := line(vault.BadgeAssigned, owner)
	for name, tt := range map[string]struct {
		other vault.Withdrawal
		want  string
	}{
		"issued as a blank": {line(vault.BadgeAssigned, none), "claimed"},
		"claimed again":     {claim, "claimed"},
		"claimed by two":    {line(vault.BadgeAssigned, wearer(2)), "disabled"},
		"disabled":          {line(vault.BadgeDisabled, none), "disabled"},
		"Games finished":    {line(vault.BadgeRemoved, none), "removed"},
	} {
		for _, list := range [][]vault.Withdrawal{{claim, tt.other}, {tt.other, claim}} {
			for _, backup := range [][]vault.Record{nil, {{Key: key, Value: blank}}} {
				values, removed, err := vault.PlanRestore(backup, vault.Since{Withdrawals: list})
				if err != nil || removed[key] != (tt.want == "removed") || removed[key] != (len(values) == 0) {
					t.Fatalf("%s: got %d records, %v, want the badge %s", name, len(values), err, tt.want)
				}
				for _, value := range values {
					b := &vaultv1.Badge{}
					err := proto.Unmarshal(value, b)
					if err != nil || b.GetDisabled() != (tt.want == "disabled") || !b.GetDisabled() && !bytes.Equal(b.GetWearer(), owner[:]) {
						t.Errorf("%s: got %v, %v, want it %s", name, b, err, tt.want)
					}
					if backup != nil && !bytes.Equal(b.GetSecret(), secret) {
						t.Errorf("%s: the secret of the nonces changed", name)
					}
				}
			}
		}
	}
}
