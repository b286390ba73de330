package codestore

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Restored is the state of one code during a restore, merged from the backup and the withdrawals lists.
type Restored struct {
	// Code is the decoded state of the code.
	Code
	// Record is the record that the restore will write.
	Record *vaultv1.Code
	// Void is true if the restore must store the code as revoked.
	Void bool
	// Withdrawn is true if a withdrawals list revokes the code.
	Withdrawn bool
	// Replacement is the record key of the join code that replaced this one during an import of the attendee list. It is "" if there is
	// none.
	Replacement string

	usable bool // it was unused and not expired in the backup
	lost   bool // its redemption is missing from the backup's log
}

// Plan returns the one-time codes that the restore r will write, by record key. Every call with the same r returns the same map. The vault
// restores one kind of record after another. A kind that is restored before the codes, such as invitations, may modify the map to change
// which codes are written and their state.
func Plan(r *vault.Restoring) (map[string]*Restored, error) {
	return vault.Shared(r, Prefix, func(r *vault.Restoring) (map[string]*Restored, error) {
		all, err := backedUpCodes(r)
		if err == nil {
			err = applyListedCodes(r, all)
		}
		return all, err
	})
}

// retiredPins returns the pins that the withdrawals lists retire. The log may not know all of them.
func retiredPins(r *vault.Restoring) map[fact.PinID]bool {
	retired := map[fact.PinID]bool{}
	for _, w := range r.Since.Withdrawals {
		if w.Kind == vault.PinRetired {
			retired[w.Pin] = true
		}
	}
	return retired
}

// restore writes the planned codes. A void code is stored as revoked, so that it stays void after a second restore whose lists no longer
// have the reason.
func restore(r *vault.Restoring) error {
	all, err := Plan(r)
	if err != nil {
		return err
	}
	retired := retiredPins(r)
	for key, c := range all {
		void := c.Void || Void(r.Vault, c.Code) || retired[c.Issuer] || r.Since.Incomplete && c.Kind != CodeGuest
		switch {
		case !c.usable && !c.lost:
		case void:
			r.Result.CodesVoid++
		case c.Use != Use{}:
			r.Result.CodesSpent++
		default:
			r.Result.Codes++
		}
		if r.Erased(c.Wearer) {
			continue
		}
		c.Record.SetRevoked(void)
		if c.Use != (Use{}) { // the account may look new only because its taps, pins or recovery code are lost
			c.Record.SetMovable(false)
		}
		value, err := proto.Marshal(c.Record)
		if err != nil {
			return fmt.Errorf("vault: restore %s: %w", key, err)
		}
		r.Put(key, value)
	}
	return nil
}

func backedUpCodes(r *vault.Restoring) (map[string]*Restored, error) {
	all := map[string]*Restored{}
	r.Result.CodesNotStored = !r.HasMarker(backupMarker)
	for _, one := range r.Records(Prefix) {
		c, message, err := Decode(one.Value)
		if err != nil {
			return nil, fmt.Errorf("vault: restore %s: %w", one.Key, err)
		}
		all[one.Key] = &Restored{Code: c, Record: message, usable: c.Use == Use{} && !c.Revoked && c.Ends > r.Since.Now}
	}
	return all, nil
}

// applyListedCodes applies the spends and revocations, and adds the codes that the backup lacks. Except for a poster's places, the
// order of the entries does not matter, because the gateways' clocks may differ.
func applyListedCodes(r *vault.Restoring, all map[string]*Restored) error {
	retired := retiredPins(r)
	for _, w := range WithoutAbandonedPlaces(r.Since.Withdrawals) {
		if w.Kind != vault.CodeSpent && w.Kind != vault.CodeRevoked {
			continue
		}
		listed, message, err := Decode([]byte(w.Code.Record))
		if err != nil {
			return fmt.Errorf("vault: restore %s: %w", w.Code.Key, err)
		}
		c := all[w.Code.Key]
		if c == nil || isPlace(w.Code.Key) && listed.Made > c.Made {
			c = &Restored{Code: listed, Record: message}
			all[w.Code.Key] = c
		}
		AddRecognition(c.Record, message.GetRecognition())
		if w.Kind == vault.CodeRevoked {
			c.Void, c.Withdrawn = true, true
			if hash := message.GetReplacement(); len(hash) == len(c.Latest) {
				c.Replacement = Prefix + vault.Hex([16]byte(hash))
			}
			c.Record.SetReplacement(nil)
			continue
		}
		if c.Use == (Use{}) {
			c.Use = listed.Use
			c.Record.SetUse(listed.Use[:])
			c.Record.SetJoined(message.GetJoined())
			c.Record.SetSpender(w.Pin[:])
		}
		// Two keys can have spent one code, if an earlier restore lacked a list.
		c.Void = c.Void || c.Use != listed.Use || retired[w.Pin] || r.Erased(w.Wearer)
		if paired := r.Pin(w.Pin).Paired; paired == 0 || paired > r.Since.Kept {
			c.lost = true
		}
	}
	return nil
}
