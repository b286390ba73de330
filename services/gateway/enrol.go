package gateway

import (
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/statement"
)

// Register returns the facts that admit those of the pins that are not registered yet, or a *Refusal. Each is as the first one
// is to be, but for its key.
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

// Pairing is a proof that a wearer has a pin.
type Pairing struct {
	Games     string
	Wearer    fact.WearerID // for whom the challenge was made
	Random    [16]byte      // what it was made with
	Proof     fact.Proof
	Signature fact.Signature
	AskedBy   fact.PinID     // as in the fact
	Asker     fact.SessionID // the session of that pin that asked
	Order     fact.Order
}

// Check checks the proof for who brings it, and returns a *Refusal if the pin is not to be paired so. A pin's key is for
// ever, and so is what Check found of the signature.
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

// Facts returns the fact of a pairing that was checked, nothing if the pin is paired with that wearer already, or a
// *Refusal.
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

// Pairable returns the pin if it can be paired with the wearer, or is so already, and else a *Refusal.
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

// Worn returns the pin if it is paired and in service, and so can open a session for its wearer, and else a *Refusal.
func Worn(r kv.Reader, id fact.PinID) (roster.Pin, error) {
	known, _ := roster.PinByID(r, id)
	pin, err := inService(r, id, known.Wearer)
	if err == nil && pin.Paired == 0 {
		return pin, refuse(UnpairedPin, "pin %v: not paired with a wearer yet", id)
	}
	return pin, err
}

// CheckProof checks for who brings it that the pin has signed the proof, and returns a *Refusal if not, or if the pin is not worn.
func CheckProof(r kv.Reader, c Caller, p fact.Proof, sig fact.Signature) (roster.Pin, error) {
	pin, err := Worn(r, p.Pin)
	if err != nil {
		return pin, err
	}
	return pin, checkSignature(c, p.Pin, pin.Key, statement.AppendProof(nil, p), sig)
}

// ReportLost returns the facts that retire a pin whose wearer has lost it, and those that are to go with it, nothing if they are
// retired already, or a *Refusal: a pin of somebody else is answered as one that does not exist.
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

// PairedBy returns the pin, and those of the wearer that its sessions have had paired, and the sessions of these, and so on: whoever found
// a pin may have done that. It leaves out the one pin that is not to go, and what only that one led to; and what was paired once the
// asking pin was retired: only the session that had reported it lost could do that.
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

// Erase returns the fact that erases the wearer, nothing if it was done, or a *Refusal.
func Erase(r kv.Reader, w fact.WearerID, by fact.Order) ([]fact.Fact, error) {
	if roster.Erased(r, w) {
		return nil, nil
	}
	if err := Known(r, w); err != nil {
		return nil, err
	}
	return []fact.Fact{fact.WearerErased{Wearer: w, Order: by}}, nil
}

// Known returns a *Refusal unless the wearer has or had a pin, and was not erased.
func Known(r kv.Reader, w fact.WearerID) error {
	if roster.Erased(r, w) {
		return refuse(RetiredPin, "wearer %v: erased", w)
	}
	for range roster.PinsOf(r, w) {
		return nil
	}
	return refuse(UnpairedPin, "wearer %v: no pin was ever paired with them", w)
}
