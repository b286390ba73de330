package vault

import (
	"bytes"
	"strings"

	"pinfold/internal/domain/fact"
)

// ChangeKind identifies the kind of record that changed.
type ChangeKind int

// The kinds of Change.
const (
	CardChanged    ChangeKind = iota
	NoteChanged               // Change.About is set
	SessionUsed               // a session was opened or renewed; Change.Session is set
	AccountChanged            // a session ended, or a code, act or invitation changed
	DesignChanged
	BadgeChanged      // one of the wearer's badges was created, claimed, disabled or removed
	InvitationChanged // follows the AccountChanged for an invitation
	RestrictionChanged
	SuspensionLifted // follows the RestrictionChanged
)

// Change reports that one of a wearer's records was written or removed, at any gateway.
type Change struct {
	Kind    ChangeKind
	Wearer  fact.WearerID
	About   fact.WearerID
	Session fact.SessionID
}

// OnChange registers a function that receives each change as it becomes readable. Key rotation causes no changes. Call OnChange
// before Run. The function runs with the vault locked, so it must not block or call the vault.
func (v *Vault) OnChange(f func(Change)) { v.onChange = f }

// HasEnded reports whether this gateway has seen the session's tombstone. A tombstone is final, so the vault need not be ready.
func (v *Vault) HasEnded(id fact.SessionID) bool { return v.held(sessionKey(id)).gone }

// notify reports the replacement of one record. The caller holds v.mu.
func (v *Vault) notify(key string, before, after entry) {
	if v.onChange == nil || before.gone == after.gone && bytes.Equal(before.value, after.value) {
		return
	}
	previous, _, _ := concerns(key, before.value) // a tombstone does not name its wearer
	wearer, _, session := concerns(key, after.value)
	switch {
	case strings.HasPrefix(key, phonesPrefix), strings.HasPrefix(key, complaintPrefix):
		return
	case strings.HasPrefix(key, restrictionPrefix):
		v.notifyWearers(Change{Kind: RestrictionChanged}, wearer, wearer)
		if !after.gone && restrictionIn(before.value) == Suspended && restrictionIn(after.value) != Suspended {
			v.notifyWearers(Change{Kind: SuspensionLifted}, wearer, wearer)
		}
		return
	case strings.HasPrefix(key, badgePrefix):
		v.notifyWearers(Change{Kind: BadgeChanged}, v.mem.badgeOwner(key, after.value), v.mem.badgeOwner(key, before.value))
		return
	}
	at, err := slotOf(key)
	if err == nil && previous == wearer && sameContent(before, after) {
		return
	}
	c := Change{Kind: AccountChanged}
	switch {
	case strings.HasPrefix(key, cardPrefix):
		c.Kind = CardChanged
	case strings.HasPrefix(key, designPrefix):
		c.Kind = DesignChanged
	case at.isNote():
		c.Kind, c.About = NoteChanged, at.about
	case session != fact.SessionID{}:
		c.Kind, c.Session = SessionUsed, session
	}
	v.notifyWearers(c, wearer, previous)
	if strings.HasPrefix(key, invitationPrefix) {
		v.notifyWearers(Change{Kind: InvitationChanged}, wearer, previous)
	}
}

// notifyWearers reports the change for the record's current and previous wearer. Either may be zero.
func (v *Vault) notifyWearers(c Change, wearer, previous fact.WearerID) {
	if c.Wearer = wearer; wearer != (fact.WearerID{}) {
		v.onChange(c)
	}
	if c.Wearer = previous; previous != wearer && previous != (fact.WearerID{}) {
		v.onChange(c)
	}
}

// notifyAll reports what changed while the watch was interrupted. The caller holds v.mu.
func (v *Vault) notifyAll(before, after *memory) {
	for key, e := range after.entries {
		v.notify(key, before.entries[key], e)
	}
	for key, e := range before.entries {
		if _, kept := after.entries[key]; !kept {
			v.notify(key, e, entry{})
		}
	}
}

// sameContent reports whether two encrypted records have the same content, even if different keys protect it.
func sameContent(before, after entry) bool {
	a, _, errA := decodeCard(before.value)
	b, _, errB := decodeCard(after.value)
	return errA == nil && errB == nil && before.gone == after.gone &&
		a.GetHidden() == b.GetHidden() && bytes.Equal(a.GetContent(), b.GetContent())
}
