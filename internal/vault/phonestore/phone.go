// Package phonestore stores which of a wearer's phone pins can receive the friend request when someone scans the wearer's badge. The vault
// record phones.<wearer> lists those pins, most recently used first.
package phonestore

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Prefix is the prefix of the record keys under which the wearers' lists of phone pins are stored.
const Prefix = "phones."

// Kind describes the records of this package to the vault. Each record is unencrypted and lists one wearer's phone pins.
var Kind = &vault.Kind{Name: "phones", Prefix: Prefix, Owner: vault.WearerInKey(Prefix), Restore: vault.RestoreRules{Revise: revise}}

// maxPhones limits the length of a list.
const maxPhones = 8

// Key returns the record key under which the vault stores the wearer's list of phone pins.
func Key(w fact.WearerID) string { return Prefix + vault.Hex(w) }

// decodePhones skips what it cannot read, because each phone adds itself again when it next connects.
func decodePhones(value []byte) (pins []fact.PinID, r *vaultv1.Phones) {
	r = &vaultv1.Phones{}
	if proto.Unmarshal(value, r) != nil {
		return nil, &vaultv1.Phones{}
	}
	for _, raw := range r.GetPins() {
		if len(raw) == len(fact.PinID{}) {
			pins = append(pins, fact.PinID(raw))
		}
	}
	return pins, r
}

func encodePhones(pins []fact.PinID, r *vaultv1.Phones) ([]byte, error) {
	raw := make([][]byte, min(len(pins), maxPhones))
	for n := range raw {
		raw[n] = pins[n][:]
	}
	r.SetPins(raw)
	return proto.Marshal(r)
}

func retired(v *vault.Vault, pin fact.PinID) bool {
	_, retired := v.Roster.Retired(pin)
	return retired
}

// Get returns the phone pin that should receive the friend request when someone scans the wearer's badge. That is the pin most recently
// passed to [Use], ignoring retired pins. Get returns false if there is no such pin or the wearer was erased. It does no I/O. Call
// [vault.Vault.Ready] first.
func Get(v *vault.Vault, w fact.WearerID) (pin fact.PinID, ok bool) {
	pins, _ := decodePhones(v.Get(Key(w)).Value)
	n := slices.IndexFunc(pins, func(pin fact.PinID) bool { return !retired(v, pin) })
	if n < 0 || v.Roster.Erased(w) {
		return pin, false
	}
	return pins[n], true
}

// Use moves the pin to the front of the wearer's list of phone pins, and adds it if necessary. The pin then receives the friend requests
// from scans of the wearer's badges. Use does nothing if the pin is retired or is already first. It fails with [vault.ErrEnded] if the
// wearer was erased, and may fail with [vault.ErrRetry].
func Use(ctx context.Context, v *vault.Vault, w fact.WearerID, pin fact.PinID) error {
	key := Key(w)
	return vault.AtOnce.Do(ctx, key, func() error {
		e := v.Get(key)
		pins, r := decodePhones(e.Value)
		switch {
		case e.Gone:
			return fmt.Errorf("vault: %s: %w", key, vault.ErrEnded)
		case len(pins) > 0 && pins[0] == pin, retired(v, pin):
			return nil
		}
		if err := v.Admit(key, nil); err != nil {
			return err
		}
		others := slices.DeleteFunc(pins, func(other fact.PinID) bool { return other == pin || retired(v, other) })
		value, err := encodePhones(slices.Insert(others, 0, pin), r)
		if err != nil {
			return err
		}
		switch revision, err := v.Put(ctx, key, value, e.Revision); {
		case err == nil:
			return v.Await(ctx, revision)
		case !errors.Is(err, vault.ErrConflict):
			return err
		}
		return vault.Again(v.Refresh(ctx, key))
	})
}

// revise returns a list of phones without the pins that the restored log does not pair with its wearer.
func revise(r *vault.Restoring, one vault.Record) ([]byte, error) {
	var w fact.WearerID
	if err := vault.ParseKey(w[:], one.Key, Prefix); err != nil {
		return nil, err
	}
	pins, record := decodePhones(one.Value)
	pins = slices.DeleteFunc(pins, func(pin fact.PinID) bool { return r.Pin(pin).Wearer != w })
	if len(pins) == 0 {
		return nil, nil
	}
	return encodePhones(pins, record)
}
