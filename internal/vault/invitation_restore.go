package vault

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// restoredInvitation is an invitation from a backup.
type restoredInvitation struct {
	Invitation
	record *vaultv1.Card // encrypted under the new key; nil if its key is lost
}

// invitations returns the invitation records of the new vault, and adds the keys of the removed ones to r.ended. It also updates
// the codes. A code is void if its invitation was removed or has another code. If its invitation is lost, the code stays valid and is
// detached, so that a printed slip keeps working and importing it again stores the details again.
func (r *restoring) invitations(records []Record, codes map[string]*restoredCode) ([]update, error) {
	all, err := r.backedUpInvitations(records)
	if err != nil {
		return nil, err
	}
	r.applyListedJoins(all, codes)
	for key, c := range codes {
		if c.Invitation == (InvitationID{}) {
			continue
		}
		i := all[c.Invitation]
		c.void = c.void || r.ended[c.Invitation.key()] || i != nil && i.code != key
		if (i == nil || i.record == nil) && !r.ended[c.Invitation.key()] {
			c.message.SetInvitation(nil)
		}
	}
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
