package vault

import (
	"bytes"

	"pinfold/internal/domain/fact"
)

// ChangeKind says what a [Change] is about. The package of each kind of record declares its own values.
type ChangeKind string

// AccountChanged means that a session ended, or that a one-time code, an act or an invitation changed.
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

// Reports returns a function for [Kind.Changes] that reports the same kinds of change for every write and removal.
func Reports(kinds ...ChangeKind) func(key string, before, after Entry) []Change {
	changes := make([]Change, len(kinds))
	for i, kind := range kinds {
		changes[i].Kind = kind
	}
	return func(string, Entry, Entry) []Change { return changes }
}

// OnChange registers a function that is called for each change of a wearer's record, when this gateway's reads start to include it. Key
// rotation causes no calls. Call OnChange before [Vault.Run]. The function runs with the vault locked, so it must not block or call the
// vault.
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
