package vault

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// codesMarker is the key of an empty record in every backup that includes the codes. It is never written to a vault.
const codesMarker = "codes"

// restoredCode is what a backup and the withdrawals lists together know about one code.
type restoredCode struct {
	Code
	message *vaultv1.Code
	usable  bool // it was unused and not expired in the backup
	lost    bool // its redemption is missing from the backup's log
	void    bool
	revoked bool // a withdrawals list revokes it

	replacement string // the key of the code with which an import replaced it
}

// codes returns the code and invitation records of the new vault. A void code is stored as revoked, so that it stays void after a second restore
// whose lists no longer have the reason.
func (r *restoring) codes(records []Record) ([]update, error) {
	all, err := r.backedUpCodes(records)
	if err != nil {
		return nil, err
	}
	retired := map[fact.PinID]bool{} // includes pins that the log does not know
	for _, w := range r.since.Withdrawals {
		if w.Kind == PinRetired {
			retired[w.Pin] = true
		}
	}
	if err := r.applyListedCodes(all, retired); err != nil {
		return nil, err
	}
	updates, err := r.invitations(records, all)
	if err != nil {
		return nil, err
	}
	for key, c := range all {
		void := c.void || r.v.Void(c.Code) || retired[c.Issuer] || r.since.Incomplete && c.Kind != CodeGuest
		switch {
		case !c.usable && !c.lost:
		case void:
			r.done.CodesVoid++
		case c.Use != Use{}:
			r.done.CodesSpent++
		default:
			r.done.Codes++
		}
		if r.roster.Erased(c.Wearer) {
			continue
		}
		c.message.SetRevoked(void)
		if c.Use != (Use{}) { // the account may look new only because its taps, pins or recovery code are lost
			c.message.SetMovable(false)
		}
		value, err := proto.Marshal(c.message)
		if err != nil {
			return nil, fmt.Errorf("vault: restore %s: %w", key, err)
		}
		updates = append(updates, update{key: key, value: value})
	}
	return updates, nil
}

func (r *restoring) backedUpCodes(records []Record) (map[string]*restoredCode, error) {
	all := map[string]*restoredCode{}
	r.done.CodesNotStored = true
	for _, one := range records {
		if one.Key == codesMarker {
			r.done.CodesNotStored = false
		}
		if !one.IsCode() {
			continue
		}
		c, message, err := decodeCode(one.Value)
		if err != nil {
			return nil, fmt.Errorf("vault: restore %s: %w", one.Key, err)
		}
		all[one.Key] = &restoredCode{Code: c, message: message, usable: c.Use == Use{} && !c.Revoked && c.Ends > r.since.Now}
	}
	return all, nil
}

// applyListedCodes applies the spends and revocations, and adds the codes that the backup lacks. The order of the entries does not
// matter, because the gateways' clocks may differ.
func (r *restoring) applyListedCodes(all map[string]*restoredCode, retired map[fact.PinID]bool) error {
	for _, w := range r.since.Withdrawals {
		if w.Kind != CodeSpent && w.Kind != CodeRevoked {
			continue
		}
		listed, message, err := decodeCode([]byte(w.Code.record))
		if err != nil {
			return fmt.Errorf("vault: restore %s: %w", w.Code.key, err)
		}
		c := all[w.Code.key]
		if c == nil {
			c = &restoredCode{Code: listed, message: message}
			all[w.Code.key] = c
		}
		addRecognition(c.message, message.GetRecognition())
		if w.Kind == CodeRevoked {
			c.void, c.revoked = true, true
			if hash := message.GetReplacement(); len(hash) == len(c.latest) {
				c.replacement = codePrefix + idText([16]byte(hash))
			}
			c.message.SetReplacement(nil)
			continue
		}
		if c.Use == (Use{}) {
			c.Use = listed.Use
			c.message.SetUse(listed.Use[:])
			c.message.SetJoined(message.GetJoined())
			c.message.SetSpender(w.Pin[:])
		}
		// Two keys can have spent one code, if an earlier restore lacked a list.
		c.void = c.void || c.Use != listed.Use || retired[w.Pin] || r.roster.Erased(w.Wearer)
		if paired := r.roster.pin(w.Pin).Paired; paired == 0 || paired > r.since.Kept {
			c.lost = true
		}
	}
	return nil
}
