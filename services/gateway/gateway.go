// Package gateway is the core of the gateway: what it knows of the roster, and admission, the check of what may enter
// the log. Admission is the only place of Pinfold that refuses with an error.
package gateway

import (
	"encoding/binary"
	"encoding/json"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
)

// The buckets beside those of package roster.
const (
	bucketLast  = "last"  // family, "TimeCorrected" or "RulesAdopted" -> the sequence of its last fact
	bucketRules = "rules" // "now" -> the rules in force, JSON; "window" -> their window alone, which each admission reads; "qr" -> 1 if they enable QR taps
	bucketLives = "lives" // of a retired pin, its id -> the session of it that lives on
	bucketAsked = "asked" // pin, and one that a session of it had paired -> 1
	bucketKinds = "kinds" // "software" -> how many of such pins count towards --guest-pins
)

var (
	correctedKey        = []byte("TimeCorrected")
	adoptedKey          = []byte("RulesAdopted")
	rulesKey, windowKey = []byte("now"), []byte("window")
	qrTapsKey           = []byte("qr")
	softwareKey         = []byte("software")
)

// Core is the fold of the gateway. Its rules:
//
//  1. Roster and time are folded as in roster.Apply: the first in the log wins.
//  2. The rules in force are those adopted last.
//  3. The last sequence of each of the two families is kept: the fence of the gateway's next write. So is that of the last
//     TimeCorrected, and of the last RulesAdopted.
//  4. Of the sessions of a retired pin, the one that its PinRetired names lives on.
//  5. Software pins are counted. While the rules enable QR taps, those that a session registered for an existing wearer are not. A
//     release without that rule counts them all, and stops at the rule, so both versions agree on every log that it can fold.
//  6. Of each pin, those are kept that its sessions had paired.
//
// It derives nothing.
type Core struct{}

// Name names the service.
func (Core) Name() string { return "gateway" }

// ActsOn returns the families that the gateway fences its writes by.
func (Core) ActsOn() []fact.Family { return []fact.Family{fact.Roster, fact.Clock} }

// Derives returns no family.
func (Core) Derives() fact.Family { return "" }

// Step folds one fact. It returns nothing.
func (Core) Step(tx kv.Tx, e fact.Entry) []fact.Fact {
	tookEffect := roster.Apply(tx, e)
	switch f := e.Fact.(type) {
	case fact.RulesAdopted:
		v, err := json.Marshal(f.Rules)
		if err != nil {
			panic(fmt.Sprintf("gateway: encode rules as JSON: %v", err)) // a struct of numbers and strings
		}
		tx.Put(bucketRules, rulesKey, v)
		tx.Put(bucketRules, windowKey, rules.AppendWindow(nil, rules.WindowOf(f.Rules)))
		if f.Rules.QRTaps {
			tx.Put(bucketRules, qrTapsKey, []byte{1})
		} else {
			tx.Delete(bucketRules, qrTapsKey)
		}
	case fact.PinRetired:
		if tookEffect && f.Session != (fact.SessionID{}) {
			tx.Put(bucketLives, f.Pin[:], f.Session[:])
		}
	case fact.PinPaired:
		if tookEffect && f.AskedBy != (fact.PinID{}) {
			tx.Put(bucketAsked, append(f.AskedBy[:], f.Proof.Pin[:]...), []byte{1})
		}
	case fact.PinRegistered:
		exempt := f.Session != (fact.SessionID{}) && tx.Get(bucketRules, qrTapsKey) != nil
		if tookEffect && f.Kind == fact.SoftwarePin && !exempt {
			tx.Put(bucketKinds, softwareKey, binary.BigEndian.AppendUint64(nil, SoftwarePins(tx)+1))
		}
	}
	seq := binary.BigEndian.AppendUint64(nil, uint64(e.Seq))
	tx.Put(bucketLast, []byte(e.Fact.Family()), seq)
	switch e.Fact.(type) {
	case fact.TimeCorrected:
		tx.Put(bucketLast, correctedKey, seq)
	case fact.RulesAdopted:
		tx.Put(bucketLast, adoptedKey, seq)
	}
	return nil
}

// LastOf returns the last sequence of the roster or time family, 0 if it has no fact yet.
func LastOf(r kv.Reader, f fact.Family) fact.Seq { return lastOf(r, []byte(f)) }

// LastCorrection returns the sequence of the last TimeCorrected, 0 if there was none.
func LastCorrection(r kv.Reader) fact.Seq { return lastOf(r, correctedKey) }

// LastAdoption returns the sequence at which the rules in force were adopted, 0 if none were.
func LastAdoption(r kv.Reader) fact.Seq { return lastOf(r, adoptedKey) }

func lastOf(r kv.Reader, key []byte) fact.Seq {
	v := r.Get(bucketLast, key)
	if v == nil {
		return 0
	}
	return fact.Seq(binary.BigEndian.Uint64(v))
}

// LivesOn returns the session of a retired pin that its retirement did not end, zero = none.
func LivesOn(r kv.Reader, pin fact.PinID) (s fact.SessionID) {
	copy(s[:], r.Get(bucketLives, pin[:]))
	return s
}

// SoftwarePins returns how many software pins count towards --guest-pins: see rule 5 of [Core].
func SoftwarePins(r kv.Reader) uint64 {
	v := r.Get(bucketKinds, softwareKey)
	if v == nil {
		return 0
	}
	return binary.BigEndian.Uint64(v)
}

// RulesInForce returns the rules adopted last, and whether any were.
func RulesInForce(r kv.Reader) (fact.Rules, bool) {
	v := r.Get(bucketRules, rulesKey)
	if v == nil {
		return fact.Rules{}, false
	}
	var inForce fact.Rules
	if err := json.Unmarshal(v, &inForce); err != nil {
		panic(fmt.Sprintf("gateway: decode rules from the view: %v", err)) // Step wrote them
	}
	return inForce, true
}

// Schedule returns the opening and closing times of the rules in force; 0 = not set.
func Schedule(r kv.Reader) (opens, closes fact.UnixMilli) {
	window, _ := windowInForce(r)
	return window.Opens, window.Closes
}

// windowInForce returns the window of the rules adopted last, and whether any were.
func windowInForce(r kv.Reader) (rules.Window, bool) {
	v := r.Get(bucketRules, windowKey)
	if v == nil {
		return rules.Window{}, false
	}
	return rules.WindowFrom(v), true
}
