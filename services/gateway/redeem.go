package gateway

import (
	"cmp"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/statement"
)

// Redeemable checks that a key can become a wearer's new pin when a one-time code is redeemed. The key must be unregistered, or belong to a
// pin that is neither paired nor retired. Redeemable returns a [*Refusal] otherwise, or if [Register] refuses the key.
func Redeemable(r kv.Reader, key fact.PublicKey) error {
	id := key.PinID()
	if _, err := Register(r, fact.PinRegistered{}, []fact.PinID{id}, []fact.PublicKey{key}); err != nil {
		return err
	}
	switch pin, _ := roster.PinByID(r, id); {
	case pin.Retired != 0:
		return refuse(RetiredPin, "pin %v: retired: generate a new key", id)
	case pin.Paired != 0:
		return refuse(PairedElsewhere, "pin %v: already paired: call BeginSession", id)
	}
	return nil
}

// CheckKey returns a [*Refusal] unless key belongs to the proof's pin and signed the proof. Unlike [Pairing.Check], it does not need the
// pin to be registered, and it does not check the challenge. If c is not nil, an invalid signature counts against c's limit.
func (p Pairing) CheckKey(key fact.PublicKey, c Caller) error {
	if key.PinID() != p.Proof.Pin {
		return refuse(KeyMismatch, "public_key: belongs to pin %v, but the proof is for pin %v", key.PinID(), p.Proof.Pin)
	}
	return checkSignature(c, p.Proof.Pin, key, statement.AppendProof(nil, p.Proof), p.Signature)
}

// Enrol returns the facts that pair the pin with the wearer. If the pin is not registered yet, the result starts with the PinRegistered
// fact in the argument "as". The caller must append the facts in one batch, so that no other wearer can pair the pin in between.
//
// Enrol returns no facts if the pin is already paired with this wearer, and a [*Refusal] if the pin cannot be registered or paired. It does
// not verify the proof, so call [Pairing.CheckKey] first.
func (p Pairing) Enrol(r kv.Reader, as fact.PinRegistered) ([]fact.Fact, error) {
	facts, err := Register(r, as, []fact.PinID{p.Proof.Pin}, []fact.PublicKey{as.Key})
	switch {
	case err != nil:
		return nil, err
	case len(facts) == 0:
		return p.Facts(r)
	case roster.Erased(r, p.Wearer):
		return nil, refuse(RetiredPin, "wearer %v: erased", p.Wearer)
	}
	return append(facts, p.fact()), nil
}

// PinsOf returns every pin that was ever paired with the wearer, including retired pins, in the order in which they were paired.
func PinsOf(r kv.Reader, w fact.WearerID) (pins []FoundPin) {
	for id, pin := range roster.PinsOf(r, w) {
		pins = append(pins, FoundPin{id, pin})
	}
	slices.SortFunc(pins, func(a, b FoundPin) int { return cmp.Compare(a.Paired, b.Paired) })
	return pins
}

// ActivePins returns the wearer's pins that are not retired, oldest first.
func ActivePins(r kv.Reader, w fact.WearerID) []FoundPin {
	return slices.DeleteFunc(PinsOf(r, w), func(p FoundPin) bool { return p.Retired != 0 })
}
