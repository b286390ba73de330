package restrictionstore

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// restore applies the requests that are newer than the backup to its restrictions. It keeps the
// restriction of a wearer whom the log has lost, because they can join again with the same id.
func restore(r *vault.Restoring) error {
	all := map[fact.WearerID]*vaultv1.Restrictions{}
	for _, one := range r.Records(Prefix) {
		if w := wearerOf(one.Key); w != (fact.WearerID{}) {
			all[w], _ = decodeRestrictions(one.Value) // the list rebuilds a corrupt record
		}
	}
	later := slices.DeleteFunc(slices.Clone(r.Since.Withdrawals), func(w vault.Withdrawal) bool {
		stored := all[w.Wearer]
		return w.Kind != vault.RestrictionSet ||
			cmp.Or(cmp.Compare(w.Epoch, stored.GetEpoch()), cmp.Compare(w.Restriction.Number, stored.GetNumber())) <= 0
	})
	slices.SortStableFunc(later, func(a, b vault.Withdrawal) int {
		return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Restriction.Number, b.Restriction.Number))
	})
	for _, w := range later {
		if all[w.Wearer] == nil {
			all[w.Wearer] = &vaultv1.Restrictions{}
		}
		applyRestriction(all[w.Wearer], w)
	}
	for w, record := range all {
		if r.Erased(w) {
			continue
		}
		value, err := proto.Marshal(record)
		if err != nil {
			return err
		}
		if inForce(record) != vault.Unrestricted {
			r.Result.Restrictions++
		}
		r.Put(Key(w), value)
	}
	return nil
}
