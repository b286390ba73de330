package staffstore

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const prefix = "staff."

// Kind describes the staff's records to the vault.
var Kind = &vault.Kind{
	Name:     "staff members",
	Prefix:   prefix,
	NewIndex: func() vault.Index { return index{} },
	Restore:  vault.RestoreRules{All: restore},
	Clear:    vault.ClearRules{Keep: true},
}

func keyOf(id access.TokenID) string { return prefix + id.String() }

// withdrawal returns an entry for the withdrawals list, which holds no people's names.
func withdrawal(v *vault.Vault, kind vault.WithdrawalKind, m Member, at fact.UnixMilli) (vault.Withdrawal, error) {
	r := proto.CloneOf(m.Staff)
	r.SetLabel("")
	r.SetRenewals(nil)
	value, err := proto.Marshal(r)
	return vault.Withdrawal{At: at, Epoch: v.Epoch, Kind: kind, Staff: vault.ListedStaff(value)}, err
}

// listEnrolment records that a link is spent. It follows the write to the bucket, so the list never has a key that lost a race.
func listEnrolment(v *vault.Vault, m Member) error {
	entry, err := withdrawal(v, vault.StaffEnrolled, m, fact.UnixMilli(m.GetEnrolled()))
	if err != nil {
		return err
	}
	return v.WithdrawOnce(keyOf(m.ID()), entry)
}

// merge adds what another copy of the record has withdrawn. It never restores access, so the order of the copies does not matter.
func (m Member) merge(other Member) {
	switch {
	case !other.Used():
	case !m.Used():
		m.SetKey(other.GetKey())
		m.SetEnrolled(other.GetEnrolled())
	case !slices.Equal(m.GetKey(), other.GetKey()): // an earlier restore lacked a list, and the link was used again
		m.SetLapsed(true)
	}
	m.SetSignedOut(m.GetSignedOut() || other.GetSignedOut())
	if other.GetRevocations() >= m.GetRevocations() {
		m.SetRevocations(other.GetRevocations())
		m.SetVoidImports(other.GetVoidImports())
	}
}

// restore merges the backup's records with the withdrawals. If those may be incomplete, every enrolment lapses. So does every earlier
// link, because a signed link that was used after the backup has left no record.
func restore(r *vault.Restoring) error {
	copies := slices.Clone(r.Records(prefix))
	for _, w := range r.Since.Withdrawals {
		if w.Staff != "" {
			copies = append(copies, vault.Record{Key: "a withdrawal", Value: []byte(w.Staff)})
		}
	}
	all := map[access.TokenID]Member{}
	for _, one := range copies {
		record, err := vault.DecodeStaff(one.Value)
		if err != nil {
			return fmt.Errorf("vault: restore %s: %w", one.Key, err)
		}
		m := Member{record}
		if first, found := all[m.ID()]; found {
			first.merge(m)
		} else {
			all[m.ID()] = m
		}
	}
	if r.Since.Incomplete {
		var zero access.TokenID
		all[zero] = Member{vaultv1.Staff_builder{Id: zero[:], Created: int64(r.Since.Now)}.Build()}
	}
	for id, m := range all {
		m.SetLapsed(m.GetLapsed() || r.Since.Incomplete)
		value, err := proto.Marshal(m.Staff)
		if err != nil {
			return fmt.Errorf("vault: restore %s: %w", keyOf(id), err)
		}
		r.Put(keyOf(id), value)
	}
	return nil
}
