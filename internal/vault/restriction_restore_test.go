package vault_test

import (
	"errors"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/restrictionstore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// TestRestoreOrdersRestrictions checks that the last request wins, whatever the gateways' clocks said.
func TestRestoreOrdersRestrictions(t *testing.T) {
	w := fact.WearerID{1}
	request := func(epoch uint32, number uint64, at fact.UnixMilli, to vault.Restriction) vault.Withdrawal {
		return vault.Withdrawal{At: at, Epoch: epoch, Kind: vault.RestrictionSet, Wearer: w, Restriction: vault.ListedRestriction{To: to, Number: number}}
	}
	key := restrictionstore.Key(w)
	backedUp, _, err := vault.PlanRestore(nil, vault.Since{Withdrawals: []vault.Withdrawal{request(1, 1, 10, vault.Hidden)}})
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		list []vault.Withdrawal // in the order of their times
		want []vault.Restriction
	}{
		"no list":                      {nil, []vault.Restriction{vault.Hidden}},
		"the loser of an earlier race": {[]vault.Withdrawal{request(1, 1, 11, vault.Suspended)}, []vault.Restriction{vault.Hidden}},
		"a slow clock":                 {[]vault.Withdrawal{request(1, 3, 5, vault.Unrestricted), request(1, 2, 20, vault.Suspended)}, []vault.Restriction{vault.Hidden, vault.Suspended, vault.Unrestricted}},
		"a failed write, then another": {[]vault.Withdrawal{request(1, 2, 20, vault.Unrestricted), request(1, 2, 21, vault.Hidden)}, []vault.Restriction{vault.Hidden, vault.Unrestricted, vault.Hidden}},
		"a later epoch":                {[]vault.Withdrawal{request(2, 1, 5, vault.Unrestricted), request(1, 2, 20, vault.Suspended)}, []vault.Restriction{vault.Hidden, vault.Suspended, vault.Unrestricted}},
	} {
		values, _, err := vault.PlanRestore([]vault.Record{{Key: key, Value: backedUp[key]}}, vault.Since{Withdrawals: tt.list})
		restored := &vaultv1.Restrictions{}
		if err := errors.Join(err, proto.Unmarshal(values[key], restored)); err != nil || len(values) != 1 {
			t.Fatalf("%s: got %v, %v, want one record", name, values, err)
		}
		var got []vault.Restriction
		for _, c := range restored.GetHistory() {
			got = append(got, vault.Restriction(c.GetRestriction()))
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
