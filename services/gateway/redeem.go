package gateway

import (
	"cmp"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/statement"
)

// Redeemable returns a *Refusal unless the key can become a wearer's new pin: it is unknown, or registered but not yet paired.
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

// CheckKey returns a *Refusal unless key signed the proof. Unlike Check, it does not need the pin to be registered.
func (p Pairing) CheckKey(key fact.PublicKey, c Caller) error {
	if key.PinID() != p.Proof.Pin {
		return refuse(KeyMismatch, "public_key: belongs to pin %v, but the proof is for pin %v", key.PinID(), p.Proof.Pin)
	}
	return checkSignature(c, p.Proof.Pin, key, statement.AppendProof(nil, p.Proof), p.Signature)
}

// Enrol returns the facts that register a pin, if necessary, and pair it. They must be written in one batch, so that no other
// wearer can pair the pin in between. It returns no facts if the pin is already this wearer's, or a *Refusal.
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

// PinsOf returns every pin that was paired with the wearer, oldest first.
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
