package vault

import (
	"bytes"

	"pinfold/internal/domain/fact"
)

// ChangeKind identifies what a [Change] affects, such as a card or a session. Packages such as cardstore declare their own values.
type ChangeKind string

// AccountChanged is the kind of [Change] that is reported when a wearer's session ends, or when one of their one-time codes, their acts or
// their invitation changes.
const AccountChanged ChangeKind = "account"

// Change reports that one of a wearer's records was written or removed, at any gateway.
type Change struct {
	// Kind identifies what changed, such as the wearer's card or a session.
	Kind ChangeKind
	// Wearer owns the record, or owned it before the change.
	Wearer fact.WearerID
	// About is the friend that a changed note is about. It is zero for other changes.
	About fact.WearerID
	// Session is the session that was opened or renewed. It is zero for other changes.
	Session fact.SessionID
}

// Reports returns a function for [Kind.Changes] that sends the same notifications whenever a record is written or removed. For example,
// Reports(AccountChanged) always sends one [Change], whose Kind is AccountChanged.
func Reports(kinds ...ChangeKind) func(key string, before, after Entry) []Change {
	changes := make([]Change, len(kinds))
	for i, kind := range kinds {
		changes[i].Kind = kind
	}
	return func(string, Entry, Entry) []Change { return changes }
}

// OnChange sets f as the callback for changes to wearers' records. The vault calls f as soon as a change is visible on this gateway. A key
// rotation causes no calls. Call OnChange before [Vault.Run]. The callback runs with the vault's lock held, so it must not block or call
// the vault.
func (v *Vault) OnChange(f func(Change)) { v.onChange = f }

// notify reports the replacement of one record to its current and its previous wearer. The caller holds v.mu.
func (v *Vault) notify(key string, before, after Entry) {
	k := v.kinds.of(key)
	if v.onChange == nil || k.Changes == nil || before.Gone == after.Gone && bytes.Equal(before.Value, after.Value) {
		return
	}
	view := View{v.mem}
	wearer, previous := view.Wearer(key, after.Value), view.Wearer(key, before.Value) // a tombstone may not name its wearer
	if k.Bind != nil && previous == wearer && sameContent(before, after) {
		return
	}
	for _, c := range k.Changes(key, before, after) {
		if c.Wearer = wearer; wearer != (fact.WearerID{}) {
			v.onChange(c)
		}
		if c.Wearer = previous; previous != wearer && previous != (fact.WearerID{}) {
			v.onChange(c)
		}
	}
}

// notifyAll reports what changed while the watch was interrupted. The caller holds v.mu.
func (v *Vault) notifyAll(before, after *memory) {
	for key, e := range after.all {
		v.notify(key, before.get(key), e)
	}
	for key, e := range before.all {
		if after.get(key).Revision == 0 {
			v.notify(key, e, Entry{})
		}
	}
}

// sameContent reports whether two encrypted records have the same content, even if different keys protect it.
func sameContent(before, after Entry) bool {
	a, errA := DecodeEncrypted(before.Value)
	b, errB := DecodeEncrypted(after.Value)
	return errA == nil && errB == nil && before.Gone == after.Gone &&
		a.GetHidden() == b.GetHidden() && bytes.Equal(a.GetContent(), b.GetContent())
}
