package vault

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// The record phones.<wearer> lists the wearer's phone pins that accept badge requests, most recently used first.

// maxPhones is the length of that list.
const maxPhones = 8

func phonesKey(w fact.WearerID) string { return phonesPrefix + idText(w) }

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

func (v *Vault) retired(pin fact.PinID) bool {
	_, retired := v.Roster.Retired(pin)
	return retired
}

// BadgePhone returns the wearer's most recently used phone pin that accepts badge requests and is not retired. It does no I/O. Call Ready
// first.
func (v *Vault) BadgePhone(w fact.WearerID) (pin fact.PinID, ok bool) {
	pins, _ := decodePhones(v.held(phonesKey(w)).value)
	n := slices.IndexFunc(pins, func(pin fact.PinID) bool { return !v.retired(pin) })
	if n < 0 || v.Roster.Erased(w) {
		return pin, false
	}
	return pins[n], true
}

// UseBadgePhone records that the wearer is using a phone pin that accepts badge requests. It does no I/O if that pin is already the most
// recent one. It fails with ErrEnded if the wearer was erased, or with ErrRetry.
func (v *Vault) UseBadgePhone(ctx context.Context, w fact.WearerID, pin fact.PinID) error {
	key := phonesKey(w)
	for range tries {
		e := v.held(key)
		pins, r := decodePhones(e.value)
		switch {
		case e.gone:
			return fmt.Errorf("vault: %s: %w", key, ErrEnded)
		case len(pins) > 0 && pins[0] == pin, v.retired(pin):
			return nil
		}
		if err := v.admit(key, nil); err != nil {
			return err
		}
		others := slices.DeleteFunc(pins, func(other fact.PinID) bool { return other == pin || v.retired(other) })
		value, err := encodePhones(slices.Insert(others, 0, pin), r)
		if err != nil {
			return err
		}
		switch revision, err := v.put(ctx, key, value, e.revision); {
		case err == nil:
			return v.brought(ctx, revision)
		case !errors.Is(err, errConflict):
			return err
		}
		if err := v.catchUp(ctx, key); err != nil {
			return err
		}
	}
	return fmt.Errorf("%w: %s: too many write conflicts", ErrRetry, key)
}
