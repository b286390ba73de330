package gateway

import (
	"cmp"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/statement"
)

// Redeemable checks that the pin with the given public key can be paired by redeeming a one-time code. The pin must be either unregistered,
// or registered but neither paired nor retired. Redeemable returns a [*Refusal] otherwise, or if [Register] refuses the key.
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

// CheckKey verifies the proof's signature with the given public key. Unlike [Pairing.Check], it works for an unregistered pin and does not
// check the challenge. The rate limiter c limits how many invalid signatures the client may submit. A nil c means no limit.
//
// CheckKey returns a [*Refusal] if the key does not belong to the pin p.Proof.Pin, if the client has exceeded the rate limit, or if the
// signature is invalid.
func (p Pairing) CheckKey(key fact.PublicKey, c Caller) error {
	if key.PinID() != p.Proof.Pin {
		return refuse(KeyMismatch, "public_key: belongs to pin %v, but the proof is for pin %v", key.PinID(), p.Proof.Pin)
	}
	return checkSignature(c, p.Proof.Pin, key, statement.AppendProof(nil, p.Proof), p.Signature)
}

// Enrol returns the facts that register the pin and pair it with the wearer. The "as" argument is the PinRegistered fact for the pin. Enrol
// omits that fact if the pin is already registered. The caller must append the facts in one batch, so that no other wearer can pair the pin
// in between.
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
