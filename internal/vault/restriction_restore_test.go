package vault

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// TestRestoreOrdersRestrictions checks that the last request wins, whatever the gateways' clocks said.
func TestRestoreOrdersRestrictions(t *testing.T) {
	w := fact.WearerID{1}
	request := func(epoch uint32, number uint64, at fact.UnixMilli, to Restriction) Withdrawal {
		return Withdrawal{At: at, Epoch: epoch, Kind: RestrictionSet, Wearer: w, Restriction: ListedRestriction{To: to, Number: number}}
	}
	backedUp := &vaultv1.Restrictions{}
	applyRestriction(backedUp, request(1, 1, 10, Hidden))
	value, err := proto.Marshal(backedUp)
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		list []Withdrawal // in the order of their times
		want []Restriction
	}{
		"no list":                      {nil, []Restriction{Hidden}},
		"the loser of an earlier race": {[]Withdrawal{request(1, 1, 11, Suspended)}, []Restriction{Hidden}},
		"a slow clock":                 {[]Withdrawal{request(1, 3, 5, Unrestricted), request(1, 2, 20, Suspended)}, []Restriction{Hidden, Suspended, Unrestricted}},
		"a failed write, then another": {[]Withdrawal{request(1, 2, 20, Unrestricted), request(1, 2, 21, Hidden)}, []Restriction{Hidden, Unrestricted, Hidden}},
		"a later epoch":                {[]Withdrawal{request(2, 1, 5, Unrestricted), request(1, 2, 20, Suspended)}, []Restriction{Hidden, Suspended, Unrestricted}},
	} {
		r := restoring{roster: newLogRoster(), since: Since{Withdrawals: tt.list}}
		updates, err := r.restrictions([]Record{{restrictionKey(w), value}})
		if err != nil || len(updates) != 1 {
			t.Fatalf("%s: got %v, %v, want one record", name, updates, err)
		}
		restored, _ := decodeRestrictions(updates[0].value)
		var got []Restriction
		for _, c := range restored.GetHistory() {
			got = append(got, Restriction(c.GetRestriction()))
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
