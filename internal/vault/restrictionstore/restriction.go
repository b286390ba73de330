// Package restrictionstore stores which accounts the help desk has hidden or suspended. Each is a record named "restriction.<wearer>".
//
// A restriction has its own record, so that a wearer cannot clear it by saving their card. The record is not encrypted. A gateway can
// therefore enforce the restriction without the vault key, and a restore keeps the restriction even if the vault key is lost.
package restrictionstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Prefix is the prefix of the record keys of restrictions.
const Prefix = "restriction."

const (
	// Changed is the kind of [vault.Change] that is reported when a wearer's restriction is set or removed.
	Changed vault.ChangeKind = "restriction"
	// SuspensionLifted is the kind of [vault.Change] that is reported when a wearer's suspension ends. It follows a [Changed] notification
	// for the same write.
	SuspensionLifted vault.ChangeKind = "suspension lifted"
	// SuspensionImposed is like [SuspensionLifted], for the start of a suspension.
	SuspensionImposed vault.ChangeKind = "suspension imposed"
)

// Kind describes restriction records to the vault. Each record is unencrypted and belongs to the restricted wearer.
var Kind = &vault.Kind{
	Name:     "restrictions",
	Prefix:   Prefix,
	Owner:    vault.WearerInKey(Prefix),
	NewIndex: func() vault.Index { return index{} },
	Changes: func(_ string, before, after vault.Entry) []vault.Change {
		if !after.Gone && restrictionIn(before.Value) == vault.Suspended && restrictionIn(after.Value) != vault.Suspended {
			return []vault.Change{{Kind: Changed}, {Kind: SuspensionLifted}}
		}
		if restrictionIn(before.Value) != vault.Suspended && restrictionIn(after.Value) == vault.Suspended {
			return []vault.Change{{Kind: Changed}, {Kind: SuspensionImposed}}
		}
		return []vault.Change{{Kind: Changed}}
	},
	Restore: vault.RestoreRules{All: restore},
}

// maxHistory is how many changes of one wearer's restriction are stored.
const maxHistory = 100

// Change is one change of a wearer's restriction, with the operator who made it and the time.
type Change struct {
	// Restriction is the wearer's new restriction.
	Restriction vault.Restriction
	// Operator is the name of the operator who made the change.
	Operator string
	// At is the time of the change.
	At fact.UnixMilli
}

// Key returns the record key under which the vault stores the wearer's restriction and its history.
func Key(w fact.WearerID) string { return Prefix + vault.Hex(w) }

// Get returns the wearer's restriction as this gateway last saw it, or [vault.Unrestricted] if they have none. It takes no lock and works
// while the vault is unavailable.
func Get(v *vault.Vault, w fact.WearerID) vault.Restriction {
	return cmp.Or(lastRestrictions(v)[w], vault.Unrestricted)
}

// Restricted returns the wearers who are hidden or suspended as far as this gateway has seen, in no particular order.
func Restricted(v *vault.Vault) []fact.WearerID {
	return slices.Collect(maps.Keys(lastRestrictions(v)))
}

// Any reports whether any wearer is hidden or suspended, as far as this gateway has seen.
func Any(v *vault.Vault) bool { return len(lastRestrictions(v)) > 0 }

// IsSuspended reports whether the wearer is suspended, as far as this gateway has seen. It takes no lock, so calling it during a read of
// the roster cannot deadlock.
func IsSuspended(v *vault.Vault, w fact.WearerID) bool { return Get(v, w) == vault.Suspended }

// Suspensions lets the gateway's core check whether a wearer is suspended, without depending on the vault. It wraps [IsSuspended] in a
// method.
type Suspensions struct {
	// Vault is the vault that holds the restrictions.
	Vault *vault.Vault
}

// Suspended reports whether the wearer is suspended, as [IsSuspended] does for s.Vault.
func (s Suspensions) Suspended(w fact.WearerID) bool { return IsSuspended(s.Vault, w) }

func lastRestrictions(v *vault.Vault) index { return v.Summary(Prefix).(index) }

// index holds the restrictions of hidden and suspended wearers.
type index map[fact.WearerID]vault.Restriction

func (x index) Add(key string, value []byte) {
	if w, r := wearerOf(key), restrictionIn(value); w != (fact.WearerID{}) && r != vault.Unrestricted {
		x[w] = r
	}
}

func (x index) Remove(key string, _ []byte) { delete(x, wearerOf(key)) }

func (x index) Summary() any { return maps.Clone(x) }

// wearerOf returns the wearer in a key, or zero if the key is malformed.
func wearerOf(key string) fact.WearerID { return vault.WearerInKey(Prefix)(key, nil).Wearer }

// restrictionIn returns the restriction in force in a record. One that this release cannot read hides the wearer.
func restrictionIn(value []byte) (r vault.Restriction) {
	record, err := decodeRestrictions(value)
	if err != nil || r.UnmarshalText([]byte(inForce(record))) != nil {
		return vault.Hidden
	}
	return r
}

func inForce(r *vaultv1.Restrictions) vault.Restriction {
	if history := r.GetHistory(); len(history) > 0 {
		return vault.Restriction(history[len(history)-1].GetRestriction())
	}
	return vault.Unrestricted
}

func decodeRestrictions(value []byte) (*vaultv1.Restrictions, error) {
	r := &vaultv1.Restrictions{}
	if err := proto.Unmarshal(value, r); err != nil {
		return &vaultv1.Restrictions{}, vault.Unreadable(err)
	}
	return r, nil
}

// History returns the changes to the wearer's restriction, oldest first. Only the latest 100 changes are stored. History does no I/O.
func History(v *vault.Vault, w fact.WearerID) (history []Change) {
	r, _ := decodeRestrictions(v.Get(Key(w)).Value) // a corrupt record has no history
	for _, c := range r.GetHistory() {
		history = append(history, Change{vault.Restriction(c.GetRestriction()), c.GetOperator(), fact.UnixMilli(c.GetTime())})
	}
	return history
}

// Set changes the wearer's restriction to c.Restriction, and returns once this gateway enforces the new restriction. It fails with
// [vault.ErrEnded] if the wearer was erased or [vault.Vault.Clear] has removed the record. It may also fail with [vault.ErrRetry].
//
// Set also appends the change to the withdrawals list, so that a restore applies it again. Normally Set appends first and then writes to
// the vault. If the change loosens the restriction, Set writes to the vault first, so that a restore never loosens a restriction because of
// a failed write.
//
// Set appends an entry even if the wearer already has the requested restriction. The list may hold an entry from an earlier call whose
// write failed, and a restore would otherwise apply that entry.
func Set(ctx context.Context, v *vault.Vault, w fact.WearerID, c Change) error {
	key := Key(w)
	return vault.WithBackoff.Do(ctx, key, func() error {
		if err := v.Admit(key, nil); err != nil {
			return err
		}
		e, err := v.Fetch(ctx, key)
		if err != nil {
			return err
		}
		if e.Gone {
			return fmt.Errorf("vault: %s: %w", key, vault.ErrEnded)
		}
		r, _ := decodeRestrictions(e.Value) // a corrupt record is replaced
		request := vault.Withdrawal{
			At: c.At, Epoch: v.Epoch, Kind: vault.RestrictionSet, Wearer: w,
			Restriction: vault.ListedRestriction{To: c.Restriction, By: c.Operator, Number: r.GetNumber() + 1},
		}
		return writeRestriction(ctx, v, r, e.Revision, request)
	})
}

// writeRestriction lists a request and applies it to the record that was read at the revision.
func writeRestriction(ctx context.Context, v *vault.Vault, r *vaultv1.Restrictions, revision uint64, request vault.Withdrawal) error {
	from, to := inForce(r), request.Restriction.To
	loosens := to != from && (to == vault.Unrestricted || from == vault.Suspended)
	applyRestriction(r, request)
	value, err := proto.Marshal(r)
	if err == nil && !loosens {
		err = v.Withdraw(ctx, request)
	}
	if err == nil {
		revision, err = v.Put(ctx, Key(request.Wearer), value, revision)
	}
	if err == nil && loosens {
		err = v.Withdraw(ctx, request)
	}
	if err != nil {
		return err
	}
	return v.Await(ctx, revision)
}

func applyRestriction(r *vaultv1.Restrictions, request vault.Withdrawal) {
	listed := request.Restriction
	r.SetEpoch(request.Epoch)
	r.SetNumber(listed.Number)
	if listed.To == inForce(r) {
		return
	}
	change := vaultv1.RestrictionChange_builder{Restriction: string(listed.To), Operator: listed.By, Time: int64(request.At)}
	history := append(r.GetHistory(), change.Build())
	r.SetHistory(history[max(0, len(history)-maxHistory):])
}
