package vault

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// restoredInvitation is an invitation from a backup.
type restoredInvitation struct {
	Invitation
	record *vaultv1.Card // encrypted under the new key; nil if its key is lost
}

// invitations returns the invitation records of the new vault, and adds the keys of the removed ones to r.ended. It also updates
// their codes.
func (r *restoring) invitations(records []Record, codes map[string]*restoredCode) ([]update, error) {
	all, err := r.backedUpInvitations(records)
	if err != nil {
		return nil, err
	}
	r.applyListedReplacements(all, codes)
	r.applyListedJoins(all, codes)
	r.updateInvitationCodes(all, codes)
	var updates []update
	for id, i := range all {
		switch {
		case r.ended[id.key()]:
			r.done.LeftOut++
		case i.record == nil:
			r.done.InvitationsLost++
		default:
			r.done.Invitations++
			i.storeState(i.record)
			value, err := proto.Marshal(i.record)
			if err != nil {
				return nil, fmt.Errorf("vault: restore %s: %w", id.key(), err)
			}
			updates = append(updates, update{key: id.key(), value: value})
		}
	}
	return updates, nil
}

// updateInvitationCodes voids the codes whose invitation was removed or has another code. If an invitation is lost, its codes are detached:
// a printed slip keeps working, and importing any of the codes again recreates the invitation.
func (r *restoring) updateInvitationCodes(all map[InvitationID]*restoredInvitation, codes map[string]*restoredCode) {
	latest := map[InvitationID]string{}
	for key, c := range codes {
		if i := all[c.Invitation]; i != nil {
			latest[c.Invitation] = i.code
		} else if !c.revoked || latest[c.Invitation] == "" {
			latest[c.Invitation] = key
		}
	}
	for key, c := range codes {
		if c.Invitation == (InvitationID{}) {
			continue
		}
		i, removed := all[c.Invitation], r.ended[c.Invitation.key()]
		c.void = c.void || removed || latest[c.Invitation] != key
		if !removed && (i == nil || i.record == nil) {
			c.message.SetInvitation(nil)
			c.message.SetLatest(codeHash(latest[c.Invitation]))
		}
	}
}

// WithoutAbandonedJoins drops the spends of invitation codes whose join never finished: the code was replaced, and a later one spent.
func WithoutAbandonedJoins(list []Withdrawal) []Withdrawal {
	revoked, invitations, joined := map[string]bool{}, map[string]InvitationID{}, map[InvitationID]bool{}
	for _, w := range list {
		revoked[w.Code.key] = revoked[w.Code.key] || w.Kind == CodeRevoked
	}
	for _, w := range list {
		if c, _, err := decodeCode([]byte(w.Code.record)); w.Kind == CodeSpent && err == nil && c.Invitation != (InvitationID{}) {
			invitations[w.Code.key] = c.Invitation
			joined[c.Invitation] = joined[c.Invitation] || !revoked[w.Code.key]
		}
	}
	return slices.DeleteFunc(slices.Clone(list), func(w Withdrawal) bool {
		return w.Kind == CodeSpent && revoked[w.Code.key] && joined[invitations[w.Code.key]]
	})
}

func (r *restoring) backedUpInvitations(records []Record) (map[InvitationID]*restoredInvitation, error) {
	all := map[InvitationID]*restoredInvitation{}
	for _, one := range records {
		if !one.IsInvitation() {
			continue
		}
		i, record, err := decodeInvitation(one.Key, one.Value)
		if err != nil {
			return nil, fmt.Errorf("vault: restore %s: %w", one.Key, err)
		}
		if r.reencrypt(one.Key, record) == nil {
			record = nil
		}
		all[i.ID] = &restoredInvitation{Invitation: i, record: record}
	}
	return all, nil
}

// applyListedReplacements gives invitations the codes with which imports have replaced theirs since the backup, because those links may
// have been sent. It drops the details, which may be a previous ticket holder's. The next import stores them again.
func (r *restoring) applyListedReplacements(all map[InvitationID]*restoredInvitation, codes map[string]*restoredCode) {
	for id, i := range all {
		for old := codes[i.code]; old != nil && old.replacement != "" && old.Use == (Use{}); old = codes[i.code] {
			next := old.replacement
			if codes[next] == nil {
				c := &restoredCode{Code: old.Code, message: proto.CloneOf(old.message)}
				c.Revoked = false
				c.message.SetCancelled(false)
				c.message.SetMovable(false)
				c.message.SetReplaces(codeHash(i.code))
				codes[next] = c
			}
			i.code, old.replacement = next, ""
			if i.record != nil {
				r.v.sealCard(slot{name: id.key()}, i.record, i.record.GetVersion()+1, nil, r.to)
			}
		}
	}
}

// applyListedJoins links invitations to the wearers who joined since the backup, and removes those of erased wearers.
func (r *restoring) applyListedJoins(all map[InvitationID]*restoredInvitation, codes map[string]*restoredCode) {
	for _, w := range r.since.Withdrawals {
		c := codes[w.Code.key]
		if w.Kind != CodeSpent || c.Invitation == (InvitationID{}) {
			continue
		}
		if r.roster.Erased(w.Wearer) {
			r.ended[c.Invitation.key()] = true
		}
		// A reissued code may have been spent since. A revoked one counts only if the invitation has no other.
		if i := all[c.Invitation]; i != nil && (!c.revoked || i.code == w.Code.key) {
			i.code, i.Wearer, i.Claimed = w.Code.key, w.Wearer, w.At
		}
	}
	for id, i := range all {
		if i.Wearer != (fact.WearerID{}) && r.roster.Erased(i.Wearer) {
			r.ended[id.key()] = true
		}
	}
}
