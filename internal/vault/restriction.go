package vault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// A wearer's restriction is the record restriction.<wearer>. It is separate from the card, so that setting the card cannot clear it.
// It is not encrypted, so that it applies while a gateway has no keys and survives a restore whose key is lost.

// maxHistory is how many changes of one wearer's restriction are stored.
const maxHistory = 100

// Restriction is what the help desk has imposed on an account.
type Restriction string

// The restrictions, as records and the withdrawals list spell them.
const (
	Unrestricted Restriction = "none"
	Hidden       Restriction = "hidden"
	Suspended    Restriction = "suspended"
)

// UnmarshalText accepts only known restrictions.
func (r *Restriction) UnmarshalText(text []byte) error {
	if *r = Restriction(text); *r != Unrestricted && *r != Hidden && *r != Suspended {
		return fmt.Errorf("restriction %.80q: want none, hidden or suspended", text)
	}
	return nil
}

// RestrictionChange records who changed a restriction.
type RestrictionChange struct {
	Restriction Restriction
	Operator    string
	At          fact.UnixMilli
}

// ListedRestriction is a request to set a restriction, in the withdrawals list.
type ListedRestriction struct {
	To     Restriction `json:"to"`
	By     string      `json:"by"`     // the operator
	Number uint64      `json:"number"` // counts the requests about one wearer
}

func restrictionKey(w fact.WearerID) string { return restrictionPrefix + idText(w) }

// Restriction returns the wearer's last known restriction. It takes no lock and works while the vault is unavailable.
func (v *Vault) Restriction(w fact.WearerID) Restriction {
	return cmp.Or(v.lastRestrictions()[w], Unrestricted)
}

// Restricted returns the wearers who are hidden or suspended.
func (v *Vault) Restricted() []fact.WearerID { return slices.Collect(maps.Keys(v.lastRestrictions())) }

// HasRestrictions reports whether any wearer is hidden or suspended, by the last known state.
func (v *Vault) HasRestrictions() bool { return len(v.lastRestrictions()) > 0 }

// Suspended reports whether the wearer is suspended, by the last known state. It takes no lock, so it may be called during a query of
// the roster.
func (v *Vault) Suspended(w fact.WearerID) bool { return v.Restriction(w) == Suspended }

func (v *Vault) lastRestrictions() map[fact.WearerID]Restriction {
	if all := v.restrictions.Load(); all != nil {
		return *all
	}
	return nil
}

// publishRestrictions replaces the copy that is read without a lock. The caller holds v.mu.
func (v *Vault) publishRestrictions(m *memory) {
	all := maps.Clone(m.restrictions)
	v.restrictions.Store(&all)
}

// indexRestriction notes or forgets the restriction in a record.
func (m *memory) indexRestriction(key string, wearer fact.WearerID, value []byte, there bool) {
	if !strings.HasPrefix(key, restrictionPrefix) {
		return
	}
	delete(m.restrictions, wearer)
	if r := restrictionIn(value); there && r != Unrestricted {
		m.restrictions[wearer] = r
	}
}

// restrictionIn returns the restriction in force in a record. One that this release cannot read hides the wearer.
func restrictionIn(value []byte) (r Restriction) {
	record, err := decodeRestrictions(value)
	if err != nil || r.UnmarshalText([]byte(inForce(record))) != nil {
		return Hidden
	}
	return r
}

func inForce(r *vaultv1.Restrictions) Restriction {
	if history := r.GetHistory(); len(history) > 0 {
		return Restriction(history[len(history)-1].GetRestriction())
	}
	return Unrestricted
}

func decodeRestrictions(value []byte) (*vaultv1.Restrictions, error) {
	r := &vaultv1.Restrictions{}
	if err := proto.Unmarshal(value, r); err != nil {
		return &vaultv1.Restrictions{}, unreadable(err)
	}
	return r, nil
}

// RestrictionHistory returns the latest changes of the wearer's restriction, oldest first.
func (v *Vault) RestrictionHistory(w fact.WearerID) (history []RestrictionChange) {
	r, _ := decodeRestrictions(v.held(restrictionKey(w)).value) // a corrupt record has no history
	for _, c := range r.GetHistory() {
		history = append(history, RestrictionChange{Restriction(c.GetRestriction()), c.GetOperator(), fact.UnixMilli(c.GetTime())})
	}
	return history
}

// Restrict sets the wearer's restriction, and returns once this gateway applies it. It fails with ErrEnded if the wearer was erased or
// the vault was cleared, or with ErrRetry.
//
// A request that loosens the restriction is listed after its write, so that a restore cannot apply one that failed. Any other is listed
// before. A request that changes nothing is listed too, so that after a restore it outranks an earlier request whose write failed.
func (v *Vault) Restrict(ctx context.Context, w fact.WearerID, c RestrictionChange) error {
	key := restrictionKey(w)
	for try := range tries {
		if try > 0 && !conflictBackoff.Wait(ctx, try-1) {
			break
		}
		if err := v.admit(key, nil); err != nil {
			return err
		}
		e, err := v.look(ctx, key)
		if err != nil {
			return err
		}
		if e.gone {
			return fmt.Errorf("vault: %s: %w", key, ErrEnded)
		}
		r, _ := decodeRestrictions(e.value) // a corrupt record is replaced
		request := Withdrawal{
			At: c.At, Epoch: v.Epoch, Kind: RestrictionSet, Wearer: w,
			Restriction: ListedRestriction{To: c.Restriction, By: c.Operator, Number: r.GetNumber() + 1},
		}
		if err := v.writeRestriction(ctx, r, e.revision, request); !errors.Is(err, errConflict) {
			return err
		}
	}
	return fmt.Errorf("%w: %s: too many write conflicts", ErrRetry, key)
}

// writeRestriction lists a request and applies it to the record that was read at the revision.
func (v *Vault) writeRestriction(ctx context.Context, r *vaultv1.Restrictions, revision uint64, request Withdrawal) error {
	list := func() error {
		if err := v.Withdrawals.Append(request); err != nil {
			return fmt.Errorf("%w: %w", ErrRetry, err)
		}
		return nil
	}
	from, to := inForce(r), request.Restriction.To
	loosens := to != from && (to == Unrestricted || from == Suspended)
	applyRestriction(r, request)
	value, err := proto.Marshal(r)
	if err == nil && !loosens {
		err = list()
	}
	if err == nil {
		revision, err = v.put(ctx, restrictionKey(request.Wearer), value, revision)
	}
	if err == nil && loosens {
		err = list()
	}
	if err != nil {
		return err
	}
	return v.brought(ctx, revision)
}

func applyRestriction(r *vaultv1.Restrictions, request Withdrawal) {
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

// restrictions returns the restriction records of the new vault: those of the backup, with the later requests applied. It keeps the
// restriction of a wearer whom the log has lost, because they can join again with the same id.
func (r *restoring) restrictions(records []Record) (updates []update, err error) {
	all := map[fact.WearerID]*vaultv1.Restrictions{}
	for _, one := range records {
		if w, _, _ := concerns(one.Key, one.Value); one.isRestriction() && w != (fact.WearerID{}) {
			all[w], _ = decodeRestrictions(one.Value) // the list rebuilds a corrupt record
		}
	}
	later := slices.DeleteFunc(slices.Clone(r.since.Withdrawals), func(w Withdrawal) bool {
		stored := all[w.Wearer]
		return w.Kind != RestrictionSet || cmp.Or(cmp.Compare(w.Epoch, stored.GetEpoch()), cmp.Compare(w.Restriction.Number, stored.GetNumber())) <= 0
	})
	slices.SortStableFunc(later, func(a, b Withdrawal) int {
		return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Restriction.Number, b.Restriction.Number))
	})
	for _, w := range later {
		if all[w.Wearer] == nil {
			all[w.Wearer] = &vaultv1.Restrictions{}
		}
		applyRestriction(all[w.Wearer], w)
	}
	for w, record := range all {
		if r.roster.Erased(w) {
			continue
		}
		value, err := proto.Marshal(record)
		if err != nil {
			return nil, err
		}
		if inForce(record) != Unrestricted {
			r.done.Restrictions++
		}
		updates = append(updates, update{key: restrictionKey(w), value: value})
	}
	return updates, nil
}
