package gateway

import (
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/statement"
)

// Register checks a request to register pins, and returns one PinRegistered fact to append for each new pin. Pin i has the ID ids[i] and
// the public key keys[i]. Register skips pins that are repeated or already registered. The "as" argument is a template: each fact is a copy
// of it, with Key set to the pin's key.
//
// Register returns a [*Refusal] and no facts if an ID does not match its key, or if the ID is already registered with a different key. It
// also refuses an Ed25519 key of small order, because signatures for such a key can be forged.
func Register(r kv.Reader, as fact.PinRegistered, ids []fact.PinID, keys []fact.PublicKey) ([]fact.Fact, error) {
	var facts []fact.Fact
	asked := make(map[fact.PinID]bool, len(ids))
	for i, key := range keys {
		if key.PinID() != ids[i] {
			return nil, refuse(KeyMismatch, "pins[%d]: pin %v: id does not match the key: the first 8 bytes of the key's SHA-256 are %v", i, ids[i], key.PinID())
		}
		if statement.SmallOrder(key) {
			return nil, refuse(Malformed, "pins[%d]: pin %v: the key is a point of small order, so its signatures can be forged", i, ids[i])
		}
		pin, known := roster.PinByID(r, ids[i])
		if known && pin.Key != key {
			return nil, refuse(KeyMismatch, "pins[%d]: pin %v: already registered with a different key that has the same id", i, ids[i])
		}
		if known || asked[ids[i]] {
			continue
		}
		asked[ids[i]] = true
		as.Key = key
		facts = append(facts, as)
	}
	return facts, nil
}

// Pairing is a request to pair a pin with a wearer. The gateway issues a challenge for the wearer, and the pin signs a proof that contains
// the challenge. This shows that the wearer holds the pin. Verify the proof with [Pairing.Check], then call [Pairing.Facts] for the fact to
// append.
type Pairing struct {
	Games     string         // ID of the Games that the challenge was issued for
	Wearer    fact.WearerID  // wearer that the challenge was issued for
	Random    [16]byte       // random input to the challenge, which is a hash of Games, Wearer and Random
	Proof     fact.Proof     // the pin's response to the challenge
	Signature fact.Signature // the pin's signature over Proof
	AskedBy   fact.PinID     // pin that the Asker session belongs to; zero if no session requested the pairing
	Asker     fact.SessionID // session that requested the pairing; zero if no session did
	Order     fact.Order     // session or operator to record as the requester in the PinPaired fact
}

// Check verifies the proof's challenge and signature, and checks that the pin can be paired with the wearer. It returns a [*Refusal] if any
// check fails. The rate limiter c limits how many invalid signatures the client may submit. A nil c means no limit.
//
// One successful Check is enough, even if the roster changes before the fact is appended. [Pairing.Facts] repeats the roster checks, and
// the signature stays valid because a pin's key never changes.
func (p Pairing) Check(r kv.Reader, c Caller) error {
	if p.Proof.Challenge != statement.Challenge(p.Games, p.Wearer, p.Random) {
		return refuse(ChallengeExpired, "challenge: does not match the challenge issued for wearer %v", p.Wearer)
	}
	pin, err := inService(r, p.Proof.Pin, p.Wearer)
	if err != nil {
		return err
	}
	if err := checkSignature(c, p.Proof.Pin, pin.Key, statement.AppendProof(nil, p.Proof), p.Signature); err != nil {
		return err
	}
	_, err = p.Facts(r)
	return err
}

// Facts returns the PinPaired fact to append, or no facts if the pin is already paired with the wearer. It does not verify the proof, so
// call [Pairing.Check] first.
//
// Facts returns a [*Refusal] if [Pairable] refuses the pin. It also refuses if the session that requested the pairing (p.Asker) has ended
// because that session's own pin (p.AskedBy) was retired.
func (p Pairing) Facts(r kv.Reader) ([]fact.Fact, error) {
	pin, err := Pairable(r, p.Proof.Pin, p.Wearer)
	if err != nil || pin.Paired != 0 {
		return nil, err
	}
	if by, _ := roster.PinByID(r, p.AskedBy); by.Retired != 0 && LivesOn(r, p.AskedBy) != p.Asker {
		return nil, refuse(ChallengeExpired, "challenge: the session that requested it has ended because its pin %v was retired", p.AskedBy)
	}
	return []fact.Fact{p.fact()}, nil
}

func (p Pairing) fact() fact.PinPaired {
	return fact.PinPaired{Wearer: p.Wearer, Proof: p.Proof, Signature: p.Signature, Random: p.Random, AskedBy: p.AskedBy, Order: p.Order}
}

// Pairable checks that the pin with the given ID can be paired with wearer w, and returns the pin's roster entry. A pin that is already
// paired with w passes the check. Pairable returns a [*Refusal] if the pin is unregistered, retired or paired with another wearer, or if w
// has been erased.
func Pairable(r kv.Reader, id fact.PinID, w fact.WearerID) (roster.Pin, error) {
	pin, err := inService(r, id, w)
	if err == nil && pin.Paired != 0 && pin.Wearer != w {
		return pin, refuse(PairedElsewhere, "pin %v: permanently paired with another wearer", id)
	}
	return pin, err
}

// inService returns the pin, or a *Refusal if it or the wearer is not in service.
func inService(r kv.Reader, id fact.PinID, w fact.WearerID) (roster.Pin, error) {
	pin, known := roster.PinByID(r, id)
	switch {
	case !known:
		return pin, refuse(UnknownPin, "pin %v: not registered", id)
	case pin.Retired != 0:
		return pin, refuse(RetiredPin, "pin %v: retired", id)
	case roster.Erased(r, w):
		return pin, refuse(RetiredPin, "wearer %v: erased", w)
	}
	return pin, nil
}

// Worn checks that a pin is in use by a wearer, and returns the pin's roster entry. Only such a pin can open a session. Worn returns a
// [*Refusal] if the pin is unregistered, retired or unpaired, or if its wearer has been erased.
func Worn(r kv.Reader, id fact.PinID) (roster.Pin, error) {
	known, _ := roster.PinByID(r, id)
	pin, err := inService(r, id, known.Wearer)
	if err == nil && pin.Paired == 0 {
		return pin, refuse(UnpairedPin, "pin %v: not paired with a wearer yet", id)
	}
	return pin, err
}

// CheckProof verifies a pin's signature sig over the proof p, and returns the roster entry of that pin, p.Pin. It does not check the
// proof's challenge. The rate limiter c limits how many invalid signatures the client may submit. A nil c means no limit.
//
// CheckProof returns a [*Refusal] if [Worn] refuses the pin, if the client has exceeded the rate limit, or if the signature is invalid.
func CheckProof(r kv.Reader, c Caller, p fact.Proof, sig fact.Signature) (roster.Pin, error) {
	pin, err := Worn(r, p.Pin)
	if err != nil {
		return pin, err
	}
	return pin, checkSignature(c, p.Pin, pin.Key, statement.AppendProof(nil, p), sig)
}

// ReportLost returns the facts that retire the given pins of wearer w as lost. It skips pins that are already retired. Pass the lost pin
// and any pins to retire along with it (see [PairedBy]). The "by" argument identifies the requester, which the facts record.
//
// ReportLost returns a [*Refusal] if a pin is not paired with w. Another wearer's pin gets the same refusal as an unregistered pin, so the
// refusal does not reveal which pins exist.
func ReportLost(r kv.Reader, pins []fact.PinID, w fact.WearerID, by fact.Order) ([]fact.Fact, error) {
	var facts []fact.Fact
	for _, id := range pins {
		if pin, _ := roster.PinByID(r, id); pin.Paired == 0 || pin.Wearer != w {
			return nil, refuse(UnknownPin, "pin %v: not paired with this wearer", id)
		}
		some, err := Retire(r, fact.PinRetired{Pin: id, Reason: fact.RetiredLost, Order: by})
		if err != nil {
			return nil, err
		}
		facts = append(facts, some...)
	}
	return facts, nil
}

// PairedBy returns the pins to retire when a wearer reports a pin lost. The result lists the lost pin first, then the pins that it added,
// then the pins that those added, and so on. Pin A "added" pin B if someone who was signed in with A paired B. The added pins are included
// because they may belong to a stranger who found the lost pin.
//
// The result omits the following added pins, and any pins that they added in turn:
//   - The pin passed as the "but" argument, which the wearer wants to keep.
//   - A replacement pin, which is a pin B that A added after A was retired. Only the session that reported the loss of A can still add a
//     pin then (see [LivesOn]).
func PairedBy(r kv.Reader, lost, but fact.PinID) []fact.PinID {
	all := []fact.PinID{lost}
	for i := 0; i < len(all); i++ {
		by, _ := roster.PinByID(r, all[i])
		for k := range r.Scan(bucketAsked, all[i][:], nil) {
			id := fact.PinID(k[len(lost):])
			pin, _ := roster.PinByID(r, id)
			if replaces := by.Retired != 0 && pin.Paired > by.Retired; !replaces && id != but && !slices.Contains(all, id) {
				all = append(all, id)
			}
		}
	}
	return all
}

// Erase returns the WearerErased fact to append for wearer w, or no facts if w is already erased. The "by" argument identifies the
// requester, which the fact records. Erase returns a [*Refusal] if no pin was ever paired with w.
func Erase(r kv.Reader, w fact.WearerID, by fact.Order) ([]fact.Fact, error) {
	if roster.Erased(r, w) {
		return nil, nil
	}
	if err := Known(r, w); err != nil {
		return nil, err
	}
	return []fact.Fact{fact.WearerErased{Wearer: w, Order: by}}, nil
}

// Known checks that a wearer exists. It returns a [*Refusal] if the wearer has been erased or was never paired with a pin.
func Known(r kv.Reader, w fact.WearerID) error {
	if roster.Erased(r, w) {
		return refuse(RetiredPin, "wearer %v: erased", w)
	}
	for range roster.PinsOf(r, w) {
		return nil
	}
	return refuse(UnpairedPin, "wearer %v: no pin was ever paired with them", w)
}
